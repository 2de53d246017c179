import t from 'tap'
import { followMethod } from '../../../src/auth/users/follow-method.ts'
import { KnownUsers } from '../../../src/auth/users/known-users.ts'
import type { User } from '../../../src/auth/users/user.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { NO_LOST_LOCK, PERSON, user, UserRows } from '../fixtures/user-rows.ts'

const now = new Date()
const USERS = [
  user({ name: 'unused', uid: null }),
  user({ name: 'bound' }),
  user({ name: 'inherited', uid: null, isInherited: true }),
  user({ name: 'link', uid: null, signedInAt: now, signedInBy: 'link' }),
  user({ name: 'pam', signedInBy: 'pam' }),
  user({ name: 'proxied', signedInBy: 'proxied' }),
  user({ name: 'marked', signedInBy: 'pam', uncheckedSince: now }),
  user({ name: 'confirmed', person: PERSON, confirmedAt: now }),
  user({ name: 'denied', person: PERSON, deniedAt: now }),
  user({ name: 'expired', person: PERSON, confirmedAt: new Date(0) }),
]

/** Starts a node, and returns the changes that it knows afterwards. */
async function start(hadProvider: boolean | undefined, hasProvider: boolean, stored = USERS) {
  const rows = new UserRows(stored)
  const steps: string[] = []
  const onChange = ({ name, revokedAt }: User, before?: User) => {
    if (before) steps.push(`${revokedAt ? 'revoke' : 'mark'} ${name}`)
  }
  await followMethod({
    store: {
      hadProvider: async () => hadProvider,
      save: async (value) => void steps.push(`save ${value}`),
      markUnchecked: async (names) =>
        names.map((name) => rows.change(name, { uncheckedSince: now })),
    },
    changes: { revoke: async (name) => rows.change(name, { revokedAt: now }) },
    users: new KnownUsers({ store: rows, onChange, lockAgain: NO_LOST_LOCK, log: silent }),
    hasProvider,
    claimsLast: 86_400_000,
    plainClaimsLast: 86_400_000,
    doubtLasts: 3_600_000,
    log: Object.assign(Object.create(silent), {
      warn: ({ users }: { users: number }) => steps.push(`warn of ${users}`),
    }),
  })
  return steps.join(', ')
}

t.test('after a change to a provider, all earlier users must sign in there', async (t) => {
  t.equal(
    await start(false, true),
    'mark bound, mark inherited, mark link, mark pam, mark proxied, mark marked, warn of 6, save true',
  )
})

t.test('without a recorded change, only users of a password or proxy must', async (t) => {
  t.equal(await start(undefined, true), 'mark pam, mark proxied, warn of 2, save true')
  t.equal(await start(true, true, [user()]), '')
})

t.test('without the provider, the users that it refused get no tokens back', async (t) => {
  t.equal(await start(true, false), 'revoke denied, revoke expired, save false')
  t.equal(await start(false, false), '')
  t.equal(await start(undefined, false), 'save false')
})
