// The runner gives this test a network namespace of its own, so its rules never reach the machine's firewall.
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { stringify } from 'smol-toml'
import t, { type Test } from 'tap'
import { FirewallTable } from '../../../src/launcher/service/private-ports/firewall-table.ts'
import { chainsFor } from '../../../src/launcher/service/private-ports/rules.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { startConfigurable } from '../../fixtures/configurable-atelier.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { commandOn, network } from '../../fixtures/network/network.ts'
import { echoOf, placeEchoApp } from '../../fixtures/sessions/apps.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { until } from '../../fixtures/until.ts'

if (Object.keys(networkInterfaces()).join() !== 'lo')
  throw new Error('Run this test with npm run test:long.')

const SITE = 'table inet site { chain out { type filter hook output priority 0; oif lo accept; }; }'
// The kernel completes a local handshake on its own, so a busy machine does not reach this timeout.
const CONNECT = 'import socket, sys; socket.create_connection(sys.argv[1:], 1.5)'
const LISTEN = `const s = net.createServer((c) => c.destroy()).listen(+process.argv[1], '::', () => console.log('%s', '' + s.address().port))`
const [OPEN, CLOSED] = [
  [true, true],
  [false, false],
]

const nft = (...args: string[]) => execFileSync('nft', args, { encoding: 'utf8' })

/** Returns whether an account can connect with IPv4, and with IPv6. */
const reach = (uid: number, port: string) =>
  ['127.0.0.1', '::1'].map(
    (host) =>
      spawnSync('/usr/bin/python3', ['-c', CONNECT, host, port], { uid, cwd: '/' }).status === 0,
  )

async function listenAs(t: Test, uid: number, port = '0'): Promise<string> {
  const server = spawn(process.execPath, ['-e', LISTEN, port], { uid, cwd: '/', env: {} })
  t.teardown(() => void server.kill())
  return String(await once(server.stdout, 'data')).trim()
}

t.test('two Launchers on one host close only the ports of their own users', async (t) => {
  const folder = await dataDirectory(t)
  const [ada, ben, service] = [47_001, 47_002, 47_003]
  for (const owner of [ada, ben]) {
    const table = new FirewallTable({ file: join(folder, `${owner}.nft`), log: silent })
    await table.set(chainsFor({ ports: new Map(), owners: [owner], trusted: [0, service] }))
    t.teardown(() => table.set(''))
  }
  const [ofAda, ofBen] = [await listenAs(t, ada), await listenAs(t, ben)]
  t.strictSame([reach(ada, ofAda), reach(ben, ofBen), reach(service, ofAda)], [OPEN, OPEN, OPEN])
  t.strictSame([reach(ben, ofAda), reach(ada, ofBen)], [CLOSED, CLOSED])
})

t.test('private ports', async (t) => {
  nft(SITE)
  const siteRules = nft('list ruleset')
  const { atelier, user, configure, configFile } = await startConfigurable([])
  const cli = new TestCli({ directory: atelier.directory })
  const doctor = async () =>
    (await cli.run('doctor', '--only', 'private-ports', '--config', configFile)).stdout
  const folder = await dataDirectory(t)
  const echo = await placeEchoApp(folder)
  const apps = {
    files: { command: `(${echo} 0) & ${echo} $ATELIER_PORT '' ::`, secret_header: 'X-Token' },
  }
  const setScope = (private_ports: string) =>
    configure(stringify({ apps, launcher: { private_ports } }))
  await configure(stringify({ apps }))
  const { uid: other } = await makeAccount(t)
  const session = await user.start('files')
  const { variables, pid } = await echoOf(user, session.url)
  const port = variables['ATELIER_PORT'] ?? ''
  const owner = statSync(`/proc/${pid}`).uid

  await t.test('only the owner reaches an app that ignores its secret', async (t) => {
    t.strictSame([reach(owner, port), reach(other, port)], [OPEN, CLOSED])
    t.equal(session.reason, null)
    t.strictSame(reach(other, await listenAs(t, owner)), OPEN, 'other ports stay open')
    t.match(await doctor(), 'closes the ports of files')
  })

  await t.test('another computer does not reach it', async (t) => {
    const { own, hosts } = network(t, 1)
    const exitCode = (to: string) =>
      spawnSync('env', commandOn(hosts[0], ['python3', '-c', CONNECT, own, to])).status
    const open = await listenAs(t, owner)
    await until(async () => exitCode(open) === 0)
    t.equal(exitCode(port), 1)
  })

  await t.test('the rules outlive the Launcher, and the firewall can include them', async (t) => {
    await atelier.kill('launcher')
    t.strictSame(reach(other, port), CLOSED)
    await atelier.stop()
    t.strictSame([reach(owner, port), reach(other, port)], [OPEN, CLOSED])
    const file = join(folder, 'nftables.conf')
    writeFileSync(file, `flush ruleset\n${SITE}\ninclude "${atelier.directory}/launcher/*.nft"\n`)
    nft('-f', file)
    t.strictSame(reach(other, port), CLOSED)
    await atelier.restart()
  })
  const client = user.at(atelier.address)

  await t.test('the Launcher restores the rules after a flush', async (t) => {
    for (let times = 0; times < 2; times++) {
      nft(`flush ruleset; ${SITE}`)
      await until(async () => nft('list tables').includes('atelier'))
      t.strictSame(reach(other, port), CLOSED)
    }
  })

  await t.test('"all" closes every port of a user, but not to the node', async (t) => {
    await setScope('all')
    await until(async () => nft('list ruleset').includes('owners'))
    const [own, foreign] = [await listenAs(t, owner), await listenAs(t, other)]
    t.strictSame([reach(other, own), reach(owner, own), reach(0, own)], [CLOSED, OPEN, OPEN])
    t.strictSame([reach(owner, foreign), reach(other, foreign)], [OPEN, OPEN])
    t.notMatch(readFileSync(`/proc/${await atelier.pid('node')}/status`, 'utf8'), /^Uid:\s0\s/m)
    const { body } = await client.request<{ items: { port: number }[] }>(
      'GET',
      `/api/v1/sessions/${session.id}/ports`,
    )
    t.equal(body.items.length, 2)
    for (const each of body.items)
      t.equal((await client.fetch(`${session.url}p/${each.port}/`)).status, 200)
    writeFileSync('/proc/sys/net/ipv4/tcp_syncookies', '2')
    t.strictSame(reach(other, own), CLOSED, 'also with SYN cookies')
    writeFileSync('/proc/sys/net/ipv4/tcp_syncookies', '1')
  })

  await t.test('an ended session leaves no rule, and its port is free for others', async (t) => {
    await client.request('DELETE', `/api/v1/sessions/${session.id}`)
    await until(async () => nft('list ruleset') === siteRules)
    t.strictSame(reach(other, await listenAs(t, other, port)), OPEN)
  })

  await t.test('an open app warns its user and the administrator', async (t) => {
    await setScope('none')
    const { stdout, stderr } = await cli.run('session', 'start', 'files', '--wait')
    t.match(stderr, 'Other accounts on the same host')
    t.match(
      readFileSync(join(atelier.directory, 'log/node.log'), 'utf8'),
      'other accounts can use an app',
    )
    const { page, signIn, screenshot } = await openBrowser(t)
    await signIn(client)
    for (const [name, path] of [
      ['home', '/'],
      ['start', `/sessions/${stdout.split(' ')[0]}`],
    ]) {
      await page.goto(`${atelier.address}${path}`)
      await page.getByText('Other accounts on the same host').waitFor()
      await screenshot(page, `app-exposed-${name}`)
    }
    await page.getByRole('button', { name: 'Open the session anyway' }).click()
    await page.waitForURL(/\/s\//)
  })
})
