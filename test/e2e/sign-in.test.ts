import { join } from 'node:path'
import { execa } from 'execa'
import { customAlphabet } from 'nanoid'
import t from 'tap'
import { makeAccount } from '../fixtures/identity/accounts.ts'
import type { SignInPrompt } from '../../src/api/sign-in/sign-in-prompt.ts'
import { SignInLinks } from '../../src/database/stores/auth/sign-in-links.ts'
import { ApiUser, type SessionResponse, signIn } from '../fixtures/api.ts'
import { dataDirectory } from '../fixtures/atelier.ts'
import { auditEntries } from '../fixtures/audit.ts'
import { startTestCluster } from '../fixtures/cluster.ts'
import { makePamService, OATH, withCodeFor } from '../fixtures/identity/pam-service.ts'
import { leaksOf } from '../fixtures/secrets.ts'
import { placePlainIde } from '../fixtures/sessions/plain-ide.ts'
import { post, signInByPassword, tryPassword } from '../fixtures/identity/sign-in.ts'
import { strictly } from '../fixtures/strictly.ts'

const newName = customAlphabet('abcdefghijklmnopqrstuvwxyz', 8)
const newGroup = () => `t-${newName()}`
const PASSWORD = '/api/v1/sign-in/password'
const PROXIED = '/api/v1/sign-in/proxied'
interface List {
  readonly items: readonly (SessionResponse & { readonly user: string })[]
}

t.test('users sign in with user name and password', async (t) => {
  const [admins, members] = [newGroup(), newGroup()]
  const ann = await makeAccount(t, { groups: [admins, members] })
  const bob = await makeAccount(t, { groups: [members] })
  const carol = await makeAccount(t)
  const dan = await makeAccount(t, { groups: [members] })
  const cluster = await startTestCluster(t, {
    nodes: 1,
    settings: {
      auth: { method: 'pam', required_group: members, admin_group: admins },
      launcher: { pam_service: makePamService(t, ...withCodeFor(t, dan.name, 'Open the app')) },
      api: { sign_ins_per_minute: 9 },
      log: { level: 'debug' },
      ides: { directory: await placePlainIde(await dataDirectory(t)) },
    },
  })
  const [node] = cluster.nodes
  if (node === undefined) throw new Error('there is no node')
  const { address } = node

  await t.test('sign-in requires the right password and an allowed account', async (t) => {
    t.match(await tryPassword(address, { user: ann.name, password: 'wrong' }), {
      status: 401,
      code: 'SIGN_IN_FAILED',
    })
    t.match(await tryPassword(address, { user: 'nobody-of-that-name', password: 'x' }), {
      status: 401,
      code: 'SIGN_IN_FAILED',
    })
    t.match(await tryPassword(address, { user: carol.name, password: carol.password }), {
      status: 403,
      code: 'ACCOUNT_REFUSED',
      message: `Only members of the group ${members} may sign in here.`,
      cookie: '',
    })
    const me = async (account: typeof ann) =>
      (await (await signInByPassword(address, account)).request('GET', '/api/v1/me')).body
    t.match(await me(ann), { user: ann.name, role: 'administrator', signIn: { method: 'pam' } })
    t.match(await me(bob), { user: bob.name, role: 'user' })
  })

  await t.test('wrong codes count as failed sign-ins, and prompts do not', async (t) => {
    const credentials = { user: dan.name, password: dan.password }
    const nobody = new ApiUser({ address, cookie: '' })
    const withCode = async (answer: string, at?: string) => {
      const { body } = await nobody.request<SignInPrompt>(
        'POST',
        `${PASSWORD}?prompts=true`,
        credentials,
      )
      const sent = { user: dan.name, conversation: body.conversation, answer }
      // From another address, so that the failures do not count for the other tests.
      const options = { body: sent, from: '127.0.0.9' }
      return post(address, `${PASSWORD}/answer?node=${at ?? body.node}`, options)
    }
    t.match(await tryPassword(address, credentials), { code: 'SIGN_IN_UNAVAILABLE' })
    t.match(await withCode(OATH.codes[0], 'gone'), { status: 410, code: 'SIGN_IN_TIMED_OUT' })
    t.match(await withCode(OATH.codes[0]), { status: 204, cookie: /=./ })
    for (let count = 0; count < 3; count++) t.match(await withCode('0'), { code: 'SIGN_IN_FAILED' })
    t.match(await tryPassword(address, credentials), {
      status: 429,
      message: /more than 3 requests/,
    })
  })

  await t.test('sign-in requests must be JSON and come from the same origin', async (t) => {
    const body = { user: bob.name, password: bob.password }
    const evil = { origin: 'http://evil.example' }
    t.match(await post(address, PASSWORD, { body, headers: evil }), { status: 403, cookie: '' })
    const form = { 'content-type': 'application/x-www-form-urlencoded' }
    t.match(await post(address, PASSWORD, { headers: form }), { status: 400, cookie: '' })
    t.match(await post(address, PROXIED, { headers: { 'x-atelier-user': bob.name } }), {
      status: 409,
      code: 'SIGN_IN_OTHERWISE',
      cookie: '',
    })
  })

  const admin = await signInByPassword(address, ann)
  const user = await signInByPassword(address, bob)

  const link = await new SignInLinks({ database: cluster.db }).create(ann.name, 60_000)

  await t.test('refusals are in the audit log, with the name only of a known user', async (t) => {
    await signIn(`${address}/sign-in#${link}`)
    const from = '127.0.0.10'
    await post(address, '/api/v1/sign-in', { body: { token: link }, from })
    await post(address, PASSWORD, {
      body: { user: ann.name.toUpperCase(), password: carol.password },
      from,
    })
    await post(address, PASSWORD, { body: { user: ann.password, password: ann.name }, from })
    const entries = await auditEntries(admin, { action: 'sign-in.refused', search: from }, 3)
    t.strictSame(
      entries.map(({ user: name, details }) => [name, details['method']]),
      [
        [null, 'link'],
        [ann.name, 'pam'],
        [null, 'pam'],
      ],
    )
  })

  await t.test('administrators can see and stop sessions of others', async (t) => {
    const session = await user.start('jupyterlab')
    const path = `/api/v1/sessions/${session.id}`
    for (const whose of [bob.name, '*']) {
      const { body } = await admin.request<List>('GET', `/api/v1/sessions?user=${whose}`)
      t.match(body.items, strictly([{ id: session.id, user: bob.name, state: 'Active' }]))
    }
    const printed = await user.fetch(`${session.url}api/run`, {
      method: 'POST',
      body: 'printf %s "$ATELIER_TOKEN"',
    })
    const headers = { authorization: `Bearer ${await printed.text()}` }
    t.equal((await fetch(`${address}/api/v1/me`, { headers })).status, 200)
    t.equal((await admin.request('DELETE', `${path}?force=true`)).status, 202)
    t.match(
      await auditEntries(admin, { action: 'admin', search: session.id }),
      strictly([{ user: bob.name, actor: ann.name, details: { operation: 'stopSession' } }]),
    )
    await user.untilState(session.id, 'Stopped')
  })

  await t.test('a locked password stops new sign-ins only', async (t) => {
    await execa('usermod', ['--lock', bob.name])
    t.teardown(() => execa('usermod', ['--unlock', bob.name]))
    t.equal((await user.request('GET', '/api/v1/me')).status, 200)
    t.equal((await tryPassword(address, { user: bob.name, password: bob.password })).status, 401)
  })

  await t.test('removal from the required group ends access within about a minute', async (t) => {
    const made = await user.request<{ token: string }>('POST', '/api/v1/tokens', {
      name: 'y',
      scopes: ['read'],
      expiresInDays: 1,
    })
    const headers = { authorization: `Bearer ${made.body.token}` }
    const streams = [
      await user.fetch('/api/v1/events'),
      await fetch(`${address}/api/v1/events`, { headers }),
    ]
    await execa('gpasswd', ['--delete', bob.name, members])
    const began = performance.now()
    await Promise.all(streams.map((each) => each.text().catch(() => undefined)))
    t.comment(`the streams ended after ${Math.round((performance.now() - began) / 1000)} s`)
    t.equal((await user.request('GET', '/api/v1/me')).status, 401)
    const byToken = await fetch(`${address}/api/v1/me`, { headers })
    t.match(await byToken.json(), { error: { code: 'ACCOUNT_REFUSED' } })
    t.match(await tryPassword(address, { user: bob.name, password: bob.password }), { status: 403 })
    t.equal((await admin.request('GET', '/api/v1/me')).status, 200, 'other users keep their access')
  })

  await t.test(
    'password guesses are limited for each account and for each client address',
    async (t) => {
      // Earlier attempts may count towards the same minute.
      const guess = async (user: string) =>
        (await tryPassword(address, { user, password: 'x' })).status
      const many = async (user: string) =>
        Promise.all(Array.from({ length: 12 }, () => guess(user)))
      const tried = await many(carol.name.toUpperCase())
      t.ok(tried.filter((status) => status === 401).length <= 3, tried.join(' '))
      t.ok(tried.includes(429))
      for (let each = 0; each < 9; each++) await guess(`nobody-${each}`)
      t.equal(await guess('nobody-else'), 429)
    },
  )

  await t.test('no log contains a password, a code or a token', async (t) => {
    const passwords = [ann, bob, carol, dan].map(({ password }) => password)
    t.strictSame(await leaksOf(cluster, [...passwords, `"${OATH.codes[0]}`, link]), [])
    t.ok(
      node
        .log()
        .some(({ msg, user: name }) => /signed in with a password/.test(msg) && name === ann.name),
    )
  })
})

const PROXY_SECRET = 'shown-by-the-proxy'
const SHOWN = { 'x-atelier-proxy-secret': PROXY_SECRET }

t.test('users sign in through a reverse proxy', async (t) => {
  const [ann, bob] = [await makeAccount(t), await makeAccount(t)]
  const { nodes } = await startTestCluster(t, {
    nodes: 1,
    settings: {
      auth: {
        method: 'proxied',
        proxied_from: ['127.0.0.2'],
        proxied_header: 'x-remote-user',
        proxied_secret: PROXY_SECRET,
        sign_in_url: 'https://sso.example.com/',
        sign_out_url: '/oauth2/sign_out',
      },
    },
  })
  const address = nodes[0]?.address ?? ''
  const by = (user: string | string[], from = '127.0.0.2', headers = {}) =>
    post(address, PROXIED, { from, headers: { 'x-remote-user': user, ...SHOWN, ...headers } })

  await t.test('a trusted proxy signs in the one user that its header names', async (t) => {
    t.match(await by(ann.name), { status: 204, cookie: /^atelier-/ })
    const unshown = { 'x-atelier-proxy-secret': 'a-wrong-secret-here' }
    t.match(await by(ann.name, '127.0.0.2', unshown), { status: 401, cookie: '' })
    t.match(await by(ann.name, '127.0.0.1'), { status: 401, code: 'NOT_SIGNED_IN', cookie: '' })
    t.match(await post(address, PROXIED, { from: '127.0.0.2' }), { status: 401, cookie: '' })
    t.match(await by([ann.name, bob.name]), { status: 401, code: 'SIGN_IN_FAILED', cookie: '' })
    for (const name of ['root', 'daemon', 'nobody-of-that-name', '../x', '0', String(ann.uid)]) {
      t.match(await by(name), { status: 403, code: 'ACCOUNT_REFUSED', cookie: '' }, name)
    }
  })

  await t.test('the cookie is bound to the host if the proxy uses TLS', async (t) => {
    const tls = { 'x-forwarded-proto': 'https' }
    const { cookie } = await by(ann.name, '127.0.0.2', tls)
    t.match(cookie, /^__Host-atelier-/)
    const { status } = await new ApiUser({ address, cookie }).request('GET', '/api/v1/me')
    t.equal(status, 200)
  })

  await t.test("the cookie is refused if the proxy's header names another user", async (t) => {
    const { cookie } = await by(ann.name)
    const me = (headers: Record<string, string | string[]>, from = '127.0.0.2') =>
      post(address, '/api/v1/me', {
        method: 'GET',
        from,
        headers: { cookie, ...SHOWN, ...headers },
      })
    t.match(await me({}), { status: 200 })
    t.match(await me({ 'x-remote-user': ann.name }), { status: 200 })
    t.match(await me({ 'x-remote-user': bob.name }), { status: 401 })
    t.match(await me({ 'x-remote-user': [ann.name, bob.name] }), { status: 401 })
    t.match(await me({ 'x-remote-user': bob.name }, '127.0.0.1'), { status: 200 })
  })

  await t.test('the API returns the addresses for sign-in and sign-out', async (t) => {
    const { body } = await new ApiUser({ address, cookie: '' }).request('GET', '/api/v1/sign-in')
    t.strictSame(body, {
      method: 'proxied',
      signInUrl: 'https://sso.example.com/',
      signOutUrl: '/oauth2/sign_out',
      linkCommand: 'npm run atelier -- sign-in',
    })
    t.match(await tryPassword(address, { user: ann.name, password: ann.password }), {
      status: 409,
      code: 'SIGN_IN_OTHERWISE',
    })
  })

  await t.test('root can run commands for any user and must name the user', async (t) => {
    const file = join(nodes[0]?.directory ?? '', 'atelier.toml')
    const script = new URL('../../dist/src/main.js', import.meta.url).pathname
    const run = (...args: string[]) => {
      // The node listens on a random free port.
      const port = `server.port=${new URL(address).port}`
      const all = [script, ...args, '--config', file, '--set', port]
      return execa(process.execPath, all, { reject: false, extendEnv: false })
    }
    t.match(await run('session', 'list', '--user', ann.name), { stdout: /You have no sessions/ })
    t.match(await run('session', 'list'), {
      exitCode: 1,
      stderr: /several users\. Choose one with --user/,
    })
    t.match(await run('node', 'list', '--user', ann.name), { stderr: /Only administrators/ })
    t.match(await run('session', 'list', '--user', 'root'), {
      stderr: /System accounts may not sign in/,
    })
    t.match(await run('sign-in'), { exitCode: 1, stderr: /through the proxy in front of http/ })
    const made = await run('token', 'create', '--name=x', '--scope=read', '--user', bob.name)
    const headers = { authorization: `Bearer ${made.stdout}` }
    const me = await fetch(`${address}/api/v1/me`, { headers })
    t.match(await me.json(), { user: bob.name, role: 'user' })
  })
})
