import { chmod, mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { openTerminal as openVsCodeTerminal } from '../../browser/vscode-terminal.ts'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { makeAccount, runAs } from '../../fixtures/identity/accounts.ts'
import { openTerminal } from '../../fixtures/jobs/job-from-session.ts'
import { listenersOf } from '../../fixtures/sessions/listeners.ts'
import { RStudioPage } from '../../fixtures/sessions/rstudio-page.ts'
import { until } from '../../fixtures/until.ts'

const CONNECT = 'import socket, sys; socket.socket(socket.AF_UNIX).connect(sys.argv[1])'
/** Begins a connection of ZeroMQ (RFC 37), and prints the answer, which names the kind of socket. */
const GREET = `import socket, sys
peer = socket.create_connection(("127.0.0.1", int(sys.argv[1])))
peer.sendall((b"\\xff" + bytes(8) + b"\\x7f\\x03\\x00NULL").ljust(64, b"\\0"))
print(peer.makefile("rb").read(64 + 28)[64:])`

t.test('another account can connect to no session, with terminals and kernels open', async (t) => {
  const [owner, other] = [await makeAccount(t), await makeAccount(t)]
  // Too long for the sockets of kernels, which must not fall back to TCP.
  const directory = join(await dataDirectory(t), 'a-long-name')
  await mkdir(directory)
  await chmod(directory, 0o755)
  const atelier = await startTestAtelier(t, [`launcher.user="${owner.name}"`], { directory })
  const user = await signIn(atelier.signInLink)
  const { context, page, signIn: signInBrowser } = await openBrowser(t)
  await signInBrowser(user)

  for (const ide of ['jupyterlab', 'jupyter-notebook']) {
    const session = await user.start(ide)
    const terminal = await openTerminal(user, session)
    t.teardown(() => terminal.close())
    t.equal((await user.request('POST', `${session.url}api/kernels`, {})).status, 201)
  }
  await page.goto(user.address + (await user.start('vscode')).url)
  await openVsCodeTerminal(page)
  const rstudio = await RStudioPage.open(await context.newPage(), user, await user.start('rstudio'))
  await rstudio.inTerminal('true')
  await rstudio.value('print(help(lm)); 1')

  const listeners = await until(async () => {
    const found = await listenersOf(directory)
    // Each kernel has five channels.
    const channels = found.filter(
      ({ kind, address }) => kind === 'tcp' || address.includes('kernel-'),
    )
    return channels.length >= 10 && found
  })
  const files = listeners.filter(({ address }) => address.startsWith('/'))
  const ports = listeners.filter((each) => !files.includes(each))
  // Each kernel has a port for the output of its subprocesses. It sends nothing, and drops messages without its random key.
  for (const { address, program } of ports) {
    const [, port = ''] = /^127\.0\.0\.1:(\d+)$/.exec(address) ?? []
    const { output } = await runAs(other, ['/usr/bin/python3', '-c', GREET, port])
    t.match(output, /Socket-Type.*PULL/, `${address} of ${program} only receives`)
  }
  t.ok(ports.length <= 2, 'there are no other ports')
  for (const { address, program } of files) {
    const { output } = await runAs(other, ['/usr/bin/python3', '-c', CONNECT, address])
    t.match(output, 'PermissionError', `${address} of ${program}`)
  }
})
