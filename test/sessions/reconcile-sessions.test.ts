import { once } from 'node:events'
import { setImmediate } from 'node:timers/promises'
import t, { type Test } from 'tap'
import { AtelierError } from '../../src/errors.ts'
import { HelperUnavailable } from '../../src/sessions/helper/helper-error.ts'
import { noResponseSentence } from '../../src/sessions/lost-sentences.ts'
import { reconcilerOf } from '../../src/sessions/reconcile-sessions.ts'
import type { Session } from '../../src/sessions/session.ts'
import { session } from '../fixtures/sessions/session.ts'
import { stoppedClock } from '../fixtures/stopped-clock.ts'
import { ID, LIMITS, listed, LOCATION, reconcilerWith } from './reconciler.ts'

const HOUR = 3_600_000
const SUBMITTED = { jobId: 'job-1' } as const
const ACTIVE = { ...SUBMITTED, state: 'Active', location: LOCATION } as const
const STOPPING = { ...ACTIVE, state: 'Stopping', desired: 'stopped' } as const

const clockOf = (t: Test) => stoppedClock(t, session().stateAt.getTime())
const withJob = (changes: Partial<Session>) => reconcilerWith([session(changes)], [listed()])

t.test('submits a new session once, and opens it when its IDE answers', async (t) => {
  const pass = clockOf(t)
  const { jobs, launcher, sessionCache, again, logged, row, run } = reconcilerWith([
    session({ reason: 'Waiting.' }),
    session({ id: 'foreign', node: 'other' }),
  ])
  const programs = { python: '3.13' } as never
  jobs.programs = async () => programs
  await run()
  t.match(row(), { state: 'Starting', jobId: 'job-1', clusterJobId: '77', reason: null })
  pass(1500)
  await run()
  t.match(row(), { ...ACTIVE, programs })
  t.strictSame(sessionCache.get(ID), row())
  await run()
  t.strictSame(launcher.requests, ['submit'])
  t.strictSame(again, [ID, ID], 'each change leads to the next step at once')
  const change = { session: ID, ide: 'jupyterlab', state: 'Active', reason: null, after_ms: 1500 }
  t.strictSame([logged.info, logged.warn], [[change], []])
})

t.test('each Launcher cluster has a task of its own', async (t) => {
  const names = [null, 'hpc'].map((cluster) => reconcilerWith([], [], cluster).task.name)
  t.strictSame(names, ['reconcile-sessions', 'reconcile-sessions-hpc'])
  t.strictSame(names, [null, 'hpc'].map(reconcilerOf))
})

t.test('a session that has waited for more than 12 hours is not submitted', async (t) => {
  const pass = clockOf(t)
  const [punctual, late] = [reconcilerWith([session()]), reconcilerWith([session()])]
  pass(12 * HOUR)
  await punctual.run()
  pass(1)
  await late.run()
  t.strictSame([punctual.launcher.requests, late.launcher.requests], [['submit'], []])
  t.match(late.row(), { state: 'Failed', reason: /within 12 hours/ })
  await punctual.run()
  t.equal(punctual.row()?.state, 'Active', 'a submitted one may wait longer')
})

t.test('a slow submission is not repeated, and a change meanwhile loses no job', async (t) => {
  clockOf(t)
  const { jobs, launcher, logged, row, change, run } = reconcilerWith([session()])
  const { submit } = jobs
  let answer = (): void => undefined
  const answered = new Promise<void>((resolve) => (answer = resolve))
  jobs.submit = (wanted) => answered.then(() => submit(wanted))
  await run()
  await run()
  await change({ name: 'thesis' })
  answer()
  await setImmediate()
  t.equal(row()?.jobId, null)
  await run()
  t.match(row(), { name: 'thesis', state: 'Starting', jobId: 'job-1' })
  t.strictSame([launcher.requests, logged.warn], [['submit'], []])
})

t.test('a start fails for good unless a service is unavailable', async (t) => {
  clockOf(t)
  const helper = new HelperUnavailable({ cluster: 'pods', isPending: true, status: '' })
  for (const [error, state, reason] of [
    [new AtelierError('LAUNCHER_UNAVAILABLE'), 'Starting', noResponseSentence('pods')],
    [helper, 'Starting', helper.message],
    [new AtelierError('DATABASE_UNAVAILABLE'), 'Starting', null],
    [new AtelierError('BAD_REQUEST', 'No such queue.'), 'Failed', 'No such queue.'],
  ] as const) {
    const { jobs, logged, row, run } = reconcilerWith([session()], [], 'pods')
    jobs.submit = () => Promise.reject(error)
    await run()
    t.match(row(), { state, reason }, error.message)
    t.strictSame(logged.warn, [{ err: error, session: ID, step: 'submit' }])
  }
})

t.test('a session waits for its GPUs without warnings in the log', async (t) => {
  clockOf(t)
  const { jobs, logged, row, run } = reconcilerWith([session()])
  jobs.submit = () => Promise.reject(new AtelierError('GPUS_IN_USE', 'Waiting.'))
  await run()
  t.match(row(), { state: 'Starting', reason: 'Waiting.' })
  t.strictSame(logged.warn, [])
})

t.test('without the Launcher, only sessions that wait for it change, and only once', async (t) => {
  const others = [
    session({ id: 'submitted', ...SUBMITTED }),
    session({ id: 'lost', state: 'Lost' }),
  ]
  const { jobs, store, row, run } = reconcilerWith([session(), ...others])
  jobs.list = () => Promise.reject(new AtelierError('LAUNCHER_UNAVAILABLE'))
  for (const _ of [1, 2]) await t.rejects(run(), { code: 'LAUNCHER_UNAVAILABLE' })
  t.match(row(), { state: 'Starting', reason: noResponseSentence(null), version: 2 })
  t.strictSame([...store.rows.values()].slice(1), others)
})

t.test('a step that fails is retried in the next period', async (t) => {
  const { jobs, launcher, again, row, run } = withJob(STOPPING)
  const end = jobs.end.bind(jobs)
  jobs.end = () => Promise.reject(new Error('unexpected'))
  await run()
  t.strictSame([row()?.state, again], ['Stopping', []])
  jobs.end = end
  await run()
  t.strictSame(launcher.requests, ['stop job-1'])
})

t.test('a session stays Starting until its place is known and its IDE answers', async (t) => {
  clockOf(t)
  for (const lack of [{ location: async () => undefined }, { isReady: async () => false }]) {
    const { jobs, again, logged, row, run } = withJob(SUBMITTED)
    Object.assign(jobs, lack)
    await run()
    t.equal(row()?.state, 'Starting')
    t.strictSame([again, logged.warn], [[], []], 'a shutdown ends the probes quietly')
  }
})

t.test('probes end after a period or a change of the row, and then begin again', async (t) => {
  const pass = clockOf(t)
  for (const interruption of ['period', 'change', 'removal']) {
    const node = withJob(SUBMITTED)
    let probes = 0
    node.jobs.isReady = async () => {
      if (probes++ > 0) return true
      if (interruption === 'period') pass(node.task.period)
      else if (interruption === 'change') await node.change({ desired: 'stopped' })
      else node.sessionCache.remove(ID)
      return false
    }
    await Promise.all([once(node.events, 'again'), node.task.run(new AbortController().signal)])
    t.equal(probes, 1, interruption)
  }
})

t.test('an IDE that does not answer in time is killed before its session fails', async (t) => {
  const pass = clockOf(t)
  const { jobs, launcher, row, run } = withJob(SUBMITTED)
  jobs.isReady = async () => false
  const end = jobs.end.bind(jobs)
  jobs.end = async (found, ending) => {
    t.equal(row()?.state, 'Starting')
    await end(found, ending)
  }
  await run()
  pass(LIMITS.startTimeout - 100)
  await run(ID)
  await run('other')
  t.equal(row()?.state, 'Starting')
  pass(200)
  await run()
  t.match(row(), { state: 'Failed', reasonCode: 'start-timeout', logTail: 'its last words' })
  t.strictSame(launcher.requests, ['kill job-1'])
})

t.test('a new run, or one that returns to the node, gets the whole start timeout', async (t) => {
  const pass = clockOf(t)
  for (const way of ['restart', 'all sessions', 'this session']) {
    const { jobs, launcher, row, change, run } = withJob(SUBMITTED)
    jobs.isReady = async () => false
    await run()
    pass(2 * LIMITS.startTimeout)
    if (way === 'restart') {
      launcher.found = [listed({}, 2)]
      await change({ epoch: 2 })
    } else {
      await change({ state: 'Lost', node: 'other' })
      await (way === 'this session' ? run(ID) : run())
      await change({ state: 'Starting', node: session().node })
    }
    await run()
    t.equal(row()?.state, 'Starting', way)
  }
})

t.test(
  'a session whose IDE has crashed shows the end of its log, and has no address',
  async (t) => {
    const { launcher, row, run } = withJob(ACTIVE)
    launcher.found = [listed({ status: 'Finished', exitCode: 1, clusterJobId: '77' })]
    await run()
    t.match(row(), {
      state: 'Failed',
      location: null,
      logTail: 'its last words',
      clusterJobId: '77',
    })
    t.strictSame(launcher.requests, [])
  },
)

t.test("a message of the Launcher leaves a session's address and log in place", async (t) => {
  const { launcher, row, run } = withJob({ ...ACTIVE, logTail: 'earlier' })
  launcher.found = [listed({ statusMessage: 'Low on memory.' })]
  await run()
  t.match(row(), { ...ACTIVE, reason: 'Low on memory.', logTail: 'earlier' })
})

t.test("a cluster's own rule for the next step comes first", async (t) => {
  const { jobs, launcher, row, run } = withJob(ACTIVE)
  launcher.found = []
  jobs.next = () => ({ do: 'nothing' })
  await run()
  t.equal(row()?.state, 'Active')
})

t.test('asks a job to stop once, and kills it after the timeout', async (t) => {
  const pass = clockOf(t)
  for (const ide of ['vscode', 'rstudio'] as const) {
    const { launcher, again, row, run } = withJob({ ...STOPPING, ide })
    await run()
    pass(LIMITS.stopTimeout - 100)
    await run()
    t.strictSame(launcher.requests, ['stop job-1'])
    pass(200)
    await run()
    t.strictSame(launcher.requests, ['stop job-1', 'kill job-1'])
    t.strictSame(again, [], 'the node does not poll in a loop')
    launcher.found = [listed({ status: 'Killed', exitCode: 137 })]
    await run()
    t.match(row(), { state: 'Stopped', location: null })
  }
})

t.test('RStudio is not killed while its save grows, and its owner sees the progress', async (t) => {
  const pass = clockOf(t)
  const { jobs, launcher, again, row, run } = withJob({ ...STOPPING, ide: 'rstudio' })
  await run()
  for (const megabytes of [1, 2, 2]) {
    jobs.savedBytes = async () => megabytes * 1e6
    pass(50_000)
    await run()
    t.match(row(), { reason: `: ${megabytes} MB`, version: 1 + megabytes })
  }
  t.strictSame(launcher.requests, ['stop job-1'])
  t.strictSame(again, [], 'the node pauses between two reports')
  pass(11_000)
  await run()
  t.strictSame(launcher.requests, ['stop job-1', 'kill job-1'], 'the save has stalled')
})

t.test('a save gets no time if the owner forces the stop, or from other IDEs', async (t) => {
  for (const [changes, request] of [
    [{ ide: 'rstudio', desired: 'killed' }, 'kill job-1'],
    [{ ide: 'vscode' }, 'stop job-1'],
  ] as const) {
    const { jobs, launcher, run } = withJob({ ...STOPPING, ...changes })
    jobs.savedBytes = async () => 1e6
    await run()
    t.strictSame(launcher.requests, [request])
  }
})

t.test('a node does not repeat a stop that RStudio has already received', async (t) => {
  const pass = clockOf(t)
  const { jobs, launcher, run } = withJob({ ...STOPPING, ide: 'rstudio' })
  jobs.savedBytes = async () => 0
  await run()
  t.strictSame(launcher.requests, [])
  pass(LIMITS.stopTimeout + 100)
  await run()
  t.strictSame(launcher.requests, ['kill job-1'])
})

t.test('a save does not delay the end of a session whose job has ended', async (t) => {
  const { jobs, launcher, row, run } = withJob({ ...STOPPING, ide: 'rstudio' })
  jobs.savedBytes = async () => 1e6
  launcher.found = [listed({ status: 'Finished', exitCode: 0 })]
  await run()
  t.match(row(), { state: 'Stopped', logTail: null })
})

t.test('only a run for all sessions handles forgotten sessions and orphaned jobs', async (t) => {
  const { store, sessionCache, launcher, run } = withJob(ACTIVE)
  store.rows.clear()
  sessionCache.awaitTakeBack(ID)
  launcher.found = [listed(), listed({ id: 'orphan' }, 1, 'removed')]
  store.removed.set('removed', 1)
  await run(ID, 'removed')
  t.strictSame([store.rows.size, launcher.requests], [0, []])
  await run()
  t.strictSame([store.rows.size, launcher.requests], [1, ['stop orphan']])
})
