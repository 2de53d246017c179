import t from 'tap'
import { KnownUsers } from '../../../src/auth/users/known-users.ts'
import type { User } from '../../../src/auth/users/user.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { settled } from '../fixtures/settled.ts'
import { LOCK, user, UserRows } from '../fixtures/user-rows.ts'

async function stage(...rows: User[]) {
  const store = new UserRows(rows)
  const changes: string[] = []
  const users = new KnownUsers({
    store,
    onChange: ({ name, version }, before) => {
      changes.push(`${name} ${before?.version ?? 'new'} to ${version}`)
    },
    lockAgain: async (name, lock) => store.change(name, { lock }),
    log: silent,
  })
  await users.readAll()
  return { store, users, changes }
}

t.test('reports each new version of a user once, and ignores older ones', async (t) => {
  const { store, users, changes } = await stage(user(), user({ name: 'bob' }))
  const locked = store.change('ann', { lock: LOCK })
  await users.readSome(['ann'])
  users.apply([locked, user()])
  await users.readAll()
  t.strictSame(users.all(), [locked, user({ name: 'bob' })])
  t.strictSame(changes, ['ann new to 1', 'bob new to 1', 'ann 1 to 2'])
})

t.test('after a failover, the older rows of the database count', async (t) => {
  const { store, users } = await stage(user({ version: 5, uid: 1001 }), user({ name: 'bob' }))
  store.rows.set('ann', user())
  store.rows.delete('bob')
  await users.readAll()
  t.strictSame(users.all(), [user()])
})

t.test('after a failover, a change with the version of a lost one counts', async (t) => {
  const { store, users, changes } = await stage(user({ version: 2, signedInBy: 'pam' }))
  store.rows.set('ann', user())
  const locked = store.change('ann', { lock: LOCK })
  await users.readSome(['ann'])
  t.strictSame(users.get('ann'), locked)
  t.strictSame(changes, ['ann new to 2', 'ann 2 to 2'])
})

t.test(
  'stores a lock again that the database has lost, whatever version its row has',
  async (t) => {
    const earlier = { endedLock: new Date(-1) }
    for (const row of [undefined, user(), user({ version: 5 }), user({ version: 9, ...earlier })]) {
      const { store, users } = await stage(user({ version: 5, lock: LOCK }))
      store.rows.delete('ann')
      if (row) store.rows.set('ann', row)
      await users.readAll()
      t.strictSame([store.rows.get('ann')?.lock, users.get('ann')?.lock], [LOCK, LOCK])
    }
  },
)

t.test(
  'a later change of a user does not lift a lost lock, but an administrator does',
  async (t) => {
    const { store, users } = await stage(user({ lock: LOCK }))
    store.rows.set('ann', user())
    users.apply([store.change('ann', { signedInBy: 'pam' })])
    t.equal(users.get('ann')?.lock, LOCK)
    await settled()
    t.equal(store.rows.get('ann')?.lock, LOCK)
    store.change('ann', { lock: null })
    await users.readSome(['ann'])
    t.equal(users.get('ann')?.lock, null)
  },
)

t.test('a lock that arrives during a read of all users stays', async (t) => {
  const { store, users } = await stage(user({ version: 2 }))
  store.rows.set('ann', user())
  const reading = users.readAll()
  users.apply([user({ version: 3, lock: LOCK })])
  await reading
  t.equal(users.get('ann')?.lock, LOCK)
})

t.test('during a database outage, the first uid binds a name and is stored later', async (t) => {
  const { store, users } = await stage()
  t.equal(users.uidOf('ann'), null)
  store.isDown = true
  users.noteUse('ann', { uid: 1000, signedInBy: 'pam' })
  users.noteUse('ann', { uid: 1001 })
  t.equal(users.uidOf('ann'), 1000)
  await t.rejects(users.writeAll(), { code: 'DATABASE_UNAVAILABLE' })
  store.isDown = false
  await users.writeAll()
  await users.writeAll()
  t.strictSame(users.get('ann'), user({ signedInBy: 'pam', version: 1 }), 'stored once')
})

t.test('a name is free again when an administrator has unbound it', async (t) => {
  const { store, users } = await stage()
  users.noteUse('ann', { uid: 1000 })
  await settled()
  t.equal(store.rows.get('ann')?.uid, 1000)
  users.apply([store.change('ann', { uid: null })])
  t.equal(users.uidOf('ann'), null)
})

t.test('a sign-in is stored later if only the use before it reaches the database', async (t) => {
  const { store, users } = await stage()
  users.noteUse('ann', { uid: 1000 })
  store.isDown = true
  users.noteUse('ann', { uid: 1000, signedInBy: 'pam' })
  await settled()
  store.isDown = false
  await users.writeAll()
  t.equal(store.rows.get('ann')?.signedInBy, 'pam')
})
