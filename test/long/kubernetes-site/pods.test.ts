import { chmodSync, mkdirSync, realpathSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { stringify } from 'smol-toml'
import t, { type Test } from 'tap'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { kubernetesNamespace } from '../../fixtures/kubernetes/cluster.ts'
import { claimOn, diskOn } from '../../fixtures/kubernetes/site-objects.ts'
import { until } from '../../fixtures/until.ts'
import {
  job,
  jobsOn,
  outputOf,
  untilReported,
} from '../../launcher/plugins/kubernetes/fixtures/kubernetes-jobs.ts'

const IMAGE = 'localhost/atelier-test/busybox:1'
const securityContext = { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } }
const SIDECAR = {
  name: 'sidecar',
  image: IMAGE,
  command: ['sleep', '100000'],
  securityContext,
  resources: { limits: { cpu: '100m', memory: '32Mi' } },
}
const SESSION = { tags: ['agent'] }
const FINISHED = { status: 'Finished', exitCode: 0 }

t.test('pods in a namespace with a quota, a limit range and the standard restricted', async (t) => {
  const namespace = await kubernetesNamespace(t, { isStrict: true })
  const { name, kubectl, kubeconfig } = namespace
  const { name: user } = await makeAccount(t)
  /** Starts a Launcher with more keys in `[pods."*"]`. */
  const launcher = (t: Test, pods: object = {}, programs: object = { image: IMAGE }) => {
    const own = { images: [IMAGE], default_cpus: 0.5, default_memory_mib: 256, ...pods }
    const settings = stringify({ namespace: name, programs, pods: { '*': own } })
    return jobsOn(t, kubeconfig, { settings, answerWithin: 30_000, watchSeconds: 40 })
  }
  const untilNothingLeft = (id: string) =>
    until(
      async () => (await kubectl('get', 'pods,services,secrets', `-l=atelier/job=${id}`)) === '',
    )
  const untilShown = (id: string, status: string) =>
    until(async () => (await kubectl('get', `job/${id}`, '--no-headers')).includes(` ${status} `))
  const folder = (own: string, mode: number) => {
    const path = join(namespace.directory, own)
    mkdirSync(path)
    chmodSync(path, mode)
    return path
  }
  const homesOn = (claim: string) => ({
    mounts: [{ path: '/home/{user}', claim, sub_path: '{user}', create_home: true }],
  })
  await namespace.apply(
    ...claimOn(name, 'open', folder('open', 0o1777)),
    ...claimOn(name, 'closed', folder('closed', 0o755)),
    ...claimOn(name, 'team', folder('team', 0o777)),
    diskOn(name, 'disk', folder('disk', 0o755)),
  )

  await t.test('a job with a sidecar leaves only its result and its output', async (t) => {
    const patch = { spec: { containers: [SIDECAR] } }
    const jobs = await launcher(t, { patch, ...homesOn('open') })
    const script = 'echo saved > ~/file; cat ~/file; df -m /dev/shm'
    const { id } = await jobs.submit(job(user, script, { exposedPorts: [{ targetPort: 80 }] }))
    await untilReported(t, jobs, id, FINISHED)
    await untilNothingLeft(id)
    await untilShown(id, 'Suspended')
    const later = await launcher(t)
    await untilReported(t, later, id, FINISHED)
    t.match(await outputOf(namespace, later, id), /^saved\n.*\ntmpfs +256 .*\/dev\/shm\n$/)
    t.equal(await outputOf(namespace, later, id, 4), 'shm\n')
    const { mode, uid } = statSync(join(namespace.directory, 'open', user))
    t.ok((mode & 0o777) === 0o700 && uid !== 0, 'the user has created a private home')
  })

  await t.test(
    'a long output keeps its pod until it is read, but no reservation after a failure',
    async (t) => {
      const jobs = await launcher(t, { patch: { spec: { containers: [SIDECAR] } } })
      // Few lines, because a busy containerd drops what it has not logged soon after the exit.
      const { id } = await jobs.submit(job(user, 'printf "%01000d\\n" $(seq 200); exit 3'))
      await untilReported(t, jobs, id, { ...FINISHED, exitCode: 3 })
      await untilShown(id, 'Failed')
      const used = () => kubectl('get', 'quota/site', '-o=jsonpath={.status.used.limits\\.cpu}')
      await until(async () => (await used()) === '0')
      const all = Array.from({ length: 200 }, (_, at) => `${at + 1}\n`.padStart(1001, '0')).join('')
      t.ok((await outputOf(namespace, jobs, id)) === all, 'the output is complete')
      await untilNothingLeft(id)
      const notice = `[… ${all.length - 65_536} bytes of this output were removed with its pod …]\n`
      t.ok((await outputOf(namespace, jobs, id)) === notice + all.slice(-65_536), 'its end is kept')
    },
  )

  await t.test('a job says that it waits for the quota, and then runs', async (t) => {
    const jobs = await launcher(t, { default_cpus: 1.5, cpu_request_ratio: 0.1 })
    const first = await jobs.submit(job(user, 'sleep 100000'))
    await untilReported(t, jobs, first.id, { status: 'Running' })
    const { id } = await jobs.submit(job(user))
    const waitsFor =
      'The job waits, because the quota of the namespace is used up (limits.cpu: needs 1500m, 1500m of 2 in use).'
    await untilReported(t, jobs, id, { waitsFor })
    await untilReported(t, await launcher(t), id, { waitsFor })
    const canceled = await jobs.submit(job(user, 'true', { exposedPorts: [{ targetPort: 80 }] }))
    await jobs.control({ jobId: canceled.id, username: user }, 'cancel')
    await jobs.control({ jobId: first.id, username: user }, 'kill')
    await untilReported(t, jobs, id, FINISHED)
    for (const each of [first.id, canceled.id, id]) await untilNothingLeft(each)
    await untilShown(canceled.id, 'Suspended')
    await untilShown(id, 'Complete')
  })

  await t.test(
    "a pod gets the site's variables and files, and a new home gets dot files",
    async (t) => {
      const object = (kind: string, own: string, more: object) => ({
        apiVersion: 'v1',
        kind,
        metadata: { name: own, namespace: name },
        ...more,
      })
      await namespace.apply(
        object('Secret', 'licences', { stringData: { solver: 'key' } }),
        object('ConfigMap', 'files', { data: { rc: 'skeleton\n' } }),
        ...claimOn(name, 'new', folder('new', 0o1777)),
      )
      const jobs = await launcher(t, {
        variables: {
          PROXY: '$(HOME)',
          OWN: 'site',
          LICENCE: { secret: 'licences', key: 'solver' },
        },
        mounts: [
          ...homesOn('new').mounts,
          { path: '/etc/skel/.rc', config_map: 'files', sub_path: 'rc' },
          { path: '/licences', secret: 'licences' },
        ],
      })
      const script =
        'echo "$PROXY $OWN $LICENCE $(cat /licences/solver)"; cat ~/.rc; echo mine > ~/.rc'
      const environment = [{ name: 'OWN', value: 'job' }]
      for (const rc of ['skeleton', 'mine']) {
        const { id } = await jobs.submit(job(user, script, { environment }))
        t.equal(await outputOf(namespace, jobs, id), `$(HOME) job key key\n${rc}\n`)
        await untilReported(t, jobs, id, {
          resourceLimits: [
            { type: 'cpuCount', value: '0.5' },
            { type: 'memory', value: '256' },
          ],
        })
      }
    },
  )

  await t.test('a job says why an init container failed', async (t) => {
    const jobs = await launcher(t, homesOn('closed'))
    const { id } = await jobs.submit(job(user))
    const statusMessage =
      /^The init container home failed with exit code 1: .*Permission denied.*mode 1777/
    await untilReported(t, jobs, id, { status: 'Failed', statusMessage })
    await untilNothingLeft(id)
    t.match(await outputOf(namespace, jobs, id), /Cannot create the home directory/)
  })

  await t.test('a session says that its image lacks glibc', async (t) => {
    await namespace.apply(...claimOn(name, 'node', dirname(realpathSync(process.execPath))))
    const mount = { path: '/programs', claim: 'node', read_only: true }
    const jobs = await launcher(t, {}, { mount, node: '/programs/node' })
    const { id } = await jobs.submit(job(user, 'true', SESSION))
    await untilReported(t, jobs, id, {
      status: 'Failed',
      statusMessage: /^The image \S+ lacks glibc 2.28/,
    })
  })

  await t.test('a session does not start with a home that root owns', async (t) => {
    // The node creates the missing directory, and nothing may give it to the user, as with root squash.
    const mounts = [{ path: '/home/{user}', claim: 'closed', sub_path: '{user}' }]
    const jobs = await launcher(t, { mounts }, { node: '/bin/true' })
    const { id } = await jobs.submit(job(user, 'true', SESSION))
    await untilReported(t, jobs, id, {
      status: 'Failed',
      statusMessage: /^You cannot write to your home/,
    })
  })

  const withTeam = {
    home_volume: { size: '1Gi', storage_class: name },
    mounts: [{ path: '/team', claim: 'team' }],
  }

  await t.test(
    "a session names the setting that a user's volume needs beside a team's claim",
    async (t) => {
      const without = await launcher(t, withTeam, { node: '/bin/true' })
      const refused = await without.submit(job(user, 'true', SESSION))
      await untilReported(t, without, refused.id, {
        status: 'Failed',
        statusMessage: /securityContext.fsGroup in the patch/,
      })
      // Kubernetes applies fsGroup only if no other pod has mounted the volume.
      await untilNothingLeft(refused.id)
      const patch = { spec: { securityContext: { fsGroup: 100 } } }
      const jobs = await launcher(t, { ...withTeam, patch }, { node: '/bin/true' })
      const { id } = await jobs.submit(job(user, 'touch ~/own /team/common', SESSION))
      await untilReported(t, jobs, id, FINISHED)
      await untilNothingLeft(id)
    },
  )

  await t.test("a user's volume is made on demand, and outlives the jobs", async (t) => {
    const jobs = await launcher(t, { home_volume: { size: '1Gi', storage_class: name } })
    const scripts = ['echo kept > ~/file', 'until [ -s ~/file ]; do sleep 1; done']
    const both = await Promise.all(scripts.map((script) => jobs.submit(job(user, script))))
    for (const { id } of both) await untilReported(t, jobs, id, FINISHED)
    await kubectl('delete', 'jobs', ...both.map(({ id }) => id))
    const { id } = await jobs.submit(job(user, 'cat ~/file'))
    t.equal(await outputOf(namespace, jobs, id), 'kept\n')
    t.match(await kubectl('get', 'pvc', `-l=atelier/user=${user}`), /Bound .* 1Gi +RWO/)
  })
})
