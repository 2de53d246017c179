import { equal, ok } from 'node:assert/strict'
import { text } from 'node:stream/consumers'
import t, { type Test } from 'tap'
import { findAccount } from '../../../src/system/accounts/accounts.ts'
import { sharedDatabase } from '../../fixtures/database.ts'
import { fc, runs } from '../../fixtures/properties.ts'
import { MemoryServer, RANGE } from '../fixtures/memory-server.ts'
import { BOSS, type Credential, type Person, Site, unlessRefused } from '../fixtures/site.ts'

const database = await sharedDatabase(t)
const person = (name: string, ...groups: string[]) => ({ name, subject: `subject-${name}`, groups })
const refusal = (message: RegExp) => ({ code: 'ACCOUNT_REFUSED', message })

/** Returns two servers with shared homes. The site's node runs on one of them at a time. */
async function stage(t: Test, method: Site['method'] = 'openid', ...settings: string[]) {
  const first = new MemoryServer()
  const second = new MemoryServer(first.homes)
  const site = new Site(t, database)
  site.server = first
  site.settings = [`accounts.uids="${RANGE.first}-${RANGE.last}"`, ...settings]
  await site.reset({}, method)
  const moveTo = async (server: MemoryServer) => {
    site.server = server
    await site.restart()
  }
  const reconcile = () => site.node.assigned?.run(new AbortController().signal)
  /** Loses all rows about users, as a failover to a lagging standby can. */
  const forget = async () => {
    for (const table of ['assignments', 'users', 'openid_users'])
      await database.query(`delete from atelier.${table}`)
    await site.restart()
  }
  return { site, first, second, moveTo, reconcile, forget }
}

t.test('another server gets the same accounts, at a lookup or by its task', async (t) => {
  const { site, first, second, moveTo, reconcile } = await stage(t)
  await Promise.all(['ann', 'bob', 'cyd', 'ann'].map((name) => site.signIn(person(name))))
  await moveTo(second)
  t.equal((await findAccount('ann'))?.uid, first.homes.get('ann'))
  t.equal(second.uidOf('bob'), undefined)
  await reconcile()
  t.strictSame(await second.read(), await first.read())
  t.equal(new Set(first.homes.values()).size, 3)
})

t.test('only listed groups become Linux groups, and never an existing one', async (t) => {
  const { site, first, second, moveTo, reconcile } = await stage(
    t,
    'openid',
    'accounts.groups=["sudo", "lab"]',
  )
  await site.signIn(person('ann', 'sudo', 'lab', 'other'))
  t.strictSame(await first.groupsOf('ann'), ['lab'])
  second.groups.set(50, { name: 'lab', members: new Set() })
  await moveTo(second)
  await reconcile()
  t.strictSame(await second.groupsOf('ann'), [])
  await site.signIn(person('ann'))
  await moveTo(first)
  await reconcile()
  t.strictSame(await first.groupsOf('ann'), [], 'a user who has left the group')
})

t.test('a user without a required group gets nothing', async (t) => {
  const { site, first } = await stage(t, 'openid', 'auth.required_group=lab')
  await t.rejects(site.signIn(person('ann')), refusal(/Only members/))
  t.strictSame([first.homes.size, await first.accounts.list()], [0, []])
})

t.test("a new user gets an existing account only with the site's consent", async (t) => {
  const { site, first } = await stage(t, 'openid', 'accounts.groups=["lab"]')
  await t.rejects(site.signIn(person('debian', 'sudo')), refusal(/did not create/))
  t.equal(await site.node.claims.find('debian'), undefined, "the stranger's groups are not stored")
  site.settings.push('accounts.existing=["@sudo"]')
  await site.restart()
  await site.signIn(person('debian', 'lab'))
  site.settings.pop()
  await site.restart()
  await t.resolves(site.signIn(person('debian', 'lab')), 'a known user keeps it')
  t.strictSame(await first.groupsOf('debian'), ['sudo'])
})

t.test('a conflict on another server stops the user there, and changes nothing', async (t) => {
  const { site, first, second, moveTo, reconcile } = await stage(t)
  const { cookie } = await site.signIn(person('ann'))
  await site.signIn(person('bob'))
  const uid = first.uidOf('bob') ?? 0
  second.users.set(1001, { name: 'ann', gid: 1001 }).set(uid, { name: 'service', gid: uid })
  const before = await second.read()
  await moveTo(second)
  t.equal(await cookie(), undefined)
  await t.rejects(site.signIn(person('ann')), refusal(/another account with the name ann/))
  await t.rejects(site.signIn(person('bob')), refusal(/another account with the id/))
  await site.node.userAdministration.releaseUser('bob', null, BOSS)
  await reconcile()
  t.strictSame(await second.read(), before)
})

t.test('a release removes the account, and leaves its home to no other person', async (t) => {
  const { site, first, reconcile } = await stage(t)
  await site.signIn(person('ann'))
  const uid = first.uidOf('ann')
  await site.node.userAdministration.releaseUser('ann', 'ann', BOSS)
  await reconcile()
  t.equal(first.uidOf('ann'), uid, 'unless the user keeps the data')
  await site.node.userAdministration.releaseUser('ann', null, BOSS)
  await reconcile()
  t.strictSame([first.uidOf('ann'), first.homes.get('ann')], [undefined, uid])
  await t.rejects(site.signIn(person('ann')), refusal(/\/home\/ann exists/))
  first.homes.clear()
  for (let id = RANGE.first; id < RANGE.last; id += 1) await site.signIn(person(`u${id}`))
  await t.rejects(site.signIn(person('ann')), refusal(/All ids/))
})

t.test('an account that the database has lost returns only to its owner', async (t) => {
  const { site, first, forget } = await stage(t)
  await site.signIn(person('ann'))
  await forget()
  await t.rejects(site.signIn({ name: 'ann', subject: 'other' }), refusal(/another identity/))
  await site.signIn(person('ann'))
  t.equal(first.uidOf('ann'), first.homes.get('ann'))
  await site.node.userAdministration.rebindUser('ann', BOSS)
  await t.resolves(site.signIn({ name: 'ann', subject: 'other' }), 'until a rebind')
  await t.rejects(site.node.userAdministration.renameUser('ann', 'bob', BOSS), /--keep-account/)
})

t.test('a user keeps the account after a rename at the provider', async (t) => {
  const { site } = await stage(t)
  const { userAdministration, personalData } = site.node
  const { user } = await site.signIn(person('jörg'))
  const renamed = { ...person('jörg'), name: 'jörg.müller' }
  await t.rejects(
    site.signIn(renamed),
    refusal(/user rename jorg-\w+ jorg.muller-\w+ --keep-account/),
  )
  await t.rejects(userAdministration.aliasUser('jörg', renamed.name, BOSS), /is called jorg-/)
  await userAdministration.aliasUser(user, renamed.name, BOSS)
  t.equal((await site.signIn(renamed)).user, user)
  const { assignments } = JSON.parse(await text(personalData.exportUser(user)))
  t.equal(assignments[0].home, `/home/${user}`, 'an export has the account')
})

t.test('a home that is missing later is not created again', async (t) => {
  const { site, first } = await stage(t)
  await site.signIn(person('ann'))
  first.homes.clear()
  await site.signIn(person('ann'))
  t.equal(first.homes.size, 0)
})

t.test("a proxy's user cannot take another's account by its derived name", async (t) => {
  const { site } = await stage(t, 'proxied')
  const { user } = await site.signIn(person("o'brien"))
  await t.rejects(site.signIn(person(user)), refusal(/another identity/))
})

t.test('the Launcher refuses ids outside its own range', async (t) => {
  const assignment = { id: 27, name: 'sudo', isGroup: true, home: null, owner: null }
  const order = { assignment, groups: [], createsHome: false }
  await t.rejects(new MemoryServer().accounts.apply(order), refusal(/outside accounts.uids/))
})

t.test('a uid and its home serve one person, whatever the database forgets', async (t) => {
  const people: readonly Person[] = [
    ...['ann', '2026', 'id-2026', 'debian'].map((name) => person(name, 'sudo')),
    { name: 'ann', subject: 'a-namesake' },
  ]
  const kinds = [
    'signIn',
    'signIn',
    'signIn',
    'leave',
    'switch',
    'reconcile',
    'forget',
    'backUp',
    'restore',
  ] as const
  const step = fc.tuple(fc.constantFrom(...kinds), fc.constantFrom(...people))
  const rule = fc.property(fc.array(step, { minLength: 8, maxLength: 16 }), async (steps) => {
    const { site, first, second, moveTo, reconcile, forget } = await stage(
      t,
      'openid',
      'accounts.groups=["sudo"]',
    )
    const holders = new Map<number | undefined, Person>()
    const tokens = new Map<Credential, Person>()
    const actions = {
      async signIn(who: Person) {
        const { user } = await site.signIn(who)
        const uid = site.server?.uidOf(user)
        ok(uid !== undefined && uid >= RANGE.first, `${user} has an account of the system`)
        equal(holders.get(uid) ?? who, who, `the uid ${uid} has gone to a second person`)
        equal(first.homes.get(user), uid)
        holders.set(uid, who)
        tokens.set(await site.token(user), who)
      },
      async leave({ name }: Person) {
        await site.node.userAdministration.releaseUser(name, null, BOSS)
        for (const server of [first, second]) await moveTo(server).then(reconcile)
        if ([first, second].every((server) => !server.uidOf(name))) first.homes.delete(name)
      },
      switch: () => moveTo(site.server === first ? second : first),
      reconcile: async () => reconcile(),
      forget: () => database.query('delete from atelier.api_tokens').then(forget),
      backUp: () => site.backUp(),
      restore: () => site.restore(),
    }
    await site.backUp()
    for (const [kind, who] of steps) {
      await actions[kind](who).catch(unlessRefused)
      for (const [actsFor, creator] of tokens) {
        const user = await actsFor()
        if (user !== undefined) equal(holders.get(site.server?.uidOf(user)), creator)
      }
      for (const { groups } of [first, second]) equal(groups.get(27)?.members.size, 1)
    }
  })
  await fc.assert(rule, { numRuns: runs(8) })
})
