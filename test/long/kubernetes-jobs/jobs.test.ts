import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import t, { type Test } from 'tap'
import { MARKS } from '../../../src/launcher/plugins/kubernetes/labels.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { anything, type Plane, startPlane } from '../../fixtures/kubernetes/plane.ts'
import { tcpRelay } from '../../fixtures/network/tcp-relay.ts'
import { until } from '../../fixtures/until.ts'
import { strictly } from '../../fixtures/strictly.ts'
import {
  HandMadeNode,
  podsOf,
  textOf,
} from '../../launcher/plugins/kubernetes/fixtures/hand-made-node.ts'
import {
  job,
  jobsOn,
  launcherAccount,
  recordOf,
  untilReported,
  usagesOf,
} from '../../launcher/plugins/kubernetes/fixtures/kubernetes-jobs.ts'

const KEY = { tags: ['session:1', 'key:one'] }

/** What all tests share: one cluster with a node, and an account with the rights of a Launcher. */
interface Cluster {
  readonly plane: Plane
  readonly node: HandMadeNode
  readonly kubeconfig: string
  readonly user: string
}

t.test('jobs on Kubernetes', async (t) => {
  const plane = await startPlane(t)
  const { name: user } = await makeAccount(t, { groups: ['t-kubernetes'] })
  const kubeconfig = await launcherAccount(t, plane)
  await t.test('a job says that the cluster has no node for it', async (t) => {
    const waiting = await jobsOn(t, kubeconfig)
    const { id } = await waiting.submit(job(user))
    await untilReported(t, waiting, id, {
      status: 'Pending',
      statusMessage: /the cluster has no nodes/,
    })
    await waiting.control({ jobId: id, username: user }, 'cancel')
    t.match(recordOf(waiting, id), { status: 'Canceled' })
  })
  const node = await HandMadeNode.create(plane, 'node-1')
  const cluster = { plane, node, kubeconfig, user }
  const cases: Readonly<Record<string, (t: Test, cluster: Cluster) => Promise<void>>> = {
    'a job that two Launchers submit runs once, and both know it': submittedTwice,
    'another Launcher completes a submission that broke off': brokenOff,
    'secrets are only in a Secret, until the program has started': secrets,
    'a job ends if its pod is deleted by force, and gets no other pod': removedByForce,
    'a job says why it waits': waits,
    'a job says why it ended': ends,
    'the pod of an ended job remains, with its output': remains,
    'a job that is stopped, killed or deleted has the right end': controlled,
    'a Launcher that missed the end of a job and the removal of its pod has the result': missed,
    "a user's pods go to one node, which the helper does not choose": oneNode,
    'the metrics API says what a job uses': usage,
    'jobs keep their state while Kubernetes does not answer': silence,
    'Launchers are almost silent if nothing happens': quiet,
  }
  for (const [name, run] of Object.entries(cases)) await t.test(name, (t) => run(t, cluster))
})

async function submittedTwice(t: Test, { plane, node, kubeconfig, user }: Cluster): Promise<void> {
  const launchers = await Promise.all([jobsOn(t, kubeconfig), jobsOn(t, kubeconfig)])
  const [first, second] = launchers
  const submitted = await Promise.all(launchers.map((jobs) => jobs.submit(job(user, 'x', KEY))))
  const id = submitted[0]?.id ?? ''
  t.equal(submitted[1]?.id, id)
  await node.start(id)
  for (const jobs of launchers) {
    await untilReported(t, jobs, id, { status: 'Running', host: 'node-1', tags: KEY.tags, user })
  }
  await node.end(id, 7)
  for (const jobs of launchers)
    await untilReported(t, jobs, id, { status: 'Finished', exitCode: 7 })
  t.equal((await podsOf(plane, id)).length, 1)
  // The result outlives the pod, and the Launchers.
  await until(async () => (await textOf(plane, JOBS)).includes('atelier/result'))
  for (const { metadata } of await podsOf(plane, id)) await node.remove(metadata.name)
  const later = await jobsOn(t, kubeconfig)
  t.match(recordOf(later, id), strictly({ status: 'Finished', exitCode: 7, tags: KEY.tags }))
  t.match(await first.submit(job(user, 'x', KEY)), { id, status: 'Finished' })
  t.throws(() => second.find({ jobId: id, username: 'somebody' }), /does not exist/)
}

const JOBS = '/apis/batch/v1/namespaces/atelier/jobs'

async function brokenOff(t: Test, { plane, kubeconfig, user, node }: Cluster): Promise<void> {
  const relay = await tcpRelay(t, { to: { host: '127.0.0.1', port: plane.port } })
  const file = join(t.testdir(), 'kubeconfig')
  const through = readFileSync(kubeconfig, 'utf8').replace(`:${plane.port}`, `:${relay.port}`)
  writeFileSync(file, through)
  const cut = await jobsOn(t, file)
  const other = await jobsOn(t, kubeconfig)
  const request = job(user, 'x', { tags: ['key:broken'] })
  const seen = plane.requestsOfLaunchers()
  const submitting = cut.submit(request)
  await until(() => plane.requestsOfLaunchers() > seen)
  relay.cut()
  await t.rejects(submitting, /Kubernetes does not answer/)
  const { id } = await other.submit(request)
  await node.start(id)
  await untilReported(t, other, id, { status: 'Running' })
  relay.heal()
  await untilReported(t, cut, id, { status: 'Running' })
  t.equal((await podsOf(plane, id)).length, 1)
  await node.end(id, 0)
}

async function secrets(t: Test, { plane, kubeconfig, user, node }: Cluster): Promise<void> {
  const jobs = await jobsOn(t, kubeconfig)
  const environment = [{ name: 'PASSWORD', value: 'very-secret' }]
  const { id } = await jobs.submit(job(user, 'x', { environment, stdin: 'very-secret' }))
  await node.podOf(id)
  const encoded = Buffer.from('very-secret').toString('base64')
  const everywhere = async (kinds: readonly string[]) =>
    (
      await Promise.all(kinds.map((kind) => textOf(plane, `/api/v1/namespaces/atelier/${kind}`)))
    ).join()
  t.ok((await everywhere(['secrets'])).includes(encoded))
  const others = (await everywhere(['pods', 'events', 'services'])) + (await textOf(plane, JOBS))
  t.notOk(others.includes('very-secret') || others.includes(encoded))
  await node.start(id)
  await until(async () => !(await everywhere(['secrets'])).includes(encoded))
  await node.end(id, 0)
}

async function removedByForce(t: Test, { plane, kubeconfig, user, node }: Cluster): Promise<void> {
  const jobs = await jobsOn(t, kubeconfig)
  const { id } = await jobs.submit(job(user))
  await node.start(id)
  await untilReported(t, jobs, id, { status: 'Running' })
  await until(async () => !(await textOf(plane, SECRETS)).includes(id))
  const [pod] = await podsOf(plane, id)
  // So some nodes report a container while they remove its pod.
  await node.report(id, { waiting: { reason: 'ContainerCreating' } }, { phase: 'Running' })
  await node.remove(pod?.metadata.name ?? '')
  const statusMessage = 'The pod of the job was deleted in Kubernetes.'
  await untilReported(t, jobs, id, { status: 'Killed', statusMessage })
  await until(async () =>
    (await podsOf(plane, id)).every(({ metadata }) => metadata.deletionTimestamp),
  )
}

const SECRETS = '/api/v1/namespaces/atelier/secrets'

async function waits(t: Test, { plane, kubeconfig, user, node }: Cluster): Promise<void> {
  const jobs = await jobsOn(t, kubeconfig, { settings: '[pods."*"]\nimages = ["a", "b"]' })
  const limits = (value: string) => ({ resourceLimits: [{ type: 'cpuCount', value }] })
  const big = await jobs.submit(job(user, 'x', limits('100')))
  await untilReported(t, jobs, big.id, {
    status: 'Pending',
    statusMessage: 'The job waits until a node has enough free processors.',
    waitsFor: 'The job waits until a node has enough free processors.',
  })
  const pulling = await jobs.submit(job(user, 'x', { container: { image: 'b' } }))
  const reason = { reason: 'ImagePullBackOff', message: 'Back-off pulling image "b"' }
  await node.report(pulling.id, { waiting: reason })
  await untilReported(t, jobs, pulling.id, {
    statusMessage: /^Kubernetes cannot pull the image .*: Back-off/,
  })
  const quota = { metadata: { name: 'few' }, spec: { hard: { pods: '0' } } }
  await plane.api.create('/api/v1/namespaces/atelier/resourcequotas', quota, anything)
  const refused = await jobs.submit(job(user))
  await untilReported(t, jobs, refused.id, {
    statusMessage: /needs 1 of pods, but the quota few .* allows 0/,
  })
  await plane.api.delete('/api/v1/namespaces/atelier/resourcequotas/few')
  for (const { id } of [big, pulling, refused]) {
    await jobs.control({ jobId: id, username: user }, 'cancel')
    t.match(recordOf(jobs, id), { status: 'Canceled' })
  }
}

async function ends(t: Test, { kubeconfig, user, node }: Cluster): Promise<void> {
  const jobs = await jobsOn(t, kubeconfig)
  const limits = { resourceLimits: [{ type: 'memory', value: '512' }] }
  const cases = [
    [137, { reason: 'OOMKilled' }, {}, 'Finished', /limit of 512 MiB.* all processes of the pod/],
    [0, { reason: 'OOMKilled' }, { reason: 'Evicted' }, 'Killed', /removed the job/],
    [0, { reason: 'OOMKilled' }, {}, 'Finished', /reached its memory limit of 512 MiB/],
    [143, {}, { reason: 'DeadlineExceeded' }, 'Killed', /reached its time limit/],
    [
      137,
      {},
      { reason: 'Evicted', message: 'low on disk' },
      'Killed',
      /removed the job: low on disk/,
    ],
    [128, { reason: 'StartError', message: 'no such file' }, {}, 'Failed', /cannot start: no such/],
    [9, {}, {}, 'Finished', /^$/],
  ] as const
  for (const [code, more, pod, status, statusMessage] of cases) {
    const { id } = await jobs.submit(job(user, 'x', limits))
    await node.start(id)
    await node.end(id, code, more, pod)
    await untilReported(t, jobs, id, { status, statusMessage })
  }
}

async function remains(t: Test, { plane, kubeconfig, user, node }: Cluster): Promise<void> {
  const jobs = await jobsOn(t, kubeconfig)
  const { id } = await jobs.submit(job(user))
  await node.start(id)
  // A node may report the end of the program before that of the pod.
  await node.report(id, { terminated: { exitCode: 0 } }, { phase: 'Running' })
  await untilReported(t, jobs, id, { status: 'Finished', exitCode: 0 })
  const own = () => textOf(plane, `/apis/batch/v1/namespaces/atelier/jobs/${id}`)
  await until(async () => (await own()).includes(MARKS.result))
  // Otherwise Kubernetes would delete the pod, which it still takes for running.
  t.match(await own(), '"parallelism":1')
  await node.end(id, 0)
}

async function controlled(t: Test, { plane, kubeconfig, user, node }: Cluster): Promise<void> {
  const jobs = await jobsOn(t, kubeconfig)
  const other = await jobsOn(t, kubeconfig)
  const start = async () => {
    const { id } = await jobs.submit(job(user))
    await node.start(id)
    await untilReported(t, other, id, { status: 'Running' })
    return { id, request: { jobId: id, username: user } }
  }
  const stopped = await start()
  await other.control(stopped.request, 'stop')
  t.match(await podsOf(plane, stopped.id), strictly([{ spec: { activeDeadlineSeconds: 1 } }]))
  await node.end(stopped.id, 143, {}, { reason: 'DeadlineExceeded' })
  await untilReported(t, jobs, stopped.id, { status: 'Finished', exitCode: 143 })
  await t.rejects(jobs.control(stopped.request, 'stop'), /stop is not possible/)

  const killed = await start()
  await t.rejects(jobs.control(killed.request, 'cancel'), /cancel is not possible/)
  await other.control(killed.request, 'kill')
  const pods = await podsOf(plane, killed.id)
  const pod = pods.find(({ metadata }) => metadata.deletionTimestamp)
  t.ok(pod)
  await node.remove(pod?.metadata.name ?? '')
  await untilReported(t, jobs, killed.id, { status: 'Killed', exitCode: 137, statusMessage: '' })

  const deleted = await start()
  await plane.api.delete(`${JOBS}/${deleted.id}`, { propagationPolicy: 'Background' })
  await untilReported(t, jobs, deleted.id, {
    status: 'Killed',
    statusMessage: /was deleted in Kubernetes/,
  })

  const lost = await start()
  const conditions = [
    { type: 'Ready', status: 'False' },
    { type: 'ContainersReady', status: 'True' },
  ]
  const running = { startedAt: '2026-01-01T00:00:00Z' }
  await node.report(lost.id, { running }, { phase: 'Running', conditions })
  await untilReported(t, jobs, lost.id, {
    status: 'Running',
    statusMessage: /node-1 does not respond/,
  })
  await node.end(lost.id, 0)
}

async function missed(t: Test, { plane, kubeconfig, user, node }: Cluster): Promise<void> {
  const relay = await tcpRelay(t, { to: { host: '127.0.0.1', port: plane.port } })
  const file = join(t.testdir(), 'kubeconfig')
  writeFileSync(file, readFileSync(kubeconfig, 'utf8').replace(`:${plane.port}`, `:${relay.port}`))
  const away = await jobsOn(t, file, { watchSeconds: 1 })
  const jobs = await jobsOn(t, kubeconfig)
  const { id } = await jobs.submit(job(user))
  await node.start(id)
  await untilReported(t, away, id, { status: 'Running' })
  relay.cut()
  await node.end(id, 4)
  await until(async () => (await textOf(plane, `${JOBS}/${id}`)).includes(MARKS.result))
  await node.remove((await node.podOf(id)).metadata.name)
  await until(async () => (await podsOf(plane, id)).length === 0)
  // Its watches must have given up, or they would still get each change.
  await delay(3_000)
  relay.heal()
  await untilReported(t, away, id, { status: 'Finished', exitCode: 4 })
}

async function oneNode(t: Test, { plane, kubeconfig, user, node }: Cluster): Promise<void> {
  const pool = await HandMadeNode.create(plane, 'node-2', { pool: 'big' }, [BIG])
  const jobs = await jobsOn(t, kubeconfig, {
    settings: `[queues.big]
      node_selector = { pool = "big" }
      tolerations = [{ key = "big", operator = "Exists" }]
      [pods."*"]
      images = ["a"]
      home_volume = { size = "1Gi", storage_class = "disks" }`,
  })
  const spec = {
    capacity: { storage: '1Gi' },
    accessModes: ['ReadWriteOnce'],
    storageClassName: 'disks',
    hostPath: { path: '/none' },
  }
  await plane.api.create(
    '/api/v1/persistentvolumes',
    { metadata: { name: 'disk' }, spec },
    anything,
  )
  const submit = async (more: object) => (await jobs.submit(job(user, 'x', more))).id
  const helper = await submit({ tags: ['helper'] })
  await node.start(helper)
  const big = await submit({ queues: ['big'] })
  await pool.start(big)
  await untilReported(t, jobs, helper, {
    status: 'Killed',
    statusMessage: /needs your volume on another node/,
  })
  await until(async () => (await node.podOf(helper)).metadata.deletionTimestamp)
  await node.remove((await node.podOf(helper)).metadata.name)

  const next = await submit({ tags: ['helper'] })
  await untilReported(t, jobs, next, { host: 'node-2' })
  // The node of the volume is not for this job, and the other node must not get it.
  const small = await submit({})
  await untilReported(t, jobs, small, {
    host: '',
    statusMessage: /waits for your other sessions and jobs/,
  })
  // The scheduler would retry it only after five minutes.
  await jobs.control({ jobId: small, username: user }, 'cancel')
  await pool.end(big, 0)
  const later = await submit({})
  await node.start(later)
  await untilReported(t, jobs, next, { status: 'Killed' })
  await node.end(later, 0)
}

const BIG = { key: 'big', effect: 'NoSchedule' }

/** The definition of a resource, which stands in for the metrics API of a real cluster. */
const METRICS = {
  metadata: {
    name: 'pods.metrics.k8s.io',
    annotations: { 'api-approved.kubernetes.io': 'unapproved, for a test' },
  },
  spec: {
    group: 'metrics.k8s.io',
    scope: 'Namespaced',
    names: { plural: 'pods', kind: 'PodMetrics' },
    versions: [
      {
        name: 'v1beta1',
        served: true,
        storage: true,
        schema: {
          openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
        },
      },
    ],
  },
}

async function usage(t: Test, { plane, kubeconfig, user, node }: Cluster): Promise<void> {
  const jobs = await jobsOn(t, kubeconfig)
  const { id } = await jobs.submit(job(user))
  await node.start(id)
  await untilReported(t, jobs, id, { status: 'Running' })
  const stream = usagesOf(t, kubeconfig, jobs)
  await t.rejects(stream.open(id), /no metrics API/)
  await plane.api.create(
    '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
    METRICS,
    anything,
  )
  const [pod] = await podsOf(plane, id)
  const measured = {
    apiVersion: 'metrics.k8s.io/v1beta1',
    kind: 'PodMetrics',
    metadata: { name: pod?.metadata.name, labels: pod?.metadata.labels },
    containers: [{ name: 'job', usage: { cpu: '1500m', memory: '64Mi' } }],
  }
  const path = '/apis/metrics.k8s.io/v1beta1/namespaces/atelier/pods'
  await until(() => plane.api.create(path, measured, anything).catch(() => undefined))
  await stream.open(id)
  t.match(stream.sent(), strictly([{ cpuPercent: 150, residentMemory: 64, complete: false }]))
  await node.end(id, 0)
}

async function silence(t: Test, { plane, kubeconfig, user, node }: Cluster): Promise<void> {
  const relay = await tcpRelay(t, { to: { host: '127.0.0.1', port: plane.port } })
  const file = join(t.testdir(), 'kubeconfig')
  writeFileSync(file, readFileSync(kubeconfig, 'utf8').replace(`:${plane.port}`, `:${relay.port}`))
  const jobs = await jobsOn(t, file, { watchSeconds: 1 })
  const { id } = await jobs.submit(job(user))
  await node.start(id)
  await untilReported(t, jobs, id, { status: 'Running' })
  relay.cut()
  // No connection reports an error, and the job ends in the meantime.
  await node.end(id, 5)
  await delay(2_000)
  t.match(recordOf(jobs, id), { status: 'Running' })
  await t.rejects(jobs.submit(job(user)), /Kubernetes does not answer/)
  t.match(recordOf(jobs, id), { status: 'Running' })
  relay.heal()
  await untilReported(t, jobs, id, { status: 'Finished', exitCode: 5 })
}

async function quiet(t: Test, { plane, kubeconfig }: Cluster): Promise<void> {
  await jobsOn(t, kubeconfig, { watchSeconds: 40, cluster: 'Quiet' })
  await delay(1_000)
  const before = plane.requestsOfLaunchers()
  await delay(5_000)
  t.match(plane.requestsOfLaunchers() - before, 0)
}
