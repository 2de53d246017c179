import { setImmediate } from 'node:timers/promises'
import t from 'tap'
import { AtelierError } from '../../../src/errors.ts'
import { type JobOutputs, JobSteps } from '../../../src/jobs/reconcile/job-steps.ts'
import { JobOrphans } from '../../../src/jobs/take-back/job-orphans.ts'
import { JobRuns } from '../../../src/jobs/reconcile/job-runs.ts'
import {
  DOES_NOT_FIT,
  FORGOTTEN,
  IN_MAINTENANCE,
  NO_SERVER,
  NOT_KNOWN,
  turnSentence,
} from '../../../src/jobs/job-sentences.ts'
import { HelperUnavailable } from '../../../src/sessions/helper/helper-error.ts'
import { noResponseSentence } from '../../../src/sessions/lost-sentences.ts'
import { JobWatch } from '../../../src/jobs/reconcile/job-watch.ts'
import { RunningJobs } from '../../../src/jobs/running-jobs.ts'
import type { WorkbenchJob } from '../../../src/jobs/workbench-job.ts'
import {
  type Job,
  type JobQuery,
  type JobSpec,
  NOT_STARTED_CODE,
  PREPARING_CODE,
} from '../../../src/launcher/service/job.ts'
import { ReconcileJobs } from '../../../src/jobs/reconcile/reconcile-jobs.ts'
import { Predecessors } from '../../../src/jobs/groups/predecessors.ts'
import { ReadyLines } from '../../../src/jobs/queue/ready-lines.ts'
import { ServerLoad } from '../../../src/jobs/queue/server-load.ts'
import { StartJobs } from '../../../src/jobs/queue/start-jobs.ts'
import { findQueuePlace } from '../../../src/jobs/queue/queue-place.ts'
import { BLOCKED_BY_PARENTS } from '../../../src/jobs/queue/wait-sentences.ts'
import { BusyJobs } from '../../../src/jobs/reconcile/busy-jobs.ts'
import { foremostJobs, gpuWork } from '../../../src/jobs/held-job.ts'
import { GpuPool } from '../../../src/placement/gpu-pool.ts'
import { nodesWith } from '../../fixtures/gpus/gpu-report.ts'
import { launcherJob, workbenchJob } from '../../fixtures/jobs/job.ts'
import { MemoryJobStore } from '../../fixtures/jobs/memory-job-store.ts'
import { logFields } from '../../fixtures/log-fields.ts'
import { plainCopies } from '../../fixtures/row-copies.ts'
import { stoppedClock } from '../../fixtures/stopped-clock.ts'
import { strictly } from '../../fixtures/strictly.ts'
import { orphanJobStep } from '../../../src/jobs/take-back/orphan-job-step.ts'

/** A fake Launcher in memory. It can be unavailable, reject jobs, or accept a job without a response. */
class MemoryLauncher {
  readonly jobs = new Map<string, Job>()
  readonly controls: string[] = []
  /** The names in all requests to submit a job. */
  readonly submitted: string[] = []
  isAway = false
  refusal: Error | undefined
  losesResponse = false
  /** What new jobs have besides their submission. */
  beginning: Partial<Job> = {}

  async submit({ tags, name, user, metadata = {} }: JobSpec, key: string): Promise<Job> {
    this.submitted.push(name)
    if (this.isAway) throw new AtelierError('LAUNCHER_UNAVAILABLE')
    if (this.refusal !== undefined) throw this.refusal
    const known = [...this.jobs.values()].find((job) => job.tags.includes(`key:${key}`))
    const job =
      known ??
      launcherJob({
        id: `L-${name}`,
        name,
        user,
        metadata,
        tags: [...tags, `key:${key}`],
        ...this.beginning,
      })
    this.jobs.set(job.id, job)
    if (!this.losesResponse) return job
    throw new AtelierError('LAUNCHER_UNAVAILABLE')
  }

  async find({ tags = [], statuses = [] }: JobQuery) {
    if (this.isAway) throw new AtelierError('LAUNCHER_UNAVAILABLE')
    const jobs = [...this.jobs.values()].filter(
      ({ status, tags: own }) =>
        tags.every((tag) => own.includes(tag)) &&
        (statuses.length === 0 || statuses.includes(status)),
    )
    return { jobs, unavailable: [] }
  }

  async get(id: string): Promise<Job | undefined> {
    return this.jobs.get(id)
  }

  async status() {
    return { clusters: [{ name: 'Local', isDefault: true }, { name: 'hpc' }] } as never
  }

  async control(id: string, operation: string): Promise<void> {
    this.controls.push(`${operation} ${id}`)
  }

  end(id: string, changes: Partial<Job> = { status: 'Finished', exitCode: 0 }): void {
    const job = this.jobs.get(id)
    if (job !== undefined) this.jobs.set(id, { ...job, ...changes })
  }
}

const HOUR = 3_600_000
const GIB = 2 ** 30
const TOTALS = { outputBytes: 7, cpuSeconds: 1, peakMemoryBytes: 2 }

function nodeWith(
  jobs: readonly WorkbenchJob[],
  {
    most = null,
    finish = async () => TOTALS,
    gpus = {},
  }: { most?: number | null; gpus?: Record<string, number> } & Partial<JobOutputs> = {},
) {
  const store = new MemoryJobStore(jobs)
  const launcher = new MemoryLauncher()
  const unfinished = new RunningJobs()
  const { log, logged } = logFields()
  const watch = new JobWatch()
  const told: string[] = []
  watch.on('started', ({ id }, launcherId) => told.push(`started ${id} ${launcherId}`))
  watch.on('ended', ({ id, state }) => told.push(`ended ${id} ${state}`))
  const runs = new JobRuns({
    launcher,
    commandOf: async () => ({ exe: 'x', args: [], environment: {}, workingDirectory: '/' }),
    copies: plainCopies(),
    cluster: 'c',
    keptOutput: () => 1,
  })
  const state = {
    draining: false,
    timeLeft: undefined as number | undefined,
    startProblem: undefined as string | undefined,
    nodes: ['n1', 'n2'],
    isChecked: true,
    againCalls: 0,
    usage: {} as Record<string, { cpuPercent: number; residentBytes: number }>,
  }
  const isShared = (cluster: string | null) => cluster === 'hpc'
  const externalClusters = { isShared, has: isShared }
  const shared = { node: 'n1', store, unfinished, runs, externalClusters, log }
  const steps = new JobSteps({
    ...shared,
    watch,
    outputs: { finish, warningsOf: () => [] },
    placement: {
      place: async ({ except }, put) => {
        const other = state.nodes.find((name) => !except?.includes(name))
        if (other === undefined) throw new AtelierError('NO_NODE')
        return put(other)
      },
    },
    facts: () => ({
      draining: state.draining,
      timeLeft: state.timeLeft,
      startProblem: state.startProblem,
      submitAgainWithin: HOUR,
      stopTimeout: 1000,
    }),
  })
  const pool = new GpuPool({
    nodes: () => nodesWith(gpus),
    open: () => state.nodes,
    work: () => gpuWork([], foremostJobs(unfinished)),
    clusters: [null],
  })
  const load = new ServerLoad({
    ...shared,
    servers: () => new Map(['n1', 'n2'].map((name) => [name, { cpus: 4, memoryBytes: 11 * GIB }])),
    reservePercent: () => 0,
    sessions: () => [],
    usage: { of: ({ jobId }) => state.usage[jobId ?? ''] as never },
  })
  const currentJobs = async (id: string) =>
    [...store.rows.values()].filter((row) => (row.firstJob ?? row.id) === id).slice(-1) as never
  const predecessors = new Predecessors({ ...shared, groups: { currentJobs } as never })
  const busy = new BusyJobs({ ...shared, again: () => void state.againCalls++ })
  const queue = { ...shared, steps, busy, load, gpus: pool }
  const task = new ReconcileJobs({
    ...queue,
    starter: new StartJobs({
      ...queue,
      ready: new ReadyLines({ ...queue, predecessors, takesJobs: () => !state.draining }),
      gate: { isOpen: async () => state.isChecked },
      limitsOf: async () => ({ jobs: most }),
    }),
    orphans: new JobOrphans({ ...shared, stopTimeout: () => 1000, keptFor: () => Infinity }),
  })
  const shutdown = new AbortController()
  const job = (id = 'job-1') => store.rows.get(id)
  /** Changes a row as a request of its owner does. */
  const change = (changes: Partial<WorkbenchJob>, id = 'job-1') =>
    store.update(id, job(id)?.version ?? 0, changes)
  /** Runs the task, and waits for the steps that it has started. */
  const run = async (times = 1) => {
    for (let count = 0; count < times; count++) {
      await task.run(shutdown.signal)
      await setImmediate()
    }
  }
  return { store, unfinished, launcher, told, logged, state, shutdown, job, change, run }
}

const named = (id: string, changes: Partial<WorkbenchJob> = {}) =>
  workbenchJob({ id, name: id, ...changes })
const A = workbenchJob({ name: 'a' })

t.test('hands a job over, follows it and stores its usage at the end', async (t) => {
  const node = nodeWith([A], { finish: async () => ({ ...TOTALS, lastError: 'no data' }) })
  await node.run()
  t.match(node.job(), { state: 'Running', jobId: 'L-a' })
  t.strictSame(node.unfinished.all(), [node.job()])
  node.launcher.end('L-a', { statusMessage: 'Low on memory.' })
  await node.run(2)
  node.launcher.end('L-a', { status: 'Finished', exitCode: 3, statusMessage: '' })
  await node.run()
  const reason = 'It ended with exit code 3: no data'
  t.match(node.job(), { state: 'Finished', exitCode: 3, reason, ...TOTALS })
  t.strictSame(node.told, ['started job-1 L-a', 'ended job-1 Finished'])
  t.strictSame(node.logged.info, [
    { job: 'job-1', state: 'Running', reason: null },
    { job: 'job-1', state: 'Finished', reason },
  ])
  t.strictSame([node.unfinished.all(), node.logged.warn], [[], []])
})

t.test('runs again at once after a change, but not while jobs just run or end', async (t) => {
  const node = nodeWith([A])
  await node.run()
  t.ok(node.state.againCalls > 0)
  node.state.againCalls = 0
  await node.run()
  node.launcher.end('L-a')
  await node.run()
  t.equal(node.state.againCalls, 0)
})

t.test('does not repeat a submission whose response was lost', async (t) => {
  for (const status of ['Running', 'Finished', 'Killed'] as const) {
    const node = nodeWith([A])
    node.launcher.losesResponse = true
    await node.run()
    t.match(node.job(), { jobId: null, reason: noResponseSentence(null) })
    node.launcher.end('L-a', { status })
    await node.run(2)
    const outputBytes = status === 'Running' ? null : TOTALS.outputBytes
    t.match(node.job(), { jobId: 'L-a', state: status, outputBytes })
    t.strictSame(node.launcher.submitted, ['a'], status)
  }
})

t.test('after a crash, submits a job only if it is wanted and cannot have run', async (t) => {
  const cases: readonly (readonly [string, Partial<WorkbenchJob>, object])[] = [
    ['just handed over', {}, { state: 'Running' }],
    ['stopped', { desired: 'stopped' }, { state: 'Canceled', outputBytes: null }],
    ['killed', { desired: 'killed' }, { state: 'Canceled', outputBytes: null }],
    ['seen before', { jobId: 'L-a' }, { state: 'Failed', reason: FORGOTTEN, ...TOTALS }],
    ['too long ago', { submittedAt: new Date(0) }, { state: 'Failed', reason: NOT_KNOWN }],
  ]
  for (const [what, changes, row] of cases) {
    const node = nodeWith([{ ...A, submittedAt: new Date(), ...changes }])
    await node.run(2)
    t.match(node.job(), row, what)
    t.equal(node.launcher.submitted.length, node.job()?.state === 'Running' ? 1 : 0, what)
  }
})

t.test('while the Launcher is unavailable, a job waits and shows the reason', async (t) => {
  const node = nodeWith([])
  node.launcher.isAway = true
  await node.run()
  t.strictSame(node.logged.warn, [], 'a node without jobs does not warn')
  node.store.rows.set(A.id, A)
  await node.run()
  t.match(node.job(), { reason: noResponseSentence(null), submittedAt: null })
  t.match(node.logged.warn, strictly([{ err: { code: 'LAUNCHER_UNAVAILABLE' } }]))
  node.launcher.isAway = false
  await node.run()
  t.match(node.job(), { state: 'Running', reason: null })
})

t.test('a job that the only Launcher rejects fails with the reason', async (t) => {
  const node = nodeWith([A])
  node.launcher.refusal = new AtelierError('BAD_REQUEST', 'It cannot be.')
  node.state.nodes = ['n1']
  await node.run()
  t.match(node.job(), { state: 'Failed', reason: 'It cannot be.' })
  t.ok(node.job()?.endedAt)
  t.strictSame(node.told, ['ended job-1 Failed'])
})

t.test('retries after a temporary error, and says why if the owner can use that', async (t) => {
  const helper = new HelperUnavailable({ cluster: 'pods', isPending: true, status: '' })
  for (const [error, reason] of [
    [new AtelierError('LAUNCHER_UNAVAILABLE'), noResponseSentence(null)],
    [helper, helper.message],
    [new AtelierError('DATABASE_UNAVAILABLE'), null],
    [new AtelierError('NAME_SERVICE_UNAVAILABLE'), null],
    [new AtelierError('IDE_INSTALLING'), null],
    [new Error('unexpected'), null],
  ] as const) {
    const node = nodeWith([A])
    node.launcher.refusal = error
    await node.run()
    const waiting = node.job()
    t.match(waiting, { state: 'Pending', reason }, error.message)
    t.strictSame(node.unfinished.all(), [waiting])
    t.match(node.logged.warn, strictly([{ job: 'job-1' }]))
    await node.run()
    t.equal(node.job(), waiting, 'the same error does not change the row again')
    node.launcher.refusal = undefined
    await node.run()
    t.equal(node.job()?.state, 'Running')
  }
})

t.test('retries end when the Launcher could have forgotten that the job ran', async (t) => {
  const node = nodeWith([A])
  node.launcher.refusal = new AtelierError('LAUNCHER_UNAVAILABLE')
  await node.run()
  const pass = stoppedClock(t)
  for (let quarter = 1; quarter <= 5; quarter++) {
    pass(HOUR / 4)
    await node.run()
  }
  t.match(node.job(), { state: 'Failed', reason: NOT_KNOWN })
  t.equal(node.launcher.submitted.length, 4)
})

t.test('jobs over the limit of their user show that they wait, and start in order', async (t) => {
  const jobs = [named('a'), named('b'), named('c'), named('other', { user: 'bob' })]
  const node = nodeWith(jobs, { most: 1 })
  await node.run(2)
  t.strictSame(node.launcher.submitted, ['a', 'other'])
  for (const [ahead, id] of ['b', 'c'].entries())
    t.strictSame(findQueuePlace(node.unfinished, node.job(id) ?? A), {
      reason: turnSentence(1),
      ahead,
    })
  node.launcher.end('L-a')
  await node.run(2)
  t.strictSame(node.launcher.submitted, ['a', 'other', 'b'])
  t.match(node.job('b'), { state: 'Running', reason: null })
  t.strictSame(node.store.standingAside, new Set(), 'waiting jobs keep their places')
})

t.test('a long queue does not ask the database for each job', async (t) => {
  for (const [where, requests] of [
    ['n1', 0],
    ['n2', 1],
  ] as const) {
    const running = named('a', { node: where, submittedAt: new Date() })
    const node = nodeWith([running, named('b'), named('c')], { most: 1 })
    const calls = t.capture(node.store, 'handOver', async () => 'waits')
    await node.run()
    t.equal(calls().length, requests, `the running job is on ${where}`)
  }
})

t.test('a job that its owner stops during the hand-over is not submitted', async (t) => {
  const node = nodeWith([A])
  const handOver = node.store.handOver.bind(node.store)
  node.store.handOver = async (...args) => {
    await node.change({ desired: 'stopped' })
    return handOver(...args)
  }
  await node.run(2)
  t.equal(node.job()?.state, 'Canceled')
  t.strictSame([node.launcher.submitted, node.logged.warn], [[], []])
})

t.test('a draining node moves waiting jobs to another node that accepts them', async (t) => {
  const node = nodeWith([named('runs')])
  await node.run()
  node.store.rows.set('waits', named('waits')).set('far', named('far', { cluster: 'hpc' }))
  node.state.draining = true
  node.state.nodes = ['n1']
  await node.run()
  t.match(node.job('waits'), { node: 'n1', reason: NO_SERVER })
  t.match(node.job('far'), { node: 'n1', state: 'Running' }, 'an external job starts anyway')
  node.state.nodes = ['n1', 'n2']
  await node.run()
  t.equal(node.job('waits')?.node, 'n2')
  t.strictSame(node.unfinished.get('waits'), node.job('waits'))
  t.match(node.job('runs'), { node: 'n1', state: 'Running' })
})

t.test('before a deadline, a job starts if it fits and no other node takes it', async (t) => {
  const hours = (count: number) => ({ options: { timeLimitSeconds: count * 3600 } })
  const node = nodeWith([named('long', hours(2)), named('short', hours(1))])
  Object.assign(node.state, { draining: true, timeLeft: HOUR, nodes: ['n1'] })
  await node.run()
  t.match(node.job('long'), { state: 'Pending', reason: DOES_NOT_FIT })
  t.strictSame([...node.store.standingAside], ['long'])
  t.match(node.job('short'), { state: 'Running' })
  node.store.rows.set('late', named('late'))
  node.state.timeLeft = 0
  await node.run()
  t.match(node.job('late'), { state: 'Pending', reason: IN_MAINTENANCE })
  Object.assign(node.state, { timeLeft: HOUR, nodes: ['n1', 'n2'] })
  await node.run()
  t.strictSame([node.job('long')?.node, node.job('late')?.node], ['n2', 'n2'])
})

t.test('a move that the database does not carry out leaves the job as it is', async (t) => {
  for (const [move, warnings] of [
    [async () => undefined, 0],
    [() => Promise.reject(new AtelierError('DATABASE_UNAVAILABLE')), 1],
  ] as const) {
    const node = nodeWith([A])
    node.state.draining = true
    node.store.move = move
    await node.run()
    t.strictSame([node.job(), node.logged.warn.length], [A, warnings])
  }
})

t.test('stops a job once, and kills it until it ends if it does not stop in time', async (t) => {
  const pass = stoppedClock(t)
  const node = nodeWith([A])
  await node.run()
  pass(5000)
  await node.change({ desired: 'stopped' })
  await node.run()
  pass(900)
  await node.run()
  t.strictSame(node.launcher.controls, ['stop L-a'])
  pass(200)
  await node.run(2)
  t.strictSame(node.launcher.controls, ['stop L-a', 'kill L-a', 'kill L-a'])
})

t.test('a slow step is not repeated, and does not delay other jobs', async (t) => {
  const held: (() => void)[] = []
  const node = nodeWith([named('slow'), named('quick')], {
    finish: async ({ id }) => {
      if (id === 'slow') await new Promise<void>((resolve) => held.push(resolve))
      return TOTALS
    },
  })
  await node.run()
  for (const id of ['L-slow', 'L-quick']) node.launcher.end(id)
  await node.run(2)
  t.strictSame([node.job('quick')?.state, node.job('slow')?.state], ['Finished', 'Running'])
  t.equal(held.length, 1)
  await node.change({ name: 'renamed' }, 'slow')
  held[0]?.()
  await setImmediate()
  t.equal(node.job('slow')?.state, 'Running', 'the step does not overwrite a newer row')
  await node.run()
  held[1]?.()
  await setImmediate()
  t.match(node.job('slow'), { state: 'Finished', name: 'renamed', ...TOTALS })
  t.strictSame(node.logged.warn, [])
})

t.test('a job ends even if its output cannot be stored, or never ends', async (t) => {
  for (const finish of [
    () => Promise.reject(new Error('full')),
    () => new Promise<never>(() => {}),
  ]) {
    const node = nodeWith([A], { finish })
    await node.run()
    node.launcher.end('L-a')
    const timers = t.capture(globalThis, 'setTimeout')
    await node.run()
    timers.restore()
    for (const { args } of timers()) (args[0] as () => void)()
    await setImmediate()
    t.match(node.job(), { state: 'Finished', outputBytes: null })
    t.match(node.logged.warn, strictly([{ job: 'job-1' }]))
  }
})

t.test('a node that shuts down leaves the end of a job to its next start', async (t) => {
  const node = nodeWith([A], { finish: () => Promise.reject(new AtelierError('NODE_STOPPING')) })
  await node.run()
  node.launcher.end('L-a')
  node.shutdown.abort()
  await node.run()
  t.strictSame([node.job()?.state, node.logged.warn], ['Running', []])
})

t.test('takes back a running job whose row is gone, and follows it to its end', async (t) => {
  const node = nodeWith([{ ...A, environment: { A: '1' } }])
  await node.run()
  node.store.rows.clear()
  await node.run(2)
  t.match(node.job(), { state: 'Running', jobId: 'L-a' })
  node.launcher.end('L-a')
  await node.run()
  t.match(node.job(), { state: 'Finished', environment: { A: '1' } })
  t.strictSame([node.launcher.submitted, node.launcher.controls], [['a'], []])
})

t.test('after a failover, a waiting job starts only when all nodes have checked', async (t) => {
  const node = nodeWith([A])
  node.state.isChecked = false
  await node.run()
  t.equal(node.job()?.submittedAt, null)
  node.state.isChecked = true
  await node.run()
  t.equal(node.job()?.state, 'Running')
})

const withGpus = (id: string, gpus: number, user = id) => named(id, { user, options: { gpus } })

t.test('a job that does not fit keeps the unused GPU from later jobs', async (t) => {
  const jobs = [withGpus('a', 2), withGpus('b', 2), withGpus('c', 1, 'a'), withGpus('d', 1)]
  const node = nodeWith([...jobs, named('plain', { user: 'b' })], { gpus: { n1: 3 } })
  await node.run(2)
  t.strictSame(node.launcher.submitted.toSorted(), ['a', 'plain'])
  t.match(node.job('b'), { submittedAt: null, reason: 'Waiting for 2 free GPUs.' })
  t.strictSame([...node.store.standingAside].toSorted(), ['b', 'c', 'd'])
  node.launcher.end('L-a')
  await node.run(3)
  t.match(
    [node.job('b'), node.job('d')],
    strictly([{ state: 'Running', reason: null }, { state: 'Pending' }]),
  )
})

t.test("a job at its user's limit leaves the GPU to the next user", async (t) => {
  const jobs = [withGpus('a', 1), withGpus('b', 1, 'a'), withGpus('c', 1)]
  const node = nodeWith(jobs, { most: 1, gpus: { n1: 2 } })
  await node.run(2)
  t.strictSame(node.launcher.submitted, ['a', 'c'])
  t.equal(node.job('b')?.reason, turnSentence(1))
})

t.test('only as many waiting jobs move as another node has free GPUs', async (t) => {
  const jobs = ['a', 'b', 'c'].map((id) => withGpus(id, 1))
  const node = nodeWith(jobs, { gpus: { n1: 1, n2: 1 } })
  await node.run(2)
  t.strictSame(
    jobs.map(({ id }) => node.job(id)?.node),
    ['n1', 'n2', 'n1'],
  )
  t.equal(node.job('c')?.reason, 'Waiting for 1 free GPU.')
})

t.test('a job waits if the Launcher has fewer free GPUs than the node has counted', async (t) => {
  const node = nodeWith([withGpus('a', 1)], { gpus: { n1: 1 } })
  node.launcher.refusal = new AtelierError('GPUS_IN_USE', 'Waiting.')
  await node.run(2)
  t.match(node.job('a'), { state: 'Pending', reason: 'Waiting.' })
  node.launcher.refusal = undefined
  await node.run()
  t.match(node.job('a'), { state: 'Running', reason: null })
})

t.test('a job waits on an unhealthy node until another node accepts it', async (t) => {
  const node = nodeWith([A])
  Object.assign(node.state, { startProblem: 'No homes.', nodes: ['n1'] })
  await node.run()
  t.match(node.job(), { state: 'Pending', reason: /No homes/ })
  node.state.nodes.push('n2')
  await node.run()
  t.strictSame([node.job()?.node, node.launcher.submitted], ['n2', []])
})

t.test('a failed job moves once, and only if none of its code has run', async (t) => {
  const after = async (job: WorkbenchJob, statusCode: string, first = PREPARING_CODE) => {
    const node = nodeWith([job])
    node.launcher.beginning = { statusCode: first }
    await node.run(2)
    node.launcher.end('L-a', { status: 'Failed', statusCode })
    await node.run(2)
    return `${node.job()?.state} on ${node.job()?.node}`
  }
  t.equal(await after(A, NOT_STARTED_CODE), 'Pending on n2')
  t.equal(await after(A, ''), 'Failed on n1')
  t.equal(await after(A, NOT_STARTED_CODE, ''), 'Failed on n1', 'its output is already stored')
  t.equal(await after({ ...A, failedOn: 'n3' }, NOT_STARTED_CODE), 'Failed on n1')
  t.equal(await after({ ...A, cluster: 'hpc' }, NOT_STARTED_CODE), 'Failed on n1')
})

t.test('after a failover, the row of a moved job belongs to its second try', async (t) => {
  const first = launcherJob({ status: 'Failed', statusCode: NOT_STARTED_CODE })
  t.equal(orphanJobStep(first, A, 0), 'nothing')
  t.equal(
    orphanJobStep({ ...launcherJob(), epoch: 2 }, { ...A, submittedAt: new Date() }, 0),
    'take-back',
  )
})

const sized = (id: string, gib: number, more: Partial<WorkbenchJob> = {}) =>
  named(id, { options: { memoryMib: gib * 1024 }, ...more })

t.test('a job waits until its memory is free, which counts what others really use', async (t) => {
  const node = nodeWith([named('a')])
  await node.run()
  node.state.usage = { 'L-a': { cpuPercent: 0, residentBytes: 6 * GIB } }
  node.store.rows.set('b', sized('b', 5))
  await node.run()
  t.match(node.job('b'), {
    reason: 'Waiting for 5.0 GiB of memory, which other jobs have.',
    lacks: 'room',
  })
  node.launcher.end('L-a')
  await node.run(2)
  t.match(node.job('b'), { state: 'Running' })
})

t.test('a node takes the jobs that lack room elsewhere, and leaves the others', async (t) => {
  const elsewhere = { node: 'n2', standsAside: true }
  const jobs = [
    sized('a', 6, { ...elsewhere, lacks: 'room' }),
    sized('b', 6, elsewhere),
    named('c', { node: 'n2' }),
  ]
  for (const draining of [true, false]) {
    const node = nodeWith(jobs)
    node.state.draining = draining
    node.unfinished.apply(jobs)
    await node.run(2)
    t.strictSame(node.launcher.submitted, draining ? [] : ['a'])
  }
})

t.test("an older job on another node comes first in its user's limit", async (t) => {
  const older = named('a', { node: 'n2' })
  const node = nodeWith([older, named('b')], { most: 1 })
  node.unfinished.apply([older])
  await node.run()
  t.equal(node.job('b')?.reason, turnSentence(1))
})

t.test('a step waits for a success, which a retry after its pause may bring', async (t) => {
  const pass = stoppedClock(t)
  const node = nodeWith([named('a', { retries: 1 }), named('step', { after: ['a'] })])
  await node.run()
  t.equal(node.job('step')?.reason, 'Waiting for the job a (a).')
  node.launcher.end('L-a', { status: 'Finished', exitCode: 1 })
  await node.run(3)
  const retry = node.job('a')?.retryJob
  t.match(node.job(retry), {
    submittedAt: null,
    reason: /attempt 2 of 2. It starts 15 seconds after/,
  })
  pass(HOUR / 60)
  await node.run(2)
  t.strictSame(node.launcher.submitted, ['a', 'a'])
  node.launcher.end('L-a')
  await node.run(3)
  t.strictSame(node.launcher.submitted, ['a', 'a', 'step'])
})

t.test(
  'a job that the Launcher has forgotten gets no retry, because it may still run',
  async (t) => {
    const node = nodeWith([{ ...A, retries: 1, submittedAt: new Date(), jobId: 'L-a' }])
    await node.run(2)
    t.strictSame([node.job()?.reason, node.store.rows.size], [FORGOTTEN, 1])
  },
)

t.test('if idle parents have all the memory for minutes, a child fails', async (t) => {
  const pass = stoppedClock(t)
  const node = nodeWith([sized('parent', 6)])
  await node.run()
  node.store.rows.set('child', sized('child', 6, { parent: 'parent' }))
  const wait = async (cpuPercent: number) => {
    node.state.usage = { 'L-parent': { cpuPercent, residentBytes: 1 } }
    for (let second = 0; second < 400; second++) {
      await node.run()
      pass(1000)
    }
  }
  await wait(100)
  t.equal(node.job('child')?.state, 'Pending', 'a parent that computes may still finish')
  await wait(0)
  t.match(node.job('child'), { state: 'Failed', reason: BLOCKED_BY_PARENTS })
})
