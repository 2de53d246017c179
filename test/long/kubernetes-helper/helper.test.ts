import { randomBytes } from 'node:crypto'
import { chmod, mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { parse, stringify } from 'smol-toml'
import t from 'tap'
import type { FolderPage } from '../../../src/files/protocol.ts'
import type { ApiUser } from '../../fixtures/api.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { kubernetesNamespace } from '../../fixtures/kubernetes/cluster.ts'
import { placePlainIde } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'

const MIB = 1024 * 1024

interface Pod {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string }
  readonly spec: { readonly containers: readonly { readonly resources: object }[] }
  readonly status: { readonly phase: string }
}

interface Settings {
  readonly pods: { readonly '*': { readonly mounts: readonly { readonly path: string }[] } }
}

const { name, directory, configFile, kubectl } = await kubernetesNamespace(t)
/** The homes of the pods. The nodes have others. */
const homes = join(directory, 'homes')
await mkdir(homes)
await chmod(homes, 0o777)

// Pods need this label on the only node, so the test can take the room away without disturbing other tests.
const ROOM = `atelier-test/${name}`
const setRoom = (hasRoom: boolean) =>
  kubectl('label', 'node', 'node', '--overwrite', hasRoom ? `${ROOM}=yes` : `${ROOM}-`)
t.teardown(() => setRoom(false))

const settings = parse(await readFile(configFile, 'utf8')) as unknown as Settings
const mounts = settings.pods['*'].mounts.filter(({ path }) => path !== '/home')
const pods = {
  ...settings.pods['*'],
  mounts: [...mounts, { path: '/home/{user}', host_path: homes }],
  node_selector: { [ROOM]: 'yes' },
  default_cpus: 1,
  default_memory_mib: 2048,
  cpu_request_ratio: 0.01,
}
await writeFile(configFile, stringify({ ...settings, pods: { '*': pods } }))

const cluster = await startTestCluster(t, {
  nodes: 2,
  settings: {
    ides: { directory: await placePlainIde(directory) },
    launcher: {
      default_cluster: 'pods',
      clusters: { pods: { type: 'kubernetes', config_file: configFile } },
    },
  },
})
const [one, two] = cluster.nodes
if (one === undefined || two === undefined) throw new Error('a node is missing')
const atOne = await cluster.signIn(one)
const atTwo = atOne.at(two.address)
await untilAllSeeAll(atOne, cluster)
const { page, signIn, screenshot } = await openBrowser(t)
await signIn(atOne)

/** Returns the names of the jobs that were ever submitted. */
async function jobNames(): Promise<readonly string[]> {
  const records = await kubectl(
    'get',
    'jobs',
    '--output=jsonpath={range .items[*]}{.metadata.annotations.atelier/record}{"\\n"}{end}',
  )
  return records
    .split('\n')
    .filter(Boolean)
    .map((record) => (JSON.parse(record) as { name: string }).name)
    .toSorted()
}

async function podsIn(phase: string): Promise<readonly Pod[]> {
  const { items } = JSON.parse(await kubectl('get', 'pods', '--output=json')) as {
    items: readonly Pod[]
  }
  return items.filter(
    ({ metadata, status }) => status.phase === phase && !metadata.deletionTimestamp,
  )
}

/** Waits for a condition that runs kubectl, which is too costly to run several times a second. */
function untilPods(condition: () => Promise<boolean>): Promise<boolean> {
  return until(async () => (await condition()) || page.waitForTimeout(1000).then(() => false))
}

/** Repeats a request while the helper is starting, as clients do. */
function answered<T>(user: ApiUser, path: string): Promise<T> {
  return until(async () => {
    const { status, body } = await user.request<T & { error?: { pending?: true } }>(
      'GET',
      `/api/v1${path}`,
    )
    if (status !== 200 && !body.error?.pending) throw new Error(JSON.stringify(body))
    return status === 200 ? { body } : undefined
  }).then(({ body }) => body)
}

t.test('on a full cluster, the home page leaves no pod and blocks nothing', async (t) => {
  await page.goto(one.address)
  await page.getByRole('button', { name: 'New session' }).first().click()
  await page.getByText('Searching for versions of Python and R').waitFor()
  await page.getByRole('radio', { name: /JupyterLab/, checked: true }).waitFor()
  t.ok(await page.getByRole('button', { name: 'Start session' }).isEnabled())
  await screenshot(page, 'helper-dialog')
  await page.keyboard.press('Escape')
  const problem = page.getByRole('alert').filter({ hasText: 'could not start' })
  t.match(await problem.innerText(), /a small job on pods.*no node is allowed for it/)
  t.notMatch(await page.locator('main').innerText(), /home folder/)
  await screenshot(page, 'helper-full')
  await untilPods(async () => (await podsIn('Pending')).length === 0)
  t.strictSame(await jobNames(), ['helper'])
})

t.test('the page Files says what it waits for, and continues when there is room', async (t) => {
  await writeFile(join(homes, 'only-in-pods.txt'), 'here')
  await page.goto(`${one.address}/files`)
  await page.getByText(/which is starting\. The job waits/).waitFor()
  await screenshot(page, 'helper-files')
  await setRoom(true)
  await page.getByText('only-in-pods.txt').waitFor()
  await page.goto('about:blank')
  t.strictSame(await jobNames(), ['helper', 'helper'])
})

t.test('all nodes and all lookups share one small helper', async (t) => {
  await mkdir(join(homes, 'study/.git'), { recursive: true })
  await writeFile(join(homes, 'study/.git/HEAD'), 'ref: refs/heads/main\n')
  const projects = await answered<{ items: readonly { name: string }[]; complete: boolean }>(
    atTwo,
    '/projects',
  )
  t.strictSame([projects.items.map((each) => each.name), projects.complete], [['study'], true])
  const versions = await answered<{ items: readonly { language: string }[] }>(atTwo, '/versions')
  t.ok(versions.items.some(({ language }) => language === 'python'))
  t.strictSame(await jobNames(), ['helper', 'helper'])
  const resources = (await podsIn('Running')).map(({ spec }) => spec.containers[0]?.resources)
  t.strictSame(resources, [
    { limits: { cpu: '500m', memory: '512Mi' }, requests: { cpu: '125m', memory: '128Mi' } },
  ])
})

t.test('an upload continues at another node and in another helper', async (t) => {
  const { path: folder } = await answered<FolderPage>(atOne, '/files')
  const bytes = randomBytes(12 * MIB)
  // A new file server continues at the last multiple of 8 MiB.
  const [sent, kept] = [10 * MIB, 8 * MIB]
  const place = `/files/uploads/abcdefgh?${new URLSearchParams({ folder, name: 'data.bin' }).toString()}`
  const send = async (user: ApiUser, offset: number, end?: number) => {
    const { status } = await user.fetch(`/api/v1${place}&size=${bytes.length}&offset=${offset}`, {
      method: 'PUT',
      headers: { 'content-type': 'application/octet-stream' },
      body: bytes.subarray(offset, end),
    })
    t.equal(status, 200)
  }
  await send(atOne, 0, sent)
  const [helper] = await podsIn('Running')
  await kubectl('delete', 'pod', helper?.metadata.name ?? '')
  // Both nodes miss their helper at the same time.
  const states = await Promise.all(
    [atOne, atTwo].map((user) => answered<{ offset: number }>(user, place)),
  )
  t.strictSame(
    states.map(({ offset }) => offset),
    [kept, kept],
  )
  await send(atTwo, kept)
  t.ok(bytes.equals(await readFile(join(homes, 'data.bin'))))
  const download = await atOne.fetch(`/api/v1/files/content?path=${folder}/data.bin`)
  t.ok(bytes.equals(Buffer.from(await download.arrayBuffer())))
  t.strictSame(await jobNames(), ['helper', 'helper', 'helper'])
})

t.test('the helper gives way to a session that waits for room', async (t) => {
  await setRoom(false)
  const { id } = await atTwo.start('jupyterlab', 'Starting')
  await untilPods(async () => (await podsIn('Running')).length === 0)
  await setRoom(true)
  t.match(await atTwo.untilState(id, 'Active'), { cluster: 'pods' })
  await atTwo.request('DELETE', `/api/v1/sessions/${id}`)
  await atTwo.untilState(id, 'Stopped')
})

t.test('the helper ends when its last node has left', async (t) => {
  await Promise.all([atOne, atTwo].map((user) => answered(user, '/files')))
  const before = await jobNames()
  await one.kill()
  await answered(atTwo, '/files')
  t.strictSame(await jobNames(), before)
  await two.stop()
  await untilPods(async () => (await podsIn('Running')).length === 0)
})
