import t from 'tap'
import { whyUnconfirmed } from '../../../src/auth/users/confirmations.ts'
import type { User } from '../../../src/auth/users/user.ts'
import { PERSON, user } from '../fixtures/user-rows.ts'

type Auth = Parameters<typeof whyUnconfirmed>[1]

const HOUR = 3_600_000
const now = 1000 * HOUR
const AUTH: Auth = {
  method: 'openid',
  openid_issuer: `${PERSON.issuer}/`,
  openid_scopes: ['openid', 'offline_access'],
  openid_renew_seconds: 3600,
}

t.test('a user is unconfirmed if the configured renewals do not happen', async (t) => {
  const renewed = {
    person: PERSON,
    confirmedAt: new Date(now - 2 * HOUR),
    renewal: 'offline',
  } as const
  const unchecked = { uncheckedSince: new Date(now) }
  const cases: [what: string, Partial<User>, Partial<Auth>, string | undefined][] = [
    ['a renewed user', {}, {}, undefined],
    ['renewals are overdue', {}, { openid_renew_seconds: 3599 }, 'renewal'],
    ['a lapse', { renewal: null }, {}, 'renewal'],
    ['no offline_access', { renewal: null }, { openid_scopes: ['openid'] }, undefined],
    ['a doubt', { doubtedAt: new Date(now) }, { openid_scopes: ['openid'] }, 'doubt'],
    ['SAML has no renewals', { renewal: null }, { method: 'saml' }, undefined],
    ['a service account', { person: null, confirmedAt: null, renewal: null }, {}, undefined],
    ['another issuer', {}, { openid_issuer: 'https://new.example.com' }, 'issuer'],
    ['an earlier method', unchecked, { method: 'saml' }, 'method'],
    ['no provider', unchecked, { method: 'pam' }, undefined],
  ]
  for (const [what, changes, auth, wanted] of cases) {
    t.equal(
      whyUnconfirmed(user({ ...renewed, ...changes }), { ...AUTH, ...auth }, now),
      wanted,
      what,
    )
  }
})
