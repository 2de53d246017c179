import t from 'tap'
import type { Stopper } from '../../src/sessions/lost-sentences.ts'
import { PostgresSessionStore } from '../../src/database/stores/sessions/session-store.ts'
import { willResume } from '../../src/sessions/maintenance-stops.ts'
import { nextStep } from '../../src/sessions/next-step.ts'
import type { Session } from '../../src/sessions/session.ts'
import type { SessionChanges } from '../../src/sessions/session-store.ts'
import { memberOf } from '../cluster/cluster-of.ts'
import { sharedDatabase } from '../fixtures/database.ts'
import { sessionsOn } from '../fixtures/sessions/sessions-on.ts'
import { strictly } from '../fixtures/strictly.ts'

const db = await sharedDatabase(t)
const store = new PostgresSessionStore({ database: db })
const wanted = { ide: 'vscode', name: null, python: null, r: null, profile: null } as const
const [a, b, c] = [memberOf('a'), memberOf('b'), memberOf('c')]

/** Registers the node in the database, or updates whether it is draining. */
async function known(name: string, draining: boolean): Promise<void> {
  await db.query(
    `insert into atelier.nodes (name, installation, boot_id, url, version, draining, lease_until)
     values ($1, 'i', 'b', 'http://x', '1', $2, now() + interval '1 hour')
     on conflict (name) do update set draining = excluded.draining`,
    [name, draining],
  )
}

/** Creates a lost session of this user on node `a`. */
async function lost(user: string, changes: SessionChanges = {}): Promise<Session> {
  const { session } = await sessionsOn(store, { members: [a] }).sessions.startSession(user, wanted)
  const row = await store.update(session.id, session.version, { state: 'Lost', ...changes })
  if (row === undefined) throw new Error('the session has changed')
  return row
}

t.afterEach(async () => void (await db.query('delete from atelier.nodes')))

t.test(
  'a change of profile stops a session only if it could start again, and only once',
  async (t) => {
    const { sessions, sessionCache } = sessionsOn(store, { members: [a] })
    const { session } = await sessions.startSession('pia', wanted)
    const large = { profile: 'large' }
    const drained = sessionsOn(store, { members: [{ ...a, meta: { ...a.meta, draining: true } }] })
    await t.rejects(drained.sessions.changeResources('pia', session.id, large), { code: 'NO_NODE' })
    t.strictSame(await store.some([session.id]), [session], 'it keeps running')
    const stopping = await sessions.changeResources('pia', session.id, large)
    t.match(stopping, { state: 'Stopping', profile: 'large' })
    t.ok(willResume(stopping))
    await t.rejects(sessions.changeResources('pia', session.id, { profile: 'small' }), {
      code: 'STATE_CHANGED',
    })
    t.equal(sessionCache.get(session.id)?.profile, 'large')
  },
)

t.test('concurrent starts spread evenly over the nodes', async (t) => {
  const { sessions } = sessionsOn(store, { members: [a, b, c] })
  const all = await Promise.all(
    Array.from({ length: 9 }, () => sessions.startSession('ann', wanted)),
  )
  const nodes = all.map(({ session }) => session.node).toSorted()
  t.strictSame(nodes.join(''), 'aaabbbccc')
})

t.test(
  'if a node was drained just before the start, the session starts on the next node',
  async (t) => {
    await known('a', true)
    const { sessions, sessionCache } = sessionsOn(store, { members: [a, b] })
    const { session } = await sessions.startSession('bea', wanted)
    t.equal(session.node, 'b')
    await sessions.withdraw(session)
    t.equal(
      sessionCache.get(session.id)?.desired,
      'running',
      'the refusal does not stop the session',
    )
    const once = { key: 'k', fingerprint: 'f' }
    const first = await sessions.startSession('bea', wanted, once)
    t.equal(first.session.node, 'b')
    await known('b', true)
    t.match(await sessions.startSession('bea', wanted, once), {
      replayed: true,
      session: { id: first.session.id },
    })
    await t.rejects(sessions.startSession('bea', wanted), { code: 'NO_NODE' })
    t.equal(sessions.listSessions('bea').length, 2, 'the rejected start adds no session')
    t.equal((await store.all()).filter(({ user }) => user === 'bea').length, 2)
  },
)

t.test('a lost session can restart on another node', async (t) => {
  const session = await lost('cid', { jobId: 'job-1', reason: 'Its server is lost.' })
  const { sessions, sessionCache } = sessionsOn(store, { members: [a, b] })
  sessionCache.apply([session])
  const moved = await sessions.restartSession('cid', session.id)
  const expected = { node: 'b', epoch: 2, state: 'Starting', jobId: null, reason: null }
  t.match(moved, { id: session.id, ...expected })
  t.equal(sessionCache.get(session.id), moved)
  await t.rejects(sessions.restartSession('cid', session.id), { code: 'SESSION_NOT_LOST' })
})

t.test('a lost session restarts on its old node only if no other node accepts it', async (t) => {
  const session = await lost('dan')
  await known('b', true)
  await known('a', true)
  const { sessions, sessionCache } = sessionsOn(store, { members: [a, b] })
  sessionCache.apply([session])
  await t.rejects(sessions.restartSession('dan', session.id), { code: 'NO_NODE' })
  t.equal(sessions.getSession('dan', session.id).state, 'Lost')
  await known('a', false)
  t.match(await sessions.restartSession('dan', session.id), { node: 'a', epoch: 2 })
})

t.test(
  'only the owner can restart a lost session, and concurrent restarts succeed once',
  async (t) => {
    const session = await lost('eve')
    const one = sessionsOn(store, { members: [b] })
    const nodes = [one, sessionsOn(store, { members: [c] })]
    for (const { sessionCache } of nodes) sessionCache.apply([session])
    await t.rejects(one.sessions.restartSession('ann', session.id), {
      code: 'SESSION_NOT_FOUND',
    })
    const never = one.sessions.restartSession('eve', session.id, () => false)
    await t.rejects(never, { code: 'PRECONDITION_FAILED' })
    const both = await Promise.allSettled(
      nodes.map(({ sessions }) => sessions.restartSession('eve', session.id)),
    )
    t.strictSame(both.map(({ status }) => status).toSorted(), ['fulfilled', 'rejected'])
    const refused = both.find((each) => each.status === 'rejected')
    t.match(refused?.reason, { code: 'SESSION_NOT_LOST' })
    t.match(await store.some([session.id]), strictly([{ epoch: 2, version: session.version + 1 }]))
  },
)

t.test('a node can restart a lost session before the loss is in its cache', async (t) => {
  const { sessions } = sessionsOn(store, { members: [b] })
  const { session } = await sessions.startSession('fay', wanted)
  await t.rejects(sessions.restartSession('fay', session.id), { code: 'SESSION_NOT_LOST' })
  await store.update(session.id, 1, { state: 'Lost' })
  t.match(await sessions.restartSession('fay', session.id), { state: 'Starting', epoch: 2 })
})

t.test('an ended session restarts with the same id and the current limits', async (t) => {
  const options = { members: [a, b], most: 1 }
  const { sessions } = sessionsOn(store, options)
  for (const state of ['Stopped', 'Failed'] as const) {
    const { session } = await sessions.startSession('ida', wanted)
    const changes = { state, desired: 'stopped', reason: 'x', logTail: 'x', jobId: 'j' } as const
    await store.update(session.id, session.version, changes)
    const restarted = await sessions.restartSession('ida', session.id)
    const fresh = {
      desired: 'running',
      state: 'Starting',
      reason: null,
      logTail: null,
      jobId: null,
    }
    t.match(
      restarted,
      strictly({ id: session.id, epoch: 2, ...fresh, createdAt: session.createdAt }),
    )
    t.ok(restarted.startedAt > session.startedAt, 'its maximum age begins again')
    t.ok(restarted.limits, 'it has the limits of today')
    await store.update(session.id, restarted.version, { state: 'Failed' })
  }
  const { session: other } = await sessions.startSession('ida', wanted)
  const [ended] = (await store.all()).filter(({ user, id }) => user === 'ida' && id !== other.id)
  if (ended === undefined) throw new Error('there is no ended session')
  await t.rejects(sessionsOn(store, options).sessions.restartSession('ida', ended.id), {
    code: 'LIMIT_REACHED',
  })
  t.match(await store.some([ended.id]), strictly([{ state: 'Failed', version: ended.version }]))
})

t.test('a session says whether its owner or an administrator stopped it', async (t) => {
  const { sessions } = sessionsOn(store, { members: [a] })
  const stop = async (by: Stopper, force: boolean) => {
    const { session } = await sessions.startSession('hal', wanted)
    const stopped = await sessions.stopSession('hal', session.id, { force, by })
    if (stopped === undefined) throw new Error('the session was removed')
    const step = nextStep(stopped, undefined, 0, undefined, { startTimeout: 1, stopTimeout: 1 })
    return step.do === 'set' && step.reason
  }
  t.equal(await stop('owner', false), 'Stopped by its owner.')
  t.equal(await stop('owner', true), 'Killed by its owner.')
  t.equal(await stop('administrator', false), 'Stopped by an administrator.')
  t.equal(await stop('administrator', true), 'Killed by an administrator.')
  t.equal(await stop({ roles: ['teachers'] }, false), 'Stopped by a user with the role teachers.')
  t.equal(
    await stop({ actor: 'administrator', reason: 'Use the cluster Slurm' }, false),
    'Stopped by an administrator. Reason: “Use the cluster Slurm”',
  )
  const { id } = await lost('hal')
  t.match(await sessions.stopSession('hal', id, { force: false, by: 'administrator' }), {
    reason: 'Stopped by an administrator while its server was lost.',
  })
})

t.test('stopping a lost session ends it, and stopping it again removes it', async (t) => {
  for (const [force, before] of [
    [false, 'running'],
    [true, 'running'],
    [false, 'stopped'],
    [true, 'killed'],
  ] as const) {
    const session = await lost('gus', {
      desired: before,
      stopReason: 'Stopped after 8 hours without use.',
      location: { kind: 'socket', path: '/run/ide.sock' },
    })
    const { sessions, sessionCache } = sessionsOn(store, { members: [b] })
    sessionCache.apply([session])
    t.match(await sessions.stopSession('gus', session.id, { force }), {
      state: 'Stopped',
      desired: force ? 'killed' : 'stopped',
      reason: 'Stopped by its owner while its server was lost.',
      stopReason: null,
      location: null,
    })
    await sessions.removeSession('gus', session.id)
    t.same(await store.some([session.id]), [])
  }
})
