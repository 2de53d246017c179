import t, { type Test } from 'tap'
import { AtelierError } from '../../../src/errors.ts'
import { PostgresJobStore } from '../../../src/database/stores/jobs/job-store.ts'
import { PostgresScheduleStore } from '../../../src/database/stores/jobs/schedule-store.ts'
import type { ScheduleStore } from '../../../src/jobs/schedules/schedule-store.ts'
import type { Schedule } from '../../../src/jobs/schedules/schedule.ts'
import { tickAfter } from '../../../src/jobs/schedules/ticks.ts'
import { RunSchedules } from '../../../src/jobs/schedules/run-schedules.ts'
import { TaskDriver } from '../../../src/system/task.ts'
import { database, migrated } from '../../fixtures/database.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { until } from '../../fixtures/until.ts'
import { newJob, newSchedule } from '../../jobs/schedules/fixtures/schedules.ts'

const server = await database(t)
const db = await migrated(t, server)
const jobs = new PostgresJobStore({ database: db })
const store = new PostgresScheduleStore({ database: db })
const { signal } = new AbortController()

let count = 0

/** Creates the task of a node that runs the schedules, with these changes. */
function runner(changes: {
  store?: ScheduleStore
  refuse?: () => void
  closed?: readonly string[]
  started?: string[]
}): RunSchedules {
  const { refuse = () => undefined, closed = [], started = [] } = changes
  return new RunSchedules({
    store: changes.store ?? store,
    jobs: {
      prepare: async (user, _wish, from) => {
        refuse()
        const { node: _, ...job } = newJob({
          id: `job-${count++}`,
          user,
          schedule: from?.schedule ?? null,
          tick: from?.tick ?? null,
        })
        return { job, maxUnfinished: null }
      },
    },
    placement: {
      async place(_wish, put) {
        for (const node of ['n1', 'n2', 'n3'].filter((name) => !closed.includes(name))) {
          return put(node)
        }
        throw new AtelierError('NO_NODE')
      },
    },
    gate: { isOpen: async () => true },
    accounts: { check: async () => ({ admitted: true, role: 'user' }) },
    started: ({ id }) => void started.push(id),
    log: silent,
  })
}

/** Sets the next run of a schedule, in ms from now. */
async function setDue(id: string, from: number): Promise<void> {
  await db.query(
    `update atelier.schedules set next_at = date_trunc('second', now() + $2 * interval '1 ms') where id = $1`,
    [id, from],
  )
}

async function present(id: string): Promise<Schedule> {
  const schedule = await store.get(id)
  if (schedule === undefined) throw new Error(`there is no ${id}`)
  return schedule
}

/** Returns the sorted scheduled times of the jobs of a schedule. A time with two jobs appears twice. */
async function ticksOf(schedule: string): Promise<readonly number[]> {
  const found = await jobs.list({ schedule, limit: 500 })
  return found.map(({ tick }) => tick?.getTime() ?? 0).toSorted((a, b) => a - b)
}

/** Returns every scheduled time from the first to the last of `ticks`. */
function everyTick(cron: string, ticks: readonly number[]): readonly number[] {
  const [first = 0] = ticks
  const wanted = [first]
  while ((wanted.at(-1) ?? Infinity) < (ticks.at(-1) ?? 0)) {
    const next = tickAfter({ cron, timeZone: 'UTC' }, new Date(wanted.at(-1) ?? 0))
    wanted.push(next?.getTime() ?? Infinity)
  }
  return wanted
}

function drive(t: Test, tasks: readonly RunSchedules[]): void {
  const drivers = tasks.map((task) => new TaskDriver({ tasks: [task], log: silent }))
  for (const driver of drivers) driver.start()
  t.teardown(async () => void (await Promise.all(drivers.map((driver) => driver.stop()))))
}

t.test('several nodes create one job per scheduled time, even if some of them hang', async (t) => {
  const cron = '* * * * * *'
  const ids = ['second-1', 'second-2', 'second-3']
  const dying: Promise<never> = new Promise(() => undefined)
  const dead = new Set<string>()
  // Two nodes hang forever: one just before it creates a job, one just after.
  const mortal = (when: 'before' | 'after'): ScheduleStore => {
    return Object.assign(new PostgresScheduleStore({ database: db }), {
      async run(...args: Parameters<ScheduleStore['run']>) {
        if (dead.has(when)) return dying
        const made = when === 'after' ? await store.run(...args) : undefined
        if (made?.did === 'nothing') return made
        dead.add(when)
        return dying
      },
    })
  }
  const mortals = [mortal('before'), mortal('after')]
  const well = Array.from({ length: 6 }, () => runner({}))
  // The test does not stop the hanging nodes, because they would never end.
  for (const each of mortals) {
    new TaskDriver({ tasks: [runner({ store: each })], log: silent }).start()
  }
  for (const id of ids) {
    await store.insert(newSchedule({ id, cron }), null)
    await setDue(id, 1000)
  }
  await until(() => dead.size === 2)
  drive(t, well)
  await until(async () => {
    const ticks = await Promise.all(ids.map(ticksOf))
    return ticks.every(({ length }) => length >= 12)
  })
  for (const id of ids) await store.remove(id)
  for (const id of ids) {
    const ticks = await ticksOf(id)
    t.strictSame(ticks, everyTick(cron, ticks), id)
  }
})

t.test('stores the reason if a run cannot start, and retries only temporary errors', async (t) => {
  const cases = {
    gone: new AtelierError('PROFILE_UNKNOWN', 'There is no profile large.'),
    full: new AtelierError('LIMIT_REACHED', 'You have 5 jobs.'),
    odd: new Error('a bug in Atelier'),
  } as const
  for (const [name, error] of Object.entries(cases)) {
    const id = `refused-${name}`
    await store.insert(newSchedule({ id, cron: '0 0 * * * *' }), null)
    await setDue(id, -1000)
    const refusing = runner({
      refuse: () => {
        throw error
      },
    })
    await refusing.run(signal)
    const schedule = await present(id)
    t.strictSame(await ticksOf(id), [])
    if (name === 'gone') {
      t.match(schedule, {
        attempts: 0,
        lastProblem: /A run could not start: There is no profile large/,
      })
      t.ok(schedule.nextAt && schedule.nextAt.getTime() > Date.now())
    } else {
      const said = name === 'full' ? /yet: You have 5 jobs/ : /yet: Something went wrong/
      t.match(schedule, { attempts: 1, lastProblem: said })
    }
    await store.remove(id)
  }
})

t.test('starts a run later if no node accepted it at first', async (t) => {
  const id = 'patient'
  await store.insert(newSchedule({ id, cron: '0 0 * * * *' }), null)
  await setDue(id, -1000)
  const started: string[] = []
  const closed = ['n1', 'n2', 'n3']
  const node = runner({ started, closed })
  await node.run(signal)
  t.match(await present(id), { attempts: 1, lastProblem: /No server/ })
  closed.length = 0
  await until(async () => {
    await node.run(signal)
    return (await ticksOf(id)).length === 1
  })
  t.equal(started.length, 1)
  t.match(await present(id), { attempts: 0, lastProblem: null })
  await store.remove(id)
})

t.test('after an outage, "skip" starts no missed run and "once" starts one', async (t) => {
  const cron = '0 */10 * * * *'
  for (const missed of ['skip', 'once'] as const) {
    await store.insert(newSchedule({ id: missed, cron, missed }), null)
    await db.query(
      `update atelier.schedules set next_at = date_trunc('hour', now()) - interval '5 hours' where id = $1`,
      [missed],
    )
  }
  await runner({}).run(signal)
  const now = await store.now()
  for (const missed of ['skip', 'once'] as const) {
    const { nextAt, lastProblem } = await present(missed)
    t.ok(nextAt && nextAt > new Date(now.getTime() - 60_000), `${missed} has a next run`)
    const ticks = await ticksOf(missed)
    if (missed === 'once') {
      t.equal(ticks.length, 1)
      t.ok(now.getTime() - (ticks[0] ?? 0) <= 600_000, 'the run is for the latest missed time')
    } else if (ticks.length === 0) {
      t.match(lastProblem, /missed/)
    }
    // If the test runs just after a scheduled time, that run is not missed.
    t.ok(ticks.length <= 1)
    await store.remove(missed)
  }
})

t.test('skips a run while the previous one is running, and stores the reason', async (t) => {
  const id = 'overlapping'
  await store.insert(newSchedule({ id, cron: '* * * * * *', overlap: 'skip' }), null)
  await setDue(id, -500)
  await runner({}).run(signal)
  await until(async () => {
    await runner({}).run(signal)
    return (await present(id)).lastProblem !== null
  })
  t.match(await present(id), {
    lastProblem: /was skipped because the previous one was still going/,
  })
  t.equal((await ticksOf(id)).length, 1)
  await store.remove(id)
})

t.test('checks the schedules when the next run is due, and at least every 2 seconds', async (t) => {
  const node = runner({})
  await node.run(signal)
  t.equal(node.period, 2000)
  await store.insert(newSchedule({ id: 'soon', cron: '0 0 * * * *' }), null)
  await setDue('soon', 1900)
  await node.run(signal)
  t.ok(node.period <= 1900, `${node.period} ms`)
  await store.remove('soon')
})

t.test('fails during a database outage, and continues afterwards', async (t) => {
  const node = runner({})
  await store.insert(newSchedule({ id: 'outage', cron: '0 0 * * * *' }), null)
  await setDue('outage', 0)
  await server.kill()
  await t.rejects(node.run(signal), { code: 'DATABASE_UNAVAILABLE' })
  await server.start()
  await until(async () => {
    await node.run(signal).catch(() => undefined)
    return (await ticksOf('outage').catch(() => [])).length === 1
  })
})
