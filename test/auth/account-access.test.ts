import t from 'tap'
import {
  AccountCache,
  type FoundAccount,
  type RoleRules,
  standingOf,
} from '../../src/auth/account-access.ts'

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
    const standing = standingOf(found, { ...rules, ...more })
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
        return this.accounts.get(user)
      },
      rules: () => rules,
      grace: () => 86_400_000,
      log: { warn: () => void this.logged.push('out'), info: () => void this.logged.push('back') },
      now: () => this.now,
    })
  }
}

const USER = { admitted: true, role: 'user' }

t.test('with a single user, no account is looked up', async (t) => {
  const world = new World('ann')
  t.strictSame(await world.cache.of('ann'), { admitted: true, role: 'administrator' })
  t.strictSame(await world.cache.of('bob'), USER)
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
