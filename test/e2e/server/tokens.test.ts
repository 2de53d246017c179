import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { WebSocket } from 'ws'
import { ApiUser } from '../../fixtures/api.ts'
import { withBuiltInDatabase } from '../../fixtures/postgres/built-in-database.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { endSession, sharedAtelier } from '../../fixtures/shared-atelier.ts'
import { until } from '../../fixtures/until.ts'
import { strictly } from '../../fixtures/strictly.ts'

interface Token {
  readonly id: string
  readonly name: string
  readonly scopes: readonly string[]
  readonly expiresAt: string | null
  readonly lastUsedAt: string | null
  readonly token: string
}

interface ErrorResponse {
  readonly error: { readonly code: string; readonly message: string }
}

t.test('API tokens of one server', async (t) => {
  const { atelier, user } = await sharedAtelier()
  const { address, directory } = atelier
  const cli = new TestCli({ directory })
  const made: string[] = []

  const make = async (scopes: readonly string[], expiresInDays: number | null = null) => {
    const wanted = { name: 'test', scopes, expiresInDays }
    const { status, body } = await user.request<Token>('POST', '/api/v1/tokens', wanted)
    t.equal(status, 201)
    made.push(body.token)
    return body
  }
  const ask = async (token: string, method: string, path: string, body?: object) => {
    const response = await fetch(`${address}${path}`, {
      method,
      headers: {
        authorization: `Bearer ${token}`,
        ...(body && { 'content-type': 'application/json' }),
      },
      ...(body && { body: JSON.stringify(body) }),
    })
    const text = await response.text()
    return { status: response.status, headers: response.headers, body: text && JSON.parse(text) }
  }
  const refused = (code: string) => ({ status: 401, body: { error: { code } } })

  await t.test('only the response that creates a token contains its value', async (t) => {
    const token = await make(['read', 'read'], 30)
    t.match(token, strictly({ name: 'test', scopes: ['read'], lastUsedAt: null }))
    t.match(token.token, /^atl_[\w-]{43}$/)
    const days = (Date.parse(token.expiresAt ?? '') - Date.now()) / (24 * 3600 * 1000)
    t.ok(days > 29.9 && days < 30.1)
    t.match(await ask(token.token, 'GET', '/api/v1/me'), { status: 200 })
    const items = await until(async () => {
      const { body } = await user.request<{ items: Token[] }>('GET', '/api/v1/tokens')
      return body.items.find(({ id }) => id === token.id)?.lastUsedAt && body.items
    })
    const listed = items.find(({ id }) => id === token.id)
    t.match(listed, strictly({ scopes: ['read'], expiresAt: token.expiresAt }))
    t.notMatch(JSON.stringify(items), token.token)
  })

  await t.test('requests for invalid tokens are refused', async (t) => {
    const good = { name: 'x', scopes: ['read'], expiresInDays: 1 }
    const cases: [body: object, says: RegExp][] = [
      [{ ...good, name: ' ' }, /^name: /],
      [{ ...good, name: 'a\u0000' }, /^name: .*control/],
      [{ ...good, name: 'x'.repeat(101) }, /^name: .*100/],
      [{ ...good, scopes: [] }, /^scopes: /],
      [{ ...good, scopes: ['root'] }, /^scopes\.0: .*"admin"/],
      [{ ...good, expiresInDays: 0 }, /^expiresInDays: /],
      [{ ...good, expiresInDays: 3651 }, /^expiresInDays: /],
      [{ ...good, expiresInDays: 1.5 }, /^expiresInDays: /],
      [{ name: 'x', scopes: ['read'] }, /^expiresInDays: /],
      [{ ...good, user: 'root' }, /user/],
    ]
    for (const [wanted, says] of cases) {
      const { status, body } = await user.request<ErrorResponse>('POST', '/api/v1/tokens', wanted)
      t.match({ status, message: body.error.message }, { status: 400, message: says })
    }
    t.match(await user.request('DELETE', '/api/v1/tokens/none'), {
      status: 404,
      body: { error: { code: 'TOKEN_NOT_FOUND' } },
    })
  })

  await t.test('a token creates only tokens with its own scopes', async (t) => {
    const admin = (await make(['admin', 'read'])).token
    const forbidden = { status: 403, body: { error: { code: 'FORBIDDEN_SCOPE' } } }
    const wanted = { name: 'x', scopes: ['read'], expiresInDays: null }
    const another = await ask(admin, 'POST', '/api/v1/tokens', wanted)
    t.equal(another.status, 201)
    made.push(another.body.token)
    const more = { ...wanted, scopes: ['sessions', 'read'] }
    t.match(await ask(admin, 'POST', '/api/v1/tokens', more), forbidden)
  })

  await t.test('an invalid token is refused, even with a valid cookie', async (t) => {
    const unknown = `atl_${'A'.repeat(43)}`
    const bearers = [unknown, 'x', ''].map((token) => `Bearer ${token}`.trim())
    const asked = bearers.map((authorization) => [authorization, ''] as const)
    for (const [authorization, cookie] of [...asked, [`Bearer ${unknown}`, user.cookie] as const]) {
      const headers = { authorization, ...(cookie && { cookie }) }
      const response = await fetch(`${address}/api/v1/me`, { headers })
      t.equal(response.status, 401)
      t.match(response.headers.get('www-authenticate'), /^Bearer error="invalid_token"$/)
      t.match(await response.json(), { error: { code: 'TOKEN_INVALID' } })
    }
    t.equal(
      (await user.request('GET', '/api/v1/me')).status,
      200,
      'the cookie without a token is still accepted',
    )
    const basic = { authorization: 'Basic YTpi' }
    const behind = await user.fetch('/api/v1/me', { headers: basic })
    t.equal(behind.status, 200, 'Basic credentials for a proxy are ignored')
    const added = await user.fetch('/api/v1/me', { headers: { authorization: 'Bearer eyJ.x.y' } })
    t.equal(added.status, 200, 'a bearer token that a proxy adds is ignored')
    t.equal((await fetch(`${address}/api/v1/me`, { headers: basic })).status, 401)
  })

  await t.test('requests with a token need no Origin; a foreign Origin is refused', async (t) => {
    const { token } = await make(['read', 'sessions', 'admin'])
    const headers = { authorization: `bEaReR ${token}`, 'content-type': 'application/json' }
    const body = JSON.stringify({ name: 'x', scopes: ['read'], expiresInDays: 1 })
    const post = (more: Record<string, string>) =>
      fetch(`${address}/api/v1/tokens`, { method: 'POST', headers: { ...headers, ...more }, body })
    const own = await post({})
    t.equal(own.status, 201)
    made.push(((await own.json()) as Token).token)
    t.equal((await post({ origin: 'http://evil.example' })).status, 403)
    t.equal((await post({ origin: 'http://evil.example', cookie: user.cookie })).status, 403)
  })

  await t.test('an API token gives no access to sessions, by request or upgrade', async (t) => {
    const { token } = await make(['read', 'sessions', 'admin'])
    const nobody = new ApiUser({ address, cookie: '' })
    const session = await user.start('jupyterlab')
    const headers = { authorization: `Bearer ${token}` }
    t.equal((await nobody.fetch(`${session.url}api/status`, { headers })).status, 404)
    t.equal((await user.fetch(`${session.url}api/status`, { headers })).status, 200)
    const status = await new Promise((resolve) => {
      const url = `${address.replace('http', 'ws')}${session.url}api/events/subscribe`
      const socket = new WebSocket(url, { headers: { ...headers, origin: address } })
      socket.on('unexpected-response', (_, response) => resolve(response.statusCode))
      socket.on('open', () => resolve('open'))
    })
    t.equal(status, 404)
    await endSession(user, session)
  })

  await t.test('a revoked token is refused at once, and its streams end', async (t) => {
    const { id, token } = await make(['read'])
    const headers = { authorization: `Bearer ${token}` }
    const stream = await fetch(`${address}/api/v1/events`, { headers })
    t.equal(stream.status, 200)
    const ended = stream.text().then(
      () => 'ended',
      () => 'ended',
    )
    t.equal((await user.request('DELETE', `/api/v1/tokens/${id}`)).status, 204)
    t.match(await ask(token, 'GET', '/api/v1/me'), refused('TOKEN_INVALID'))
    t.equal(await ended, 'ended')
    t.equal((await user.request('DELETE', `/api/v1/tokens/${id}`)).status, 404)
  })

  await t.test('a token can revoke itself', async (t) => {
    const { id, token } = await make(['admin'])
    t.match(await ask(token, 'DELETE', `/api/v1/tokens/${id}`), { status: 204 })
    t.match(await ask(token, 'GET', '/api/v1/me'), refused('TOKEN_INVALID'))
  })

  await t.test('an expired token is refused', async (t) => {
    const { id, token } = await make(['read'], 1)
    await query(directory, `update atelier.api_tokens set expires_at = now() where id = '${id}'`)
    t.match(await ask(token, 'GET', '/api/v1/me'), refused('TOKEN_INVALID'))
  })

  await t.test('a token that another node revoked is refused within seconds', async (t) => {
    const { id, token } = await make(['read'])
    t.match(await ask(token, 'GET', '/api/v1/me'), { status: 200 })
    // Another node revokes a token in the same way.
    await query(directory, `delete from atelier.api_tokens where id = '${id}'`)
    await query(directory, `select pg_notify('atelier', '{"kind":"token","id":"${id}"}')`)
    // Without the notification, the node would accept the token for 30 s.
    await until(async () => (await ask(token, 'GET', '/api/v1/me')).status === 401, 25_000)
  })

  await t.test('the command line creates, lists and revokes tokens, also remotely', async (t) => {
    const create = ['token', 'create', '--name', 'laptop', '--scope', 'read', 'sessions', 'admin']
    const { stdout, code } = await cli.run(...create)
    t.equal(code, 0)
    t.match(stdout, /^atl_[\w-]{43}\n$/)
    made.push(stdout.trim())
    const environment = { ATELIER_ADDRESS: address, ATELIER_TOKEN: stdout.trim() }
    const away = new TestCli({ directory: '/nowhere', environment })
    t.match(await away.run('session', 'list'), { code: 0, stdout: /^You have no sessions|^ID / })
    const { items } = await away.json<{ items: Token[] }>('token', 'list')
    const own = items.find(({ name }) => name === 'laptop')
    t.ok(own)
    t.match(await away.run('token', 'revoke', own?.id ?? ''), { code: 0 })
    t.match(await away.run('session', 'list'), {
      code: 1,
      stderr: /invalid, expired or revoked/,
    })
  })

  await t.test('a token in use keeps working while the database is down', async (t) => {
    const { token } = await make(['read'])
    t.match(await ask(token, 'GET', '/api/v1/me'), { status: 200 })
    const postgres = await atelier.pid('postgres')
    // A frozen postmaster accepts no connections. Its process still exists, so Atelier does not restart it.
    await withBuiltInDatabase(directory, async (client) => {
      process.kill(postgres, 'SIGSTOP')
      await client.query(
        'select pg_terminate_backend(pid) from pg_stat_activity where pid <> pg_backend_pid() and usename is not null',
      )
    })
    t.match(await ask(token, 'GET', '/api/v1/me'), { status: 200 })
    const unknown = await ask(`atl_${'A'.repeat(43)}`, 'GET', '/api/v1/me')
    process.kill(postgres, 'SIGCONT')
    t.match(unknown, { status: 503, body: { error: { code: 'DATABASE_UNAVAILABLE' } } })
  })

  await t.test('neither the database nor a log file contains a token', async (t) => {
    t.ok(made.length > 5)
    // Makes the database write its memory to disk.
    await query(directory, 'checkpoint')
    const files = readdirSync(directory, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => join(parentPath, name))
    t.ok(files.some((file) => file.includes('/postgres/')))
    t.ok(files.some((file) => file.endsWith('.log')))
    const secrets = made.map((token) => Buffer.from(token.slice(4)))
    for (const file of files) {
      // The database removes files while it runs.
      const content = existsSync(file) ? readFileSync(file) : Buffer.alloc(0)
      if (secrets.some((secret) => content.includes(secret))) t.fail(file)
    }
    t.notOk(made.some((token) => atelier.output().includes(token)))
  })
})

/** Runs SQL in the built-in database directly, without Atelier. */
async function query(directory: string, sql: string): Promise<void> {
  await withBuiltInDatabase(directory, (client) => client.query(sql))
}
