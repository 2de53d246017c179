import t from 'tap'
import { ApiUser } from '../../fixtures/api.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import {
  CLIENT,
  clientSecretFile,
  startIdentityProvider,
} from '../../fixtures/identity/identity-provider.ts'
import { signIn } from '../../fixtures/identity/openid-steps.ts'
import { newToken, statusEverywhere, untilStatus } from '../../fixtures/identity/user-access.ts'
import { until } from '../../fixtures/until.ts'

const LOGOUT = { 'http://schemas.openid.net/event/backchannel-logout': {} }
const BACK_CHANNEL = '/api/v1/sign-in/openid/back-channel-logout'

t.test('access ends when the identity provider ends it', async (t) => {
  const provider = await startIdentityProvider(t)
  const { nodes, db } = await startTestCluster(t, {
    nodes: 2,
    settings: {
      auth: {
        method: 'openid',
        openid_issuer: provider.issuer,
        openid_client_id: CLIENT.id,
        openid_client_secret_file: await clientSecretFile(t),
        openid_scopes: ['openid', 'profile', 'groups'],
        openid_accounts: ['claims'],
        openid_domains: ['corp.org', 'partner.org'],
        openid_renew_seconds: 1,
        openid_doubt_seconds: 7200,
        required_group: 'staff',
        admin_group: 'admins',
      },
      api: { sign_ins_per_minute: 1000, requests_per_minute: 100_000 },
    },
  })
  const addresses = nodes.map(({ address }) => address)
  const [one = '', two = ''] = addresses
  provider.register(one, two)
  provider.issuesRefreshTokens = true

  /** Sets the claims of a person, whose subject is `id`. */
  const declare = (id: string, more: object = {}) =>
    provider.users.set(id, {
      preferred_username: `${id}@corp.org`,
      uidNumber: 61_000,
      groups: ['staff'],
      ...more,
    })
  const attempt = async (id: string) => (await signIn(provider, one, id)).result
  const arrive = async (id: string, more?: object) => {
    declare(id, more)
    const { browser, result } = await signIn(provider, one, id)
    if (result.status !== 204) throw new Error(JSON.stringify(result))
    const user = new ApiUser({ address: one, cookie: browser.cookie })
    const access = { browser, cookie: { cookie: browser.cookie }, token: await newToken(user) }
    await untilStatus(addresses, access.token, 200)
    return access
  }
  const rowOf = async (name: string) => {
    const [row] = await db.query<{ refresh_token: string | null; confirmed_at: Date }>(
      'select * from atelier.users where user_name = $1',
      [name],
    )
    return row
  }
  const age = (name: string, days: number) =>
    db.query(
      `with aged as (update atelier.users set confirmed_at = now() - $2 * interval '1 day', version = version + 1
         where user_name = $1)
       select pg_notify('atelier', json_build_object('kind', 'user', 'id', $1::text)::text)`,
      [name, days],
    )
  const logOut = async (claims: Record<string, unknown>) => {
    const body = new URLSearchParams({ logout_token: await provider.sign(claims) })
    return (await fetch(two + BACK_CHANNEL, { method: 'POST', body })).status
  }

  await t.test('a second subject with the same name is refused, and changes nothing', async (t) => {
    const { token } = await arrive('eve')
    declare('partner', { preferred_username: 'eve@partner.org', groups: ['staff', 'admins'] })
    t.match(await attempt('partner'), { status: 403, message: /belongs to another identity/ })
    const me = await fetch(`${one}/api/v1/me`, { headers: token })
    t.match(await me.json(), { user: 'eve', role: 'user' })
  })

  await t.test('a person without access does not keep a name from its owner', async (t) => {
    declare('stranger', { preferred_username: 'ida@partner.org', groups: [] })
    t.match(await attempt('stranger'), { status: 403, message: /group staff/ })
    declare('ida')
    t.equal((await attempt('ida')).status, 204)
  })

  await t.test('new groups count on the other node with the first request', async (t) => {
    const { cookie } = await arrive('joins')
    declare('joins', { groups: [] })
    t.equal((await signIn(provider, two, 'joins')).result.status, 403)
    await untilStatus([two], cookie, 401)
    declare('joins')
    const { browser } = await signIn(provider, one, 'joins')
    t.strictSame(await statusEverywhere([two], { cookie: browser.cookie }), [200])
  })

  await t.test('renewals follow the provider while the users are away', async (t) => {
    const [stays, leaves, moves] = [
      await arrive('stays'),
      await arrive('leaves'),
      await arrive('moves'),
    ]
    await age('stays', 6)
    provider.users.delete('leaves')
    declare('moves', { groups: [] })

    await untilStatus(addresses, leaves.token, 403)
    await untilStatus(addresses, leaves.cookie, 401)
    await until(async () => Date.now() - Number((await rowOf('stays'))?.confirmed_at) < 86_400_000)
    t.strictSame(await statusEverywhere(addresses, stays.token), [200, 200])
    await untilStatus(addresses, moves.token, 403)
    t.match((await rowOf('stays'))?.refresh_token, /^ey[\w-]+\.\./, 'the token is encrypted')

    await arrive('leaves')
    t.strictSame(await statusEverywhere(addresses, leaves.cookie), [401, 401], 'for good')
    await untilStatus(addresses, leaves.token, 200)
  })

  await t.test('a provider that is away locks nobody out before the claims expire', async (t) => {
    const { token, cookie } = await arrive('waits')
    provider.failing.add('/token')
    t.teardown(() => provider.failing.clear())
    const hasFailed = (line: Record<string, unknown>) =>
      line['user'] === 'waits' && line['msg'] === 'cannot renew the claims of a user'
    await until(() => nodes.some((node) => node.log().some(hasFailed)))
    t.strictSame(await statusEverywhere(addresses, cookie), [200, 200])
    await age('waits', 31)
    await untilStatus(addresses, token, 403)
    provider.failing.clear()
    await untilStatus(addresses, token, 200)
  })

  const failRenewal = async (name: string, status: number) => {
    provider.failureStatus = status
    provider.failing.add('/token')
    const hasFailed = (line: Record<string, unknown>) =>
      line['user'] === name && line['msg'] === 'cannot renew the claims of a user'
    await until(() => nodes.some((node) => node.log().some(hasFailed)))
    provider.users.delete(name)
    provider.failing.clear()
    provider.failureStatus = 503
  }

  await t.test('a user who is deleted after a 503 loses access at the next renewal', async () => {
    const { token } = await arrive('deleted')
    await failRenewal('deleted', 503)
    await untilStatus(addresses, token, 403)
  })

  await t.test('after a lost answer, the doubt is visible and ends access soon', async (t) => {
    const { token } = await arrive('unsure')
    const boss = await arrive('boss', { groups: ['staff', 'admins'] })
    await failRenewal('unsure', 504)
    const read = async (path: string, headers: Record<string, string>) =>
      (await (await fetch(`${two}/api/v1${path}`, { headers })).json()) as Record<string, unknown>
    await until(async () => (await read('/me', token))['mustSignInAgain'])
    const left = Date.parse(String((await read('/me', token))['accessEndsAt'])) - Date.now()
    t.equal(Math.round(left / 3_600_000), 2)
    t.match(JSON.stringify(await read('/users/unsure', boss.cookie)), 'may have left')

    await db.query(
      `update atelier.users set doubted_at = doubted_at - interval '2 hours' where user_name = 'unsure'`,
    )
    await age('unsure', 1)
    await untilStatus(addresses, token, 403)
    await arrive('unsure')
    await untilStatus(addresses, token, 200)
    t.match(await read('/me', token), { mustSignInAgain: false })
  })

  await t.test('a refusal without a cause asks for a sign-in, and keeps access', async (t) => {
    const { token } = await arrive('vague')
    provider.namesRemovedUsers = false
    t.teardown(() => (provider.namesRemovedUsers = true))
    provider.users.delete('vague')
    const me = async () => (await fetch(`${two}/api/v1/me`, { headers: token })).text()
    await until(async () => (await me()).includes('"mustSignInAgain":true'))
    t.strictSame(await statusEverywhere(addresses, token), [200, 200])
  })

  await t.test("in a cluster too, a session's page creates no token", async (t) => {
    const { cookie } = await arrive('script')
    const request = { method: 'POST', headers: { ...cookie, 'sec-fetch-site': 'same-origin' } }
    for (const address of addresses) {
      t.match(await (await fetch(`${address}/api/v1/tokens`, request)).text(), 'OWN_PAGES_ONLY')
    }
  })

  await t.test('without a refresh token, claims last a week', async (t) => {
    provider.issuesRefreshTokens = false
    t.teardown(() => (provider.issuesRefreshTokens = true))
    const { token } = await arrive('plain')
    await age('plain', 8)
    await untilStatus(addresses, token, 403)
    const refusal = await fetch(`${two}/api/v1/tokens`, { headers: token })
    t.match(await refusal.json(), { error: { message: /has not confirmed this user/ } })
  })

  await t.test('a refresh token that has run out ends no access', async (t) => {
    const { token } = await arrive('lapses')
    provider.failing.add('/token')
    await db.query(`update atelier.users set refresh_ends_at = now() where user_name = 'lapses'`)
    provider.users.delete('lapses')
    provider.failing.clear()
    await until(async () => (await rowOf('lapses'))?.refresh_token === null)
    t.strictSame(await statusEverywhere(addresses, token), [200, 200])
  })

  await t.test('the provider signs out one of its sessions, or all of a subject', async (t) => {
    const [first, second] = [
      await arrive('out', { sid: 'first' }),
      await arrive('out', { sid: 'second' }),
    ]
    const wrong = [
      { sub: 'out' },
      { events: LOGOUT },
      { sub: 'out', events: LOGOUT, aud: 'another-client' },
      { sub: 'out', events: LOGOUT, iss: 'https://elsewhere.example' },
      { sub: 'out', events: LOGOUT, iat: Date.now() / 1000 - 3600 },
    ]
    for (const claims of wrong) t.equal(await logOut(claims), 400, JSON.stringify(claims))
    t.equal((await fetch(two + BACK_CHANNEL, { method: 'POST', body: 'rubbish' })).status, 400)
    t.strictSame(await statusEverywhere(addresses, first.cookie), [200, 200])

    t.equal(await logOut({ sub: 'out', sid: 'first', events: LOGOUT }), 200)
    await untilStatus(addresses, first.cookie, 401)
    t.strictSame(await statusEverywhere(addresses, second.cookie), [200, 200])
    t.equal(await logOut({ sub: 'out', events: LOGOUT }), 200)
    await untilStatus(addresses, second.cookie, 401)
  })

  await t.test('a user with 300 groups signs out at the provider, and keeps tokens', async (t) => {
    const groups = Array.from({ length: 300 }, (_, at) => `a-project-of-the-institute-${at}`)
    const { browser, token } = await arrive('many', { groups: [...groups, 'staff'] })
    const answer = await browser.fetch(`${two}/api/v1/sign-in/openid/sign-out`)
    t.match(await answer.text(), /<form method="post".* name="id_token_hint" value="ey[^"]{9000}/)
    t.equal((await rowOf('many'))?.refresh_token, null, 'it ends with the session there')
    t.strictSame(await statusEverywhere(addresses, token), [200, 200])
  })

  await t.test('a failing UserInfo fails only sign-ins that need it', async (t) => {
    await arrive('grouped')
    provider.failing.add('/me')
    t.teardown(() => provider.failing.clear())
    for (const id of ['grouped', 'new']) {
      declare(id, { groups: undefined })
      t.match(await attempt(id), { status: 503, code: 'SIGN_IN_UNAVAILABLE' }, id)
    }
  })

  await t.test('too many groups for a token have a message of their own', async (t) => {
    const _claim_sources = { src1: { endpoint: `${provider.issuer}/groups` } }
    declare('overage', { groups: undefined, _claim_names: { groups: 'src1' }, _claim_sources })
    t.match(await attempt('overage'), { status: 403, message: /because you are in too many/ })
  })
})
