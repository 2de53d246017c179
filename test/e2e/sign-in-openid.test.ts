import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { makeAccount } from '../fixtures/identity/accounts.ts'
import { ApiUser, type SessionResponse, signIn as signInByLink } from '../fixtures/api.ts'
import { dataDirectory } from '../fixtures/atelier.ts'
import { startTestCluster } from '../fixtures/cluster.ts'
import {
  CLIENT,
  clientSecretFile,
  PlainBrowser,
  startIdentityProvider,
} from '../fixtures/identity/identity-provider.ts'
import { begin, finish, signIn } from '../fixtures/identity/openid-steps.ts'
import { leaksOf } from '../fixtures/secrets.ts'
import { placePlainIde } from '../fixtures/sessions/plain-ide.ts'

const meOf = async (browser: PlainBrowser, address: string) =>
  new ApiUser({ address, cookie: browser.cookie }).request<{ user: string }>('GET', '/api/v1/me')

t.test('users sign in at an identity provider', async (t) => {
  const provider = await startIdentityProvider(t)
  const [ann, bob] = [await makeAccount(t), await makeAccount(t)]
  provider.users
    .set('ann', { preferred_username: ann.name, groups: ['staff', 'atelier-admins'] })
    .set('bob', { preferred_username: bob.name, groups: ['staff'] })
    .set('new', { preferred_username: 'no-such-account', groups: ['staff'] })
    .set('cloud', { preferred_username: 'only-in-claims', uidNumber: 54_321, groups: ['staff'] })
    .set('odd', { preferred_username: '../root', groups: ['staff'] })
    .set('nameless', { groups: ['staff'] })
  provider.issuesRefreshTokens = true
  const cluster = await startTestCluster(t, {
    nodes: 2,
    settings: {
      auth: {
        method: 'openid',
        openid_issuer: provider.issuer,
        openid_client_id: CLIENT.id,
        openid_client_secret_file: await clientSecretFile(t),
        openid_scopes: ['openid', 'profile', 'groups'],
        required_group: 'staff',
        admin_group: 'atelier-admins',
        openid_accounts: ['system', 'claims'],
      },
      ides: { directory: await placePlainIde(await dataDirectory(t)) },
      limits: { '@staff': { sessions: 3 } },
      api: { sign_ins_per_minute: 1000 },
      log: { level: 'debug' },
    },
  })
  const { nodes } = cluster
  const [one = '', two = ''] = nodes.map(({ address }) => address)
  provider.register(one, two)

  await t.test('with groups and roles from the provider, on all nodes', async (t) => {
    const { browser, result } = await signIn(provider, one, 'ann')
    t.match(result, { status: 204 })
    for (const address of [one, two]) {
      t.match(await meOf(browser, address), {
        status: 200,
        body: { user: ann.name, role: 'administrator', signIn: { method: 'openid' } },
      })
      const user = new ApiUser({ address, cookie: browser.cookie })
      t.match((await user.request('GET', '/api/v1/limits')).body, { sessions: { most: 3 } })
    }
    const other = await signIn(provider, two, 'bob')
    t.match(await meOf(other.browser, one), { body: { user: bob.name, role: 'user' } })
  })

  await t.test('beginning at one node and finishing at another', async (t) => {
    const browser = new PlainBrowser()
    const answer = await browser.signInAt(provider, await begin(browser, one), 'bob')
    t.match(await finish(browser, two, answer), { status: 204 })
  })

  await t.test('in two tabs at the same time', async (t) => {
    const browser = new PlainBrowser()
    const pages = [await begin(browser, one), await begin(browser, one)]
    for (const page of pages) {
      const answer = await browser.signInAt(provider, page, 'bob')
      t.match(await finish(browser, one, answer), { status: 204 })
    }
    t.notOk(
      browser.names.some((name) => name.includes('openid')),
      'no attempt is left over',
    )
  })

  await t.test('an answer works once, and only in the browser that began', async (t) => {
    const { browser, answer } = await signIn(provider, one, 'bob')
    t.match(await finish(browser, one, answer), { status: 204 }, 'the back button does no harm')
    const stranger = await finish(new PlainBrowser(), one, answer)
    t.match(stranger, { status: 401, code: 'SIGN_IN_FAILED', message: /another browser/ })
    const forged = new PlainBrowser()
    const page = await begin(forged, one)
    const state = new URL(page).searchParams.get('state') ?? ''
    const code = new URL(answer).searchParams.get('code') ?? ''
    const mixed = `${one}/sign-in?${new URLSearchParams({ state, code, iss: provider.issuer }).toString()}`
    t.match(await finish(forged, one, mixed), { status: 401, code: 'SIGN_IN_FAILED' })
  })

  await t.test('users without access read what to do', async (t) => {
    const refused = async (user: string) => (await signIn(provider, one, user)).result
    t.match(await refused('new'), {
      status: 403,
      code: 'ACCOUNT_REFUSED',
      message: /Ask your administrator to create the account no-such-account on every server/,
    })
    provider.users.set('bob', { preferred_username: bob.name, groups: [] })
    t.match(await refused('bob'), { status: 403, message: /Only members of the group staff/ })
    provider.users.set('bob', { preferred_username: bob.name, groups: ['staff'] })
    t.match(await refused('odd'), { status: 403, message: /cannot be the name of an account/ })
    t.match(await refused('nameless'), { status: 403, message: /the claim preferred_username/ })
    t.match((await refused('bob')).status, 204, 'new groups count at once')
  })

  await t.test('users have sessions if the server has their account', async (t) => {
    const { browser } = await signIn(provider, one, 'bob')
    const user = new ApiUser({ address: one, cookie: browser.cookie })
    const { id } = await user.start('jupyterlab')
    await user.request('DELETE', `/api/v1/sessions/${id}?force=true`)
    const other = await signIn(provider, one, 'cloud')
    t.match(other.result, { status: 204 }, 'the claims are enough to sign in')
    const cloud = new ApiUser({ address: one, cookie: other.browser.cookie })
    const { body } = await cloud.request<SessionResponse>('POST', '/api/v1/sessions', {
      ide: 'jupyterlab',
    })
    const failed = await cloud.untilState(body.id, 'Failed')
    t.match(failed.reason, /account only-in-claims does not exist on this server/)
  })

  await t.test('root can sign in a user without the provider', async (t) => {
    const [node] = nodes
    const script = new URL('../../dist/src/main.js', import.meta.url).pathname
    const place = ['--config', join(node?.directory ?? '', 'atelier.toml')]
    // The node listens on a random free port.
    const port = ['--set', `server.port=${new URL(one).port}`]
    const run = (...args: string[]) =>
      execa(process.execPath, [script, 'sign-in', ...args, ...place, ...port], {
        reject: false,
        extendEnv: false,
      })
    t.match(await run(), { exitCode: 1, stderr: /sign in at their identity provider.*--user NAME/ })
    const { stdout } = await run('--user', bob.name)
    const user = await signInByLink(stdout)
    t.match((await user.request('GET', '/api/v1/me')).body, { user: bob.name })
  })

  await t.test('the provider can refuse a user', async (t) => {
    const browser = new PlainBrowser()
    const state = new URL(await begin(browser, one)).searchParams.get('state') ?? ''
    const query = new URLSearchParams({
      state,
      iss: provider.issuer,
      error: 'access_denied',
      error_description: 'You are not assigned to this application.',
    })
    t.match(await finish(browser, one, `${one}/sign-in?${query.toString()}`), {
      status: 401,
      message: /refused the sign-in \(access_denied\)\. It says: You are not assigned/,
    })
  })

  await t.test('the provider can change its key at any time', async (t) => {
    t.match((await signIn(provider, one, 'bob')).result, { status: 204 })
    provider.changeKey()
    t.match((await signIn(provider, one, 'bob')).result, { status: 204 })
  })

  await t.test('a wrong clock is reported as such', async (t) => {
    provider.hoursBehind = 2
    const { result } = await signIn(provider, one, 'bob')
    provider.hoursBehind = 0
    t.match(result, { status: 503, code: 'SIGN_IN_UNAVAILABLE', message: /clocks .* differ/ })
  })

  await t.test('signing out ends the sign-in at the provider too', async (t) => {
    const { browser } = await signIn(provider, one, 'bob')
    const user = new ApiUser({ address: one, cookie: browser.cookie })
    const { body } = await user.request<{ signIn: { signOutUrl: string } }>('GET', '/api/v1/me')
    t.equal((await user.request('POST', '/api/v1/sign-out')).status, 204)
    t.equal((await user.request('GET', '/api/v1/me')).status, 401)
    const left = await browser.fetch(one + body.signIn.signOutUrl)
    const page = new URL(left.headers.get('location') ?? '')
    t.equal(page.origin, provider.issuer)
    t.match(Object.fromEntries(page.searchParams), {
      post_logout_redirect_uri: `${one}/sign-in`,
      state: 'signed-out',
      id_token_hint: /^ey/,
    })
    t.equal((await browser.fetch(page.href)).status, 200)
  })

  await t.test('users who are signed in stay so while the provider is away', async (t) => {
    const { browser } = await signIn(provider, one, 'bob')
    const page = await begin(browser, one)
    const answer = await browser.signInAt(provider, page, 'bob')
    await provider.stop()
    t.match(await finish(browser, one, answer), {
      status: 503,
      code: 'SIGN_IN_UNAVAILABLE',
      message: /does not respond, so nobody can sign in .* Users who are signed in can continue/,
    })
    for (const address of [one, two]) t.equal((await meOf(browser, address)).status, 200)
    await provider.start()
    t.match((await signIn(provider, one, 'bob')).result, { status: 204 })
  })

  await t.test('no log contains the client secret, a code or a token', async (t) => {
    t.ok(provider.secrets.length > 20)
    t.strictSame(await leaksOf(cluster, [CLIENT.secret, ...provider.secrets]), [])
  })
})
