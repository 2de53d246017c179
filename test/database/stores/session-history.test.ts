import t from 'tap'
import type { EndState } from '../../../src/database/history/history-entry.ts'
import { PostgresHistoryStore } from '../../../src/database/stores/sessions/history-store.ts'
import { PostgresJobStore } from '../../../src/database/stores/jobs/job-store.ts'
import { PostgresRunningWorkStore } from '../../../src/database/stores/sessions/running-work-store.ts'
import { PostgresSessionStore } from '../../../src/database/stores/sessions/session-store.ts'
import { DOCTOR_SESSION } from '../../../src/sessions/session.ts'
import type { NewSession } from '../../../src/sessions/session-store.ts'
import { databaseAway, sharedDatabase } from '../../fixtures/database.ts'
import { newJob } from '../../fixtures/jobs/job.ts'
import { strictly } from '../../fixtures/strictly.ts'

const db = await sharedDatabase(t)
const store = new PostgresSessionStore({ database: db })
const history = new PostgresHistoryStore({ database: db })
const unfinished = new PostgresRunningWorkStore({ database: db })

const start = (id: string, more: Partial<NewSession> = {}) =>
  store.insert({
    id,
    user: 'ann',
    name: `${id} of ann`,
    ide: 'vscode',
    python: null,
    r: null,
    profile: 'large',
    node: 'n1',
    ...more,
  })
const runsOf = async (id: string) =>
  (await history.list({ limit: 1000 })).map(({ entry }) => entry).filter((entry) => entry.id === id)

t.test(
  'the history has one entry for an ended session, with the time when it became ready',
  async (t) => {
    await start('a')
    t.strictSame(await runsOf('a'), [], 'the session has not ended')
    const active = await store.update('a', 1, { state: 'Active' })
    const idle = await store.update('a', 2, { state: 'Idle' })
    await store.update('a', 3, { state: 'Active' })
    t.strictSame(await runsOf('a'), [], 'the session is still running')
    const ended = await store.update('a', 4, { state: 'Failed', reason: 'It broke.' })
    const [run, ...more] = await runsOf('a')
    t.strictSame(more, [])
    t.match(
      run,
      strictly({
        kind: 'session',
        run: 'a.1',
        user: 'ann',
        name: 'a of ann',
        ide: 'vscode',
        jobKind: null,
        node: 'n1',
        profile: 'large',
        createdAt: active?.createdAt,
        startedAt: active?.stateAt,
        endedAt: ended?.stateAt,
        state: 'Failed',
        reason: 'It broke.',
        cpuSeconds: null,
        peakMemoryBytes: null,
      }),
    )
    t.ok(idle)
    await store.update('a', 5, { reason: 'Told again.' })
    t.equal(await store.remove('a', 6), true)
    t.match(
      await runsOf('a'),
      strictly([{ state: 'Failed', reason: 'It broke.' }]),
      'removing the session keeps the entry',
    )
  },
)

t.test('a session that was never ready has no start time', async (t) => {
  await start('b')
  await store.update('b', 1, { state: 'Stopped', reason: 'Stopped by its owner.' })
  t.match(await runsOf('b'), strictly([{ startedAt: null, state: 'Stopped' }]))
})

t.test('a session that is deleted while it runs also gets a history entry', async (t) => {
  await start('c')
  await db.query(`delete from atelier.sessions where id = 'c'`)
  t.match(await runsOf('c'), strictly([{ state: 'Stopped', reason: 'It was removed.' }]))
})

t.test('removing a session does not restore its expired history entry', async (t) => {
  await start('old')
  await store.update('old', 1, { state: 'Stopped' })
  await db.query(`update atelier.session_history set ended_at = now() - interval '31 days'
    where session = 'old'`)
  t.equal(await history.prune(30), 1)
  t.equal(await history.prune(30), 0)
  t.equal(await store.remove('old', 2), true)
  t.strictSame(await runsOf('old'), [])
})

t.test('a lost session has a history entry until its server returns', async (t) => {
  await start('d', { node: 'gone' })
  await store.update('d', 1, { state: 'Active' })
  t.match(await store.lose('gone'), strictly([{ id: 'd', state: 'Lost' }]))
  t.match(await runsOf('d'), strictly([{ run: 'd.1', state: 'Lost' }]))
  await store.update('d', 3, { state: 'Active', reason: null })
  t.strictSame(await runsOf('d'), [])
  await store.lose('gone')
  await store.update('d', 5, { state: 'Stopped', reason: 'Stopped by its owner.' })
  t.match(
    await runsOf('d'),
    strictly([{ run: 'd.1', state: 'Stopped' }]),
    'one entry for the whole run',
  )
})

t.test('each restart on another node is a separate run', async (t) => {
  await start('e', { node: 'gone' })
  await store.update('e', 1, { state: 'Active' })
  await store.lose('gone')
  const moved = await store.restart('e', 3, 'n2')
  t.match(moved, { epoch: 2 })
  await store.update('e', 4, { state: 'Active' })
  await store.update('e', 5, { state: 'Stopped' })
  const [second, first, ...more] = await runsOf('e')
  t.strictSame(more, [])
  t.match(first, { run: 'e.1', node: 'gone', state: 'Lost' })
  t.match(second, { run: 'e.2', node: 'n2', state: 'Stopped' })
  t.ok((second?.createdAt ?? 0) > (first?.createdAt ?? 0), 'the second run begins with the restart')
  t.ok((second?.startedAt ?? 0) >= (second?.createdAt ?? 0))
})

t.test('concurrent updates that end a session create one history entry', async (t) => {
  await start('f')
  const ends = Array.from({ length: 20 }, () => store.update('f', 1, { state: 'Stopped' }))
  t.equal((await Promise.all(ends)).filter((row) => row !== undefined).length, 1)
  t.equal((await runsOf('f')).length, 1)
})

t.test('the history entry includes the usage, even if it is reported after the end', async (t) => {
  await start('g')
  const use = {
    kind: 'session',
    id: 'g',
    epoch: 1,
    cpuPercent: 50,
    memoryBytes: 3e9,
    cpuSeconds: 7,
  } as const
  await unfinished.note([use])
  await unfinished.note([{ ...use, memoryBytes: 1e9, cpuSeconds: 9 }])
  await store.update('g', 1, { state: 'Stopped' })
  t.match(await runsOf('g'), strictly([{ cpuSeconds: 9, peakMemoryBytes: 3e9 }]))
  await unfinished.note([{ ...use, cpuSeconds: 11 }])
  t.match(await runsOf('g'), strictly([{ cpuSeconds: 11, peakMemoryBytes: 3e9 }]))
})

t.test('the migration adds sessions that ended earlier to the history', async (t) => {
  const rows = await db.query<{ text: string }>(
    `select prosrc as text from pg_proc where proname = 'keep_session_history'`,
  )
  t.equal(rows.length, 1)
  await start('h')
  await db.query('alter table atelier.sessions disable trigger keep_session_history')
  await store.update('h', 1, { state: 'Failed', reason: 'Before.' })
  await db.query('alter table atelier.sessions enable trigger keep_session_history')
  t.strictSame(await runsOf('h'), [])
  // The last statement of the migration.
  await db.query(`select atelier.write_session_history(sessions, state, reason, state_at) from atelier.sessions
    where state in ('Stopped', 'Failed', 'Lost')`)
  t.match(await runsOf('h'), strictly([{ state: 'Failed', reason: 'Before.' }]))
})

t.test('pages of the history have no gaps or duplicates, with every filter', async (t) => {
  await db.query('delete from atelier.session_history')
  // Several entries end in the same microsecond.
  await db.query(`insert into atelier.session_history
      (id, session, epoch, user_name, ide, node, created_at, ended_at, state)
    select 's' || n || '.1', 's' || n, 1, 'u' || n % 3, case when n % 2 = 0 then 'rstudio' else 'vscode' end, 'n',
      now(), timestamptz '2026-01-01T00:00:00.123456Z' + n / 7 * interval '1 microsecond',
      case when n % 5 = 0 then 'Failed' else 'Stopped' end
    from generate_series(1, 100) as n`)
  await db.query(`insert into atelier.jobs (id, user_name, name, kind, node, state, ended_at)
    select 'j' || n, 'u' || n % 3, 'job', 'shell', 'n', case when n % 5 = 0 then 'Failed' else 'Finished' end,
      timestamptz '2026-01-01T00:00:00.123456Z' + n / 7 * interval '1 microsecond'
    from generate_series(1, 100) as n`)
  await db.query(`insert into atelier.jobs (id, user_name, name, kind, node, state)
    values ('unfinished', 'u1', 'job', 'shell', 'n', 'Running')`)
  const all = async (query: Parameters<typeof history.list>[0]) => {
    const runs: string[] = []
    let after = query.after
    do {
      const page = await history.list({ ...query, after })
      runs.push(...page.map(({ entry }) => entry.run))
      after = page.length === query.limit ? page.at(-1)?.place : undefined
    } while (after !== undefined)
    return runs
  }
  const runs = await all({ limit: 7 })
  t.equal(runs.length, 200)
  t.equal(new Set(runs).size, 200)
  t.strictSame(await all({ limit: 1000 }), runs)
  t.equal((await all({ limit: 11, kind: 'job' })).length, 100)
  t.equal((await all({ limit: 11, kind: 'session', user: 'u1' })).length, 34)
  t.equal((await all({ limit: 11, ide: 'rstudio' })).length, 50)
  t.equal((await all({ limit: 11, ide: 'rstudio', kind: 'job' })).length, 0)
  t.equal((await all({ limit: 11, states: ['Failed'] })).length, 40)
  t.equal((await all({ limit: 11, states: ['Finished'], user: 'u2' })).length, 26)
  const cut = new Date('2026-01-01T00:00:00.124Z')
  t.equal((await all({ limit: 50, endedFrom: cut })).length, 0)
  t.equal((await all({ limit: 50, endedBefore: cut })).length, 200)
  t.strictSame(await all({ limit: 5, user: `u1' or true` }), [])
})

t.test(
  'the usage of a user includes running sessions and those that ended in the period',
  async (t) => {
    await db.query('delete from atelier.session_history')
    await db.query('delete from atelier.sessions')
    await db.query('delete from atelier.jobs')
    await db.query('delete from atelier.session_history')
    const since = new Date(Date.now() - 3_600_000)
    await db.query(`insert into atelier.session_history
      (id, session, epoch, user_name, ide, node, created_at, active_at, ended_at, state, cpu_seconds)
    select 'x' || n, 'x' || n, 1, 'ann', 'vscode', 'n', now(), now() - n * interval '2 hours', now() - (n - 1) * interval '2 hours', 'Stopped', 10
    from generate_series(1, 3) as n`)
    await start('runs')
    await store.update('runs', 1, { state: 'Active' })
    await unfinished.note([
      { kind: 'session', id: 'runs', epoch: 1, cpuPercent: 1, memoryBytes: 1, cpuSeconds: 5 },
    ])
    await db.query(`insert into atelier.jobs (id, user_name, name, kind, node, state, started_at, ended_at, cpu_seconds)
    values ('y', 'ann', 'job', 'r', 'n', 'Finished', now() - interval '60 seconds', now(), 3)`)
    const { session, job } = await history.use('ann', since)
    t.equal(session.count, 2)
    t.ok(Math.abs(session.seconds - 3600) < 30, 'only the time within the period')
    t.equal(session.cpuSeconds, 15)
    t.match(job, { count: 1, seconds: 60, cpuSeconds: 3 })
    t.match(await history.use('nobody', since), { session: { count: 0 }, job: { count: 0 } })
  },
)

t.test('fails with DATABASE_UNAVAILABLE if the database is down', async (t) => {
  const away = new PostgresHistoryStore({ database: databaseAway(t) })
  await t.rejects(away.list({ limit: 1 }), { code: 'DATABASE_UNAVAILABLE' })
  await t.rejects(away.use('ann', new Date()), { code: 'DATABASE_UNAVAILABLE' })
})

t.test('a job that ended with an error has failed, unless it was stopped', async (t) => {
  const jobs = new PostgresJobStore({ database: db })
  const endedAt = new Date()
  for (const [id, changes] of [
    ['good', { exitCode: 0 }],
    ['bad', { exitCode: 3 }],
    ['asked', { exitCode: 143, desired: 'stopped' }],
  ] as const) {
    await jobs.insert(newJob({ id, user: 'joe' }))
    await jobs.update(id, 1, { state: 'Finished', endedAt, ...changes })
  }
  const found = async (states?: readonly EndState[]) => {
    const runs = await history.list({ user: 'joe', states, limit: 10 })
    return Object.fromEntries(runs.map(({ entry }) => [entry.id, entry.state]))
  }
  t.strictSame(await found(), { good: 'Finished', bad: 'Failed', asked: 'Stopped' })
  t.strictSame(await found(['Failed']), { bad: 'Failed' })
  t.strictSame(await found(['Finished']), { good: 'Finished' })
})

t.test('the sessions of atelier doctor are not in the history of their user', async (t) => {
  for (const [id, name] of [
    ['probe', DOCTOR_SESSION],
    ['mine', 'thesis'],
  ] as const) {
    await start(id, { name, user: 'kim' })
    await store.update(id, 1, { state: 'Stopped' })
  }
  const own = await history.list({ user: 'kim', limit: 10 })
  t.strictSame(
    own.map(({ entry }) => entry.id),
    ['mine'],
  )
  const all = await history.list({ limit: 10 })
  t.ok(
    all.some(({ entry }) => entry.id === 'probe'),
    'administrators see everything that has run',
  )
})
