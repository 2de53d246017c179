import t from 'tap'
import { SessionCache } from '../../src/sessions/session-cache.ts'
import { session } from '../fixtures/sessions/session.ts'

t.test('a late update does not restore a removed session', async (t) => {
  const sessionCache = new SessionCache()
  const told: string[] = []
  sessionCache.on('changed', ({ id, version }) => void told.push(`${id} ${version}`))
  sessionCache.on('removed', ({ id }) => void told.push(`${id} gone`))
  sessionCache.apply([session({ id: 'a', version: 1 })])
  sessionCache.remove('a')
  sessionCache.apply([session({ id: 'a', version: 2 })])
  sessionCache.remove('b')
  sessionCache.apply([session({ id: 'b', version: 1 }), session({ id: 'c', version: 1 })])
  t.strictSame(told, ['a 1', 'a gone', 'c 1'])
  t.equal(sessionCache.get('a'), undefined)
})

t.test('ignores a version that is not newer than the cached one', async (t) => {
  const sessionCache = new SessionCache()
  sessionCache.apply([session({ version: 3, name: 'new' })])
  sessionCache.apply([session({ version: 2, name: 'old' }), session({ version: 3, name: 'same' })])
  t.equal(sessionCache.get('abc123abc123')?.name, 'new')
})

t.test('after a failover, a read replaces another change with the same version', async (t) => {
  const sessionCache = new SessionCache()
  const told: (string | null)[] = []
  sessionCache.on('changed', ({ name }) => void told.push(name))
  sessionCache.apply([session({ version: 3, name: 'lost' })])
  sessionCache.apply([session({ version: 3, name: 'kept' })], Infinity)
  sessionCache.apply([session({ version: 3, name: 'kept', lastUsedAt: new Date() })], Infinity)
  t.strictSame(told, ['lost', 'kept'])
})
