import { once } from 'node:events'
import { chmodSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { inflateRawSync } from 'node:zlib'
import t from 'tap'
import { describeFailure } from '../../../src/auth/openid/failures.ts'
import { SamlProvider } from '../../../src/auth/saml/provider.ts'
import {
  keyPair,
  OWN_ID,
  privateFile,
  PROVIDER_ID,
  providerMetadata,
  PUBLIC_URL,
  REQUEST_ID,
  samlConfig,
  samlResponse,
} from '../../fixtures/identity/saml-provider.ts'

const providerWith = (auth: Record<string, unknown>) =>
  new SamlProvider({ live: { config: samlConfig(auth) } })

const problemOf = (provider: SamlProvider) => provider.check().then(() => 'none', describeFailure)

t.test("a request goes to the page in the provider's metadata", async (t) => {
  const provider = providerWith({ saml_metadata_file: privateFile(t, providerMetadata()) })
  const request = async (mayChange: boolean) => {
    const url = new URL(await provider.begin(REQUEST_ID, { mayChange }))
    const packed = Buffer.from(url.searchParams.get('SAMLRequest') ?? '', 'base64')
    return { url, xml: inflateRawSync(packed).toString() }
  }
  const { url, xml } = await request(false)
  t.match(url.href, `${PROVIDER_ID}/redirect?tenant=1&`)
  t.equal(url.searchParams.get('RelayState'), REQUEST_ID)
  for (const part of [`ID="${REQUEST_ID}"`, `URL="${PUBLIC_URL}/sign-in"`, 'format:persistent']) {
    t.match(xml, part)
  }
  t.notMatch(xml, /ForceAuthn|RequestedAuthnContext/)
  t.match((await request(true)).xml, 'ForceAuthn="true"')
})

t.test("Atelier's metadata needs no provider, and has the configured certificate", async (t) => {
  const plain = await providerWith({}).ownMetadata()
  t.match(plain, `entityID="${OWN_ID}"`)
  t.match(plain, `HTTP-POST" Location="${PUBLIC_URL}/sign-in"`)
  t.notMatch(plain, 'KeyDescriptor')

  const { key, certificate } = keyPair()
  const keyFile = privateFile(t, key)
  const provider = providerWith({
    saml_metadata_file: privateFile(t, providerMetadata()),
    saml_key_file: keyFile,
    saml_certificate_file: privateFile(t, certificate),
  })
  t.match(await provider.ownMetadata(), /use="signing".*use="encryption"/s)
  t.match(await provider.begin(REQUEST_ID, { mayChange: false }), /rsa-sha256&Signature=/)
  writeFileSync(keyFile, keyPair('old').key)
  t.match(await problemOf(provider), 'must contain an RSA key without a password and its cert')
  chmodSync(keyFile, 0o644)
  t.match(await problemOf(provider), `Every user of this server can read ${keyFile}`)
})

t.test('a node follows a rollover of certificates at the URL of the metadata', async (t) => {
  const [old, fresh] = [keyPair('old'), keyPair()]
  let answer = { status: 200, text: providerMetadata([old]) }
  const server = createServer((_request, response) => {
    response.writeHead(answer.status, { location: '/other', connection: 'close' }).end(answer.text)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void server.close())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/metadata?app=1`
  const provider = providerWith({ saml_metadata_url: url })
  const finish = (by: typeof old) => provider.finish(REQUEST_ID, samlResponse({ by }))
  const unsigned = { code: 'SIGN_IN_FAILED', message: /not signed with a certificate/ }

  t.equal((await finish(old)).issuer, PROVIDER_ID)
  await t.rejects(finish(fresh), unsigned)
  answer.text = providerMetadata([old, fresh])
  await t.resolves(finish(fresh), 'a new certificate counts at once')
  await t.resolves(finish(old))
  answer.text = providerMetadata([fresh])
  await provider.begin(REQUEST_ID, { mayChange: false })
  await t.rejects(finish(old), unsigned, 'a withdrawn certificate does not count')

  answer = { status: 302, text: '' }
  t.match(await problemOf(provider), 'status 302. It leads to /other.')
  answer = { status: 200, text: ' '.repeat(1_100_000) }
  t.match(await problemOf(provider), 'more than 1 MB')
  await once(server.close(), 'close')
  await t.rejects(provider.begin(REQUEST_ID, { mayChange: false }), {
    code: 'SIGN_IN_UNAVAILABLE',
    message: /127\.0\.0\.1:\d+ does not respond/,
  })
})

t.test('the log says what is wrong with metadata', async (t) => {
  const good = providerMetadata()
  const cases = [
    [`\uFEFF<EntitiesDescriptor>${good}</EntitiesDescriptor>`, /^none$/],
    ['{}', /is not XML/],
    ['', /describes 0 identity providers/],
    [`<EntitiesDescriptor>${good}${good}</EntitiesDescriptor>`, /describes 2 identity providers/],
    [good.replace('entityID', 'validUntil="2020-01-01T00:00:00Z" entityID'), /expired at 2020/],
    [good.replace('HTTP-Redirect', 'SOAP'), /no SingleSignOnService/],
    [good.replace(`${PROVIDER_ID}/redirect`, 'http://sso.example.com/'), /a URL of https/],
    [good.replace('"signing"', '"encryption"'), /no readable certificate/],
    [good.replace('MII', ''), /no readable certificate/],
  ] as const
  for (const [text, problem] of cases) {
    t.match(await problemOf(providerWith({ saml_metadata_file: privateFile(t, text) })), problem)
  }
  t.match(await problemOf(providerWith({})), /cannot read the metadata: ENOENT.*nowhere/)
})
