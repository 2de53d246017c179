import t, { type Test } from 'tap'
import type { AuditEvent } from '../../src/audit/audit-event.ts'
import { Arrivals, type ProviderProof } from '../../src/auth/arrivals.ts'
import type { UserAdmission } from '../../src/auth/users/user-access.ts'
import { OPERATOR } from '../../src/auth/users/operator.ts'
import { type User } from '../../src/auth/users/user.ts'
import { AtelierError } from '../../src/errors.ts'
import { useDirectory } from './fixtures/directory.ts'
import { PERSON, user } from './fixtures/user-rows.ts'
import { canonicalName } from '../../src/system/accounts/accounts.ts'

const address = '192.0.2.9'
const by = (method: string) => ({ method, address, secure: true })
const proof: ProviderProof = {
  identity: { user: 'ANN', groups: [], uid: null, gid: null, home: null },
  person: PERSON,
  signIn: 'id-1',
}
const NO_GROUP = { admitted: false, why: 'Not in the group.' } as const

interface Situation {
  readonly standing?: UserAdmission
  /** The person to whom the name belongs before the sign-in. An `earlier` one has been unbound. */
  readonly owner?: 'none' | 'same' | 'other' | 'earlier'
  readonly hasAccount?: boolean
  /** The users that are bound to the person who signs in. */
  readonly owned?: readonly User[]
}

/** Returns a node that knows the user ann. `steps` lists what the sign-ins have changed. */
function stage(t: Test, situation: Situation = {}) {
  const { standing, owner = 'none', hasAccount = true } = situation
  useDirectory(t, { ann: { uid: 1000 } })
  const steps: string[] = []
  const events: AuditEvent[] = []
  const arrivals = new Arrivals({
    nameOf: canonicalName,
    signIns: {
      begin: async (name, secure, id) => `cookie ${name} ${secure} ${id}`,
      signOutEverywhere: async (name) => void steps.push(`sign out ${name}`),
    },
    access: {
      // The cache still admits every user.
      judge: async (_name, how) =>
        (how === 'lookUpNow' ? standing : undefined) ?? { admitted: true, role: 'user' },
      signedIn: (name, method) => void steps.push(`${name} signed in by ${method}`),
    },
    users: {
      apply: (users) => void steps.push(...users.map(({ name }) => `know ${name}`)),
      get: (name) => (['ann', 'Bob'].includes(name) ? user({ name }) : undefined),
    },
    provider: {
      usersOf: async () => situation.owned ?? [],
      confirm: async (name) =>
        owner === 'other'
          ? undefined
          : { user: user({ name }), isNew: owner === 'none', isTakenOver: owner === 'earlier' },
      unbind: async (name) => {
        steps.push(`unbind ${name}`)
        throw new AtelierError('DATABASE_UNAVAILABLE')
      },
    },
    claims: { save: async (identity) => void steps.push(`claims of ${identity.user}`) },
    requireAccount: async () => {
      if (!hasAccount) throw new AtelierError('ACCOUNT_REFUSED', 'No account.')
    },
    firstAccounts: { provide: async (name) => void steps.push(`provide ${name}`) },
    audit: { record: (event) => void events.push(event) },
  })
  return { arrivals, steps, events }
}

t.test('a password signs in its account, and the audit log records it', async (t) => {
  const { arrivals, steps, events } = stage(t)
  t.equal(await arrivals.asAccount('Ann', by('pam')), 'cookie Ann true undefined')
  t.strictSame(steps, ['Ann signed in by pam'])
  t.strictSame(events, [
    { action: 'sign-in.accepted', user: 'Ann', actor: 'Ann', address, details: { method: 'pam' } },
  ])
})

t.test('the user of a proxy gets an account, and the spelling of that account', async (t) => {
  const { arrivals, steps } = stage(t)
  t.match(await arrivals.asAccount('ANN', by('proxied')), /^cookie ann /)
  t.strictSame(steps, ['provide ann', 'ann signed in by proxied'])
})

t.test('only a link signs in the operator', async (t) => {
  const { arrivals } = stage(t)
  for (const method of ['pam', 'proxied']) {
    await t.rejects(arrivals.asAccount(OPERATOR, by(method)), { code: 'ACCOUNT_REFUSED' }, method)
  }
  t.match(await arrivals.asAccount(OPERATOR, by('link')), /^cookie :root /)
})

t.test('a new lookup decides about a sign-in, and the audit log has the reason', async (t) => {
  const { arrivals, steps, events } = stage(t, { standing: NO_GROUP })
  const refusal = { code: 'ACCOUNT_REFUSED', message: NO_GROUP.why }
  await t.rejects(arrivals.asAccount('ann', by('pam')), refusal)
  t.strictSame(steps, [])
  const details = { method: 'pam', reason: NO_GROUP.why }
  t.strictSame(events, [{ action: 'sign-in.refused', user: 'ann', actor: 'ann', address, details }])
})

t.test('a sign-in at a provider stores the claims under the name of the account', async (t) => {
  const { arrivals, steps, events } = stage(t)
  t.equal(await arrivals.fromProvider(proof, by('saml')), 'cookie ann true id-1')
  t.strictSame(steps, ['claims of ann', 'know ann', 'provide ann', 'ann signed in by saml'])
  t.match(events[0], { action: 'sign-in.accepted', details: { method: 'saml', ...PERSON } })
})

t.test('another person with the same name is refused, and changes nothing', async (t) => {
  const { arrivals, steps } = stage(t, { owner: 'other' })
  const refusal = { code: 'ACCOUNT_REFUSED', message: /belongs to another identity/ }
  await t.rejects(arrivals.fromProvider(proof, by('openid')), refusal)
  t.strictSame(steps, [])
})

t.test('a refused person keeps a name only if it was theirs before', async (t) => {
  const cases: [Situation, message: string, isFreed: boolean][] = [
    [{ standing: NO_GROUP }, NO_GROUP.why, true],
    [{ hasAccount: false }, 'No account.', true],
    [{ standing: NO_GROUP, owner: 'same' }, NO_GROUP.why, false],
  ]
  for (const [situation, message, isFreed] of cases) {
    const { arrivals, steps } = stage(t, situation)
    await t.rejects(arrivals.fromProvider(proof, by('openid')), { message })
    t.equal(steps.includes('unbind ann'), isFreed, JSON.stringify(situation))
  }
})

t.test('missing claims explain a refusal by the groups, but not a lock', async (t) => {
  const missingClaims = new AtelierError('SIGN_IN_UNAVAILABLE')
  const attempt = (standing: UserAdmission) =>
    stage(t, { standing }).arrivals.fromProvider({ ...proof, missingClaims }, by('openid'))
  await t.rejects(attempt(NO_GROUP), { code: 'SIGN_IN_UNAVAILABLE' })
  await t.rejects(attempt({ ...NO_GROUP, obstacle: 'locked' }), { code: 'ACCOUNT_REFUSED' })
})

t.test('the audit log names only known users, because a name may be a password', async (t) => {
  const { arrivals, events } = stage(t)
  const wrong = new AtelierError('SIGN_IN_FAILED', 'Wrong.')
  for (const typed of ['ann', 'ANN', 'Bob', 'hunter2', undefined]) {
    arrivals.refused(wrong, by('pam'), typed)
  }
  const details = { method: 'pam', reason: 'Wrong.' }
  t.strictSame(
    events,
    ['ann', 'ann', 'Bob', undefined, undefined].map((user) => {
      return { action: 'sign-in.refused', user, address, details }
    }),
  )
})

t.test('an outage or a defect is no refused sign-in', async (t) => {
  const { arrivals, events } = stage(t)
  const errors = [new AtelierError('DATABASE_UNAVAILABLE'), new AtelierError('INTERNAL'), Error()]
  for (const error of errors) arrivals.refused(error, by('pam'), 'ann')
  t.strictSame(events, [])
})

t.test('a person who takes over a name ends the sign-ins of its earlier owner', async (t) => {
  const { arrivals, steps } = stage(t, { owner: 'earlier' })
  await arrivals.fromProvider(proof, by('openid'))
  t.equal(steps[0], 'sign out ann')
})

t.test('a person with an alias signs in to the user who has it', async (t) => {
  const { arrivals } = stage(t, { owner: 'same', owned: [user({ name: 'old', alias: 'ann' })] })
  t.match(await arrivals.fromProvider(proof, by('openid')), /^cookie old /)
})
