import t from 'tap'
import { JobOrphans } from '../../../src/jobs/take-back/job-orphans.ts'
import { type FoundRun, JobRuns } from '../../../src/jobs/reconcile/job-runs.ts'
import { orphanJobStep } from '../../../src/jobs/take-back/orphan-job-step.ts'
import { RunningJobs } from '../../../src/jobs/running-jobs.ts'
import type { WorkbenchJob } from '../../../src/jobs/workbench-job.ts'
import type { Job } from '../../../src/launcher/service/job.ts'
import { launcherJob, workbenchJob } from '../../fixtures/jobs/job.ts'
import { MemoryJobStore } from '../../fixtures/jobs/memory-job-store.ts'
import { logFields } from '../../fixtures/log-fields.ts'
import { plainCopies } from '../../fixtures/row-copies.ts'
import { stoppedClock } from '../../fixtures/stopped-clock.ts'
import { strictly } from '../../fixtures/strictly.ts'

const UPDATED = Date.parse(launcherJob().lastUpdateTime)
const SUBMITTED = { submittedAt: new Date(launcherJob().submissionTime) }
const DAY = 86_400_000

t.test('a job is taken back if the database does not know that it was submitted', async (t) => {
  const waiting = workbenchJob()
  const followed = workbenchJob(SUBMITTED)
  for (const [status, row, keptSince, step] of [
    ['Running', undefined, UPDATED + 1, 'take-back'],
    ['Finished', undefined, UPDATED, 'take-back'],
    ['Killed', undefined, 0, 'take-back'],
    ['Finished', undefined, UPDATED + 1, 'nothing'],
    ['Pending', waiting, 0, 'take-back'],
    ['Running', waiting, 0, 'take-back'],
    ['Finished', waiting, UPDATED + 1, 'take-back'],
    ['Killed', waiting, 0, 'take-back'],
    ['Running', followed, 0, 'nothing'],
    ['Finished', followed, 0, 'nothing'],
    ['Running', { ...followed, state: 'Lost' }, 0, 'nothing'],
    ['Running', { ...followed, state: 'Killed' }, 0, 'stop'],
    ['Running', { ...waiting, state: 'Canceled' }, 0, 'stop'],
    ['Finished', { ...waiting, state: 'Canceled' }, 0, 'nothing'],
  ] as const) {
    t.equal(
      orphanJobStep(launcherJob({ status }), row, keptSince),
      step,
      `${status}, ${row?.state}`,
    )
  }
})

/** Returns the node n1 with these rows in its database. */
function nodeWith(...rows: readonly WorkbenchJob[]) {
  const store = new MemoryJobStore(rows)
  const unfinished = new RunningJobs()
  const { log, logged } = logFields()
  const jobs = new Map<string, Job>()
  const controls: string[] = []
  const launcher = {
    submit: async ({ tags, metadata }: Partial<Job>, key: string) =>
      launcherJob({ tags: [...(tags ?? []), `key:${key}`], metadata: metadata ?? {} }),
    get: async (id: string) => jobs.get(id),
    control: async (id: string, operation: string) => void controls.push(`${operation} ${id}`),
  }
  const runs = new JobRuns({
    launcher: launcher as never,
    commandOf: async () => ({ exe: 'x', args: [], environment: {}, workingDirectory: '/' }),
    copies: plainCopies(),
    cluster: 'c',
    keptOutput: () => 1,
  })
  const orphans = new JobOrphans({
    node: 'n1',
    store,
    unfinished,
    runs,
    externalClusters: { isShared: (cluster) => cluster === 'hpc' },
    stopTimeout: () => 1000,
    keptFor: () => DAY,
    log,
  })
  /** Gives a job to the Launcher, and returns it as a list has it: without its metadata. */
  const launch = async (row = workbenchJob(), changes: Partial<Job> = {}): Promise<FoundRun> => {
    const whole = { ...(await runs.submit(row)), id: `L-${row.id}`, ...changes }
    jobs.set(whole.id, whole)
    return { id: row.id, job: { ...whole, metadata: {} } }
  }
  return { store, unfinished, logged, launcher, jobs, controls, orphans, launch }
}

t.test('a job that ran gets its row back as it was submitted', async (t) => {
  stoppedClock(t, UPDATED + DAY)
  const row = workbenchJob({
    epoch: 12,
    environment: { A: '1' },
    schedule: 's',
    tick: new Date(5000),
    session: 'abc',
    once: { key: 'k', fingerprint: 'f' },
    batch: { directives: [] },
  })
  for (const status of ['Running', 'Finished'] as const) {
    const { store, unfinished, logged, orphans, launch } = nodeWith()
    t.equal(await orphans.check([await launch(row, { status })]), true)
    const written = { ...row, ...SUBMITTED, jobId: 'L-job-1' }
    t.strictSame([[...store.rows.values()], unfinished.all()], [[written], [written]], status)
    t.strictSame(logged.warn, [{ job: 'job-1', user: 'ann', launcherJob: 'L-job-1' }])
  }
})

t.test('a job that retention has deleted stays deleted', async (t) => {
  stoppedClock(t, UPDATED + DAY + 1)
  const { store, orphans, launch } = nodeWith()
  t.equal(await orphans.check([await launch(workbenchJob(), { status: 'Finished' })]), true)
  t.equal(store.rows.size, 0)
})

t.test('a waiting row whose job has run is marked as submitted, even without a copy', async (t) => {
  const row = workbenchJob({ node: 'n2' })
  const taken = strictly({ node: 'n1', epoch: 3, jobId: 'L-job-1', ...SUBMITTED })
  const ended = nodeWith(row)
  const changes = { status: 'Finished', metadata: {} } as const
  await ended.orphans.check([await ended.launch({ ...row, epoch: 3 }, changes)])
  t.match(ended.store.rows.get(row.id), taken)
  const active = nodeWith(row)
  await active.orphans.checkActive([await active.launch({ ...row, epoch: 3 })], [row])
  t.match(active.store.rows.get(row.id), taken)
})

t.test('a job on an external cluster returns to the node that has its output', async (t) => {
  const { store, orphans, launch } = nodeWith()
  await orphans.check([await launch(workbenchJob({ node: 'n2', cluster: 'hpc' }))])
  t.equal(store.rows.get('job-1')?.node, 'n2')
})

t.test('users cannot claim a row by changing the tags of their own jobs', async (t) => {
  for (const changes of [{ user: 'mallory' }, { tags: ['key:job.other.1'] }, { tags: [] }]) {
    for (const rows of [[], [workbenchJob()]]) {
      const { store, controls, orphans, launch } = nodeWith(...rows)
      t.equal(await orphans.check([await launch(workbenchJob(), changes)]), true)
      t.strictSame([[...store.rows.values()], controls], [rows, []])
    }
  }
})

t.test('a job without a copy keeps running, and administrators get one warning', async (t) => {
  const { store, controls, logged, orphans, launch } = nodeWith()
  const found = await launch(workbenchJob(), { metadata: {} })
  for (const _ of [1, 2]) await orphans.checkActive([found], [])
  t.strictSame([store.rows.size, controls], [0, []])
  t.strictSame(logged.warn, [{ job: 'job-1', user: 'ann', launcherJob: 'L-job-1' }])
  await orphans.checkActive([], [])
  await orphans.checkActive([await launch()], [])
  t.equal(store.rows.size, 1, 'a later job with the same id is checked anew')
})

t.test('a check is incomplete while any job is still to be taken back', async (t) => {
  for (const failure of [async () => undefined, () => Promise.reject(new Error('away'))]) {
    const { store, orphans, launch } = nodeWith(workbenchJob({ id: 'c', state: 'Killed' }))
    const takeBack = store.takeBack.bind(store)
    store.takeBack = (copy, found) => (copy.id === 'a' ? failure() : takeBack(copy, found))
    const found = await Promise.all(['a', 'b', 'c'].map((id) => launch(workbenchJob({ id }))))
    t.equal(await orphans.check(found), false)
    t.ok(store.rows.has('b'), 'the other jobs do not wait')
    store.takeBack = takeBack
    t.equal(await orphans.check(found), true)
    t.ok(store.rows.has('a'))
  }
})

t.test('a job whose row has ended is stopped once, and killed after the timeout', async (t) => {
  const pass = stoppedClock(t)
  const row = workbenchJob({ ...SUBMITTED, state: 'Killed' })
  const { controls, logged, orphans, launch } = nodeWith(row)
  const found = await launch()
  for (const ms of [5000, 900]) {
    pass(ms)
    await orphans.checkActive([found], [])
  }
  t.strictSame(controls, ['stop L-job-1'])
  pass(200)
  await orphans.checkActive([found], [])
  t.strictSame(controls, ['stop L-job-1', 'kill L-job-1'])
  t.strictSame(logged.warn, [{ job: 'job-1', launcherJob: 'L-job-1' }])
})

t.test('a job that cannot be stopped does not hold back new jobs', async (t) => {
  const { launcher, logged, orphans, launch } = nodeWith(workbenchJob({ state: 'Canceled' }))
  const err = new Error('away')
  launcher.control = () => Promise.reject(err)
  t.equal(await orphans.check([await launch()]), true)
  t.strictSame(logged.warn.at(-1), { err, job: 'job-1' })
})

t.test('reads many rows in batches, and none of the jobs that the node follows', async (t) => {
  const { store, orphans } = nodeWith()
  const rows = Array.from({ length: 1000 }, (_, at) => workbenchJob({ id: `${at}`, ...SUBMITTED }))
  const found = rows.map(({ id }) => ({ id, job: launcherJob({ id }) }))
  const sizes: number[] = []
  store.some = async (ids) => (sizes.push(ids.length), rows)
  await orphans.checkActive(found, rows)
  t.strictSame(sizes, [])
  await orphans.check(found)
  t.strictSame(sizes, [500, 500])
})
