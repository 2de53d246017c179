import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import t from 'tap'
import { OpenIdProvider } from '../../../src/auth/openid/provider.ts'
import { classifyRefusal } from '../../../src/auth/openid/refusals.ts'
import type { Config } from '../../../src/config.ts'

const FRESH = { hasRunOut: false, mayBeUsed: false }

t.test('a refusal ends no access if it names the token, or the token may be over', async (t) => {
  for (const text of [
    'Token is not active',
    'Offline session not active',
    'AADSTS70043: expired',
    'AADSTS50078: the second factor has expired',
    'AADSTS50076: a second factor is required',
  ]) {
    t.equal(classifyRefusal(text, FRESH), 'expired', text)
    t.equal(classifyRefusal(`Not: ${text}`, FRESH), 'doubted', 'only the beginning counts')
  }
  t.equal(classifyRefusal('', { ...FRESH, hasRunOut: true }), 'expired')
  t.equal(classifyRefusal('', { ...FRESH, mayBeUsed: true }), 'doubted')
  t.equal(classifyRefusal('Maximum allowed refresh token reuse exceeded', FRESH), 'doubted')
})

t.test('a refusal that may have another cause than the user leaves a doubt', async (t) => {
  for (const text of [
    'The refresh token is invalid or expired.',
    'AADSTS50173: the grant was revoked',
    'AADSTS500570: another code',
    'invalid_grant',
  ])
    t.equal(classifyRefusal(text, FRESH), 'doubted', text)
})

t.test('a session that Keycloak has removed before its time ends access', async (t) => {
  for (const text of ['Session not active', 'Offline user session not found']) {
    t.equal(classifyRefusal(text, FRESH), 'denied', text)
    t.equal(classifyRefusal(text, { ...FRESH, hasRunOut: true }), 'expired')
    t.equal(classifyRefusal(text, { ...FRESH, mayBeUsed: true }), 'doubted')
  }
})

t.test('a refusal that names a disabled user always ends access', async (t) => {
  const over = { hasRunOut: true, mayBeUsed: true }
  for (const text of [
    'User disabled',
    'AADSTS50057: disabled',
    'AADSTS50105: not assigned',
    'another subject',
  ]) {
    t.equal(classifyRefusal(text, over), 'denied', text)
    t.equal(classifyRefusal(`Not: ${text}`, over), 'expired', 'only the beginning counts')
  }
})

t.test('only a request that the provider may have handled can have used the token', async (t) => {
  let answer: [status: number, body?: object] | 'reset' = [503]
  let hasMetadata = false
  const server = createServer(({ url, socket }, response) => {
    const metadata = { issuer, token_endpoint: `${issuer}/token` }
    const given = url === '/token' ? answer : ([hasMetadata ? 200 : 500, metadata] as const)
    if (given === 'reset') return void socket.destroy()
    const [status, body] = given
    const type = body ? 'application/json' : 'text/html'
    response.writeHead(status, { 'content-type': type, connection: 'close' })
    response.end(JSON.stringify(body))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const issuer: string = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const config = { auth: { openid_issuer: issuer, openid_client_id: 'atelier' } } as Config
  const provider = new OpenIdProvider({ live: { config } })
  const renew = () => provider.renew('token', 'ann')

  t.match(await renew(), { mayBeUsed: false }, 'no metadata')
  hasMetadata = true
  const cases: [typeof answer | [number, object] | 'reset', mayBeUsed: boolean][] = [
    [[503], false],
    [[503, { error: 'temporarily_unavailable' }], false],
    [[429], false],
    [[401, { error: 'invalid_client' }], false],
    [[500], true],
    [[504], true],
    [[200, {}], true],
    ['reset', true],
  ]
  for (const [given, mayBeUsed] of cases) {
    answer = given
    t.match(await renew(), { mayBeUsed }, JSON.stringify(given))
  }
  answer = [400, { error: 'interaction_required', error_description: 'AADSTS50078: expired' }]
  t.strictSame(await renew(), { refusal: 'AADSTS50078: expired' })
  await once(server.close(), 'close')
  t.match(await renew(), { mayBeUsed: false }, 'a refused connection')
})
