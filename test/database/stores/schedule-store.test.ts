import t from 'tap'
import { PostgresJobStore } from '../../../src/database/stores/jobs/job-store.ts'
import { PostgresScheduleStore } from '../../../src/database/stores/jobs/schedule-store.ts'
import { PostgresUserChanges } from '../../../src/database/stores/users/user-changes.ts'
import type { Schedule } from '../../../src/jobs/schedules/schedule.ts'
import { databaseAway, sharedDatabase } from '../../fixtures/database.ts'
import { newJob, newSchedule, request } from '../../jobs/schedules/fixtures/schedules.ts'
import { strictly } from '../../fixtures/strictly.ts'

const db = await sharedDatabase(t)
const store = new PostgresScheduleStore({ database: db })
const jobs = new PostgresJobStore({ database: db })

const DUE = new Date('2026-01-01T10:00:00Z')
const NEXT = new Date('2026-01-01T11:00:00Z')
const AHEAD = new Date('2999-01-01T00:00:00Z')
const HOUR_MS = 3_600_000

let count = 0
const newId = (): string => `id-${count++}`

async function present(id: string): Promise<Schedule> {
  const schedule = await store.get(id)
  if (schedule === undefined) throw new Error(`there is no ${id}`)
  return schedule
}

/** Creates the job for the next scheduled time of a schedule. */
const run = (schedule: Schedule, changes: object = {}, maxUnfinished: number | null = null) =>
  store.run(
    schedule,
    NEXT,
    newJob({ id: newId(), schedule: schedule.id, tick: schedule.nextAt, ...changes }),
    maxUnfinished,
  )

t.test('stores a schedule unchanged, and updates it only in its current version', async (t) => {
  const wanted = newSchedule({
    id: 'kept',
    request: request({ args: ['a\0b', 'ü'], environment: { KEY: 'secret' } }),
  })
  const made = await store.insert(wanted, null)
  t.match(
    made,
    strictly({
      ...wanted,
      request: { args: ['a\uFFFDb', 'ü'], environment: { KEY: 'secret' } },
      lastAt: null,
      lastJob: null,
      lastProblem: null,
      attempts: 0,
      version: 1,
    }),
  )
  t.strictSame(await store.get('kept'), made)
  t.strictSame(await store.list('ann'), [made])
  t.strictSame(await store.list('bob'), [])
  const changes = {
    name: 'Other',
    cron: '5 5 * * *',
    timeZone: 'Europe/Berlin',
    missed: 'once',
    overlap: 'skip',
    enabled: false,
    request: request({ script: '/x.py', kind: 'python' }),
    nextAt: null,
  } as const
  t.equal(await store.update('kept', 7, changes), undefined, 'rejects another version')
  t.match(await store.update('kept', 1, changes), strictly({ ...changes, version: 2 }))
  t.equal(await store.get('other\0'), undefined)
  t.equal(await store.remove('kept'), true)
  t.equal(await store.remove('kept'), false)
})

t.test('concurrent inserts cannot exceed the schedule limit', async (t) => {
  const inserts = await Promise.allSettled(
    Array.from({ length: 10 }, () => store.insert(newSchedule({ id: newId(), user: 'many' }), 3)),
  )
  t.equal(inserts.filter(({ status }) => status === 'fulfilled').length, 3)
  for (const each of inserts) {
    if (each.status === 'rejected') t.match(each.reason, { code: 'LIMIT_REACHED' })
  }
  t.equal((await store.list('many')).length, 3)
  await t.rejects(
    store.insert(newSchedule({ id: newId(), user: 'none' }), 0),
    /does not allow you any schedules/,
  )
  await db.query('delete from atelier.schedules')
})

t.test(
  'one node claims a due schedule, and another node can claim it after a timeout',
  async (t) => {
    const ids = ['due-1', 'due-2', 'due-3']
    for (const id of ids) await store.insert(newSchedule({ id }), null)
    await store.insert(newSchedule({ id: 'paused', enabled: false }), null)
    await store.insert(newSchedule({ id: 'ahead', nextAt: AHEAD }), null)
    await store.insert(newSchedule({ id: 'never', nextAt: null }), null)
    t.ok(((await store.untilDue()) ?? 0) < 0)
    const taken = await Promise.all(Array.from({ length: 5 }, () => store.claim(2, HOUR_MS)))
    const names = taken.flat().map(({ schedule }) => schedule.id)
    t.strictSame(names.toSorted(), ids, 'each schedule is claimed once')
    t.ok(taken.every((some) => some.length <= 2))
    for (const { now } of taken.flat()) t.ok(Math.abs(now.getTime() - Date.now()) < 60_000)
    const wait = (await store.untilDue()) ?? 0
    t.ok(wait > 0 && wait <= HOUR_MS, `${wait} ms`)
    await db.query(`update atelier.schedules set held_until = held_until - interval '1 hour'`)
    const again = await store.claim(10, HOUR_MS)
    t.strictSame(again.map(({ schedule }) => schedule.id).toSorted(), ids)
    await db.query('delete from atelier.schedules')
    t.equal(await store.untilDue(), null)
  },
)

t.test(
  'each scheduled time creates one job, even if several nodes create it at once',
  async (t) => {
    const schedule = await store.insert(newSchedule({ id: 'race' }), null)
    const made = await Promise.all(Array.from({ length: 20 }, () => run(schedule)))
    const [first, ...others] = made.flatMap((each) => (each.did === 'run' ? [each.job] : []))
    if (first === undefined) throw new Error('no job was created')
    t.strictSame(others, [])
    t.equal(made.filter(({ did }) => did === 'nothing').length, 19)
    t.match(
      first,
      strictly({ user: 'ann', schedule: 'race', tick: DUE, state: 'Pending', version: 1 }),
    )
    t.strictSame(await jobs.list({ schedule: 'race', limit: 10 }), [first])
    t.match(
      await present('race'),
      strictly({
        nextAt: NEXT,
        lastAt: DUE,
        lastJob: first.id,
        lastProblem: null,
        version: 2,
      }),
    )
  },
)

t.test('creates a job only if the schedule is due, enabled and unchanged', async (t) => {
  const schedule = await store.insert(newSchedule({ id: 'cas' }), null)
  t.match(await run({ ...schedule, version: 3 }), { did: 'nothing' })
  t.match(await run({ ...schedule, nextAt: NEXT }), { did: 'nothing' })
  t.match(await run({ ...schedule, id: 'gone' }), { did: 'nothing' })
  const ahead = await store.insert(newSchedule({ id: 'cas-ahead', nextAt: AHEAD }), null)
  t.match(await run(ahead), { did: 'nothing' }, 'not due by the clock of the database')
  const paused = await store.insert(newSchedule({ id: 'cas-paused', enabled: false }), null)
  t.match(await run(paused), { did: 'nothing' })
  t.strictSame(await jobs.list({ schedule: 'cas', limit: 10 }), [])
  t.match(await run(schedule), { did: 'run' })
})

t.test('does not create a second job for the same scheduled time', async (t) => {
  const schedule = await store.insert(newSchedule({ id: 'again' }), null)
  t.match(await run(schedule), { did: 'run' })
  await db.query('update atelier.schedules set next_at = $1 where id = $2', [DUE, 'again'])
  const back = await present('again')
  for (const limit of [null, 100]) t.match(await run(back, {}, limit), { did: 'exists' })
  t.equal(await store.pass(back, NEXT, null), true)
  t.match(await present('again'), strictly({ nextAt: NEXT, lastProblem: null }))
})

t.test(
  'skips a run while the previous one is running, unless the schedule allows overlaps',
  async (t) => {
    for (const [overlap, did] of [
      ['skip', 'overlap'],
      ['allow', 'run'],
    ] as const) {
      const schedule = await store.insert(newSchedule({ id: `overlap-${overlap}`, overlap }), null)
      const before = await run(schedule)
      if (before.did !== 'run') throw new Error('the job was not created')
      await db.query('update atelier.schedules set next_at = $1 where id = $2', [
        new Date('2026-01-01T10:30:00Z'),
        schedule.id,
      ])
      t.match(await run(await present(schedule.id)), { did })
      if (did === 'run') continue
      await jobs.update(before.job.id, 1, { state: 'Lost' })
      t.match(
        await run(await present(schedule.id)),
        { did: 'run' },
        'a lost job does not block the next run',
      )
    }
  },
)

t.test('if the node is draining or the limit is reached, the run stays due', async (t) => {
  await db.query(
    `insert into atelier.nodes (name, installation, boot_id, url, version, lease_until, draining)
     values ('drained', 'i', 'b', 'http://x', '1', now() + interval '1 hour', true)`,
  )
  const schedule = await store.insert(newSchedule({ id: 'closed', user: 'cat' }), null)
  await t.rejects(run(schedule, { node: 'drained', user: 'cat' }), { code: 'NO_NODE' })
  await t.rejects(run(schedule, { user: 'cat' }, 0), { code: 'LIMIT_REACHED' })
  t.strictSame(await present('closed'), schedule)
  t.match(await run(schedule, { user: 'cat' }, 1), { did: 'run' })
  const other = await store.insert(newSchedule({ id: 'closed-2', user: 'cat' }), null)
  await t.rejects(run(other, { user: 'cat' }, 1), { code: 'LIMIT_REACHED', message: /1 job/ })
})

t.test('each task of an array counts for the limit', async (t) => {
  const schedule = await store.insert(newSchedule({ id: newId(), user: 'dan' }), null)
  const job = {
    user: 'dan',
    batch: { directives: [], applied: { array: { tasks: 4, atOnce: 2 } } },
  }
  await t.rejects(run(schedule, job, 3), { code: 'LIMIT_REACHED', message: /these 4 tasks/ })
  t.match(await run(schedule, job, 4), { did: 'run' })
})

t.test('stores the last problem, and clears it after a successful run', async (t) => {
  const schedule = await store.insert(newSchedule({ id: 'noted' }), null)
  t.equal(await store.postpone({ ...schedule, version: 9 }, 1, 'x'), false)
  t.equal(await store.postpone(schedule, 300_000, 'Not yet.'), true)
  const later = await present('noted')
  t.match(later, strictly({ nextAt: DUE, attempts: 1, lastProblem: 'Not yet.', version: 2 }))
  t.ok(later.lastProblemAt)
  t.notOk((await store.claim(100, 1)).some(({ schedule: { id } }) => id === 'noted'))
  t.equal(await store.pass(later, NEXT, 'Missed.'), true)
  const passed = await present('noted')
  t.match(passed, strictly({ nextAt: NEXT, attempts: 0, lastProblem: 'Missed.', version: 3 }))
  t.equal(await store.pass(later, NEXT, 'Twice.'), false)
  t.match(await run(passed), { did: 'run' })
  t.match(await present('noted'), { lastProblem: null, lastProblemAt: null })
  await store.ran('noted', 'by-hand')
  t.match(await present('noted'), strictly({ lastJob: 'by-hand', lastAt: NEXT }))
})

t.test('changing the time of a schedule clears its problem and its retry delay', async (t) => {
  const schedule = await store.insert(newSchedule({ id: 'edited' }), null)
  await store.postpone(schedule, 300_000, 'Not yet.')
  const nextAt = new Date('2026-02-02T00:00:00Z')
  await store.update('edited', 2, { cron: '0 0 * * *', nextAt })
  t.match(await present('edited'), strictly({ nextAt, attempts: 0, lastProblem: null }))
  t.ok((await store.claim(100, 1)).some(({ schedule: { id } }) => id === 'edited'))
})

t.test('each change sends a hint, and a run also sends one for its job', async (t) => {
  const sent: { kind: string; id: string }[] = []
  const heard = new PostgresScheduleStore({
    database: {
      query: async (text, values) => {
        if (!text.includes('pg_notify')) return db.query(text, values)
        sent.push(JSON.parse(String(values?.[1])) as { kind: string; id: string })
        throw new Error('the hint failed')
      },
    },
  })
  const schedule = await heard.insert(newSchedule({ id: 'hinted' }), null)
  const job = newJob({ id: 'hinted-job', schedule: 'hinted' })
  await heard.run(schedule, NEXT, job, null)
  await heard.update('hinted', 2, { enabled: false })
  await heard.remove('hinted')
  const own = { kind: 'schedule', id: 'hinted' }
  t.strictSame(sent, [own, { kind: 'job', id: 'hinted-job', version: 1 }, own, own, own])
})

t.test('every method fails with DATABASE_UNAVAILABLE if the database is down', async (t) => {
  const schedule = await store.insert(newSchedule({ id: 'last' }), null)
  const away = new PostgresScheduleStore({ database: databaseAway(t) })
  const calls: (() => Promise<unknown>)[] = [
    () => away.now(),
    () => away.list(),
    () => away.get('last'),
    () => away.insert(newSchedule({ id: 'no' }), null),
    () => away.update('last', 1, { enabled: false }),
    () => away.remove('last'),
    () => away.ran('last', 'j'),
    () => away.claim(1, 1),
    () => away.untilDue(),
    () => away.run(schedule, NEXT, newJob({ id: newId() }), null),
    () => away.pass(schedule, NEXT, null),
    () => away.postpone(schedule, 1, 'x'),
  ]
  for (const call of calls) {
    await t.rejects(
      call().then(() => undefined),
      { code: 'DATABASE_UNAVAILABLE' },
      call.toString(),
    )
  }
})

t.test('the audit entry of a scheduled job names the owner and the schedule', async (t) => {
  await run(await store.insert(newSchedule({ id: 'audited' }), null))
  const entries = await db.query(
    `select action, actor, details ->> 'means' as means from atelier.audit_inbox where details ->> 'schedule' = 'audited'`,
  )
  t.strictSame(entries, [{ action: 'job.submitted', actor: 'ann', means: 'schedule' }])
})

t.test('a lock pauses the schedules of its user, also one that a node has just read', async (t) => {
  const own = await store.insert(newSchedule({ id: newId(), user: 'locked' }), null)
  const other = await store.insert(newSchedule({ id: newId(), user: 'free' }), null)
  const users = new PostgresUserChanges({ database: db })
  await users.lock('locked', 'boss', null)
  t.strictSame(await run(own, { user: 'locked' }), { did: 'nothing' })
  await users.unlock('locked')
  t.has(await present(own.id), {
    enabled: false,
    nextAt: null,
    lastProblem: 'This schedule was paused because an administrator locked its owner.',
  })
  t.strictSame(await present(other.id), other)
})

t.test('a new identity of the name pauses its schedules, and says so', async (t) => {
  const users = new PostgresUserChanges({ database: db })
  await db.query(`insert into atelier.users (user_name) values ('rebound')`)
  const { id } = await store.insert(newSchedule({ id: newId(), user: 'rebound' }), null)
  await users.unbind('rebound')
  t.match(await present(id), { enabled: false, lastProblem: /the user name got a new identity/ })
})
