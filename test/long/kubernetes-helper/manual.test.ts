import { randomBytes, randomInt } from 'node:crypto'
import { chmod, mkdir, readFile, realpath, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import type { FolderPage } from '../../../src/files/protocol.ts'
import type { SessionResponse } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { builtPackage } from '../../fixtures/hosts/built-package.ts'
import { installation, INSTALLATION_PAGES, SITE } from '../../fixtures/hosts/installation.ts'
import { realKubernetes } from '../../fixtures/kubernetes/cluster.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { until } from '../../fixtures/until.ts'

const FOLDER = '/srv/first'
const NAMESPACE = `test-${randomBytes(4).toString('hex')}`
/** The steps that lead to a server with IDEs of its own. Its doctor has another test. */
const SERVER_STEPS = [
  '1. What you fill in',
  '2. Atelier and its database',
  '3. Users',
  '4. The IDEs',
  '5. Start',
  '6. TLS',
]

const { environment: env } = await realKubernetes()
const kubectl = async (args: readonly string[], input = '') =>
  (await execa('kubectl', [`--namespace=${NAMESPACE}`, ...args], { env, input })).stdout
const directory = await dataDirectory(t)
t.teardown(async () => {
  await kubectl(['delete', 'namespace', NAMESPACE, '--ignore-not-found'])
  await kubectl(['delete', 'persistentvolume', NAMESPACE, '--ignore-not-found'])
})

const site = await installation(t, {
  names: INSTALLATION_PAGES['kubernetes.md'],
  site: { server: 'server', certificate: '/etc/ssl/certs/atelier.pem' },
  packages: {
    [FOLDER]: await builtPackage(directory),
    '/usr/local/bin': await realpath((await execa('which', ['kubectl'], { env })).stdout),
  },
  transcript: 'installation-kubernetes.txt',
})
const server = site.server('server')

/** Links the server to the node of Kubernetes, and gives root on the server the rights of an administrator. */
async function connectServer(): Promise<void> {
  const node = (await readFile(join(dirname(env['KUBECONFIG'] ?? ''), 'init.pid'), 'utf8')).trim()
  const own = server.root.split('/')[2] ?? ''
  const subnet = `10.99.${randomInt(256)}`
  const ip = (pid: string, words: string) =>
    execa('nsenter', [`--target=${pid}`, '--net', 'ip', ...words.split(' ')])
  await ip(own, `link add cluster type veth peer name ${NAMESPACE} netns ${node}`)
  for (const [pid, device, host] of [
    [node, NAMESPACE, 1],
    [own, 'cluster', 2],
  ] as const) {
    await ip(pid, `address add ${subnet}.${host}/30 dev ${device}`)
    await ip(pid, `link set ${device} up`)
  }
  await ip(own, `route add 10.96.0.0/14 via ${subnet}.1`)
  await mkdir(join(server.root, 'root/.kube'))
  const kubeconfig = await kubectl(['config', 'view', '--flatten', '--raw'])
  await writeFile(join(server.root, 'root/.kube/config'), kubeconfig, { mode: 0o600 })
}

/** Does the work of a StorageClass for the claim that Atelier creates for Ada. */
async function provideVolume(): Promise<void> {
  const path = join(directory, 'volume')
  await mkdir(path)
  await chmod(path, 0o777)
  const spec = {
    capacity: { storage: '10Gi' },
    accessModes: ['ReadWriteOnce'],
    hostPath: { path },
    claimRef: { namespace: NAMESPACE, name: 'home-ada' },
  }
  const volume = { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: NAMESPACE }, spec }
  await kubectl(['create', '--filename=-'], JSON.stringify(volume))
}

t.test('the steps of the page work on a server that has IDEs of its own', async () => {
  await server.run(`echo ${server.address} ${SITE} >> /etc/hosts`)
  for (const section of SERVER_STEPS) {
    await site.follow('install-by-hand.md', { folder: FOLDER, section })
  }
  await connectServer()
  await provideVolume()
  const values = {
    NAMESPACE,
    ATELIER_IMAGE: 'localhost/atelier-test/atelier:1',
    SESSION_IMAGE: 'localhost/atelier-test/sessions:1',
  }
  await site.follow('kubernetes.md', { folder: FOLDER, values })
})

t.test('the session runs in a pod, and the page Files shows what it writes', async (t) => {
  const ada = await site.ada()
  const { body } = await ada.request<{ items: readonly SessionResponse[] }>(
    'GET',
    '/api/v1/sessions',
  )
  const kernel = await startKernel(ada, body.items[0]?.url ?? '')
  const pod = await kernel.run(
    'import socket; open("note.txt", "w").close(); print(socket.gethostname())',
  )
  t.match(await kubectl(['get', 'pod', pod.trim()]), /Running/)
  const page = await ada.fetch(`${body.items[0]?.url}lab`)
  t.match(await page.text(), 'jupyterlab-jupytext', 'the image has its JUPYTER_PACKAGES')
  const folder = await until(async () => {
    const answer = await ada.request<FolderPage>('GET', '/api/v1/files?hidden=false')
    return answer.status !== 503 && answer.body
  })
  t.ok(folder.entries.some(({ name }) => name === 'note.txt'))
  const versions = await ada.request<{ items?: readonly { language: string }[] }>(
    'GET',
    '/api/v1/versions',
  )
  t.strictSame(
    new Set(versions.body.items?.map(({ language }) => language)),
    new Set(['python', 'r']),
  )
})

t.test('the reload has applied the new setting', async () => {
  const ada = await site.ada()
  await until(async () => {
    const { body } = await ada.request<{ clusters: readonly { maxCpus: number | null }[] }>(
      'GET',
      '/api/v1/session-choices',
    )
    return body.clusters[0]?.maxCpus === 8
  })
})
