import pg from 'pg'
import t from 'tap'
import { Database } from '../../../src/database/connect.ts'
import { PostgresSessionStore } from '../../../src/database/stores/sessions/session-store.ts'
import type { Capacity } from '../../../src/placement/capacity.ts'
import type { NewSession } from '../../../src/sessions/session-store.ts'
import { SESSION_STATES } from '../../../src/placement/session-state.ts'
import { memberOf } from '../../cluster/cluster-of.ts'
import { sharedDatabase } from '../../fixtures/database.ts'
import { sessionsOn } from '../../fixtures/sessions/sessions-on.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { until } from '../../fixtures/until.ts'

const db = await sharedDatabase(t)
const otherDb = new Database({ config: db.config, log: silent })
t.teardown(() => otherDb.close())
/** The session stores of two nodes, each with its own connections. */
const stores = [db, otherDb].map((each) => new PostgresSessionStore({ database: each }))
const store = oneOf(stores, 0)

function oneOf<T>(both: readonly T[], at: number): T {
  const [one] = both.slice(at % both.length)
  if (one === undefined) throw new Error('the test needs two items')
  return one
}

const wanted = { ide: 'vscode', name: null, python: null, r: null, profile: null } as const
const newSession: NewSession = { ...wanted, id: '', user: 'ann', node: 'n1' }
const reached = (used: number, most: number) => ({
  code: 'LIMIT_REACHED',
  message: `You have ${used} of ${most} sessions; stop one first.`,
})
const count = async (of: string) => (await store.all()).filter(({ user }) => user === of).length

t.test('concurrent starts on two nodes cannot exceed the session limit', async (t) => {
  for (const most of [1, 3, 7]) {
    const user = `race-${most}`
    const starts = Array.from({ length: 20 }, (_, at) =>
      oneOf(stores, at).insert({ ...newSession, id: `${user}-${at}`, user }, most),
    )
    const ended = await Promise.allSettled(starts)
    const refused = ended.flatMap((each) => (each.status === 'rejected' ? [each.reason] : []))
    t.equal(await count(user), most)
    t.equal(refused.length, 20 - most)
    for (const reason of refused) t.match(reason, { code: 'LIMIT_REACHED' })
  }
})

t.test(
  'a start waits for an uncommitted start of the same user, but not of other users',
  async (t) => {
    const client = new pg.Client(db.config)
    await client.connect()
    t.teardown(() => client.end())
    await client.query('begin')
    await client.query("select atelier.count_sessions('slow')")
    await client.query(
      "insert into atelier.sessions (id, user_name, ide, node) values ('slow-1', 'slow', 'vscode', 'n1')",
    )
    t.match(await store.insert({ ...newSession, id: 'quick', user: 'quick' }, 1), { id: 'quick' })
    let isRefused = false
    const waiting = store
      .insert({ ...newSession, id: 'slow-2', user: 'slow' }, 1)
      .catch((error: unknown) => ((isRefused = true), error))
    const held = "select 1 from pg_locks where locktype = 'advisory' and not granted"
    await until(async () => (await client.query(held)).rowCount === 1 || undefined)
    t.equal(isRefused, false)
    await client.query('commit')
    t.match(await waiting, { code: 'LIMIT_REACHED' })
    t.equal(await count('slow'), 1)
  },
)

t.test('the limit counts only the sessions of the user that have not ended', async (t) => {
  const user = 'states'
  await store.insert({ ...newSession, id: 'anothers', user: 'another' })
  for (const state of SESSION_STATES) {
    await store.insert({ ...newSession, id: `is-${state}`, user })
    await store.update(`is-${state}`, 1, { state })
  }
  await t.rejects(store.insert({ ...newSession, id: 'more', user }, 5), reached(5, 5))
  await t.rejects(store.insert({ ...newSession, id: 'more', user }, 2), reached(5, 2))
  await store.update('is-Active', 2, { state: 'Stopped' })
  t.match(await store.insert({ ...newSession, id: 'more', user }, 5), { id: 'more' })
  t.match(await store.insert({ ...newSession, id: 'any', user }, null), { id: 'any' })
  await t.rejects(store.insert({ ...newSession, id: 'no', user: 'none' }, 0), {
    code: 'LIMIT_REACHED',
    message: /does not allow you any sessions/,
  })
})

t.test('a repeated start returns its session even if the limit is reached', async (t) => {
  const once = { key: 'k', fingerprint: 'f' }
  const nodes = stores.map((each) => sessionsOn(each, { most: 1 }).sessions)
  const starts = Array.from({ length: 10 }, (_, at) =>
    oneOf(nodes, at).startSession('rep', wanted, once),
  )
  const ids = (await Promise.all(starts)).map((each) => each.session.id)
  t.equal(new Set(ids).size, 1)
  const another = oneOf(nodes, 0).startSession('rep', wanted, { key: 'l', fingerprint: 'f' })
  await t.rejects(
    another.then(() => undefined),
    {
      message: 'You have 1 of 1 session; stop one first.',
    },
  )
  t.equal(await count('rep'), 1)
})

t.test(
  'reports a draining node before the limit, because the session may start on another node',
  async (t) => {
    await db.query(
      `insert into atelier.nodes (name, installation, boot_id, url, version, lease_until, draining)
     values ('drained', 'i', 'b', 'http://x', '1', now() + interval '1 hour', true)`,
    )
    const session = { ...newSession, id: 'drained', user: 'dra', node: 'drained' }
    await t.rejects(store.insert(session, 0), { code: 'NO_NODE' })
    const named = { ...session, evenIfDrained: true }
    await t.rejects(
      store.insert(named, 0),
      { code: 'LIMIT_REACHED' },
      'the limit also applies to a named node',
    )
    t.match(
      await store.insert(named, 1),
      { node: 'drained' },
      'the request names the draining node',
    )
    await db.query("update atelier.nodes set left_at = now() where name = 'drained'")
    await t.rejects(store.insert({ ...named, id: 'left' }, 9), { code: 'NO_NODE' })
  },
)

t.test('stores the limits of a session', async (t) => {
  const limits = { cpus: 0.5, memoryBytes: 2 ** 40, processes: 99, openFiles: null, nice: 5 }
  t.same((await store.insert({ ...newSession, id: 'granted', limits })).limits, limits)
  t.same((await store.update('granted', 1, { state: 'Active' }))?.limits, limits)
  t.equal((await store.insert({ ...newSession, id: 'as before' })).limits, null)
})

/** Removes all sessions, and returns two nodes with this capacity. */
async function emptySite(capacity: Partial<Capacity>) {
  await db.query('delete from atelier.sessions')
  const limited = [db, otherDb].map(
    (database) =>
      new PostgresSessionStore({
        database,
        capacity: () => ({ site: null, node: null, ...capacity }),
      }),
  )
  const members = [memberOf('a'), memberOf('b')]
  return {
    limited: oneOf(limited, 0),
    nodes: limited.map((each) => sessionsOn(each, { members }).sessions),
  }
}

t.test(
  'concurrent starts of many users cannot exceed the capacity of the site or a node',
  async (t) => {
    for (const [capacity, onNodes, message] of [
      [{ site: 3 }, /^[ab]{3}$/, /^All users together have reached the limit of 3 sessions\./],
      [{ node: 2, site: 9 }, /^aabb$/, /^All available servers have reached their limit/],
    ] as const) {
      const { nodes } = await emptySite(capacity)
      const starts = Array.from({ length: 16 }, (_, at) =>
        oneOf(nodes, at).startSession(`user-${at}`, wanted),
      )
      for (const each of await Promise.allSettled(starts)) {
        if (each.status === 'rejected') t.match(each.reason, { code: 'LIMIT_REACHED', message })
      }
      t.match(
        (await store.all())
          .map(({ node }) => node)
          .toSorted()
          .join(''),
        onNodes,
      )
    }
  },
)

t.test('a session in an external cluster counts for the site, but not for its node', async (t) => {
  const { limited } = await emptySite({ site: 3, node: 1 })
  const insert = (id: string, cluster: string | null) =>
    limited.insert({ ...newSession, id, cluster })
  await insert('pod-1', 'Kubernetes')
  await insert('local-1', null)
  await t.rejects(insert('local-2', null), { message: /^The server n1 has reached its limit/ })
  await insert('pod-2', 'Kubernetes')
  await t.rejects(insert('pod-3', 'Kubernetes'), { message: /^All users together/ })
})

t.test('a restart needs room, but a lost session keeps its place at the site', async (t) => {
  const { limited } = await emptySite({ site: 1, node: 1 })
  for (const [id, node, state] of [
    ['ended', 'n1', 'Stopped'],
    ['lost', 'n2', 'Lost'],
    ['active', 'n3', 'Active'],
  ] as const) {
    await store.insert({ ...newSession, id, node })
    await store.update(id, 1, { state })
  }
  const grant = {
    user: 'ann',
    most: null,
    profile: null,
    limits: null,
    cluster: null,
    options: null,
  }
  await t.rejects(limited.restart('ended', 2, 'n1', grant), { message: /^All users together/ })
  await t.rejects(limited.restart('lost', 2, 'n3'), { message: /^The server n3/ })
  t.match(await limited.restart('lost', 2, 'n2'), { state: 'Starting' })
})

t.test('a repeated start returns its session even if the site is full', async (t) => {
  const { nodes } = await emptySite({ site: 1 })
  const starts = Array.from({ length: 6 }, (_, at) =>
    oneOf(nodes, at).startSession('rep', wanted, { key: 'k', fingerprint: 'f' }),
  )
  t.equal(new Set((await Promise.all(starts)).map((each) => each.session.id)).size, 1)
})
