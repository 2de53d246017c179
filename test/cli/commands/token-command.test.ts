import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import type { AddressInfo } from 'node:net'
import { fc } from '../../fixtures/properties.ts'
import t, { type Test } from 'tap'
import { namedAtelier } from '../../../src/cli/client/connect.ts'
import { CommandFailure } from '../../../src/cli/failure.ts'
import { readLifetime } from '../../../src/cli/options/times.ts'
import { runWith } from '../fixtures/run.ts'
import { strictly } from '../../fixtures/strictly.ts'

const TOKEN = `atl_${'x'.repeat(43)}`
const listed = {
  id: 'abc',
  name: 'ci',
  scopes: ['read', 'sessions'],
  createdAt: '2026-11-01T00:00:00.123Z',
  expiresAt: '2026-12-01T00:00:00.123Z',
  lastUsedAt: null,
}

t.test('token create prints only the token, so that it can be piped', async (t) => {
  const api = await fakeApi(t, 201, { ...listed, token: 'atl_new' })
  const create = ['token', 'create', '--name', 'ci', '--scope', 'read', '--scope', 'sessions']
  const made = await runWith(api.environment, ...create, '--expires', '30d')
  t.strictSame(made, { code: 0, stdout: 'atl_new\n', stderr: '' })
  t.match(
    api.requests,
    strictly([{ line: 'POST /api/v1/tokens', headers: { authorization: `Bearer ${TOKEN}` } }]),
  )
  const scopes = ['read', 'sessions']
  t.strictSame(api.requests[0]?.body, { name: 'ci', scopes, expiresInDays: 30 })

  const asJson = await runWith(api.environment, ...create, '--expires', 'never', '--json')
  t.strictSame(JSON.parse(asJson.stdout), { ...listed, token: 'atl_new' })
  t.match(api.requests[1]?.body, { expiresInDays: null })
  await runWith(api.environment, ...create)
  t.match(api.requests[2]?.body, { expiresInDays: 90 }, '90 days by default')
})

t.test('lists and revokes tokens', async (t) => {
  const api = await fakeApi(t, 200, { items: [listed] })
  const { stdout } = await runWith(api.environment, 'token', 'list')
  t.match(
    stdout,
    /^ID .*LAST USED\nabc {2}ci .*read,sessions {2}2026-1\S+T\d\d:\d\d:00[+-]\d\d:\d\d {2}never\n$/,
  )
  const revoked = await runWith(api.environment, 'token', 'revoke', 'a/b')
  t.match(revoked, { code: 0, stdout: 'a/b  revoked\n' })
  t.equal(api.requests.at(-1)?.line, 'DELETE /api/v1/tokens/a%2Fb')
  const none = await fakeApi(t, 200, { items: [] })
  t.match(await runWith(none.environment, 'token', 'list'), { stdout: /You have no API tokens/ })
})

t.test('with a token, session open prints a URL without a sign-in link', async (t) => {
  const session = { id: 'aaa', name: 'one', ide: 'vscode', url: '/s/aaa/', state: 'Active' }
  const api = await fakeApi(t, 200, {
    items: [{ ...session, reason: null, stateAt: '' }],
    next: null,
  })
  const { stdout } = await runWith(api.environment, 'session', 'open', 'one')
  t.equal(stdout, `${api.environment.ATELIER_ADDRESS}/s/aaa/\n`)
  t.match(api.requests, strictly([{ headers: { authorization: `Bearer ${TOKEN}` } }]))
})

t.test('explains an invalid token command', async (t) => {
  const name = ['--name', 'ci']
  const cases: [args: string[], says: RegExp][] = [
    [[], /required option '--name <name>'/],
    [name, /required option '--scope <scope\.\.\.>'/],
    [[...name, '--scope', 'root'], /Allowed choices are read, sessions, jobs, files, ssh, admin/],
    [[...name, '--scope', 'read', '--expires', '3651d'], /from 1d to 3650d, or never/],
    [[...name, '--scope', 'read', '--expires', '90'], /from 1d to 3650d, or never/],
  ]
  for (const [args, says] of cases) {
    t.match(await runWith({}, 'token', 'create', ...args), { code: 2, stdout: '', stderr: says })
  }
})

t.test('ATELIER_ADDRESS and ATELIER_TOKEN must both be valid, or both be unset', async (t) => {
  const good = { ATELIER_ADDRESS: ' https://atelier.example/ ', ATELIER_TOKEN: `${TOKEN}\n` }
  t.strictSame(namedAtelier(good), {
    address: 'https://atelier.example',
    token: TOKEN,
    isDirect: false,
  })
  t.equal(namedAtelier({ ATELIER_ADDRESS: '', ATELIER_TOKEN: '' }), undefined)
  const cases: [address: string, token: string, says: RegExp][] = [
    ['', TOKEN, /set ATELIER_ADDRESS too/],
    ['https://a.example', '', /set ATELIER_TOKEN too/],
    ['a.example', TOKEN, /use the form https/],
    ['ftp://a.example', TOKEN, /use the form https/],
    ['https://u:p@a.example', TOKEN, /use the form https/],
    ['https://a.example/api/v1', TOKEN, /use the form https/],
    ['https://a.example', `${TOKEN} x`, /copy it again/],
    ['https://a.example', `${TOKEN}é`, /copy it again/],
  ]
  for (const [ATELIER_ADDRESS, ATELIER_TOKEN, says] of cases) {
    const environment = { ATELIER_ADDRESS, ATELIER_TOKEN }
    const { code, stderr } = await runWith(environment, 'session', 'list')
    t.equal(code, 1)
    t.match(stderr, says)
    t.notMatch(stderr, TOKEN)
  }
})

t.test('an error never contains the token from the environment', async () => {
  const text = fc.oneof(fc.string({ unit: 'binary' }), fc.webUrl(), fc.constant(TOKEN))
  await fc.assert(
    fc.property(text, fc.stringMatching(/^[^\s]{8,}$/), (address, secret) => {
      fc.pre(!address.includes(secret))
      try {
        const named = namedAtelier({ ATELIER_ADDRESS: address, ATELIER_TOKEN: secret })
        assert.ok(named && new URL(named.address).origin === named.address)
      } catch (error) {
        assert.ok(error instanceof CommandFailure && !error.message.includes(secret))
      }
    }),
  )
})

t.test('accepts a lifetime in days within the limits', async (t) => {
  await fc.assert(
    fc.property(fc.integer({ min: -5, max: 20_000 }), (days) => {
      assert.equal(readLifetime(`${days}d`), days >= 1 && days <= 3650 ? days : undefined)
    }),
  )
  await fc.assert(
    fc.property(fc.string({ unit: 'binary' }), (text) => {
      const days = readLifetime(text)
      if (days !== undefined && days !== null) assert.equal(`${days}d`, text.replace(/^0+/, ''))
    }),
  )
  t.equal(readLifetime('never'), null)
})

/** Starts an API that always sends the same response, and returns the environment variables for it. */
async function fakeApi(t: Test, status: number, answer: object) {
  const requests: { line: string; headers: IncomingHttpHeaders; body: unknown }[] = []
  const server = createServer((request, response) => {
    let body = ''
    request.setEncoding('utf8').on('data', (text: string) => (body += text))
    request.on('end', () => {
      const { method, url, headers } = request
      requests.push({ line: `${method} ${url}`, headers, body: body && JSON.parse(body) })
      response.writeHead(status).end(JSON.stringify(answer))
    })
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => {
    server.close()
    server.closeAllConnections()
  })
  const { port } = server.address() as AddressInfo
  const environment = { ATELIER_ADDRESS: `http://127.0.0.1:${port}`, ATELIER_TOKEN: TOKEN }
  return { requests, environment }
}
