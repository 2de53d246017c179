import { ok } from 'node:assert/strict'
import t from 'tap'
import { PostgresProviderStore } from '../../src/database/stores/auth/provider-store.ts'
import { sharedDatabase } from '../fixtures/database.ts'
import { fc, runs } from '../fixtures/properties.ts'
import {
  BOSS,
  type Credential,
  type Grant,
  type Person,
  Site,
  unlessRefused,
} from './fixtures/site.ts'

const database = await sharedDatabase(t)
const NAMES = ['ann', 'bob', 'cyd'] as const

/** A credential with the truth about it. A paused one may work again when the provider confirms its creator, and a doubted one for three days. */
interface Issued {
  readonly kind: string
  readonly actsFor: Credential
  readonly creator: Person
  user: string
  state: 'valid' | 'doubted' | 'paused' | 'ended'
}

/** What has really happened, beside what the site makes of it. */
interface World {
  readonly site: Site
  readonly people: readonly [Person, Person]
  /** The person whose files and password each account has. */
  readonly holders: Map<string, Person>
  /** The user to which each person has signed in at the provider, until an administrator frees it. */
  readonly bound: Map<Person, string>
  readonly locked: Set<string>
  readonly issued: Issued[]
  /** The people whose refresh token may have been used by a renewal without an answer. */
  readonly unanswered: Set<Person>
  readonly granted: Grant[]
  readonly withdrawn: Grant[]
  nextUid: number
}

/** A step gets a random person, the name that this person uses, and a random name. */
type Step = (world: World, at: { person: Person; user: string; other: string }) => Promise<unknown>

const STEPS = {
  async signIn(world, { person, user: own }) {
    const { site, holders, bound, locked, issued } = world
    const hasProvider = site.method === 'openid'
    if (hasProvider ? person.isDisabled === true : holders.get(own) !== person) return
    if (hasProvider)
      mark(world, 'valid', (each) => each.creator === person && each.state !== 'ended')
    const name = hasProvider ? person.name : own
    const signedIn = await site.signIn({ ...person, name }).catch(unlessRefused)
    if (signedIn === undefined) return
    const { user, cookie } = signedIn
    ok(!locked.has(user), `the locked user ${user} has signed in`)
    if (hasProvider) {
      ok((bound.get(person) ?? user) === user, `${person.subject} has got the second user ${user}`)
      free(world, user)
      bound.set(person, user)
    }
    holders.set(user, person)
    const token = issued.findLast((each) => each.creator === person && each.kind === 'token')
    if ((await token?.actsFor()) === user) return
    const credentials = {
      cookie,
      token: await site.token(user),
      session: await site.sessionToken(user),
      'run key': await site.runKey(user),
      connection: await site.connection(user),
      schedule: await site.schedule(user),
    }
    for (const [kind, actsFor] of Object.entries(credentials)) {
      ok((await actsFor()) === user, `the new ${kind} of ${user} does not work`)
      issued.push({ kind, actsFor, creator: person, user, state: 'valid' })
    }
  },
  async lock(world, { user }) {
    await world.site.node.userAdministration.lockUser(user, null, BOSS)
    world.locked.add(user)
    mark(world, 'ended', (each) => each.user === user)
  },
  async unlock({ site, locked }, { user }) {
    await site.node.userAdministration.unlockUser(user, BOSS)
    locked.delete(user)
  },
  async rebind(world, { user }) {
    const after = await world.site.node.userAdministration.rebindUser(user, BOSS)
    ok(!world.locked.has(user), `the locked user ${user} was rebound`)
    if (after.person === null) free(world, user)
  },
  async release(world, { user }) {
    await world.site.stopWork(user)
    await world.site.node.userAdministration.releaseUser(user, null, BOSS)
    world.locked.delete(user)
    free(world, user)
    mark(world, 'ended', (each) => each.user === user)
  },
  /** The other person gets the user's name at the provider, and perhaps an account with another uid. */
  async passName(world, { person, user, other }) {
    const newcomer = world.people.find((each) => each !== person) ?? person
    person.name = newcomer.name === user ? person.name : newcomer.name
    newcomer.name = user
    if (other !== user) return
    world.site.accounts[user] = { uid: world.nextUid++ }
    world.holders.set(user, newcomer)
    await world.site.node.accounts.judge(user, 'lookUpNow')
  },
  async renameAtProvider({ people }, { person, other }) {
    if (people.every(({ name }) => name !== other)) person.name = other
  },
  async keepAccount({ site }, { person, user }) {
    await site.node.userAdministration.aliasUser(user, person.name, BOSS)
  },
  /** The administrator renames the account, creates another with the old name, and then renames the user. */
  async rename(world, { user, other }) {
    const { site, holders, bound, locked } = world
    const [account, holder] = [site.accounts[user], holders.get(user)]
    if (account === undefined || holder === undefined || other === user) return
    site.accounts[other] = account
    site.accounts[user] = { uid: world.nextUid++ }
    holders.set(other, holder).delete(user)
    for (const name of [user, other]) await site.node.accounts.judge(name, 'lookUpNow')
    await site.stopWork(user)
    await site.node.userAdministration.renameUser(user, other, BOSS)
    if (locked.delete(user)) locked.add(other)
    for (const [person, name] of bound) if (name === user) bound.set(person, other)
    for (const each of world.issued) if (each.user === user) each.user = other
  },
  async disableOrEnable(world, { person }) {
    person.isDisabled = person.isDisabled !== true
    if (world.site.method !== 'openid') return
    await renew(world)
  },
  failRenewal: ({ site }) => site.renew(() => 'unavailable'),
  async loseAnswer({ site, people, unanswered }) {
    await site.renew(() => 'lost')
    for (const each of people) unanswered.add(each)
  },
  /** The provider disables a person while one node waits for its answer, and sends the logout to another node. */
  async logOutDuringRenewal(world, { person }) {
    const { site } = world
    if (site.method !== 'openid') return
    let logouts = 0
    await site.renew(async (subject, user) => {
      if (subject !== person.subject) return 'unavailable'
      await new PostgresProviderStore(site).renewSoon(user)
      ok((await site.renew(() => 'lost', 300)) === 0, 'two nodes use one refresh token')
      logouts += 1
      mark(world, 'valid', (each) => each.user === user && each.state !== 'ended')
      world.unanswered.delete(person)
      return { name: user, subject }
    })
    if (logouts === 0) return
    person.isDisabled = true
    ok((await renew(world, 300)) === logouts, 'the logout causes no renewal')
  },
  async passDays(world) {
    await world.site.passDays()
    if (world.site.method === 'openid') mark(world, 'paused', ({ state }) => state === 'doubted')
  },
  async grant({ site, granted }, { user }) {
    granted.push(...(await site.grants(user)))
  },
  async withdraw({ granted, withdrawn }) {
    for (const each of granted) await each.withdraw()
    withdrawn.push(...granted.splice(0))
  },
  async changeKey(world) {
    const renewable = () => world.site.renew(() => 'unavailable')
    const before = await renewable()
    await world.site.changeKey()
    await renewable()
    ok((await renewable()) === before, 'the provider is not asked about some users any more')
    mark(world, 'ended', ({ kind }) => !['schedule', 'connection'].includes(kind))
  },
  /** The key of a page must not help a script in the sessions of a name's later owner. */
  async loadPage({ site, issued }, { person }) {
    const cookie = issued.findLast((each) => each.creator === person && each.kind === 'cookie')
    const user = await cookie?.actsFor()
    if (cookie === undefined || user === undefined) return
    issued.push({ ...cookie, kind: 'page key', actsFor: site.pageKey(user) })
  },
  async passMonth(world) {
    const { site, issued } = world
    await site.passMonth()
    // Cookies and the keys of pages expire in that time.
    issued.splice(
      0,
      Infinity,
      ...issued.filter(({ kind }) => !['cookie', 'page key'].includes(kind)),
    )
    if (site.method === 'openid') mark(world, 'paused', ({ state }) => state !== 'ended')
  },
  async changeMethod({ site }) {
    site.method = site.method === 'pam' ? 'openid' : 'pam'
    await site.restart()
  },
  async changeIssuer({ site }) {
    site.issuer += '/new'
    await site.restart()
  },
  backUp: ({ site }) => site.backUp(),
  async restore({ site, bound }) {
    await site.restore()
    // A name may return to its earlier owner.
    bound.clear()
  },
} satisfies Record<string, Step>

type StepName = keyof typeof STEPS

/** Steps that concern one of the two people, and who then tries to sign in. */
interface Turn {
  readonly series: readonly StepName[]
  readonly who: 0 | 1
  readonly other: string
  readonly signsIn: readonly (0 | 1)[]
}

const AFTER_FAULTS: readonly (readonly StepName[])[] = [
  ['failRenewal', 'disableOrEnable'],
  ['loseAnswer', 'disableOrEnable', 'passDays'],
  ['loseAnswer', 'logOutDuringRenewal'],
  ['grant', 'backUp', 'withdraw', 'restore'],
  ['grant', 'backUp', 'changeKey', 'withdraw', 'restore', 'disableOrEnable'],
  ['loadPage', 'release', 'passName'],
]

/** Faults need certain steps in a row, which single random steps would rarely form. */
const SERIES: readonly (readonly StepName[])[] = [
  ...Object.keys(STEPS).map((name) => [name as StepName]),
  ['lock', 'unlock'],
  ['passName', 'rebind'],
  ['passName', 'release'],
  ['renameAtProvider', 'keepAccount'],
  ['changeMethod', 'passName'],
  ['changeMethod', 'passMonth'],
  ['disableOrEnable', 'changeMethod'],
  ['lock', 'unlock', 'restore'],
  ['release', 'passName', 'restore'],
  ...AFTER_FAULTS,
]

/** Sequences that run with every seed: a rebind after a newcomer has got a new uid, or only the name, and `AFTER_FAULTS`. */
const KNOWN = [
  ...['ann', 'cyd'].map((other) => ({ series: ['passName', 'rebind'] as const, other })),
  ...AFTER_FAULTS.map((series) => ({ series, other: 'ann' })),
].map((turn): [Site['method'], Turn[]] => ['openid', [{ ...turn, who: 0, signsIn: [1] }]])

/** Renews the due users with the provider's true answers. */
async function renew(world: World, seconds = 0): Promise<number> {
  return world.site.renew((subject, user) => {
    const asked = world.people.find((each) => each.subject === subject) ?? world.people[0]
    const refused = world.unanswered.delete(asked) ? 'doubted' : 'paused'
    const state = asked.isDisabled === true ? refused : 'valid'
    mark(world, state, (each) => each.user === user && each.state !== 'ended')
    return asked
  }, seconds)
}

function mark({ issued }: World, state: Issued['state'], applies: (each: Issued) => boolean): void {
  for (const each of issued.filter(applies)) each.state = state
}

function free({ bound }: World, user: string): void {
  for (const [person, name] of bound) if (name === user) bound.delete(person)
}

async function checkRule({ issued, holders, site, withdrawn }: World): Promise<void> {
  for (const { what, works } of withdrawn) ok(!(await works()), `a withdrawn ${what} is back`)
  const check = async ({ kind, actsFor, creator, state }: Issued) => {
    const user = await actsFor()
    if (user === undefined) return
    const what = `a ${kind} of ${creator.subject} acts as ${user}`
    ok(state === 'valid' || state === 'doubted', `${what}, although its access is ${state}`)
    ok(holders.get(user) === creator, `${what}, who is another person`)
  }
  // First with the tokens in the cache, as on a node whose hints are late.
  await Promise.all(issued.map(check))
  site.tokens.refresh()
  await Promise.all(issued.filter(({ kind }) => kind === 'token').map(check))
}

t.test('a credential acts only for its creator, and only during their access', async (t) => {
  const turn = fc.record<Turn>({
    series: fc.constantFrom(...SERIES),
    who: fc.constantFrom(0, 1),
    other: fc.constantFrom(...NAMES),
    signsIn: fc.subarray([0, 1]),
  })
  const method = fc.constantFrom('openid', 'pam')
  const turns = fc.array(turn, { minLength: 1, maxLength: 6, size: 'max' })
  const site = new Site(t, database)
  const rule = fc.property(method, turns, async (method, turns) => {
    await site.reset(
      Object.fromEntries(NAMES.map((name, at) => [name, { uid: 2000 + at }])),
      method,
    )
    const people = [
      { name: 'ann', subject: 'the-first-person-0' },
      { name: 'bob', subject: 'the-other-person-1' },
    ] as const satisfies Person[]
    const world: World = {
      site,
      people,
      holders: new Map(people.map((person) => [person.name, person])),
      bound: new Map(),
      locked: new Set(),
      issued: [],
      unanswered: new Set(),
      granted: [],
      withdrawn: [],
      nextUid: 3000,
    }
    const take = async (steps: readonly StepName[], person: Person, other: string) => {
      const held = [...world.holders].find(([, holder]) => holder === person)?.[0]
      const user = world.bound.get(person) ?? held ?? person.name
      for (const step of steps) {
        await STEPS[step](world, { person, user, other }).catch(unlessRefused)
        await checkRule(world)
      }
    }
    await take(['signIn', 'backUp'], people[0], 'ann')
    for (const { series, who, other, signsIn } of turns) {
      await take(series, people[who], other)
      for (const each of signsIn) await take(['signIn'], people[each], other)
    }
  })
  await fc.assert(rule, {
    numRuns: runs(40) + AFTER_FAULTS.length,
    examples: KNOWN,
  })
})
