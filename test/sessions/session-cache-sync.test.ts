import t from 'tap'
import { AtelierError } from '../../src/errors.ts'
import { SessionCache, SessionCacheSync } from '../../src/sessions/session-cache.ts'
import type { Session } from '../../src/sessions/session.ts'
import { session } from '../fixtures/sessions/session.ts'
import { silent } from '../fixtures/silent-log.ts'
import { until } from '../fixtures/until.ts'
import { strictly } from '../fixtures/strictly.ts'

/** A sessions table in memory that can simulate an outage. */
function table() {
  const rows = new Map<string, Session>()
  const state = { down: false, reads: 0 }
  const read = async (ids?: readonly string[]) => {
    state.reads++
    if (state.down) throw new AtelierError('DATABASE_UNAVAILABLE')
    return [...rows.values()].filter(({ id }) => ids?.includes(id) ?? true)
  }
  const removed = new Map<string, number>()
  const removals = async () => removed
  return { rows, removed, state, store: { all: () => read(), some: read, removals } }
}

t.test('older versions never replace newer ones', async (t) => {
  const sessionCache = new SessionCache()
  sessionCache.apply([session({ version: 3, state: 'Active' })])
  sessionCache.apply([session({ version: 2, state: 'Starting' })])
  t.equal(sessionCache.get(session().id)?.state, 'Active')
})

t.test('a full read replaces the cache, even if the table has older versions', async (t) => {
  const { rows, store } = table()
  const sessionCache = new SessionCache()
  const reader = new SessionCacheSync({ store, sessionCache, log: silent })
  sessionCache.apply([session({ id: 'a', version: 3 }), session({ id: 'b', version: 3 })])
  sessionCache.remove('c')
  rows.set('a', session({ id: 'a', version: 2 }))
  rows.set('b', session({ id: 'b', version: 3, stateAt: new Date() }))
  rows.set('c', session({ id: 'c' }))
  await reader.readAll()
  t.strictSame(new Set(sessionCache.all()), new Set(rows.values()))
})

t.test('a full read keeps changes that were made during the read', async (t) => {
  const { rows, store } = table()
  const sessionCache = new SessionCache()
  rows.set('a', session({ id: 'a', version: 2 }))
  rows.set('b', session({ id: 'b' }))
  const all = async () => {
    const read = await store.all()
    sessionCache.apply([session({ id: 'a', version: 3 })])
    sessionCache.remove('b')
    return read
  }
  const reader = new SessionCacheSync({ store: { ...store, all }, sessionCache, log: silent })
  await reader.readAll()
  t.match(sessionCache.all(), strictly([{ id: 'a', version: 3 }]))
  t.equal(sessionCache.all().length, 1)
})

t.test('many hints cause one read, and a lost connection causes a full read', async (t) => {
  const { rows, removed, state, store } = table()
  const sessionCache = new SessionCache()
  const reader = new SessionCacheSync({ store, sessionCache, log: silent })
  t.teardown(() => reader.stop())

  rows.set('a', session({ id: 'a' }))
  for (let n = 0; n < 100; n++) reader.changed('a')
  await until(() => sessionCache.get('a'))
  t.ok(state.reads <= 2, `100 hints caused ${state.reads} reads`)

  rows.clear()
  removed.set('a', 1)
  rows.set('b', session({ id: 'b' }))
  reader.resync()
  await until(() => sessionCache.get('b') && !sessionCache.get('a'))
})

t.test('during a database outage, keeps hints for later and still serves the cache', async (t) => {
  const { rows, state, store } = table()
  const sessionCache = new SessionCache()
  const reader = new SessionCacheSync({ store, sessionCache, log: silent })
  t.teardown(() => reader.stop())
  sessionCache.apply([session({ id: 'a' })])
  rows.set('a', session({ id: 'a', version: 2 }))
  state.down = true
  reader.changed('a')
  await until(() => state.reads > 0)
  t.equal(sessionCache.get('a')?.version, 1)
  state.down = false
  await until(() => sessionCache.get('a')?.version === 2)
})

t.test('keeps a session, a restart and a stop that the table has forgotten', async (t) => {
  const { rows, store } = table()
  const sessionCache = new SessionCache()
  const reader = new SessionCacheSync({ store, sessionCache, log: silent })
  const known = [
    session({ id: 'missing', state: 'Active', version: 3 }),
    session({ id: 'restarted', state: 'Active', epoch: 2, version: 7 }),
    session({ id: 'stopping', state: 'Stopping', desired: 'stopped', version: 4 }),
  ]
  sessionCache.apply([...known, session({ id: 'ended', state: 'Stopped' })])
  rows.set('restarted', session({ id: 'restarted', state: 'Stopped', version: 5 }))
  rows.set('stopping', session({ id: 'stopping', state: 'Active', version: 3 }))
  await reader.readAll()
  t.strictSame(sessionCache.all(), known)
  t.strictSame(new Set(sessionCache.forgotten()), new Set(known))

  for (const each of known) rows.set(each.id, { ...each, version: 1000 })
  await reader.readAll()
  t.strictSame(sessionCache.forgotten(), [], 'until their rows are back')
})
