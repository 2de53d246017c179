import { setImmediate } from 'node:timers/promises'
import t from 'tap'
import { AtelierError, type ErrorCode } from '../../src/errors.ts'
import { type JobOutputs, JobSteps } from '../../src/jobs/job-steps.ts'
import { JobOrphans } from '../../src/jobs/job-orphans.ts'
import { JobRuns } from '../../src/jobs/job-runs.ts'
import { NO_SERVER, turnSentence } from '../../src/jobs/job-sentences.ts'
import { noAnswerSentence } from '../../src/sessions/lost-sentences.ts'
import { JobWatch } from '../../src/jobs/job-watch.ts'
import { RunningJobs } from '../../src/jobs/running-jobs.ts'
import type { WorkbenchJob } from '../../src/jobs/workbench-job.ts'
import type { Job, JobQuery, JobSpec } from '../../src/launcher/service/job.ts'
import { ReconcileJobs } from '../../src/jobs/reconcile-jobs.ts'
import { launcherJob, workbenchJob } from '../fixtures/jobs/job.ts'
import { MemoryJobStore } from '../fixtures/jobs/memory-job-store.ts'
import { rowCopies } from '../fixtures/row-copies.ts'
import { silent } from '../fixtures/silent-log.ts'
import { until } from '../fixtures/until.ts'

/** A fake Launcher in memory. It can be unavailable, reject jobs, or accept a job without a response. */
class MemoryLauncher {
  readonly jobs = new Map<string, Job>()
  readonly controls: string[] = []
  isAway = false
  refusal: ErrorCode | undefined
  losesAnswer = false

  async submit({ tags, name, metadata = {} }: JobSpec, key: string): Promise<Job> {
    if (this.isAway) throw new AtelierError('LAUNCHER_UNAVAILABLE')
    if (this.refusal !== undefined) throw new AtelierError(this.refusal, 'It cannot be.')
    const known = [...this.jobs.values()].find((job) => job.tags.includes(`key:${key}`))
    const job =
      known ?? launcherJob({ id: `L-${name}`, name, metadata, tags: [...tags, `key:${key}`] })
    this.jobs.set(job.id, job)
    if (!this.losesAnswer) return job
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
    return { clusters: [{ name: 'Local', isDefault: true }] } as never
  }

  async control(id: string, operation: string): Promise<void> {
    this.controls.push(`${operation} ${id}`)
  }

  end(id: string, changes: Partial<Job> = { status: 'Finished', exitCode: 0 }): void {
    const job = this.jobs.get(id)
    if (job !== undefined) this.jobs.set(id, { ...job, ...changes })
  }
}

function nodeWith(
  jobs: readonly WorkbenchJob[],
  { most = null, outputs }: { most?: number | null; outputs?: JobOutputs } = {},
) {
  const store = new MemoryJobStore(jobs)
  const launcher = new MemoryLauncher()
  const unfinished = new RunningJobs()
  const watch = new JobWatch()
  const told: string[] = []
  watch.on('started', ({ id }, launcherId) => told.push(`started ${id} ${launcherId}`))
  watch.on('ended', ({ id, state }) => told.push(`ended ${id} ${state}`))
  const commandOf = async () => ({ exe: 'x', args: [], environment: {}, workingDirectory: '/' })
  const runs = new JobRuns({
    launcher,
    commandOf,
    copies: rowCopies(),
    cluster: 'c',
    keptOutput: () => 1,
  })
  const state = { draining: false, others: ['n2'], isChecked: true }
  const steps = new JobSteps({
    externalClusters: { isShared: () => false },
    store,
    unfinished,
    runs,
    watch,
    outputs: outputs ?? {
      finish: async () => ({ outputBytes: 7, cpuSeconds: 1, peakMemoryBytes: 2 }),
    },
    placement: {
      place: async (_, put) => {
        const [other] = state.others
        if (other === undefined) throw new AtelierError('NO_NODE')
        return put(other)
      },
    },
    facts: () => ({ draining: state.draining, submitAgainWithin: 3_600_000, stopTimeout: 1000 }),
    log: silent,
  })
  const task = new ReconcileJobs({
    node: 'n1',
    store,
    unfinished,
    runs,
    steps,
    orphans: new JobOrphans({
      node: 'n1',
      store,
      unfinished,
      runs,
      externalClusters: { isShared: () => false },
      stopTimeout: () => 1000,
      keptFor: () => Infinity,
      log: silent,
    }),
    gate: { isOpen: async () => state.isChecked },
    limitsOf: async () => ({ jobs: most }),
    log: silent,
    again: () => undefined,
  })
  const { signal } = new AbortController()
  const job = (id = 'job-1') => {
    const row = store.rows.get(id)
    if (row === undefined) throw new Error(`there is no ${id}`)
    return row
  }
  /** Runs the task repeatedly until the job has the values in `wanted`. */
  const untilJob = (wanted: Partial<WorkbenchJob>, id = 'job-1') =>
    until(async () => {
      await task.activate(signal)
      const row = job(id)
      const keys = Object.keys(wanted) as (keyof WorkbenchJob)[]
      return keys.every((key) => row[key] === wanted[key])
    })
  return { store, launcher, told, state, task, signal, job, untilJob }
}

t.test('hands a job over, follows it and stores its usage at the end', async (t) => {
  const node = nodeWith([workbenchJob({ name: 'a' })])
  await node.untilJob({ state: 'Running', jobId: 'L-a' })
  node.launcher.end('L-a', { status: 'Finished', exitCode: 3 })
  await node.untilJob({ state: 'Finished' })
  t.match(node.job(), { exitCode: 3, outputBytes: 7, cpuSeconds: 1, peakMemoryBytes: 2 })
  t.same(node.told, ['started job-1 L-a', 'ended job-1 Finished'])
})

t.test(
  'does not submit a job again if the Launcher accepted it but its response was lost',
  async (t) => {
    const node = nodeWith([workbenchJob({ name: 'a' })])
    node.launcher.losesAnswer = true
    await until(async () => {
      await node.task.activate(node.signal)
      return node.launcher.jobs.size === 1
    })
    t.ok(node.job().submittedAt)
    await node.untilJob({ jobId: 'L-a', state: 'Running', reason: null })
    t.equal(node.launcher.jobs.size, 1)
  },
)

t.test('submits a job that was handed over before a crash once', async (t) => {
  const node = nodeWith([workbenchJob({ name: 'a', submittedAt: new Date() })])
  await node.untilJob({ jobId: 'L-a' })
  t.equal(node.launcher.jobs.size, 1)
})

t.test('while the Launcher is unavailable, a job waits and shows the reason', async (t) => {
  const node = nodeWith([workbenchJob({ name: 'a' })])
  node.launcher.isAway = true
  await node.untilJob({ reason: noAnswerSentence(null) })
  t.equal(node.job().submittedAt, null)
  node.launcher.isAway = false
  await node.untilJob({ state: 'Running', reason: null })
})

t.test('a job that the Launcher rejects fails with the reason', async (t) => {
  const node = nodeWith([workbenchJob()])
  node.launcher.refusal = 'BAD_REQUEST'
  await node.untilJob({ state: 'Failed', reason: 'It cannot be.' })
  t.ok(node.job().endedAt)
  t.same(node.told, ['ended job-1 Failed'])
})

t.test('retries after a temporary error', async (t) => {
  const node = nodeWith([workbenchJob({ name: 'a' })])
  node.launcher.refusal = 'NAME_SERVICE_UNAVAILABLE'
  await until(async () => {
    await node.task.activate(node.signal)
    return node.job().submittedAt !== null
  })
  t.equal(node.job().state, 'Pending')
  node.launcher.refusal = undefined
  await node.untilJob({ state: 'Running' })
})

t.test('jobs over the limit show that they wait, and start in order', async (t) => {
  const jobs = ['a', 'b', 'c'].map((id) => workbenchJob({ id, name: id }))
  const node = nodeWith(jobs, { most: 1 })
  await node.untilJob({ state: 'Running' }, 'a')
  for (const id of ['b', 'c']) await node.untilJob({ reason: turnSentence(1) }, id)
  node.launcher.end('L-a')
  await node.untilJob({ state: 'Running', reason: null }, 'b')
  t.match(node.job('c'), { state: 'Pending', submittedAt: null })
})

t.test('a draining node moves waiting jobs to another node that accepts them', async (t) => {
  const running = workbenchJob({ id: 'b', name: 'b' })
  const node = nodeWith([running])
  await node.untilJob({ state: 'Running' }, 'b')
  node.store.rows.set('a', workbenchJob({ id: 'a' }))
  node.state.draining = true
  node.state.others = []
  await node.untilJob({ reason: NO_SERVER }, 'a')
  node.state.others = ['n2']
  await node.untilJob({ node: 'n2' }, 'a')
  t.match(node.job('b'), { node: 'n1', state: 'Running' })
})

t.test('stops a job once, and kills it if it does not stop in time', async (t) => {
  const node = nodeWith([workbenchJob({ name: 'a' })])
  await node.untilJob({ state: 'Running' })
  node.store.rows.set('job-1', { ...node.job(), desired: 'stopped', version: 90 })
  await until(async () => {
    await node.task.activate(node.signal)
    return node.launcher.controls.includes('kill L-a')
  })
  t.same(
    node.launcher.controls.filter((each) => each.startsWith('stop')),
    ['stop L-a'],
  )
})

t.test('a slow step of one job does not delay other jobs', async (t) => {
  let release = (): void => undefined
  const held = new Promise<void>((resolve) => (release = resolve))
  const totals = { outputBytes: 1, cpuSeconds: null, peakMemoryBytes: null }
  const outputs = {
    finish: async ({ id }: { id: string }) => {
      if (id === 'slow') await held
      return totals
    },
  }
  const jobs = ['slow', 'quick'].map((id) => workbenchJob({ id, name: id }))
  const node = nodeWith(jobs, { outputs })
  for (const id of ['slow', 'quick']) {
    await node.untilJob({ state: 'Running' }, id)
    node.launcher.end(`L-${id}`)
  }
  await node.untilJob({ state: 'Finished' }, 'quick')
  t.equal(node.job('slow').state, 'Running', 'the job ends after its output is stored')
  release()
  await node.untilJob({ state: 'Finished', outputBytes: 1 }, 'slow')
})

t.test('stops only Launcher jobs whose rows have ended', async (t) => {
  const node = nodeWith([
    workbenchJob({ id: 'killed', state: 'Killed' }),
    workbenchJob({ id: 'others', node: 'n2', state: 'Running', submittedAt: new Date() }),
  ])
  for (const id of ['killed', 'others', 'without-copy']) {
    const tags = ['atelier-job:c', `workbench-job:${id}`, `key:job.${id}.1`]
    node.launcher.jobs.set(id, launcherJob({ id, tags }))
  }
  await node.task.activate(node.signal)
  t.same(node.launcher.controls, ['stop killed'])
  t.notOk(node.store.rows.has('without-copy'))
})

t.test('takes back a running job whose row is gone, and follows it to its end', async (t) => {
  const node = nodeWith([workbenchJob({ name: 'a', environment: { A: '1' } })])
  await node.untilJob({ state: 'Running' })
  node.store.rows.clear()
  await node.untilJob({ state: 'Running', jobId: 'L-a' })
  node.launcher.end('L-a')
  await node.untilJob({ state: 'Finished' })
  t.strictSame(node.job().environment, { A: '1' })
  t.same(node.launcher.controls, [])
})

t.test('after a failover, a waiting job starts only when all nodes have checked', async (t) => {
  const node = nodeWith([workbenchJob({ name: 'a' })])
  node.state.isChecked = false
  await node.task.activate(node.signal)
  await setImmediate()
  t.equal(node.job().submittedAt, null)
  node.state.isChecked = true
  await node.untilJob({ state: 'Running' })
})
