import t from 'tap'
import {
  AccountCache,
  accountCache,
  type FoundAccount,
  type RoleRules,
  evaluateAccount,
} from '../../src/auth/account-access.ts'
import { recordLostGroups } from '../../src/audit/lost-groups.ts'
import type { Config } from '../../src/config.ts'
import { silent } from '../fixtures/silent-log.ts'
import { skipTimers, useClock } from './fixtures/clock.ts'
import { type Directory, useDirectory } from './fixtures/directory.ts'
import { settled } from './fixtures/settled.ts'

const rules: RoleRules = {
  onlyUser: undefined,
  requiredGroups: [],
  adminGroup: undefined,
  minimumUid: 1000,
}
const ann: FoundAccount = { uid: 1000, groups: ['ann', 'staff', 'domain users'] }

t.test('decides whether an account may sign in, and with which role', (t) => {
  const cases: [
    what: string,
    found: FoundAccount | undefined,
    rules: Partial<RoleRules>,
    outcome: string | RegExp,
  ][] = [
    ['an ordinary account', ann, {}, 'user'],
    ['a missing account', undefined, {}, /does not exist/],
    ['a system account', { uid: 999, groups: ['staff'] }, {}, /System accounts may not sign in/],
    [
      'root',
      { uid: 0, groups: ['root'] },
      { adminGroup: 'root' },
      /System accounts may not sign in/,
    ],
    ['a member of the required group', ann, { requiredGroups: ['domain users'] }, 'user'],
    [
      'not a member of the required group',
      ann,
      { requiredGroups: ['lab'] },
      /Only members of the group lab/,
    ],
    ['a member of one of the required groups', ann, { requiredGroups: ['lab', 'staff'] }, 'user'],
    [
      'a member of none of them',
      ann,
      { requiredGroups: ['lab', 'hpc'] },
      /the group lab or hpc may/,
    ],
    ['an administrator', ann, { adminGroup: 'staff' }, 'administrator'],
    ['not a member of the administrator group', ann, { adminGroup: 'wheel' }, 'user'],
    [
      'an administrator who is not in the required group',
      ann,
      { adminGroup: 'staff', requiredGroups: ['lab'] },
      /Only members/,
    ],
  ]
  for (const [what, found, more, outcome] of cases) {
    const standing = evaluateAccount(found, { ...rules, ...more })
    t.match(standing.admitted ? standing.role : standing.why, outcome, what)
    t.equal(standing.admitted, typeof outcome === 'string', what)
  }
  t.end()
})

/** A fake name service and clock that the test controls. */
class World {
  now = 1_000_000
  lookUps = 0
  silent = false
  /** Lookups wait for this. */
  held: Promise<void> | undefined
  /** The users of a directory that fails at once. */
  readonly refusing = new Set<string>()
  readonly logged: string[] = []
  readonly accounts = new Map<string, FoundAccount>([['ann', { uid: 1000, groups: ['staff'] }]])
  readonly cache: AccountCache

  constructor(onlyUser?: string) {
    const rules = { onlyUser, requiredGroups: [], adminGroup: 'wheel', minimumUid: 1000 }
    this.cache = new AccountCache({
      lookUp: async (user) => {
        this.lookUps += 1
        if (this.silent) this.now += 10_000
        if (this.silent || this.refusing.has(user)) throw new Error('no response')
        const found = this.accounts.get(user)
        if (this.held) await this.held
        return found
      },
      rules: () => rules,
      grace: () => 86_400_000,
      log: { warn: () => void this.logged.push('out'), info: () => void this.logged.push('back') },
      now: () => this.now,
    })
  }

  /** Delays the answers of the name service until the returned function is called. */
  hold(): () => void {
    let release = () => {}
    this.held = new Promise((resolve) => (release = resolve))
    return release
  }
}

const USER = { admitted: true, role: 'user' }

t.test('with a single user, no account is looked up', async (t) => {
  const world = new World('ann')
  t.strictSame(await world.cache.of('ann'), { admitted: true, role: 'administrator' })
  t.strictSame(await world.cache.lookUpNow('bob'), USER)
  t.equal(world.lookUps, 0)
})

t.test('concurrent requests cause one lookup, and changes apply within a minute', async (t) => {
  const world = new World()
  const asked = Array.from({ length: 20 }, () => world.cache.of('ann'))
  for (const standing of await Promise.all(asked)) t.strictSame(standing, USER)
  t.equal(world.lookUps, 1)
  world.accounts.set('ann', { uid: 1000, groups: ['wheel'] })
  world.now += 19_000
  t.strictSame(await world.cache.check('ann'), USER, 'the cached result is still fresh')
  world.now += 2000
  t.strictSame(await world.cache.of('ann'), USER, 'refreshes the result in the background')
  t.strictSame(await world.cache.of('ann'), { admitted: true, role: 'administrator' })
  t.equal(world.lookUps, 2)
})

t.test('waits for a new lookup if the cached result is too old', async (t) => {
  const world = new World()
  await world.cache.of('ann')
  world.accounts.set('ann', { uid: 1000, groups: ['wheel'] })
  world.now += 61_000
  t.match(await world.cache.of('ann'), { role: 'administrator' })
})

t.test('refuses a missing account only after a second lookup confirms it', async (t) => {
  const world = new World()
  await world.cache.of('ann')
  world.accounts.clear()
  world.now += 21_000
  t.strictSame(await world.cache.check('ann'), USER, 'the name service may still be starting')
  world.now += 5000
  t.strictSame(await world.cache.check('ann'), USER)
  world.now += 6000
  t.match(await world.cache.check('ann'), { admitted: false, why: /does not exist/ })
  world.accounts.set('ann', { uid: 1000, groups: [] })
  world.now += 61_000
  t.strictSame(await world.cache.of('ann'), USER, 'the account can return')
  t.match(
    await world.cache.of('eve'),
    { admitted: false },
    'refuses an account that never existed immediately',
  )
})

t.test(
  'uses the last result while the name service does not respond, and limits retries',
  async (t) => {
    const world = new World()
    await world.cache.of('ann')
    world.silent = true
    world.now += 3_600_000
    for (let each = 0; each < 5; each++) t.strictSame(await world.cache.of('ann'), USER)
    t.equal(world.lookUps, 2)
    await t.rejects(world.cache.of('bob'), { code: 'NAME_SERVICE_UNAVAILABLE' })
    t.strictSame(await world.cache.lookUpNow('ann'), USER)
    world.now += 5000
    t.strictSame(await world.cache.check('ann'), USER)
    t.equal(world.lookUps, 2, 'no retry for other accounts either')
    world.silent = false
    world.accounts.set('ann', { uid: 1000, groups: ['wheel'] })
    world.now += 11_000
    t.match(await world.cache.of('ann'), { role: 'administrator' })
    t.match(await world.cache.of('bob'), { admitted: false })
  },
)

t.test('looks up accounts again after the rules change', async (t) => {
  const world = new World()
  await world.cache.of('ann')
  world.cache.outdate()
  await world.cache.of('ann')
  t.equal(world.lookUps, 2)
})

t.test('keeps known users during an outage for a limited time, also after a reload', async (t) => {
  const world = new World()
  world.accounts.set('local', { uid: 1001, groups: [] })
  await world.cache.of('ann')
  world.refusing.add('ann')
  world.now += 86_000_000
  t.strictSame(await world.cache.of('ann'), USER)
  world.cache.outdate()
  t.strictSame(await world.cache.of('ann'), USER, 'after a reload')
  t.strictSame(await world.cache.of('local'), USER, 'other accounts can still arrive')
  t.strictSame(world.logged, ['out'])
  world.now += 401_000
  await t.rejects(world.cache.of('ann'), { code: 'NAME_SERVICE_UNAVAILABLE' })
  world.refusing.clear()
  t.strictSame(await world.cache.of('ann'), USER)
  t.strictSame(world.logged, ['out', 'out', 'back'])
})

t.test('a sign-in sees a change of the account at once', async (t) => {
  const world = new World()
  t.equal(world.cache.cachedAccount('ann'), undefined)
  await world.cache.of('ann')
  world.accounts.set('ann', { uid: 1001, groups: ['wheel'] })
  t.match(await world.cache.lookUpNow('ann'), { role: 'administrator' })
  t.equal(world.cache.cachedAccount('ann')?.uid, 1001)
})

t.test('a known user waits only 2 s for a name service that hangs', async (t) => {
  const world = new World()
  await world.cache.of('ann')
  world.now += 61_000
  world.hold()
  const delays = skipTimers(t)
  const standings = await Promise.all([world.cache.of('ann'), world.cache.lookUpNow('ann')])
  t.strictSame(standings, [USER, USER])
  t.strictSame(delays, [2000, 2000])
})

t.test('looks up a vanished account at most every 3 s', async (t) => {
  const world = new World()
  await world.cache.of('ann')
  world.accounts.clear()
  const lookUps: number[] = []
  for (const later of [20_000, 2999, 1]) {
    world.now += later
    await world.cache.check('ann')
    lookUps.push(world.lookUps)
  }
  t.strictSame(lookUps, [2, 2, 3])
})

t.test('a new user can still arrive if the lookup began before an outage', async (t) => {
  const world = new World()
  const release = world.hold()
  const first = world.cache.of('ann')
  world.silent = true
  await t.rejects(world.cache.of('bob'), { cause: { message: 'no response' } })
  const second = world.cache.of('ann')
  release()
  t.strictSame(await Promise.all([first, second]), [USER, USER])
})

t.test('after a reload, requests share a new lookup instead of an earlier one', async (t) => {
  const world = new World()
  const releaseEarlier = world.hold()
  void world.cache.of('ann')
  world.cache.outdate()
  world.accounts.set('ann', { uid: 1000, groups: ['wheel'] })
  const release = world.hold()
  const standings = [world.cache.of('ann')]
  releaseEarlier()
  await settled()
  standings.push(world.cache.lookUpNow('ann'))
  t.equal(world.lookUps, 2)
  release()
  for (const standing of standings) t.match(await standing, { role: 'administrator' })
})

t.test('caches many users, but not without a limit', async (t) => {
  const world = new World()
  for (const user of ['ann', 'bob', 'ann']) await world.cache.of(user)
  t.equal(world.lookUps, 2)
  for (let count = 3; count <= 10_001; count++) await world.cache.of(`guess-${count}`)
  t.equal(world.cache.cachedAccount('ann'), undefined)
})

/** Returns a cache with these keys of `[auth]`, and a function that reloads them. */
function configured(auth: Partial<Config['auth']>) {
  const launcher = { user: 'ann', minimum_uid: 1000 }
  const config = {
    auth: { method: 'pam', outage_grace_seconds: 300, ...auth },
    launcher,
    roles: {},
  } as Config
  const listeners: ((config: Config) => void)[] = []
  const events: object[] = []
  const watch = recordLostGroups({ record: (event) => void events.push(event) }, async () => false)
  const cache = accountCache(
    { config, onChange: (each) => void listeners.push(each) },
    silent,
    watch,
  )
  const reload = (changes: Partial<Config['auth']>) => {
    Object.assign(config.auth, changes)
    for (const listener of listeners) listener(config)
  }
  const roleOf = async (user: string) => {
    const standing = await cache.of(user)
    return standing.admitted ? standing.role : 'refused'
  }
  return { roleOf, reload, events }
}

const directory: Directory = {
  ann: { uid: 1000, groups: ['lab'] },
  bob: { uid: 1001, groups: ['wheel'] },
  daemon: { uid: 1 },
}

t.test('applies the configured rules to the accounts of the name service', async (t) => {
  useDirectory(t, directory)
  const cases: [auth: Partial<Config['auth']>, roles: string][] = [
    [{}, 'user user refused refused'],
    [{ required_group: 'lab' }, 'user refused refused refused'],
    [{ admin_group: 'wheel' }, 'user administrator refused refused'],
    [{ method: 'link' }, 'administrator user user user'],
  ]
  for (const [auth, roles] of cases) {
    const found = await Promise.all(['ann', 'bob', 'daemon', 'eve'].map(configured(auth).roleOf))
    t.equal(found.join(' '), roles, JSON.stringify(auth))
  }
})

t.test('looks up groups only if a rule needs them, at once after a reload', async (t) => {
  let lookUps = 0
  const groupsOf = async () => {
    lookUps += 1
    return ['wheel']
  }
  useDirectory(t, directory, { groupsOf })
  const { roleOf, reload } = configured({})
  t.strictSame([await roleOf('bob'), lookUps], ['user', 0])
  reload({ admin_group: 'wheel' })
  t.equal(await roleOf('bob'), 'administrator')
})

t.test('auth.outage_grace_seconds limits access during an outage', async (t) => {
  let now = Date.now()
  useClock(t, () => now)
  useDirectory(t, directory)
  const { roleOf } = configured({ outage_grace_seconds: 300 })
  await roleOf('ann')
  useDirectory(t, directory, { find: () => Promise.reject(new Error('no response')) })
  now += 300_000
  t.equal(await roleOf('ann'), 'user')
  now += 1
  await t.rejects(roleOf('ann'), { code: 'NAME_SERVICE_UNAVAILABLE' })
})

t.test('the audit log learns of a lost group at the next lookup', async (t) => {
  const ann = { uid: 1000, groups: ['lab'] }
  useDirectory(t, { ann })
  const { roleOf, reload, events } = configured({ required_group: 'lab' })
  await roleOf('ann')
  ann.groups.pop()
  reload({})
  t.equal(await roleOf('ann'), 'refused')
  await new Promise(setImmediate)
  t.strictSame(events, [{ action: 'user.group-lost', user: 'ann', details: { groups: ['lab'] } }])
})

t.test('a sign-in does not rely on a lookup that began before the groups changed', async (t) => {
  let groups = ['staff']
  const firstAnswer = Promise.withResolvers<void>()
  const cache = new AccountCache({
    async lookUp() {
      const found = { uid: 1000, groups }
      await firstAnswer.promise
      return found
    },
    rules: () => ({ ...rules, requiredGroups: ['staff'] }),
    grace: () => 60_000,
    log: silent,
  })
  void cache.of('ann')
  groups = []
  const admission = cache.lookUpNow('ann')
  firstAnswer.resolve()
  t.match(await admission, { admitted: false })
})
