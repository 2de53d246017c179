import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import type { ApiUser, SessionAnswer } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { builtPackage, newerPackage } from '../../fixtures/hosts/built-package.ts'
import { FaithfulSocket } from '../../fixtures/network/faithful-socket.ts'
import {
  type Following,
  installation,
  INSTALLATION_PAGES,
} from '../../fixtures/hosts/installation.ts'
import { type Kernel, startKernel } from '../../fixtures/sessions/kernel.ts'
import { keepLoading } from '../../fixtures/clients/page-assets.ts'
import { steadyLoad } from '../../fixtures/clients/steady-load.ts'
import { until } from '../../fixtures/until.ts'

const PER_SECOND = 50
const SOCKETS = 20
const INSTALL_A_NODE = [
  '1. What you fill in',
  '3. The nodes',
  '4. Users and their homes',
  '5. The IDEs',
  '6. Start',
]
// Writes the pid as one message. `print` would send the line break as a second message.
const PRINT_PID = 'import os, sys; _ = sys.stdout.write(str(os.getpid()))'

const folder = await dataDirectory(t)
const first = await builtPackage(folder)
const next = await newerPackage(first, folder)
const site = await installation(t, {
  names: [...INSTALLATION_PAGES['install-behind-load-balancer.md'], 'node-3'],
  site: { server: 'balancer', certificate: '/etc/ssl/certs/atelier.pem' },
  packages: { '/srv/first': first, '/srv/next': next },
  transcript: 'installation.txt',
})

t.test('the commands on the page install two nodes behind nginx', async () => {
  await site.follow('install-behind-load-balancer.md', { folder: '/srv/first' })
})

t.test('the upgrade on the page does not interrupt users', async (t) => {
  const ada = await site.ada()
  const sessions = [await ada.start('jupyterlab'), await ada.start('jupyterlab')]
  t.strictSame(sessions.map(({ node }) => node).toSorted(), ['node-1', 'node-2'])
  const kernels = await Promise.all(sessions.map(({ url }) => startKernel(ada, url)))
  const pids = await pidsOf(kernels)
  const sockets = openSockets(t, ada, sessions)
  await until(() => sockets.every(({ isOpen }) => isOpen))
  const load = steadyLoad(t, {
    perSecond: PER_SECOND,
    headers: { cookie: ada.cookie },
    connect: ada.connect,
    next: (count) => ({
      method: 'GET',
      url: `${ada.address}${count % 3 === 0 ? '/api/v1/sessions' : `${sessions[count % 2]?.url}api/status`}`,
    }),
  })
  const opening = keepLoading((path) => ada.fetch(path))
  await until(() => load.answered > 2 * PER_SECOND)
  await site.follow('upgrade.md', { section: 'Upgrade all nodes', folder: '/srv/next' })
  const enough = load.answered + 2 * PER_SECOND
  await until(() => load.answered > enough || load.failures.length > 0)
  const rate = await load.stop()
  const pages = await opening.stop()

  t.strictSame(load.failures.slice(0, 10), [], 'no request failed')
  const missing = pages.flatMap(({ failures }) => failures)
  t.strictSame(missing.slice(0, 10), [], 'each page loaded with all its assets')
  t.ok(
    new Set(pages.map(({ paths }) => paths[1])).size > 1,
    'the new version has other asset names',
  )
  t.strictSame(await pidsOf(kernels), pids, 'each session has kept its kernel')
  await until(() => sockets.every(({ isOpen }) => isOpen))
  const nodes = await ada.ask<{ items: readonly { version: string }[] }>('GET', '/api/v1/nodes')
  t.strictSame(
    nodes.body.items.map(({ version }) => version),
    ['9.9.9', '9.9.9'],
  )
  const away = Math.max(...sockets.map(({ longestAway }) => longestAway))
  t.comment(`${load.answered} requests, ${rate.toFixed(0)} in a second, none failed`)
  t.comment(`the slowest took ${load.slowest.toFixed(0)} ms`)
  t.comment(`the longest that one of ${SOCKETS} WebSockets was away: ${away.toFixed(0)} ms`)
})

const changed = {
  DATABASE_PASSWORD: randomBytes(20).toString('hex'),
  CLUSTER_KEY: randomBytes(32).toString('base64'),
}

t.test('the page on keys changes the database password and the cluster key', async (t) => {
  const before = await site.ada()
  await site.follow('keys.md', { folder: '/srv/next', values: changed })
  t.equal((await before.ask('GET', '/api/v1/sessions')).status, 401)
  await (await site.ada()).start('jupyterlab')
})

t.test('a third node joins, and nginx updates its list of nodes', async () => {
  const follow = (page: string, section: string, more: Partial<Following> = {}) =>
    site.follow(page, { folder: '/srv/next', section, values: changed, ...more })
  await follow('nodes.md', 'Add a node')
  const install = 'install-behind-load-balancer.md'
  for (const step of INSTALL_A_NODE) await follow(install, step, { newNode: 'node-3' })

  const make = 'atelier token create --user ada --name balancer --scope admin --expires never'
  const { stdout } = await site.server('node-1').run(make)
  const values = { ...changed, ATELIER_TOKEN: stdout.trim() }
  await follow('nodes.md', 'Update nginx automatically', { values })
  const third = site.server('node-3')
  const file = join(site.server('balancer').root, 'etc/nginx/conf.d/atelier-upstreams.conf')
  const isKnown = () => readFileSync(file, 'utf8').includes(third.address)
  await until(isKnown)
  await third.run('systemctl stop atelier.socket atelier')
  await until(() => !isKnown())
  await third.run('systemctl start atelier.socket atelier')
  await until(isKnown)
})

t.test('the doctor reports an account with another uid on another node', async (t) => {
  await site.server('node-2').run(`sed -i 's/^ada:x:2001:/ada:x:3001:/' /etc/passwd`)
  const look = 'atelier doctor --user ada --only peers-accounts'
  const { code, stdout } = await site.server('node-1').run(look)
  t.equal(code, 1)
  t.match(stdout, /ada has the uid 2001 here, and has the uid 3001 on node-2/)
})

function pidsOf(kernels: readonly Kernel[]): Promise<readonly string[]> {
  return Promise.all(kernels.map((kernel) => kernel.run(PRINT_PID)))
}

function openSockets(
  t: Test,
  user: ApiUser,
  sessions: readonly SessionAnswer[],
): readonly FaithfulSocket[] {
  return Array.from({ length: SOCKETS }, (_, at) => {
    const path = `${sessions[at % sessions.length]?.url}api/events/subscribe`
    const socket = new FaithfulSocket({ user, path })
    socket.start(t)
    return socket
  })
}
