import t from 'tap'
import type { AuditEvent } from '../../../src/audit/audit-event.ts'
import { KnownUsers } from '../../../src/auth/users/known-users.ts'
import { UserAdministration } from '../../../src/auth/users/user-administration.ts'
import type { User } from '../../../src/auth/users/user.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { NO_LOST_LOCK, LOCK, PERSON, user, UserRows } from '../fixtures/user-rows.ts'

const by = { actor: 'boss', address: '192.0.2.9' }
const UNBOUND = { uid: null, person: null }

/** Returns a node that has not read these users yet. Only newcomer has an account, and only busy has work. */
function stage(...stored: User[]) {
  const site = { createsAccounts: false }
  const rows = new UserRows(stored)
  const users = new KnownUsers({ store: rows, onChange() {}, lockAgain: NO_LOST_LOCK, log: silent })
  const steps: string[] = []
  const events: AuditEvent[] = []
  const administration = new UserAdministration({
    users,
    store: {
      lock: async (name, by, reason) => rows.change(name, { lock: { ...LOCK, by, reason } }),
      unlock: async (name) => rows.change(name, { lock: null }),
      revoke: () => t.fail('not used') as never,
      setAlias: async (name, alias) => rows.change(name, { alias }),
      rename: async (name, to) => {
        if (name === 'busy' || steps.includes(`rename to ${to}`)) return undefined
        steps.push(`rename to ${to}`)
        rows.change(to, { uid: 1000, publicId: 'a' })
        return rows.change(name, UNBOUND)
      },
      acceptHome: async (name) => rows.change(name, {}),
      allowNewPerson: async (name) => rows.change(name, {}),
      unbind: async (name) => rows.change(name, UNBOUND),
      release: async (name, dataTo) => {
        if (name === 'busy') return undefined
        steps.push(`move to ${dataTo}`)
        return rows.change(name, UNBOUND)
      },
    },
    signIns: { signOutEverywhere: async (name) => void steps.push(`sign out ${name}`) },
    findAccount: async (name) => (name === 'newcomer' ? { uid: 1000, home: '/' } : undefined),
    createsAccounts: () => site.createsAccounts,
    nameOf: async (sent) => (sent === '2026' ? 'id-2026' : sent),
    audit: { record: (event) => void events.push(event) },
  })
  return { administration, site, users, steps, events }
}

t.test('a lock applies on this node at once, and ends all sign-ins', async (t) => {
  const { administration, users, steps, events } = stage(user())
  const locked = await administration.lockUser('ann', 'has left', by)
  t.match(locked.lock, { by: 'boss', reason: 'has left' })
  t.equal(users.get('ann'), locked)
  t.strictSame(steps, ['sign out ann'])
  t.strictSame(events, [
    { action: 'user.locked', user: 'ann', ...by, details: { reason: 'has left' } },
  ])
})

t.test('an account can be locked before its first sign-in', async (t) => {
  t.ok((await stage().administration.lockUser('newcomer', null, by)).lock)
})

t.test('a name needs no account for a lock if the first sign-in creates one', async (t) => {
  const { administration, site } = stage()
  site.createsAccounts = true
  t.ok((await administration.lockUser('eve', null, by)).lock)
  await t.rejects(administration.lockUser('2026', null, by), { message: /is called id-2026 here/ })
  await t.rejects(administration.lockUser('eve:former-1', null, by), { code: 'USER_NOT_FOUND' })
})

t.test('an unlock applies on this node at once, and is recorded once', async (t) => {
  const { administration, users, events } = stage(user({ lock: LOCK }))
  const unlocked = await administration.unlockUser('ann', by)
  t.equal(unlocked.lock, null)
  t.equal(users.get('ann'), unlocked)
  t.equal(await administration.unlockUser('ann', by), unlocked)
  t.strictSame(events, [{ action: 'user.unlocked', user: 'ann', ...by }])
})

t.test('a rebind ends all sign-ins, and records the earlier identity', async (t) => {
  const { administration, users, steps, events } = stage(user({ person: PERSON }))
  await administration.rebindUser('ann', by)
  t.equal(users.uidOf('ann'), null)
  t.strictSame(steps, ['sign out ann'])
  t.strictSame(events, [
    { action: 'user.rebound', user: 'ann', ...by, details: { uid: 1000, ...PERSON } },
  ])
})

t.test('a rebind keeps an unchanged account, and refuses a locked user', async (t) => {
  const { administration } = stage(user({ name: 'newcomer' }), user({ lock: LOCK }))
  t.equal((await administration.rebindUser('newcomer', by)).uid, 1000)
  await t.rejects(administration.rebindUser('ann', by), { code: 'USER_LOCKED' })
})

t.test('a rename ends all sign-ins first, and frees the old name', async (t) => {
  const { administration, users, steps, events } = stage(user())
  t.match(await administration.renameUser('ann', 'newcomer', by), { name: 'newcomer', uid: 1000 })
  t.equal(users.uidOf('ann'), null)
  t.strictSame(steps, ['sign out ann', 'rename to newcomer'])
  const details = { to: 'newcomer', keepAccount: false }
  t.strictSame(events, [{ action: 'user.renamed', user: 'ann', ...by, details }])
})

t.test('the second of two simultaneous renames learns of the first', async (t) => {
  const { administration } = stage(user({ publicId: 'a' }))
  const rename = () => administration.renameUser('ann', 'newcomer', by)
  await Promise.all([t.resolves(rename()), t.rejects(rename(), { message: /renamed already/ })])
})

t.test("an alias applies on this node at once, and the user's own name removes it", async (t) => {
  const { administration, users, events } = stage(user({ person: PERSON }))
  await administration.aliasUser('ann', 'anne', by)
  t.equal(users.get('ann')?.alias, 'anne')
  const details = { to: 'anne', keepAccount: true }
  t.strictSame(events, [{ action: 'user.renamed', user: 'ann', ...by, details }])
  t.equal((await administration.aliasUser('ann', 'ann', by)).alias, null)
})

t.test('a release ends all sign-ins first, and gives the data to a new former user', async (t) => {
  const earlier = user({ name: 'ann:former-1' })
  const { administration, users, steps, events } = stage(user({ person: PERSON }), earlier)
  t.equal(await administration.releaseUser('ann', null, by), 'ann:former-2')
  t.equal(users.uidOf('ann'), null)
  t.strictSame(steps, ['sign out ann', 'move to ann:former-2'])
  const details = { dataTo: 'ann:former-2', uid: 1000, ...PERSON }
  t.strictSame(events, [{ action: 'user.released', user: 'ann', ...by, details }])
})

t.test('a release can give the data to a known user', async (t) => {
  const { administration } = stage(user(), user({ name: 'bob' }), user({ name: 'ann:former-1' }))
  t.equal(await administration.releaseUser('ann', 'bob', by), 'bob')
  t.equal(await administration.releaseUser('ann:former-1', 'ann', by), 'ann')
})

t.test('refuses changes that are impossible or would lock the administrator out', async (t) => {
  const former = 'ann:former-1'
  const rows = ['ann', 'boss', 'busy', former].map((name) => user({ name }))
  const { administration: admin, events } = stage(...rows)
  const notFound = { code: 'USER_NOT_FOUND' }
  const bad = (message: RegExp) => ({ code: 'BAD_REQUEST', message })
  await t.rejects(admin.lockUser('eve', null, by), notFound)
  await t.rejects(admin.unlockUser('eve', by), notFound)
  await t.rejects(admin.rebindUser('eve', by), notFound)
  await t.rejects(admin.releaseUser('eve', null, by), notFound)
  await t.rejects(admin.renameUser('eve', 'newcomer', by), notFound)
  await t.rejects(admin.renameUser('boss', 'newcomer', by), bad(/cannot rename yourself/))
  await t.rejects(admin.renameUser('ann', 'eve', by), bad(/^to: There is no account eve/))
  await t.rejects(admin.renameUser('busy', 'newcomer', by), { code: 'USER_HAS_WORK' })
  await t.rejects(admin.aliasUser('ann', 'eve', by), bad(/^keepAccount: .* no identity/))
  await t.rejects(admin.lockUser('boss', null, by), bad(/cannot lock yourself/))
  await t.rejects(admin.releaseUser('boss', null, by), bad(/cannot release yourself/))
  await t.rejects(admin.releaseUser('ann', 'eve', by), bad(/^dataTo: .* eve must have signed in/))
  await t.rejects(admin.releaseUser(former, null, by), bad(/^dataTo: Name the user/))
  await t.rejects(admin.releaseUser(former, former, by), bad(/^dataTo: Name the user/))
  await t.rejects(admin.releaseUser('busy', null, by), { code: 'USER_HAS_WORK' })
  t.strictSame(events, [])
})
