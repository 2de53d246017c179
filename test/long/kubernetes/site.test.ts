import { lookup } from 'node:dns'
import { chownSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import t from 'tap'
import { ApiUser } from '../../fixtures/api.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { steadyLoad } from '../../fixtures/clients/steady-load.ts'
import { builtVersion } from '../../fixtures/hosts/built-package.ts'
import { CLIENT, startIdentityProvider } from '../../fixtures/identity/identity-provider.ts'
import { jobNow, submit } from '../../fixtures/jobs/jobs.ts'
import { authority } from '../../fixtures/network/authority.ts'
import { LAST_RELEASE } from '../../fixtures/releases/releases.ts'
import { nextCell, openNotebook, run } from '../../fixtures/sessions/notebook-cells.ts'
import { until } from '../../fixtures/until.ts'
import { MACHINE, Release } from '../chart/chart-release.ts'
import { freePort, startTraefik } from '../chart/traefik.ts'
import { objectsOfWork, offerGpu, restrict } from './site-namespace.ts'

/** test/runner/preparations.ts builds the image of this commit. */
const RELEASED = LAST_RELEASE.commit
const SECRETS = '/etc/atelier/secrets'
/** By default, Traefik ends a request whose body takes longer than 60 s. */
const SLOW_UPLOAD_SECONDS = 70
/** The argument for Traefik that the notes of the chart name. */
const NO_TIMEOUT = '--entryPoints.websecure.transport.respondingTimeouts.readTimeout=0'

const release = await Release.create(t)
await restrict(release)
const gpu = await offerGpu(t, release)
const homes = await release.offerStorage()
// The user from before the upgrade has a home already, and her own mount.
mkdirSync(join(homes, 'ann'))
chownSync(join(homes, 'ann'), 1000, 1000)

const signer = authority(t)
const ca = readFileSync(signer.file, 'utf8')
const connect = { ca, lookup }
const files = signer.sign('machine', `IP:${MACHINE}`)
const provider = await startIdentityProvider(t, { host: MACHINE, files })
provider.users
  .set('ann', { preferred_username: 'ann' })
  // Debian has a system account with this name.
  .set('man', { preferred_username: 'man', groups: ['lab'] })
const port = await freePort()
const address = `https://${MACHINE}:${port}`
provider.register(address)
const tls = [`--cert=${files.certificate_file}`, `--key=${files.key_file}`]
await release.kubectl('create', 'secret', 'tls', 'site', ...tls)
startTraefik(t, release, { provider: 'kubernetesIngress', port, args: [NO_TIMEOUT] })

const sidecar = {
  name: 'proxy',
  image: 'localhost/atelier-test/busybox:1',
  command: ['sh', '-c', 'trap exit TERM; sleep 86400 & wait'],
  securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
}
/** Values that the released chart knows. Without a tag, the image has the version of the chart. */
const valuesFor = (tag: string) => ({
  image: { repository: 'localhost/atelier-test/atelier', tag, pullPolicy: 'Never' },
  ingress: {
    enabled: true,
    controller: 'traefik',
    tlsSecret: 'site',
    annotations: { 'traefik.ingress.kubernetes.io/router.tls': 'true' },
  },
  config: {
    routing: { public_url: address },
    auth: {
      method: 'openid',
      openid_issuer: provider.issuer,
      openid_client_id: CLIENT.id,
      openid_scopes: ['openid', 'profile', 'groups'],
      openid_client_secret_file: `${SECRETS}/openid-client-secret`,
    },
  },
  secrets: { files: { 'openid-client-secret': CLIENT.secret, 'ca.pem': ca } },
  extraEnv: [{ name: 'NODE_EXTRA_CA_CERTS', value: `${SECRETS}/ca.pem` }],
  // The node of the tests has few processors.
  resources: { node: { requests: { cpu: '20m' } }, launcher: { requests: { cpu: '10m' } } },
  sessionPods: {
    images: ['localhost/atelier-test/sessions:1'],
    plugin: {
      gpu_types: { test: { resource: gpu } },
      pods: {
        '*': {
          default_cpus: 1,
          default_memory_mib: 2048,
          cpu_request_ratio: 0.02,
          memory_request_ratio: 0.25,
          mounts: [{ path: '/scratch', empty: true }],
        },
        '@lab': { patch: { spec: { containers: [sidecar] } } },
        ann: { mounts: [{ path: '/home/{user}', claim: 'atelier-homes', sub_path: '{user}' }] },
      },
    },
  },
  homes: { size: '1Gi', storageClass: release.namespace },
  jobOutput: { size: '' },
  postgres: { size: '', resources: { requests: { cpu: '10m' } } },
})

await release.install(valuesFor(RELEASED), await release.chartOf(RELEASED))
const { page, context, screenshot } = await openBrowser(t, { trustsAll: true })

/** Signs in at the identity provider, and returns the user for requests to the API. */
async function signIn(name: string): Promise<ApiUser> {
  const anybody = new ApiUser({ address, cookie: '', connect })
  await until(async () => (await anybody.fetch('/health').catch(() => undefined))?.ok)
  await context.clearCookies()
  await page.goto(address)
  await page.locator('input[name=login]').fill(name)
  await page.keyboard.press('Enter')
  await page.getByRole('button', { name: 'New session' }).first().waitFor()
  const cookies = await context.cookies(address)
  const cookie = cookies.map((each) => `${each.name}=${each.value}`).join('; ')
  return new ApiUser({ address, cookie, connect })
}

async function stop(user: ApiUser, id: string): Promise<void> {
  await user.request('DELETE', `/api/v1/sessions/${id}`)
  await user.untilState(id, 'Stopped')
}

t.test('cells run, and no request fails, during the upgrade from the last release', async (t) => {
  const ann = await signIn('ann')
  const { id, url } = await ann.start('jupyterlab')
  await page.goto(`${address}${url}`)
  await openNotebook(page)
  await run(page, 'import os; kept = 41; print("home", os.getcwd())', 'home /home/ann')
  const urls = [`${address}/s/${id}/api/status`, `${address}/api/v1/sessions`]
  const load = steadyLoad(t, {
    perSecond: 5,
    headers: { cookie: ann.cookie },
    next: (count) => ({ method: 'GET', url: urls[count % urls.length] ?? '' }),
    connect,
  })
  let isUpgraded = false
  const chart = await release.packagedChart()
  const upgraded = release.install(valuesFor(''), chart).finally(() => (isUpgraded = true))
  let cells = 0
  for (let isLast = false; !isLast; await delay(1000)) {
    isLast = isUpgraded
    cells += 1
    await nextCell(page)
    await run(page, `print("cell", ${cells}, kept + 1)`, `cell ${cells} 42`)
  }
  t.match(await upgraded, NO_TIMEOUT)
  await load.stop()
  t.equal(await release.kubectl('exec', 'atelier-0', '--', 'atelier', '--version'), builtVersion())
  if (load.failures.length > 0) t.comment(await release.logs())
  t.strictSame(load.failures, [])
  t.comment(`${cells} cells, ${load.answered} requests, ${Math.round(load.slowest)} ms at most`)
  await page.goto('about:blank')
  await stop(ann, id)
})

t.test('a new user works on the upgraded site', async (t) => {
  const man = await signIn('man')
  const home = join(homes, 'man')

  await t.test('a session has a lasting home beside the other mount', async (t) => {
    const { id, url } = await man.start('jupyterlab')
    await page.goto(`${address}${url}`)
    await openNotebook(page)
    const code =
      'import os; print(os.path.ismount("/scratch"), open("result.txt", "w").write("42"))'
    await run(page, code, 'True 2')
    await screenshot(page, 'site-session')
    await page.goto('about:blank')
    await stop(man, id)
    t.equal(readFileSync(join(home, 'result.txt'), 'utf8'), '42')
  })

  await t.test('the page Files shows the home, and uploads to it', async (t) => {
    await page.goto(`${address}/files`)
    await page.getByText('result.txt').waitFor()
    const file = { name: 'data.csv', mimeType: 'text/csv', buffer: Buffer.from('a,b\n') }
    await page.getByLabel('Files to upload').setInputFiles(file)
    const download = await until(async () => {
      const answer = await man.fetch('/api/v1/files/content?path=/home/man/data.csv')
      return answer.ok && answer.text()
    })
    t.equal(download, 'a,b\n')
    await screenshot(page, 'site-files')
    await page.goto('about:blank')
  })

  // The other steps run meanwhile.
  const slowUpload = uploadSlowly(man).catch((error: unknown) => error)

  const outputOf = async (name: string, text: string, options: object | null = null) => {
    writeFileSync(join(home, name), text)
    const { id } = await submit(man, { script: `/home/man/${name}`, options })
    const job = await until(async () => {
      const now = await jobNow(man, id)
      return ['Pending', 'Running'].includes(now.state) ? undefined : now
    })
    const output = await (await man.fetch(`/api/v1/jobs/${id}/output`)).text()
    return job.state === 'Finished' ? output : `${job.state}: ${job.reason} ${output}`
  }

  await t.test('a job with a sidecar finishes', async (t) => {
    // The containers of a pod see each other's processes.
    const script = 'until pgrep -f "sleep 86400" >/dev/null; do sleep 1; done; id -un'
    t.equal(await outputOf('sidecar.sh', script), 'man\n')
  })

  await t.test('a job gets a declared GPU', async (t) => {
    const options = { gpus: 1, gpuType: 'test' }
    t.equal(await outputOf('gpu.py', 'print(6 * 7)', options), '42\n')
    const path = '{.items[*].spec.template.spec.containers[0].resources.limits}'
    t.match(await release.value('jobs', path), `"${gpu}":"1"`)
  })

  await t.test('an upload may take longer than a minute', async (t) => {
    t.equal(await slowUpload, 200)
    t.equal(readFileSync(join(home, 'slow.txt'), 'utf8'), 'x'.repeat(SLOW_UPLOAD_SECONDS))
  })

  await t.test('the doctor finds nothing wrong in a pod, and starts each IDE', async (t) => {
    const checks = await release.doctor('--user', 'man', '--skip', 'long-connections')
    t.strictSame(
      checks.filter(({ result }) => result === 'failed'),
      [],
    )
    t.equal(
      checks.filter(({ name, result }) => name.startsWith('ide-') && result !== 'skipped').length,
      4,
    )
    t.comment(checks.filter(({ result }) => result === 'warning').map(({ says }) => says))
  })
})

t.test('no pod, Service or Secret of ended work is left', async (t) => {
  let left: readonly string[] = []
  await until(async () => {
    await delay(1000)
    left = await objectsOfWork(release)
    return left.length === 0
  }).finally(() => t.strictSame(left, []))
})

/** Uploads a byte each second in one request, and returns its status. */
async function uploadSlowly(user: ApiUser): Promise<number> {
  async function* bytes() {
    for (let sent = 0; sent < SLOW_UPLOAD_SECONDS; sent++) {
      yield Buffer.from('x')
      await delay(1000)
    }
  }
  const query = `folder=/home/man&name=slow.txt&offset=0&size=${SLOW_UPLOAD_SECONDS}`
  const { status } = await user.fetch(`/api/v1/files/uploads/slow-upload?${query}`, {
    method: 'PUT',
    headers: { 'content-type': 'application/octet-stream' },
    body: bytes(),
    duplex: 'half',
  })
  return status
}
