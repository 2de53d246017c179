import t from 'tap'
import { AccountCache } from '../../../src/auth/account-access.ts'
import { KnownUsers } from '../../../src/auth/users/known-users.ts'
import { UserAccess } from '../../../src/auth/users/user-access.ts'
import { OPERATOR } from '../../../src/auth/users/operator.ts'
import { NO_ACCOUNT, type User } from '../../../src/auth/users/user.ts'
import type { Config } from '../../../src/config.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { NO_LOST_LOCK, LOCK, user, UserRows } from '../fixtures/user-rows.ts'

const HOUR = 3_600_000
const USER = { admitted: true, role: 'user' }
const { signal } = new AbortController()
const ago = (ms: number) => new Date(Date.now() - ms)

/** Returns a node that knows these users. Only ann has an account, and claims last 8 hours. */
async function stage(rows: readonly User[] = [], onlyUser?: string) {
  const world = { now: 0, lookUps: 0, isSilent: false, home: '', uids: new Map([['ann', 1000]]) }
  const lookUp = async (name: string) => {
    world.lookUps += 1
    if (world.isSilent) throw new Error('no response')
    const uid = world.uids.get(name)
    return uid === undefined ? undefined : { uid, groups: [] }
  }
  const store = new UserRows(rows)
  const users = new KnownUsers({ store, onChange() {}, lockAgain: NO_LOST_LOCK, log: silent })
  await users.readAll()
  const access = new UserAccess({
    accounts: new AccountCache({
      lookUp,
      rules: () => ({ onlyUser, requiredGroups: [], adminGroup: undefined, minimumUid: 1000 }),
      grace: () => HOUR,
      log: silent,
      now: () => world.now,
    }),
    users,
    findAccount: onlyUser === undefined ? lookUp : undefined,
    claimsLast: () => 8 * HOUR,
    auth: () =>
      ({
        method: 'saml',
        openid_doubt_seconds: 3600,
        confirmation_seconds: 86_400,
      }) as Config['auth'],
    listHome: async () => world.home,
    acceptHome: async (name) => store.change(name, { formerUsedAt: undefined as never }),
    log: silent,
  })
  return { world, store, users, access }
}

t.test('a user with an obstacle has no access, and reads why', async (t) => {
  const cases: [changes: Partial<User>, obstacle: string, why: RegExp][] = [
    [{ lock: LOCK }, 'locked', /has locked this user/],
    [{ uid: 1001 }, 'other-account', /another uid\. Ask your administrator/],
    [{ deniedAt: ago(0) }, 'denied', /has ended the access/],
    [{ confirmedAt: ago(9 * HOUR) }, 'expired', /has not confirmed this user/],
  ]
  for (const [changes, obstacle, why] of cases) {
    const { access } = await stage([user(changes)])
    for (const how of ['of', 'check', 'judge'] as const) {
      t.match(await access[how]('ann'), { admitted: false, obstacle, why }, `${obstacle}: ${how}`)
    }
  }
  const { access } = await stage([user({ confirmedAt: ago(7 * HOUR) })])
  t.strictSame(await access.of('ann'), USER)
})

t.test('a released name is refused until its home is a new one', async (t) => {
  const { access, world } = await stage([user({ uid: null, formerUsedAt: new Date(5000) })])
  for (const [home, what] of [
    ['9\n5\nlisted\n', 'one entry is old'],
    ['', 'the home cannot be read'],
  ] as const) {
    world.home = home
    t.match(await access.of('ann'), { admitted: false, why: /files of an earlier user/ }, what)
  }
  world.home = '9\n6\nlisted\n'
  t.strictSame(await access.of('ann'), USER)
})

t.test('the operator is an administrator without an account or a record', async (t) => {
  const { access, store, world } = await stage()
  t.strictSame(await access.of(OPERATOR), { admitted: true, role: 'administrator' })
  access.signedIn(OPERATOR, 'link')
  t.strictSame([store.rows.size, world.lookUps], [0, 0])
})

t.test('the name of a former user has no access, even if an account has it', async (t) => {
  const { access, world } = await stage()
  world.uids.set('ann:former-1', 1001)
  t.match(await access.of('ann:former-1'), { admitted: false, why: /former user/ })
})

t.test('the first use binds a name to its uid, also during a database outage', async (t) => {
  const { access, store, world } = await stage()
  store.isDown = true
  t.strictSame(await access.of('ann'), USER)
  world.uids.set('ann', 1001)
  world.now += 21_000
  t.match(await access.check('ann'), { admitted: false, obstacle: 'other-account' })
  store.isDown = false
  await access.run(signal)
  t.equal(store.rows.get('ann')?.uid, 1000)
})

t.test('requests of a bound or a refused user cause one lookup and no write', async (t) => {
  const { access, store, world } = await stage([user()])
  for (const name of ['ann', 'ann', 'eve', 'eve']) await access.of(name)
  t.equal(world.lookUps, 2)
  t.strictSame([...store.rows.values()], [user()])
})

t.test('a released name is bound to its new account, not to the cached one', async (t) => {
  for (const [uid, bound] of [
    [1001, 1001],
    [999, null],
  ] as const) {
    const { access, store, users, world } = await stage([user()])
    await access.of('ann')
    users.apply([store.change('ann', { uid: null })])
    world.uids.set('ann', uid)
    t.equal((await access.of('ann')).admitted, bound !== null)
    t.equal(users.uidOf('ann'), bound, `the new account has the uid ${uid}`)
  }
})

t.test('a name stays free until the user who was judged has signed in', async (t) => {
  const { access, store } = await stage()
  t.strictSame(await access.judge('ann', 'lookUpNow'), USER)
  t.equal(store.rows.size, 0)
  access.signedIn('ann', 'pam')
  t.match(store.rows.get('ann'), { uid: 1000, signedInBy: 'pam' })
})

t.test('with a single user, no name is bound to a uid', async (t) => {
  const { access, store } = await stage(
    [user({ name: 'bob', uid: null, isInherited: true })],
    'ann',
  )
  t.match(await access.of('ann'), { admitted: true })
  t.notOk(store.rows.has('ann'))
  access.signedIn('ann', 'link')
  await access.requireSameAccount('ann')
  await access.run(signal)
  t.strictSame(
    [...store.rows.values()].map(({ uid }) => uid),
    [null, null],
  )
})

t.test('nothing starts as an account with another uid, even if the cache is fresh', async (t) => {
  const { access, world } = await stage([user()])
  await access.of('ann')
  await t.resolves(access.requireSameAccount('ann'))
  world.uids.set('ann', 1001)
  t.strictSame(await access.of('ann'), USER, 'the cache has the earlier account')
  const refusal = { code: 'ACCOUNT_REFUSED', message: /another uid/ }
  await t.rejects(access.requireSameAccount('ann'), refusal)
  t.match(await access.of('ann'), { obstacle: 'other-account' }, 'all other access ends too')
})

t.test('the check before a start leaves unknown accounts to the Launcher', async (t) => {
  const { access, world } = await stage([user(), user({ name: 'gone' })])
  world.uids.set('bob', 1001)
  await t.resolves(access.requireSameAccount('bob'), 'a name that is not bound')
  await t.resolves(access.requireSameAccount('gone'), 'a missing account')
  world.isSilent = true
  await t.resolves(access.requireSameAccount('ann'), 'an outage of the name service')
})

t.test('access has an end if the claims are not renewed', async (t) => {
  const confirmedAt = ago(0)
  const { access } = await stage([
    user({ confirmedAt, renewal: 'session' }),
    user({ name: 'renewed', confirmedAt, renewal: 'offline' }),
    user({ name: 'local' }),
  ])
  t.strictSame(access.accessEnd('ann'), new Date(confirmedAt.getTime() + 8 * HOUR))
  for (const name of ['renewed', 'local', 'unknown']) t.equal(access.accessEnd(name), null, name)
})

t.test('binds the names of earlier releases, so that no later account gets them', async (t) => {
  const inherited = { uid: null, isInherited: true }
  const { access, users, world } = await stage([
    user(inherited),
    user({ name: 'gone', ...inherited }),
    user({ name: 'released', uid: null }),
  ])
  await t.rejects(access.run(AbortSignal.abort()), { name: 'AbortError' })
  t.equal(users.uidOf('ann'), null, 'a node that shuts down binds nothing')
  await access.run(signal)
  t.strictSame(
    ['ann', 'gone', 'released'].map((name) => users.uidOf(name)),
    [1000, NO_ACCOUNT, null],
  )
  world.uids.set('gone', 1001)
  t.match(await access.of('gone'), { obstacle: 'other-account' })
})
