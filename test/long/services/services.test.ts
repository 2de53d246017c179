import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync } from 'node:fs'
import { createServer } from 'node:http'
import { connect } from 'node:net'
import { homedir } from 'node:os'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import t, { type Test } from 'tap'
import { listen, listenOnHandle } from '../../../src/gateway/listen.ts'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { needs } from '../../fixtures/needs.ts'
import { authority } from '../../fixtures/network/authority.ts'
import { startBalancer } from '../../fixtures/network/balancers.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { database } from '../../fixtures/database.ts'
import { heldSocket, inheriting } from '../../fixtures/network/held-socket.ts'
import { startNginx } from '../../fixtures/network/nginx.ts'
import { tlsDatabase } from '../../fixtures/postgres/tls-database.ts'
import { until } from '../../fixtures/until.ts'

const script = fileURLToPath(new URL('../../../dist/src/main.js', import.meta.url))

t.test('a node that runs as a service', async (t) => {
  const server = await database(t)
  const { url } = server
  const directory = await dataDirectory(t)
  const cli = new TestCli({ directory })
  const settings = (port: number) =>
    [`database.url=${url}`, `server.port=${port}`, 'launcher.user=nobody'].flatMap((setting) => [
      '--set',
      setting,
    ])
  let options: readonly string[] = []

  await t.test('a restart refuses no connections if systemd holds the socket', async (t) => {
    const socket = await heldSocket(t)
    options = settings(socket.port)
    const start = () =>
      // The node would listen on port 1 if it did not inherit the socket.
      startNode(t, socket.fd, ['--set', `data.directory="${directory}"`, ...settings(1)])
    let node = start()
    const said = node.stderr ? text(node.stderr) : ''
    t.match(await ask(socket.port).answer, /^HTTP\/1\.1 200 /)

    await t.test('commands find the node by its configuration', async (t) => {
      const me = async (...args: string[]) => {
        const { url: link } = await cli.json<{ url: string }>('sign-in', ...args, ...options)
        t.ok(link.startsWith(`http://127.0.0.1:${socket.port}/sign-in#`))
        return (await (await signIn(link)).request<{ user: string }>('GET', '/api/v1/me')).body
      }
      t.strictSame(await cli.json('session', 'list', ...options), { items: [] })
      t.strictSame(await cli.json('token', 'list', ...options), { items: [] })
      t.match(await me(), { user: 'nobody' })
      t.match(await me('--user', 'root'), { user: 'root' })
    })

    node.kill('SIGKILL')
    await once(node, 'exit')
    let answered = 0
    const waiting = Array.from({ length: 20 }, () => ask(socket.port))
    for (const { answer } of waiting) void answer.then(() => answered++)
    await Promise.all(waiting.map(({ connected }) => connected))
    t.equal(answered, 0, 'the connections wait while no node runs')
    node = start()
    const answers = await Promise.all(waiting.map(({ answer }) => answer))
    for (const answer of answers) t.match(answer, /^HTTP\/1\.1 200 /)
    const lines = await said
    t.match(lines, /uses a different port than server\.port/)
    t.equal(lines.split('LAUNCHER_UNAVAILABLE').length, 2, 'it says once that it has no Launcher')
    node.kill('SIGKILL')
    await once(node, 'exit')
  })

  await t.test('a stopping node accepts connections until its delay ends', async (t) => {
    const socket = await heldSocket(t)
    const stopSlowly = [
      '--set',
      `data.directory="${directory}"`,
      '--set',
      'server.stop_delay_seconds=600',
    ]
    const node = startNode(t, socket.fd, [...settings(socket.port), ...stopSlowly])
    let said = ''
    node.stderr?.on('data', (data) => (said += String(data)))
    t.match(await ask(socket.port).answer, /^HTTP\/1\.1 200 /)
    // A node that is still starting stops at once.
    await until(() => said.includes('the node serves'))
    node.kill('SIGTERM')
    await until(() => said.includes('still accepts connections'))
    t.match(await ask(socket.port).answer, /^HTTP\/1\.1 200 /)
    node.kill('SIGKILL')
    await once(node, 'exit')
  })

  await t.test('it responds with 503 on a held socket while its database is away', async (t) => {
    await server.stop()
    const socket = await heldSocket(t)
    startNode(t, socket.fd, ['--set', `data.directory="${directory}"`, ...settings(socket.port)])
    t.match(await ask(socket.port).answer, /^HTTP\/1\.1 503 [^]*"NODE_STOPPING"/)
    const proxied = 'X-Forwarded-For: 192.0.2.1\r\n'
    t.match(await ask(socket.port, '/api/v1/me', proxied).answer, /^HTTP\/1\.1 503 /)
    const ofSession = await ask(socket.port, '/s/x/', proxied).answer
    t.equal(ofSession, '', 'load balancers try another node')

    const other = createServer((_request, response) => response.end('served'))
    const { port } = await listen(other, '127.0.0.1', 0)
    t.teardown(() => other.close())
    const nodes = [`127.0.0.1:${socket.port}`, `127.0.0.1:${port}`] as const
    const paths = ['/', '/api/v1/me', '/s/x/']

    await t.test(
      'nginx uses another node, for pages, API and sessions',
      needs('nginx'),
      async (t) => {
        for (const path of paths) {
          // Each nginx avoids the node that cannot serve once it has asked it.
          const nginx = await startNginx(t, { host: '127.0.0.1', nodes })
          const answers = new Set<string>()
          await until(async () => {
            answers.add(await (await fetch(`${nginx.address}${path}`)).text())
            return (await nginx.log()).some(({ tries }) => tries.length === 2)
          })
          t.strictSame([...answers], ['served'], path)
        }
      },
    )

    await t.test('so does HAProxy', needs('balancers'), async (t) => {
      const address = await startBalancer(t, 'haproxy', nodes)
      for (const path of [...paths, ...paths]) {
        t.equal(await (await fetch(`${address}${path}`)).text(), 'served', path)
      }
    })

    await server.start()
    await until(async () => (await ask(socket.port).answer).startsWith('HTTP/1.1 200 '))
  })

  await t.test('it responds with 503 on a held socket if it cannot start', async (t) => {
    const own = await dataDirectory(t)
    const wrong = {
      'with the key of another cluster': [`data.directory="${own}"`],
      'with a mistake in its configuration': ['server.port="none"'],
    }
    for (const [says, more] of Object.entries(wrong)) {
      const socket = await heldSocket(t)
      const set = more.flatMap((setting) => ['--set', setting])
      const node = startNode(t, socket.fd, [...settings(socket.port), ...set])
      t.match(await ask(socket.port).answer, /^HTTP\/1\.1 503 /, says)
      node.kill('SIGTERM')
      await once(node, 'exit')
      t.equal(node.exitCode, 1, says)
    }
  })

  await t.test(
    'it exits at once if it does not trust the certificate of its database',
    async (t) => {
      const { file } = authority(t)
      const selfSigned = { certificate_file: file, key_file: file.replace(/pem$/, 'key') }
      const secure = await tlsDatabase(t, server, selfSigned)
      const wanted = [`database.url=${secure}?sslmode=require`, 'launcher.user=nobody']
      const { code, stderr } = await cli.run('node', ...wanted.flatMap((each) => ['--set', each]))
      t.equal(code, 1)
      t.match(
        stderr,
        /database\.url: this server does not trust .* sslmode=require&uselibpqcompat=true/,
      )
      t.notMatch(stderr, 'waiting for the database')
    },
  )

  t.match(await cli.run('session', 'list', ...options), {
    code: 1,
    stderr: /Atelier does not answer at http:\/\/127\.0\.0\.1:\d+;/,
  })
})

t.test('an inherited descriptor that is not a socket gives a clear error', async (t) => {
  const fd = openSync('/dev/null', 'r')
  t.teardown(() => closeSync(fd))
  await t.rejects(listenOnHandle(createServer(), { fd }), {
    message: `The inherited descriptor ${fd} is not a listening TCP socket. The socket unit needs ListenStream= with a port, and Accept=no.`,
  })
})

/** Starts a node as systemd does, with the socket as file descriptor 3. */
function startNode(t: Test, fd: number, options: readonly string[]): ChildProcess {
  const unit = inheriting([process.execPath, script, 'node', ...options])
  const [program = '', ...args] = unit.command
  const child = spawn(program, args, {
    stdio: ['ignore', 'ignore', 'pipe', fd],
    env: { PATH: process.env['PATH'], HOME: homedir(), ...unit.environment },
  })
  child.stderr?.resume()
  t.teardown(() => void child.kill('SIGKILL'))
  return child
}

/** Connects and requests /health. `connected` resolves when the kernel has accepted the connection. */
function ask(
  port: number,
  path = '/health',
  headers = '',
): { connected: Promise<unknown>; answer: Promise<string> } {
  const socket = connect(port, '127.0.0.1')
  socket.write(`GET ${path} HTTP/1.1\r\nHost: localhost\r\n${headers}Connection: close\r\n\r\n`)
  return { connected: once(socket, 'connect'), answer: text(socket) }
}
