import t, { type Test } from 'tap'
import { KnownUsers } from '../../../src/auth/users/known-users.ts'
import { RememberLocks } from '../../../src/auth/users/remember-locks.ts'
import type { User } from '../../../src/auth/users/user.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { LOCK, user, UserRows } from '../fixtures/user-rows.ts'

/** Returns the lock of ann, after a node that knew her as locked has restarted onto a database with this row. */
async function lockAfterRestart(t: Test, row: User, hoursLater = 0) {
  const directory = t.testdir()
  const start = async (stored: User, hours: number) => {
    const store = new UserRows([stored])
    const lockAgain = async (name: string, lock: User['lock']) => store.change(name, { lock })
    const users = new KnownUsers({ store, onChange: () => {}, lockAgain, log: silent })
    const locks = new RememberLocks({ directory, users, log: silent, now: () => hours * 3_600_000 })
    await users.readAll()
    await locks.run()
    await locks.restore()
    await locks.run()
    return store.rows.get('ann')?.lock
  }
  await start(user({ lock: LOCK }), 0)
  return start(row, hoursLater)
}

t.test('a lock that an older backup lacks is stored again', async (t) => {
  t.strictSame(await lockAfterRestart(t, user()), LOCK)
})

t.test('a lock that was lifted meanwhile stays lifted', async (t) => {
  t.equal(await lockAfterRestart(t, user({ endedLock: LOCK.at })), null)
})

t.test('a node that was off for a day locks nobody', async (t) => {
  t.equal(await lockAfterRestart(t, user(), 24), null)
})
