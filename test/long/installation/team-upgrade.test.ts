// Upgrades two servers from the last release while a team works, and while a schedule uses a variable and a real Gitea.
import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { GITEA_PASSWORD, startGitea } from '../../fixtures/credentials/gitea.ts'
import { outputOf } from '../../fixtures/credentials/services.ts'
import { builtPackage } from '../../fixtures/hosts/built-package.ts'
import { installation, INSTALLATION_PAGES, SITE } from '../../fixtures/hosts/installation.ts'
import { tcpRelay } from '../../fixtures/network/tcp-relay.ts'
import { LAST_RELEASE } from '../../fixtures/releases/releases.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { until } from '../../fixtures/until.ts'

const PAGE = 'install-behind-load-balancer.md'
const NODES = ['node-1', 'node-2']
const FOLDER = '/srv/shared/teams/survey'
const VALUE = 'value-of-the-schedule'
/** Shorter than the minute between two runs, so that each run needs the refresh token. */
const TOKEN_SECONDS = 45

const [homes, shared] = [await dataDirectory(t), await dataDirectory(t)]
for (const folder of [homes, shared]) chmodSync(folder, 0o755)
const site = await installation(t, {
  names: INSTALLATION_PAGES[PAGE],
  site: { server: 'balancer', certificate: '/etc/ssl/certs/atelier.pem' },
  packages: {
    '/srv/old': LAST_RELEASE.package,
    '/srv/new': await builtPackage(await dataDirectory(t)),
  },
  shared: { '/home': homes, '/srv/shared': shared },
  transcript: 'team-upgrade.txt',
})
await site.follow(PAGE, { folder: '/srv/old', docs: LAST_RELEASE.docs })
const balancer = site.server('balancer')

const gitea = await startGitea(t, { users: ['ada'], tokenSeconds: TOKEN_SECONDS })
// The servers reach this process at the last address of their network.
const relay = await tcpRelay(t, {
  host: balancer.address.replace(/\d+$/, '254'),
  to: { host: '127.0.0.1', port: Number(new URL(gitea.url).port) },
})
const forge = `http://${relay.host}:${relay.port}`
await configureNodes()
const ada = await site.ada()
await connectForge()
await on(
  'node-1',
  `atelier team create survey --user ada
   atelier team add survey editor --user ada
   atelier team add survey reader --role reader --user ada`,
)
const writers = [await startWriter(), await startWriter()]
await createSchedule()
await until(async () => (await endedRuns()).length > 0)

for (const section of ['Upgrade all nodes', 'Check the version'])
  await site.follow('upgrade.md', { section, folder: '/srv/new' })
const upgraded = new Date().toISOString()

t.test('kernels on both servers keep writing into the team folder, and lose no line', async (t) => {
  t.strictSame(writers.map(({ node }) => node).toSorted(), NODES)
  for (const { node, kernel } of writers) {
    const earlier = linesOf(node).length
    await until(() => linesOf(node).length > earlier)
    const length = Number(await kernel.run('done.set(); writer.join(); print(count)'))
    t.strictSame(
      linesOf(node),
      Array.from({ length }, (_, at) => String(at)),
    )
  }
})

t.test('members keep their rights, and the new version can change them', async (t) => {
  const rights = (user: string) =>
    on(
      'node-2',
      `for right in r w; do ! runuser -u ${user} -- test -$right ${FOLDER}/node-1 || printf $right; done`,
    )
  t.strictSame(await Promise.all(['editor', 'reader', 'stranger'].map(rights)), ['rw', 'r', ''])
  await on('node-2', 'atelier team remove survey editor --user ada')
  t.equal(await rights('editor'), '')
})

t.test('each run of the schedule has its variable and a valid token', async (t) => {
  await until(async () => (await endedRuns()).some(({ createdAt }) => createdAt > upgraded))
  const runs = await endedRuns()
  for (const { id } of runs) t.equal(await outputOf(ada, id), `${VALUE} "login":"ada"\n`)
  t.comment(`runs at ${runs.map(({ createdAt }) => createdAt).join(', ')}`)
})

t.test('the database does not have the variable in clear text', async (t) => {
  const dump = () => on('database', `runuser -l postgres -c 'pg_dump --data-only atelier'`)
  await t.resolves(until(async () => !(await dump()).includes(VALUE)))
})

t.test('the doctor accepts the cluster, the team folders and the credentials', async (t) => {
  for (const node of NODES) {
    const only = '--only cluster team-folders credentials'
    const { code, stdout } = await site.server(node).run(`atelier doctor --user ada ${only}`)
    t.equal(code, 0, node, { stdout })
  }
})

/** Runs a script on a server and returns its output. Throws at the first command that fails. */
async function on(server: string, script: string): Promise<string> {
  const { code, stdout, stderr } = await site.server(server).run(`set -e\n${script}`)
  if (code !== 0) throw new Error(`${script}: ${code} ${stdout} ${stderr}`)
  return stdout
}

async function configureNodes(): Promise<void> {
  const { client_id, client_secret } = await gitea.application(`https://${SITE}/settings`)
  writeFileSync(
    join(shared, 'more.toml'),
    `[teams]
     directory = "/srv/shared/teams"
     [credentials.forge]
     kind = "gitea"
     url = "${forge}"
     scopes = ["read:user"]
     client_id = "${client_id}"
     client_secret = "${client_secret}"\n`,
  )
  for (const node of NODES) {
    await on(
      node,
      `for user in editor reader stranger; do useradd --create-home $user; done
       cat /srv/shared/more.toml >> /etc/atelier/atelier.toml
       chgrp atelier /etc/atelier/atelier.toml
       chmod 640 /etc/atelier/atelier.toml
       systemctl restart atelier-launcher.service atelier.service`,
    )
  }
}

async function connectForge(): Promise<void> {
  const { page } = await openBrowser(t, { trustsAll: true, hosts: { [SITE]: balancer.address } })
  await page.goto(`${ada.address}/settings`)
  await page.getByLabel('User name').fill('ada')
  await page.getByLabel('Password', { exact: true }).fill(site.password)
  await page.keyboard.press('Enter')
  await page.getByRole('button', { name: 'Connect forge' }).click()
  await page.locator('#user_name').fill('ada')
  await page.locator('#password').fill(GITEA_PASSWORD)
  await page.keyboard.press('Enter')
  await page.locator('#authorize-app').click()
  await page.getByRole('button', { name: 'Disconnect forge' }).waitFor()
}

/** Starts a session whose kernel writes numbered lines into an open file, which has the name of its node. */
async function startWriter() {
  const { node, url } = await ada.start('jupyterlab')
  const kernel = await startKernel(ada, url)
  await kernel.run(`
import threading
done, count = threading.Event(), 0
def write():
    global count
    with open("${FOLDER}/${node}", "w") as file:
        while not done.wait(0.1):
            print(count, file=file, flush=True)
            count += 1
writer = threading.Thread(target=write)
writer.start()`)
  await until(() => linesOf(node).length > 0)
  return { node, kernel }
}

function linesOf(name: string): readonly string[] {
  const file = join(shared, 'teams/survey', name)
  return existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : []
}

async function createSchedule(): Promise<void> {
  writeFileSync(
    join(homes, 'ada/report.sh'),
    `token=$(sh "$ATELIER_CREDENTIAL_DIR/.get" forge)
     echo "$WAVE" "$(echo "Authorization: Bearer $token" | curl -sS -H @- ${forge}/api/v1/user | grep -o '"login":"[a-z]*"')"\n`,
  )
  const body = {
    cron: '* * * * *',
    timeZone: 'UTC',
    request: { script: '/home/ada/report.sh', environment: { WAVE: VALUE } },
  }
  const created = await ada.request('POST', '/api/v1/schedules', body)
  if (created.status !== 201) throw new Error(JSON.stringify(created.body))
}

async function endedRuns(): Promise<readonly JobJson[]> {
  const { body } = await ada.request<{ items: readonly JobJson[] }>('GET', '/api/v1/jobs')
  return body.items.filter(({ endedAt }) => endedAt !== null)
}
