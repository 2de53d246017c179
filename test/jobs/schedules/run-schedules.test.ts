import t from 'tap'
import type { AccountAdmission } from '../../../src/auth/account-access.ts'
import { AtelierError } from '../../../src/errors.ts'
import { RunSchedules } from '../../../src/jobs/schedules/run-schedules.ts'
import type { TickOutcome } from '../../../src/jobs/schedules/schedule-store.ts'
import type { Schedule } from '../../../src/jobs/schedules/schedule.ts'
import type { WorkbenchJob } from '../../../src/jobs/workbench-job.ts'
import { logFields } from '../../fixtures/log-fields.ts'
import { newJob, storedSchedule } from './fixtures/schedules.ts'

// test/long/jobs/schedules-on-nodes.test.ts runs the task on several nodes with a real database.

const at = (time: string) => new Date(`2026-01-01T${time}Z`)
const [TICK, NEXT] = [at('10:00:00'), at('11:00:00')]
const NO_TICKS = { run: 0, passed: 0, refused: 0 }

/** Returns a node at which these schedules are due. Tests change its fields. `written` has its changes of schedules. */
function nodeWith(due: readonly Schedule[] = [storedSchedule()]) {
  const { log, logged } = logFields()
  const node = {
    due: [...due],
    now: at('10:00:01'),
    standings: {} as Record<string, AccountAdmission>,
    /** How long the node needs for each run. */
    msPerRun: 0,
    isOpen: true,
    maintenance: 'none' as 'none' | 'now' | 'over',
    /** The error with which the submission of jobs fails. */
    refusal: undefined as Error | undefined,
    /** The error with which changes of schedules fail. */
    outage: undefined as Error | undefined,
    outcome: 'run' as TickOutcome['did'],
    untilDue: null as number | null,
    placed: [] as object[],
    written: [] as unknown[][],
    started: [] as WorkbenchJob[],
  }
  const write =
    (what: string) =>
    async ({ id }: Schedule, ...values: unknown[]) => {
      if (node.outage !== undefined) throw node.outage
      return node.written.push([what, id, ...values]) > 0
    }
  const task = new RunSchedules({
    store: {
      now: async () => node.now,
      claim: async (most) =>
        node.due.splice(0, most).map((schedule) => ({ schedule, now: node.now })),
      untilDue: async () => node.untilDue,
      pass: write('pass'),
      postpone: write('postpone'),
      async run(schedule, next, job, maxUnfinished) {
        if (node.outcome !== 'run') return { did: node.outcome }
        node.now = new Date(node.now.getTime() + node.msPerRun)
        await write('run')(schedule, next, maxUnfinished)
        return { did: 'run', job: job as WorkbenchJob }
      },
    },
    jobs: {
      async prepare(user, { name = '' }, { schedule = null, tick = null } = {}) {
        if (node.refusal !== undefined) throw node.refusal
        return { job: newJob({ user, name, schedule, tick }), maxUnfinished: 5 }
      },
    },
    placement: { place: (request, put) => (node.placed.push(request), put('n2')) },
    gate: { isOpen: async () => node.isOpen },
    accounts: { check: async (user) => node.standings[user] ?? { admitted: true, role: 'user' } },
    maintenance: {
      holdsSchedules: () => node.maintenance === 'now',
      covers: () => node.maintenance !== 'none',
    },
    started: (job) => node.started.push(job),
    log,
  })
  const run = (signal = new AbortController().signal) => task.run(signal)
  return Object.assign(node, { task, logged, run })
}

t.test('starts the job of a due tick on the chosen node, within the limit of jobs', async (t) => {
  const node = nodeWith()
  await node.run()
  t.strictSame(node.written, [['run', 's1', NEXT, 5]])
  t.strictSame(node.started, [newJob({ node: 'n2', schedule: 's1', tick: TICK })])
  t.strictSame(node.placed, [
    { user: 'ann', seed: 'j1', work: { cluster: null, options: null }, mayWait: true },
  ])
  t.strictSame(node.logged.info, [{ schedule: 's1', tick: TICK, job: 'j1', node: 'n2' }])
  t.strictSame(node.task.ticks.counts, { ...NO_TICKS, run: 1 })
})

t.test('starts no job for a user who is locked or has lost access', async (t) => {
  const node = nodeWith([
    storedSchedule({ missed: 'once' }),
    storedSchedule({ id: 's2', user: 'bob' }),
  ])
  node.standings['ann'] = { admitted: false, why: 'An administrator has locked this user.' }
  await node.run()
  t.strictSame(
    node.started.map(({ user }) => user),
    ['bob'],
  )
  t.strictSame(
    node.written.filter(([, id]) => id === 's1'),
    [['pass', 's1', NEXT, 'A run could not start: An administrator has locked this user.']],
  )
  t.match(node.logged.warn[0], { schedule: 's1', err: { code: 'ACCOUNT_REFUSED' } })
  t.strictSame(node.task.ticks.counts, { ...NO_TICKS, run: 1, refused: 1 })
})

t.test('handles all due schedules, however many there are', async (t) => {
  const node = nodeWith(Array.from({ length: 25 }, (_, n) => storedSchedule({ id: `s${n}` })))
  await node.run()
  t.equal(new Set(node.started.map(({ schedule }) => schedule)).size, 25)
})

t.test('starts nothing while the node stops, or while jobs are taken back', async (t) => {
  const node = nodeWith()
  await node.run(AbortSignal.abort())
  t.equal(node.due.length, 1, 'a node that stops reserves nothing')
  await Object.assign(node, { isOpen: false }).run()
  t.strictSame([node.written, node.task.ticks.counts], [[], NO_TICKS])
})

t.test('does nothing for a paused schedule', async (t) => {
  const node = nodeWith([storedSchedule({ enabled: false })])
  await node.run()
  t.strictSame([node.written, node.task.ticks.counts], [[], NO_TICKS])
})

t.test('skips a missed run, and says so', async (t) => {
  const node = Object.assign(nodeWith(), { now: at('10:30:00') })
  await node.run()
  const problem = 'A run was missed because no server could start it in time.'
  t.strictSame(node.written, [['pass', 's1', NEXT, problem]])
  t.strictSame(node.task.ticks.counts, { ...NO_TICKS, passed: 1 })
})

t.test('continues without a job after an overlap, or if the tick has one', async (t) => {
  const problem = 'A run was skipped because the previous one was still going.'
  for (const [outcome, written, passed] of [
    ['overlap', [['pass', 's1', NEXT, problem]], 1],
    ['exists', [['pass', 's1', NEXT, null]], 0],
    ['nothing', [], 0],
  ] as const) {
    const node = Object.assign(nodeWith(), { outcome })
    await node.run()
    t.strictSame([node.written, node.started], [written, []], outcome)
    t.strictSame(node.task.ticks.counts, { ...NO_TICKS, passed })
  }
})

t.test('a schedule that follows another waits for its previous run', async (t) => {
  const follower = { ...storedSchedule(), cron: '', follows: 's0', missed: 'once' as const }
  const node = Object.assign(nodeWith([follower]), { outcome: 'overlap' })
  await node.run()
  const problem = 'The next run waits, because the previous one is still going.'
  t.strictSame(node.written, [['postpone', 's1', 5000, problem]])
})

t.test('retries a tick after a temporary error, and says so', async (t) => {
  const node = Object.assign(nodeWith(), { refusal: new AtelierError('LIMIT_REACHED', 'Full.') })
  await node.run()
  t.strictSame(node.written, [['postpone', 's1', 5000, 'A run could not start yet: Full.']])
})

t.test('leaves a tick due if the database is unavailable', async (t) => {
  const node = Object.assign(nodeWith(), { refusal: new AtelierError('DATABASE_UNAVAILABLE') })
  await node.run()
  t.strictSame([node.written, node.task.ticks.counts], [[], { ...NO_TICKS, refused: 1 }])
})

t.test('logs a problem that it cannot store', async (t) => {
  const [refusal, outage] = [new AtelierError('NO_NODE'), new AtelierError('DATABASE_UNAVAILABLE')]
  const node = Object.assign(nodeWith(), { refusal, outage })
  await node.run()
  t.strictSame(
    node.logged.warn,
    [refusal, outage].map((err) => ({ err, schedule: 's1' })),
  )
})

t.test('checks again when the next run is due, after 20 ms to 2 s', async (t) => {
  const node = nodeWith([])
  const periods: number[] = []
  for (const untilDue of [null, -5, 700, 60_000]) {
    await Object.assign(node, { untilDue }).run()
    periods.push(node.task.period)
  }
  t.strictSame(periods, [2000, 20, 700, 2000])
  t.equal(node.task.name, 'run-schedules', 'hints find the task by this name')
})

t.test('a schedule that skips missed runs makes up once for those of a maintenance', async (t) => {
  const node = nodeWith([storedSchedule({ missed: 'skip' })])
  Object.assign(node, { now: at('12:30:00'), maintenance: 'now' })
  await node.run()
  t.strictSame(node.written, [])
  node.maintenance = 'over'
  await node.run()
  t.strictSame(node.written, [['run', 's1', at('13:00:00'), 5]])
})

const many = (count: number) =>
  Array.from({ length: count }, (_, index) => storedSchedule({ id: `s${index}` }))

t.test('no tick is missed because it waited behind others', async (t) => {
  const node = Object.assign(nodeWith(many(1000)), { msPerRun: 200 })
  await node.run()
  t.strictSame(node.task.ticks.counts, { ...NO_TICKS, run: 1000 })
})

t.test('ticks are missed if the node stands still among them', async (t) => {
  const node = Object.assign(nodeWith(many(20)), { msPerRun: 60_000 })
  await node.run()
  t.strictSame(node.task.ticks.counts, { ...NO_TICKS, run: 10, passed: 10 })
})
