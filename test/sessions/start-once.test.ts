import t from 'tap'
import { requireRun } from '../../src/api/sessions/seen-run.ts'
import { stopToResume, willResume } from '../../src/sessions/maintenance-stops.ts'
import type { SessionStore } from '../../src/sessions/session-store.ts'
import { Database } from '../../src/database/connect.ts'
import { PostgresSessionStore } from '../../src/database/stores/sessions/session-store.ts'
import { sharedDatabase } from '../fixtures/database.ts'
import { memberOf } from '../cluster/cluster-of.ts'
import { sessionsOn } from '../fixtures/sessions/sessions-on.ts'
import { silent } from '../fixtures/silent-log.ts'
import { until } from '../fixtures/until.ts'

// On a busy machine, 20 requests wait longer for a connection of the pool than a node allows.
const { config } = await sharedDatabase(t)
const db = new Database({ config: { ...config, connectionTimeoutMillis: 0 }, log: silent })
t.teardown(() => db.close())
const store = new PostgresSessionStore({ database: db })
const wanted = { ide: 'vscode', name: null, python: null, r: null, profile: null } as const

const node = (changes: Partial<SessionStore> = {}) => sessionsOn(store, changes)

t.test(
  'requests with the same key start one session, even concurrently on two nodes',
  async (t) => {
    const [one, other] = [node(), node()]
    const once = { key: 'race', fingerprint: 'f' }
    const requests = Array.from({ length: 20 }, (_, at) =>
      (at % 2 === 0 ? one : other).sessions.startSession('ann', wanted, once),
    )
    const answers = await Promise.all(requests)
    t.equal(new Set(answers.map((answer) => answer.session.id)).size, 1)
    t.equal(answers.filter((answer) => answer.replayed === false).length, 1)
    t.equal((await store.all()).filter(({ user }) => user === 'ann').length, 1)
    for (const { sessions } of [one, other]) t.equal(sessions.listSessions('ann').length, 1)
  },
)

t.test('rejects a key that the same user has used for a different request', async (t) => {
  const { sessions } = node()
  const first = await sessions.startSession('bea', wanted, { key: 'one', fingerprint: 'f' })
  await t.rejects(sessions.startSession('bea', wanted, { key: 'one', fingerprint: 'g' }), {
    code: 'IDEMPOTENCY_KEY_REUSED',
  })
  const other = await sessions.startSession('cid', wanted, { key: 'one', fingerprint: 'g' })
  t.not(other.session.id, first.session.id)
  const without = await sessions.startSession('bea', wanted)
  t.not(without.session.id, first.session.id)
})

t.test('a repeated start returns the session if the first response was lost', async (t) => {
  const { sessions, sessionCache } = node({
    insertOnce: async (session, once) => {
      await store.insertOnce(session, once)
      throw new Error('the connection is lost')
    },
  })
  const once = { key: 'lost', fingerprint: 'f' }
  await t.rejects(sessions.startSession('dan', wanted, once), /lost/)
  const again = await sessions.startSession('dan', wanted, once)
  t.match(again, { replayed: true, session: { desired: 'running' } })
  await sessions.withdraw(again.session)
  t.equal(
    sessionCache.get(again.session.id)?.desired,
    'running',
    'the repeated start keeps the session from being canceled',
  )
})

t.test('a node keeps a start with a key, which another node may have acknowledged', async (t) => {
  const { sessions, sessionCache } = node({
    insertOnce: async (session, once) => {
      await store.insertOnce(session, once)
      throw new Error('the connection is lost')
    },
  })
  const once = { key: 'elsewhere', fingerprint: 'f' }
  await t.rejects(sessions.startSession('eve', wanted, once), /lost/)
  const { session } = await node().sessions.startSession('eve', wanted, once)
  sessionCache.apply([session])
  await sessions.withdraw(session)
  t.equal(sessionCache.get(session.id)?.desired, 'running')
})

t.test('cancels a start without a key whose response was an error', async (t) => {
  const { sessions, sessionCache } = node({
    insert: async (session) => {
      await store.insert(session)
      throw new Error('the connection is lost')
    },
  })
  await t.rejects(sessions.startSession('hal', wanted), /lost/)
  const row = (await store.all()).find(({ user }) => user === 'hal')
  if (row === undefined) throw new Error('the row is missing')
  sessionCache.apply([row])
  await sessions.withdraw(row)
  t.equal(sessionCache.get(row.id)?.desired, 'killed')
})

t.test('does not cancel a session that is already in use', async (t) => {
  const { sessions, sessionCache } = node({
    insert: async (session) => {
      await store.insert(session)
      throw new Error('the connection is lost')
    },
  })
  await t.rejects(sessions.startSession('ivy', wanted), /lost/)
  const row = (await store.all()).find(({ user }) => user === 'ivy')
  if (row === undefined) throw new Error('the row is missing')
  // A use in the millisecond of the start does not count.
  await until(() => Date.now() > row.createdAt.getTime())
  await store.touch(new Map([[row.id, new Date()]]))
  const [used = row] = await store.some([row.id])
  sessionCache.apply([used])
  await sessions.withdraw(used)
  t.equal(sessionCache.get(row.id)?.desired, 'running')
})

t.test('a repeated start on a named node returns the same session', async (t) => {
  const members = [memberOf('n1'), memberOf('n2')]
  const { sessions } = sessionsOn(store, { members })
  const once = { key: 'named', fingerprint: 'f' }
  const there = { ...wanted, node: 'n2' }
  const first = await sessions.startSession('gil', there, once)
  t.match(first, { replayed: false, session: { node: 'n2' } })
  const again = await sessions.startSession('gil', there, once)
  t.match(again, { replayed: true, session: { id: first.session.id } })
})

t.test('a node that has missed a restart does not take a new stop for the old one', async (t) => {
  const [one, other] = [node(), node()]
  const { id } = (await one.sessions.startSession('kim', wanted)).session
  const stopping = await one.sessions.stopSession('kim', id, { force: false })
  await store.update(id, stopping.version, { state: 'Stopped' })
  await other.sessions.restartSession('kim', id)
  t.match(await one.sessions.stopSession('kim', id, { force: false }), { epoch: 2 })
  t.equal((await store.some([id]))[0]?.desired, 'stopped')
})

t.test('a stop can be repeated, and only a removal takes a session away', async (t) => {
  const { sessions } = node()
  const { id } = (await sessions.startSession('ida', wanted)).session
  await t.rejects(sessions.removeSession('ida', id), { code: 'SESSION_NOT_ENDED' })
  const { version } = await sessions.stopSession('ida', id, { force: false })
  const ended = await store.update(id, version, { state: 'Stopped' })
  for (const force of [false, true, false]) await sessions.stopSession('ida', id, { force })
  t.strictSame(await store.some([id]), [ended])
  await sessions.removeSession('ida', id)
  t.strictSame(await store.some([id]), [])
})

t.test('a stop keeps a session from resuming after a maintenance', async (t) => {
  const { sessions, sessionCache } = node()
  const { id, version } = (await sessions.startSession('ivo', wanted)).session
  await store.update(id, version, { ...stopToResume('for maintenance'), state: 'Stopped' })
  sessionCache.apply(await store.some([id]))
  t.notOk(willResume(await sessions.stopSession('ivo', id, { force: false })))
})

t.test(
  'a late stop or removal leaves a later run alone, also at a node that has missed the restart',
  async (t) => {
    const [one, other] = [node(), node()]
    const { id } = (await one.sessions.startSession('joe', wanted)).session
    const { version } = await one.sessions.stopSession('joe', id, { force: false })
    await store.update(id, version, { state: 'Stopped' })
    await other.sessions.restartSession('joe', id)
    const changed = { code: 'STATE_CHANGED' }
    await t.rejects(one.sessions.stopSession('joe', id, { force: true }, requireRun('1')), changed)
    await t.rejects(one.sessions.removeSession('joe', id, requireRun('1')), changed)
    t.equal((await store.some([id]))[0]?.desired, 'running')
  },
)

t.test('a stop that the database has lost does not confirm its repetition', async (t) => {
  const { sessions, sessionCache } = node()
  const { session } = await sessions.startSession('lea', wanted)
  const stop = () => sessions.stopSession('lea', session.id, { force: false })
  sessionCache.apply([{ ...session, desired: 'stopped', state: 'Stopping', version: 2 }])
  await t.rejects(stop(), { code: 'VERSION_CONFLICT' })
  sessionCache.stopWaiting(session.id)
  await stop()
  t.equal((await store.some([session.id]))[0]?.desired, 'stopped')
})

t.test('changes a session only if its version matches the precondition', async (t) => {
  const { sessions } = node()
  const { session } = await sessions.startSession('fay', wanted)
  const never = () => false
  const only = ({ version }: { version: number }) => version === 1
  await t.rejects(sessions.renameSession('fay', session.id, { name: 'x' }, never), {
    code: 'PRECONDITION_FAILED',
  })
  await t.rejects(sessions.stopSession('fay', session.id, { force: true }, never), {
    code: 'PRECONDITION_FAILED',
  })
  const both = await Promise.allSettled([
    sessions.renameSession('fay', session.id, { name: 'one' }, only),
    sessions.renameSession('fay', session.id, { name: 'two' }, only),
  ])
  t.strictSame(both.map(({ status }) => status).toSorted(), ['fulfilled', 'rejected'])
  t.equal(sessions.getSession('fay', session.id).version, 2)
})
