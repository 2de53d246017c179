// What every commit must pass: the packages as they are built, on servers with systemd, behind nginx, with a real IDE and browser.
import t, { type Test } from 'tap'
import type { NodeJson } from '../../../src/api/nodes/node-json.ts'
import type { ApiUser, SessionResponse } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { keepLoading } from '../../fixtures/clients/page-assets.ts'
import { steadyLoad } from '../../fixtures/clients/steady-load.ts'
import { builtPackage, builtVersion } from '../../fixtures/hosts/built-package.ts'
import { installation, INSTALLATION_PAGES, SITE } from '../../fixtures/hosts/installation.ts'
import { newToken } from '../../fixtures/identity/user-access.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { FaithfulSocket } from '../../fixtures/network/faithful-socket.ts'
import { LAST_RELEASE } from '../../fixtures/releases/releases.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { nextCell, openNotebook, run } from '../../fixtures/sessions/notebook-cells.ts'
import { until } from '../../fixtures/until.ts'

const PAGE = 'install-behind-load-balancer.md'
const CHECK = { section: 'Check the version', folder: '/srv/new' }
const UPSTREAMS = '/etc/nginx/conf.d/atelier-upstreams.conf'
const PER_SECOND = 50
const SOCKETS = 20

const site = await installation(t, {
  names: INSTALLATION_PAGES[PAGE],
  site: { server: 'balancer', certificate: '/etc/ssl/certs/atelier.pem' },
  packages: {
    '/srv/old': LAST_RELEASE.package,
    '/srv/new': await builtPackage(await dataDirectory(t)),
  },
  transcript: 'tour.txt',
})
await site.follow(PAGE, { folder: '/srv/old', docs: LAST_RELEASE.docs })
const ada = await site.ada()
const sessions = [await ada.start('jupyterlab'), await ada.start('jupyterlab')]
const { page } = await openBrowser(t, {
  trustsAll: true,
  hosts: { [SITE]: site.server('balancer').address },
})

t.test('the check in the manual fails while the last release runs', async (t) => {
  await t.rejects(site.follow('upgrade.md', CHECK), /On node-1 this failed[^]*does not run/)
})

t.test('the upgrade from the last release does not interrupt users', async (t) => {
  t.strictSame(sessions.map(({ node }) => node).toSorted(), ['node-1', 'node-2'])
  const kernels = await Promise.all(sessions.map(({ url }) => startKernel(ada, url)))
  for (const kernel of kernels) await kernel.run('kept = 42')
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
  await site.follow('upgrade.md', { section: 'Upgrade all nodes', folder: '/srv/new' })
  const enough = load.answered + 2 * PER_SECOND
  await until(() => load.answered > enough || load.failures.length > 0)
  await load.stop()
  const pages = await opening.stop()
  // A page may still be loading when the last node of its version stops. Browsers then offer to reload it.
  const lastOld = pages.findLast(({ paths }) => paths[1] === pages[0]?.paths[1])
  const missing = pages.filter((page) => page !== lastOld).flatMap(({ failures }) => failures)

  t.strictSame(load.failures.slice(0, 10), [], 'no request failed')
  t.strictSame(missing.slice(0, 10), [], 'each page loaded with all its assets')
  for (const kernel of kernels) t.equal(await kernel.run('print(kept)'), '42\n')
  await until(() => sockets.every(({ isOpen }) => isOpen))
  const away = Math.max(...sockets.map(({ maxAwayMs }) => maxAwayMs))
  t.comment(`${load.answered} requests, the slowest took ${load.slowest.toFixed(0)} ms`)
  t.comment(`the longest that one of ${SOCKETS} WebSockets was away: ${away.toFixed(0)} ms`)
})

t.test('a user signs in, and sees the new version on all nodes', async (t) => {
  await site.follow('upgrade.md', CHECK)
  await page.goto(`${ada.address}/settings`)
  await page.getByLabel('User name').fill('ada')
  await page.getByLabel('Password', { exact: true }).fill(site.password)
  await page.keyboard.press('Enter')
  const version = builtVersion()
  await page.getByText(`Atelier ${version}`).waitFor()
  t.strictSame(
    (await nodes()).map((node) => node.version),
    [version, version],
  )
  t.match(await on('node-1', 'atelier node list --user ada'), version)
})

t.test("the load balancer's list of nodes comes from the new version", async (t) => {
  const create = 'atelier token create --user ada --name balancer --scope admin --expires never'
  await site.follow('nodes.md', {
    section: 'Update nginx automatically',
    folder: '/srv/old',
    docs: LAST_RELEASE.docs,
    values: { ATELIER_TOKEN: (await on('node-1', create)).trim() },
  })
  const watcher = () => on('balancer', 'systemctl show -P InvocationID atelier-upstreams')
  const old = await watcher()
  await site.follow('upgrade.md', { section: 'The load balancer', folder: '/srv/new' })
  t.equal((await on('balancer', 'atelier --version')).trim(), builtVersion())
  t.not(await watcher(), old, 'the service has restarted')
  const log = `journalctl -o cat _SYSTEMD_INVOCATION_ID=${await watcher()}`
  await until(async () => (await on('balancer', log)).includes('updated the nodes in nginx'))
  // The next test chooses the nodes itself.
  await on('balancer', 'systemctl stop atelier-upstreams')
})

t.test('a notebook computes through two nodes, and survives the end of each', async (t) => {
  const session = await ada.start('jupyterlab')
  const other = session.node === 'node-1' ? 'node-2' : 'node-1'
  const holder = site.server(session.node)
  const withoutHolder = `sed -i.all '1,/^map / { / ${holder.address}:/d }; /atelier-node=/d' ${UPSTREAMS} && systemctl restart nginx`
  await on('balancer', withoutHolder)
  await page.goto(`${ada.address}${session.url}`)
  await openNotebook(page)
  await run(page, 'kept = 41; print("first", kept + 1)', 'first 42')

  await on(session.node, 'systemctl kill --kill-whom=main --signal=KILL atelier.service')
  await nextCell(page)
  await run(page, 'print("after kill", kept + 1)', 'after kill 42')

  await on('balancer', `mv ${UPSTREAMS}.all ${UPSTREAMS} && systemctl reload nginx`)
  await site.server(other).kill()
  await until(async () => (await nodes()).some(({ state }) => state !== 'alive'))
  await nextCell(page)
  await run(page, 'print("after power cut", kept + 1)', 'after power cut 42')

  await t.test('a job runs on the remaining node', async (t) => {
    await on(session.node, `echo 'echo "$USER" $((6 * 7))' > /home/ada/job.sh`)
    const { id } = await submit(ada, { script: '/home/ada/job.sh' })
    t.equal((await untilJob(ada, id, { state: 'Finished' })).exitCode, 0)
    t.match(await on(session.node, `atelier job logs ${id} --user ada`), 'ada 42')
  })

  await t.test('a lock ends the access of cookie and token, and the sessions', async (t) => {
    const headers = await newToken(ada)
    const statuses = async () => [
      (await ada.fetch('/api/v1/sessions')).status,
      (await ada.fetch('/api/v1/sessions', { headers })).status,
      (await ada.fetch(`${session.url}api/status`)).status,
    ]
    t.strictSame(await statuses(), [200, 200, 200])
    await on(session.node, 'atelier user lock ada --stop')
    await until(async () => (await ada.fetch('/api/v1/sessions')).status === 401)
    t.strictSame(await statuses(), [401, 401, 404])
    await t.rejects(site.ada(), /sign-in: 403/)
    await until(async () => (await holder.run('pgrep -u ada -f jupyter')).code === 1)
  })
})

/** Runs a command on a server and returns its output. Throws if the command fails. */
async function on(server: string, command: string): Promise<string> {
  const { code, stdout, stderr } = await site.server(server).run(command)
  if (code !== 0) throw new Error(`${command}: ${code} ${stdout} ${stderr}`)
  return stdout
}

async function nodes(): Promise<readonly NodeJson[]> {
  const { body } = await ada.request<{ items?: readonly NodeJson[] }>('GET', '/api/v1/nodes')
  return body.items ?? []
}

function openSockets(
  t: Test,
  user: ApiUser,
  sessions: readonly SessionResponse[],
): readonly FaithfulSocket[] {
  return Array.from({ length: SOCKETS }, (_, at) => {
    const path = `${sessions[at % sessions.length]?.url}api/events/subscribe`
    const socket = new FaithfulSocket({ user, path })
    socket.start(t)
    return socket
  })
}
