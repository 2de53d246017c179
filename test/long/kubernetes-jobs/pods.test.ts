import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import { jobNow, submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { placePlainIde } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'
import { startPodCluster } from '../../fixtures/kubernetes/pod-cluster.ts'

const MINUTE = 60_000
/** The disk space of each pod. Its node removes a pod that uses more. */
const DISK = { limits: { 'ephemeral-storage': '50Mi' } }

interface Pod {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string }
  readonly spec: object
  readonly status: { readonly phase: string }
}

t.test('the end of a pod', async (t) => {
  const patch = { spec: { containers: [{ name: 'job', resources: DISK }] } }
  const { user, namespace, scripts } = await startPodCluster(t, { patch, ides: placePlainIde })
  const { name, directory, kubectl } = namespace

  const runningPods = async () => {
    const list = await kubectl('get', 'pods', '--output=json')
    const { items } = JSON.parse(list) as { items: readonly Pod[] }
    return items.filter(({ status }) => status.phase === 'Running')
  }
  /** Returns the name of the running pod whose command contains this text. */
  const podOf = async (text: string) => {
    const found = (await runningPods()).find(
      (pod) => !pod.metadata.deletionTimestamp && JSON.stringify(pod.spec).includes(text),
    )
    return found?.metadata.name ?? ''
  }
  const remove = (pod: string) => kubectl('delete', 'pod', pod, '--wait=false')
  const evict = async (pod: string) => {
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: pod } }
    const file = join(directory, `${pod}.json`)
    writeFileSync(file, JSON.stringify(eviction))
    const path = `/api/v1/namespaces/${name}/pods/${pod}/eviction`
    await kubectl('create', '--raw', path, '--filename', file)
  }
  /** Runs until something else ends it. */
  const endless = 'sleep 100000'
  const runJob = async (file: string, text: string, more: object = {}) => {
    const script = await scripts.write(file, text)
    const { id } = await submit(user, { script, cluster: 'pods', ...more })
    return id
  }
  interface End {
    readonly script?: string
    readonly options?: object
    /** Ends the pod of the running job. */
    readonly by?: (pod: string) => Promise<unknown>
    readonly says: Partial<Record<keyof JobJson, unknown>>
  }
  const ends: Readonly<Record<string, End>> = {
    'was deleted': {
      by: remove,
      says: { state: 'Killed', reason: 'The pod of the job was deleted in Kubernetes.' },
    },
    'was evicted': {
      by: evict,
      says: { state: 'Killed', reason: 'An administrator has drained the node of the job.' },
    },
    'used too much disk space': {
      script: `dd if=/dev/zero of=/tmp/large bs=1M count=100; ${endless}`,
      says: { state: 'Killed', reason: /^The node node removed the job: .*ephemeral/ },
    },
    'used too much memory': {
      script: `exec python3 -c 'x = bytearray(500_000_000)'`,
      options: { memoryMib: 64 },
      says: { state: 'Finished', exitCode: 137, reason: /memory limit of 64 MiB/ },
    },
  }
  for (const [what, { script = endless, options, by, says }] of Object.entries(ends)) {
    await t.test(`a job says within a minute that its pod ${what}`, async (t) => {
      const file = `${Object.keys(ends).indexOf(what)}.sh`
      const id = await runJob(file, script, { options })
      if (by !== undefined) {
        await untilJob(user, id, { state: 'Running' })
        await by(await podOf(file))
      }
      const ended = await until(async () => {
        const job = await jobNow(user, id)
        return job.endedAt === null ? undefined : job
      }, MINUTE)
      t.match(ended, says)
    })
  }

  await t.test('no job runs a second time', async (t) => {
    await until(async () => (await runningPods()).length === 0, 2 * MINUTE)
    for (const at of Object.keys(ends).keys()) {
      t.equal(await scripts.runs(join(scripts.directory, `${at}.sh`)), 1)
    }
  })

  await t.test('a job says that its pod was deleted while its program still exits', async () => {
    const id = await runJob('slow.sh', `trap '' TERM; while :; do sleep 1; done`)
    await untilJob(user, id, { state: 'Running' })
    await remove(await podOf('slow.sh'))
    const reason = 'The pod of the job was deleted in Kubernetes. Its program is shutting down.'
    await untilJob(user, id, { state: 'Running', reason })
    await user.request('POST', `/api/v1/jobs/${id}/stop`, { force: true })
    await untilJob(user, id, { state: 'Killed' })
  })

  await t.test('a session says that its pod was deleted', async (t) => {
    const session = await user.start('jupyterlab', 'Active', { cluster: 'pods' })
    await remove(await podOf(session.url))
    const { reason } = await user.untilState(session.id, 'Failed')
    t.equal(reason, 'It ended unexpectedly: The pod of the job was deleted in Kubernetes.')
  })
})
