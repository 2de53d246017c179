import t from 'tap'
import { accessVersionOf } from '../../../src/auth/users/user.ts'
import { PostgresUserChanges } from '../../../src/database/stores/users/user-changes.ts'
import { sharedDatabase } from '../../fixtures/database.ts'

const users = new PostgresUserChanges({ database: await sharedDatabase(t) })
const CHANGED = { code: 'STATE_CHANGED' }

t.test('a late unlock does not end a later lock', async (t) => {
  const seen = accessVersionOf(await users.lock('ann', 'root', null))
  await users.unlock('ann', seen)
  await users.lock('ann', 'root', null)
  await t.rejects(users.unlock('ann', seen), CHANGED)
})

t.test('a late lock does not undo a later unlock, but a lock can be repeated', async (t) => {
  const seen = accessVersionOf(undefined)
  await users.lock('bob', 'root', null, seen)
  await users.unlock('bob', accessVersionOf(await users.lock('bob', 'root', null, seen)))
  await t.rejects(users.lock('bob', 'root', null, seen), CHANGED)
})

t.test('only the first node restores a lost lock, also after an unlock', async (t) => {
  const lost = { at: new Date(Date.now() - 60_000), by: 'root', reason: 'left' }
  const restored = await users.lockAgain('cyd', lost)
  t.match(restored, { lock: { by: 'root', reason: 'left' } })
  t.equal(await users.lockAgain('cyd', lost), undefined)
  await users.unlock('cyd', accessVersionOf(restored))
  t.equal(await users.lockAgain('cyd', lost), undefined)
})
