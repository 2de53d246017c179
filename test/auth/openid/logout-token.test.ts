import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { type CryptoKey, exportJWK, generateKeyPair, SignJWT } from 'jose'
import t, { type Test } from 'tap'
import { LogoutTokens } from '../../../src/auth/openid/logout-token.ts'

const issuer = 'https://sso.example.com'
const events = { 'http://schemas.openid.net/event/backchannel-logout': {} }
const [own, other] = [await generateKeyPair('ES256'), await generateKeyPair('ES256')]
const secondsAgo = (seconds: number) => Math.floor(Date.now() / 1000) - seconds

/** Starts a provider that publishes its key. At the path /broken, it closes the connection. */
async function stage(t: Test) {
  const keys = JSON.stringify({ keys: [await exportJWK(own.publicKey)] })
  const fetched: unknown[] = []
  const server = createServer(({ url }, response) => {
    fetched.push(url)
    if (url === '/broken') response.destroy()
    else response.setHeader('connection', 'close').end(keys)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => server.close())
  const { port } = server.address() as AddressInfo
  const tokens = new LogoutTokens()
  const read = async (changes: object, key: CryptoKey = own.privateKey, path = '/keys') => {
    const claims = { iss: issuer, aud: 'atelier', iat: secondsAgo(0), sub: 'p', sid: 's', events }
    const token = new SignJWT({ ...claims, ...changes }).setProtectedHeader({ alg: 'ES256' })
    const metadata = { issuer, jwks_uri: `http://127.0.0.1:${port}${path}` }
    return tokens.read(await token.sign(key), metadata, { audience: 'atelier', clockTolerance: 60 })
  }
  return { read, fetched }
}

t.test('a logout token names a session at the provider, a subject, or both', async (t) => {
  const { read } = await stage(t)
  t.strictSame(await read({}), { issuer, subject: 'p', sid: 's' })
  t.strictSame(await read({ sid: undefined }), { issuer, subject: 'p', sid: undefined })
  t.strictSame(await read({ sub: undefined }), { issuer, subject: undefined, sid: 's' })
})

t.test('only a recent logout token of the provider for this server is valid', async (t) => {
  const { read } = await stage(t)
  const cases: [what: string, changes: object, message: RegExp][] = [
    ['another issuer', { iss: 'https://evil.example' }, /"iss"/],
    ['another application', { aud: 'other' }, /"aud"/],
    ['an old token', { iat: secondsAgo(400) }, /"iat"/],
    ['no events', { events: undefined }, /another kind of token/],
    ['events that are null', { events: null }, /another kind of token/],
    ['another event', { events: { other: {} } }, /another kind of token/],
    ['an ID token', { nonce: 'n' }, /another kind of token/],
    ['no user', { sub: undefined, sid: 7 }, /neither sub nor sid/],
  ]
  for (const [what, changes, message] of cases) {
    await t.rejects(read(changes), { code: 'BAD_REQUEST', message }, what)
  }
  await t.rejects(read({}, other.privateKey), { code: 'BAD_REQUEST', message: /signature/ })
})

t.test('fetches the keys once for each address', async (t) => {
  const { read, fetched } = await stage(t)
  for (const path of ['/keys', '/keys', '/moved']) await read({}, own.privateKey, path)
  t.strictSame(fetched, ['/keys', '/moved'])
})

t.test('an outage of the provider does not count as an invalid token', async (t) => {
  const { read } = await stage(t)
  await t.rejects(read({}, own.privateKey, '/broken'), { name: 'TypeError' })
})
