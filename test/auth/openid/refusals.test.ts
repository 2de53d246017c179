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
  ]) {
    t.equal(classifyRefusal(text, FRESH), 'expired', text)
    t.equal(classifyRefusal(`Not: ${text}`, FRESH), 'denied', 'only the beginning counts')
  }
  t.equal(classifyRefusal('', { ...FRESH, hasRunOut: true }), 'expired')
  t.equal(classifyRefusal('', { ...FRESH, mayBeUsed: true }), 'doubted')
  t.equal(classifyRefusal('Maximum allowed refresh token reuse exceeded', FRESH), 'doubted')
})

t.test('a refusal that names a disabled user always ends access', async (t) => {
  const over = { hasRunOut: true, mayBeUsed: true }
  for (const text of ['User disabled', 'AADSTS50057: disabled']) {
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
  await once(server.close(), 'close')
  t.match(await renew(), { mayBeUsed: false }, 'a refused connection')
})
