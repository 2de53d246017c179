import { randomBytes } from 'node:crypto'
import { chmodSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { ClusterKey } from '../../src/auth/cluster-key.ts'
import { provideAccounts, requireAccount } from '../../src/auth/openid/account-sources.ts'
import type { Identity } from '../../src/auth/openid/identity.ts'
import { OpenIdSignIn } from '../../src/auth/openid/openid-sign-in.ts'
import { OpenIdProvider } from '../../src/auth/openid/provider.ts'
import { ProviderUsers } from '../../src/auth/openid/users.ts'
import { LiveConfig } from '../../src/config/live-config.ts'
import { loadConfig } from '../../src/config/load.ts'
import {
  findAccount,
  groupsOf,
  nameService,
  setAccountSources,
} from '../../src/system/accounts/accounts.ts'
import { dataDirectory } from '../fixtures/atelier.ts'
import {
  CLIENT,
  PlainBrowser,
  startIdentityProvider,
} from '../fixtures/identity/identity-provider.ts'
import { silent } from '../fixtures/silent-log.ts'
import { strictly } from '../fixtures/strictly.ts'
import { canonicalName } from '../../src/system/accounts/accounts.ts'

const ADDRESS = 'http://127.0.0.1:8787'

/** Signs in users at a real provider with these settings, without a node. The database is a stand-in in memory. */
async function startSignIn(t: Test, ...settings: readonly string[]) {
  const provider = await startIdentityProvider(t)
  provider.register(ADDRESS)
  const secret = join(await dataDirectory(t), 'secret')
  writeFileSync(secret, CLIENT.secret, { mode: 0o600 })
  const configured = [
    'auth.method=openid',
    `auth.openid_issuer=${provider.issuer}`,
    `auth.openid_client_id=${CLIENT.id}`,
    `auth.openid_client_secret_file=${secret}`,
    ...settings,
  ]
  const saved: Identity[] = []
  const live = new LiveConfig(loadConfig({ settings: configured, dataDirectory: '/nowhere' }))
  const claims = new ProviderUsers({
    store: { save: async (identity) => void saved.push(identity), list: async () => saved },
  })
  const client = new OpenIdProvider({ live })
  const openId = new OpenIdSignIn({
    nameOf: canonicalName,
    live,
    clusterKey: new ClusterKey(randomBytes(32)),
    provider: client,
    claims,
    users: { all: () => [] },
    log: silent,
  })
  const browser = { headers: {}, secure: false }
  const begin = (address = ADDRESS, next?: string, mayChange = false) =>
    openId.begin(browser, { address, next, mayChange })
  const signIn = async (user: string) => {
    const { url, cookies } = await begin()
    const query = new URL(await new PlainBrowser().signInAt(provider, url, user)).searchParams
    const cookie = cookies.map((each) => each.split(';', 1)[0]).join('; ')
    const attempt = await openId.findAttempt({ headers: { cookie }, secure: false }, query)
    if (attempt === undefined) throw new Error('the attempt is unknown')
    const { identity, idToken } = await openId.finish(attempt, query)
    await claims.save(identity)
    return { user: identity.user, idToken }
  }
  const provide = () => provideAccounts(live, claims)
  return { provider, client, provide, secret, begin, signIn, saved }
}

t.test('a verified email address can name the account, and roles can be groups', async (t) => {
  const { provider, signIn, saved } = await startSignIn(
    t,
    'auth.openid_user_claim=email',
    'auth.openid_domains=["example.com"]',
    'auth.openid_groups_claims=["roles"]',
  )
  provider.users
    .set('ann', { email: 'Ann@example.com', email_verified: true, roles: ['staff'] })
    .set('eve', { email: 'eve@example.net', email_verified: true })
    .set('bob', { email: 'bob@example.com', email_verified: false })
  t.match(await signIn('ann'), { user: 'ann', idToken: /^ey/ })
  t.match(saved, strictly([{ user: 'ann', groups: ['staff'] }]))
  await t.rejects(signIn('eve'), { message: 'Only users of example.com may sign in here.' })
  await t.rejects(signIn('bob'), { message: /not verified/ })
  t.equal(saved.length, 1, 'refused users are not stored')
})

t.test('accounts can come from files and claims instead of the system', async (t) => {
  const files = t.testdir({ passwd: 'ann:x:7001:700::/srv/ann:/bin/sh\n', group: 'lab:x:700:\n' })
  const [passwd, group] = [join(files, 'passwd'), join(files, 'group')]
  const { provider, provide, signIn } = await startSignIn(
    t,
    'auth.openid_accounts=["files", "claims"]',
    `auth.openid_passwd_file=${passwd}`,
    `auth.openid_group_file=${group}`,
  )
  t.teardown(() => setAccountSources(() => [nameService]))
  provide()
  provider.users
    .set('ann', { preferred_username: 'ann', uidNumber: 1 })
    .set('bob', { preferred_username: 'bob', uidNumber: 7002 })
    .set('eve', { preferred_username: 'eve' })
  for (const user of ['ann', 'bob', 'eve']) await signIn(user)
  t.match(await findAccount('ann'), { uid: 7001, gid: 700, home: '/srv/ann' })
  t.strictSame(await groupsOf('ann'), ['lab'])
  t.match(await findAccount('bob'), { uid: 7002, gid: 7002, home: '/home/bob' })
  t.equal(await findAccount('root'), undefined, 'the accounts of the system do not count')
  await requireAccount('bob', ['files', 'claims'])
  await t.rejects(requireAccount('eve', ['files', 'claims']), {
    code: 'ACCOUNT_REFUSED',
    message: /to add eve/,
  })
})

t.test('in a container, the Launcher learns the accounts of all users', async (t) => {
  const directory = t.testdir()
  const { provider, provide, signIn } = await startSignIn(
    t,
    'auth.openid_accounts=["shared"]',
    'auth.openid_shared_uid=1000650000',
    `auth.openid_accounts_directory=${directory}`,
    'auth.openid_groups_claims=["roles"]',
  )
  t.teardown(() => setAccountSources(() => [nameService]))
  provide()
  provider.users.set('ann', { preferred_username: 'ann', uidNumber: 1, roles: ['lab'] })
  await signIn('ann')
  t.match(await findAccount('ann'), { uid: 1_000_650_000, gid: 1_000_650_000, home: '/home/ann' })
  t.equal(await findAccount('eve'), undefined, 'who has never signed in has no account')
  const read = (name: string) => readFileSync(join(directory, name), 'utf8')
  t.equal(read('passwd'), 'ann:x:1000650000:1000650000::/home/ann:/bin/bash\n')
  t.match(read('group'), /^lab:x:\d+:ann\n$/)
})

t.test('the provider sends browsers back to the public address only', async (t) => {
  const { begin } = await startSignIn(t, 'routing.public_url=https://workbench.example.com')
  const elsewhere = await begin('http://node-1.example.com:8787', '/jobs?state=Running')
  t.equal(elsewhere.url, 'https://workbench.example.com/sign-in?next=%2Fjobs%3Fstate%3DRunning')
  t.strictSame(elsewhere.cookies, [])
  const { url, cookies } = await begin('https://workbench.example.com')
  const query = Object.fromEntries(new URL(url).searchParams)
  t.match(query, {
    redirect_uri: 'https://workbench.example.com/sign-in',
    response_type: 'code',
    code_challenge_method: 'S256',
    scope: 'openid profile email',
  })
  t.equal(cookies.length, 1)
})

t.test('mistakes in the configuration reach the log, and users read whom to ask', async (t) => {
  const { secret, begin, signIn, provider } = await startSignIn(t)
  provider.users.set('ann', { preferred_username: 'ann' })
  const unusable = { code: 'SIGN_IN_UNAVAILABLE', message: /tell an administrator/ }
  chmodSync(secret, 0o644)
  await t.rejects(begin(), { ...unusable, cause: { message: /Every user .* can read .*chmod/ } })
  writeFileSync(secret, '')
  chmodSync(secret, 0o600)
  await t.rejects(begin(), { ...unusable, cause: { message: /is empty/ } })
  writeFileSync(secret, 'a-wrong-secret')
  await t.rejects(signIn('ann'), { ...unusable, cause: { message: /invalid_client/ } })
  writeFileSync(secret, CLIENT.secret)
  t.match(await signIn('ann'), { user: 'ann' })
})

t.test('users can choose another account even if the provider cannot sign them out', async (t) => {
  const { provider, client, begin } = await startSignIn(t)
  const promptOf = async () =>
    new URL((await begin(ADDRESS, undefined, true)).url).searchParams.get('prompt')
  t.equal(await promptOf(), null)
  provider.canSignOut = false
  provider.register(ADDRESS)
  t.equal(await promptOf(), 'select_account')
  t.equal(await client.signOutPage(undefined, ADDRESS), undefined)
})

t.test('a failing UserInfo does not fail a sign-in that needs nothing from it', async (t) => {
  const { provider, signIn } = await startSignIn(t)
  provider.failing.add('/me')
  provider.users.set('ann', { preferred_username: 'ann' }).set('nameless', {})
  t.match(await signIn('ann'), { user: 'ann' })
  await t.rejects(signIn('nameless'), { code: 'SIGN_IN_UNAVAILABLE' })
})
