import t from 'tap'
import {
  claimRules,
  parseIdentity,
  lacksAddress,
  lacksGroups,
  tooManyGroups,
  type Claims,
} from '../../../src/auth/openid/identity.ts'
import type { Config } from '../../../src/config.ts'
import { silent } from '../../fixtures/silent-log.ts'

const RULES = {
  user: 'preferred_username',
  domains: [],
  trustsPlainNames: false,
  groups: ['groups'],
}

const userOf = (
  claims: Claims,
  rules: {
    readonly user?: string
    readonly domains?: readonly string[]
    readonly trustsPlainNames?: boolean
  } = {},
) => parseIdentity(claims, { ...RULES, ...rules }).user

t.test('a claim names the account', (t) => {
  t.equal(userOf({ preferred_username: 'alice' }), 'alice')
  t.equal(userOf({ preferred_username: 'Zoë.O-Neil_2' }), 'Zoë.O-Neil_2')
  t.equal(userOf({ preferred_username: '2fast4' }), '2fast4')
  t.equal(userOf({ profile: { login: 'bob' } }, { user: 'profile.login' }), 'bob')
  t.equal(userOf({ 'https://x.example/login': 'bob' }, { user: 'https://x.example/login' }), 'bob')
  t.end()
})

t.test('names that cannot be an account are refused', (t) => {
  const bad = [
    '../root',
    '-rf',
    'a b',
    'a:b',
    'a/b',
    'a\nb',
    '0',
    '1000',
    '.',
    ' ',
    'x'.repeat(300),
  ]
  for (const preferred_username of bad) {
    const refusal = {
      code: 'ACCOUNT_REFUSED',
      message: /cannot be the name of an account.* auth\.openid_user_claim/,
    }
    t.throws(() => userOf({ preferred_username }), refusal, preferred_username)
  }
  for (const preferred_username of [undefined, null, '', 7, ['alice'], { a: 1 }]) {
    const missing = { code: 'ACCOUNT_REFUSED', message: /the claim preferred_username/ }
    t.throws(() => userOf({ preferred_username }), missing, JSON.stringify(preferred_username))
  }
  t.end()
})

t.test('configured domains are removed from addresses, and others are refused', (t) => {
  const domains = ['example.com', 'example.org']
  const of = (preferred_username: string) => userOf({ preferred_username }, { domains })
  t.equal(of('alice@example.com'), 'alice')
  t.equal(of('Alice@EXAMPLE.org'), 'alice')
  for (const foreign of ['alice@evil.example', 'alice@example.com.evil.example', 'alice@']) {
    t.throws(() => of(foreign), { code: 'ACCOUNT_REFUSED', message: /Only users of example\.com/ })
  }
  t.throws(() => of('root@example.com@evil.example'), { code: 'ACCOUNT_REFUSED' })
  t.throws(() => of('root@evil.example@example.com'), { code: 'ACCOUNT_REFUSED' }, 'two at signs')
  t.equal(userOf({ preferred_username: 'alice@example.com' }), 'alice@example.com')
  t.end()
})

t.test('an email address counts only if the provider has verified it', (t) => {
  const of = (claims: Claims) => userOf(claims, { user: 'email' })
  t.equal(of({ email: 'alice@example.com', email_verified: true }), 'alice@example.com')
  for (const email_verified of [false, undefined, 'false', 1]) {
    t.throws(() => of({ email: 'alice@example.com', email_verified }), { code: 'ACCOUNT_REFUSED' })
  }
  t.end()
})

t.test('with domains, a plain name needs a verified address there, or trust', (t) => {
  const rules = { ...RULES, domains: ['example.com'] }
  const of = (claims: Claims) => userOf({ preferred_username: 'alice', ...claims }, rules)
  t.equal(of({ email: 'A.Smith@Example.com', email_verified: true }), 'alice')
  for (const email of [
    'alice@example.net',
    'a@example.com@example.net',
    '@a@example.com',
    'a@example.com\nb',
    'example.com',
  ]) {
    t.throws(() => of({ email, email_verified: true }), { message: /may sign in here\.$/ })
  }
  for (const claims of [{}, { email: 'alice@example.com', email_verified: false }]) {
    t.throws(() => of(claims), { code: 'ACCOUNT_REFUSED', message: /openid_trust_plain_names/ })
  }
  t.equal(userOf({ preferred_username: 'alice' }, { ...rules, trustsPlainNames: true }), 'alice')
  t.equal(lacksAddress({ preferred_username: 'alice' }, rules), true)
  t.equal(lacksAddress({ preferred_username: 'alice@example.com' }, rules), false)
  t.equal(lacksAddress({ preferred_username: 'alice' }, RULES), false)
  t.equal(lacksAddress({}, rules), false)
  const byAddress = { ...RULES, user: 'email' }
  t.equal(lacksAddress({ email: 'a@example.com' }, byAddress), true)
  t.equal(lacksAddress({ email: 'a@example.com', email_verified: 'true' }, byAddress), false)
  t.equal(lacksAddress({ email: 7, email_verified: true }, byAddress), true)
  t.end()
})

t.test('a claim that the administrator trusts gives the mail address, and admits no user', (t) => {
  const claims = { preferred_username: 'al', email: 'al@example.com', work: 'a.l@example.com' }
  const addressBy = (mailClaim?: string, more: Claims = {}) =>
    parseIdentity({ ...claims, ...more }, { ...RULES, mailClaim }).email
  t.equal(addressBy(), undefined)
  t.equal(addressBy('email'), 'al@example.com')
  t.equal(addressBy('work', { email_verified: true }), 'a.l@example.com')
  t.equal(addressBy('preferred_username'), undefined)
  for (const rules of [{ user: 'email' }, { domains: ['example.com'] }])
    t.throws(() => parseIdentity(claims, { ...RULES, mailClaim: 'email', ...rules }), /verified/)
  t.end()
})

t.test('with Entra ID, an email address counts if the tenant owns its domain', (t) => {
  const iss = 'https://login.microsoftonline.com/00000000-0000-0000-0000-000000000000/v2.0'
  const of = (claims: Claims) =>
    userOf({ iss, email: 'al@example.com', ...claims }, { user: 'email', domains: ['example.com'] })
  for (const xms_edov of [true, 'true', 1]) t.equal(of({ xms_edov }), 'al')
  const partner = 'https://sts.windows.net/11111111-1111-1111-1111-111111111111/'
  t.equal(of({ xms_edov: '1', idp: partner }), 'al')
  t.throws(() => of({}), { message: /add the optional claim xms_edov/ })
  const personal = 'https://sts.windows.net/9188040d-6c67-4c5b-b112-36a304b66dad/'
  const others = [
    { xms_edov: false },
    { idp: 'live.com' },
    { idp: personal },
    { iss: personal },
    { iss: `https://evil.example/${iss}` },
    { idp: [partner] },
    { iss: 'https://sso.example.com', idp: partner },
  ]
  for (const claims of others) {
    t.throws(() => of({ xms_edov: true, ...claims }), {
      message: /not verified your email address\.$/,
    })
  }
  t.end()
})

t.test('a private Google account with an address at work is refused', (t) => {
  const claims = {
    iss: 'https://accounts.google.com',
    email: 'alice@example.com',
    email_verified: true,
  }
  const of = (more: Claims) =>
    userOf({ ...claims, ...more }, { user: 'email', domains: ['example.com'] })
  t.equal(of({ hd: 'example.com' }), 'alice')
  t.equal(userOf(claims, { user: 'email' }), 'alice@example.com', 'without domains')
  for (const more of [{}, { hd: 'example.net' }]) {
    t.throws(() => of(more), { code: 'ACCOUNT_REFUSED', message: /Only users of example\.com/ })
  }
  t.end()
})

t.test('groups come from several claims of several forms', (t) => {
  const claims = {
    preferred_username: 'alice',
    groups: ['staff', 'staff', '', 7, 'Domain Users', 'a:b', 'a\0b'],
    roles: 'admin',
    realm_access: { roles: ['editor'] },
  }
  const rules = { ...RULES, groups: ['groups', 'roles', 'realm_access.roles', 'none.at.all'] }
  t.strictSame(parseIdentity(claims, rules).groups, [
    'staff',
    'Domain Users',
    'a:b',
    'admin',
    'editor',
  ])
  for (const _claim_names of [undefined, null, { address: 'src1' }]) {
    t.equal(lacksGroups({ _claim_names }, rules), false)
  }
  t.equal(lacksGroups({ _claim_names: { groups: 'src1' } }, rules), true)
  t.end()
})

t.test('invalid ids and homes count as missing', (t) => {
  const of = (claims: Claims) => {
    const { uid, gid, home } = parseIdentity({ preferred_username: 'alice', ...claims }, RULES)
    return [uid, gid, home]
  }
  t.strictSame(of({ uidNumber: 1001, gidNumber: '100', homeDirectory: '/srv/alice' }), [
    1001,
    100,
    '/srv/alice',
  ])
  t.strictSame(of({}), [null, null, null])
  const odd = { uidNumber: -1, gidNumber: 4_294_967_295, homeDirectory: 'home:/' }
  t.strictSame(of(odd), [null, null, null])
  t.end()
})

t.test('a uid is a whole number of 32 bits, and a home an absolute path', async (t) => {
  const of = (claims: Claims) => parseIdentity({ preferred_username: 'alice', ...claims }, RULES)
  for (const uidNumber of [0, 4_294_967_294]) t.equal(of({ uidNumber }).uid, uidNumber)
  for (const uidNumber of [1.5, ' 7', '7 ', '1e3', '', [7], true]) {
    t.equal(of({ uidNumber }).uid, null, JSON.stringify(uidNumber))
  }
  for (const homeDirectory of ['srv/alice', '/srv:/bin/sh', '/srv\nroot', ['/srv']]) {
    t.equal(of({ homeDirectory }).home, null, JSON.stringify(homeDirectory))
  }
})

t.test('a path of claims leads only through own fields of objects', async (t) => {
  for (const user of ['empty.name', 'text.0', 'profile.constructor.name']) {
    const claims = { empty: null, text: 'a', profile: {} }
    t.throws(() => userOf(claims, { user }), { message: /did not send the name/ }, user)
  }
})

t.test('keeps at most 2,000 groups, and says what to do if the provider sends none', async (t) => {
  const groups = Array.from({ length: 2001 }, (_, at) => `group-${at}`)
  t.equal(parseIdentity({ preferred_username: 'alice', groups }, RULES).groups.length, 2000)
  const warned: unknown[] = []
  const log = { ...silent, warn: (fields: unknown) => void warned.push(fields) }
  t.match(tooManyGroups('alice', log), { code: 'ACCOUNT_REFUSED', message: /too many/ })
  t.match(warned[0], { user: 'alice' })
})

t.test('the configuration chooses the claims and the domains', async (t) => {
  const auth = {
    openid_user_claim: 'login',
    openid_domains: ['Example.com'],
    openid_trust_plain_names: true,
    openid_groups_claims: ['roles'],
  }
  const rules = claimRules({ auth, accounts: {} } as Config)
  for (const login of ['alice', 'alice@example.com']) {
    const { user, groups } = parseIdentity({ login, roles: ['lab'] }, rules)
    t.strictSame([user, groups], ['alice', ['lab']])
  }
})
