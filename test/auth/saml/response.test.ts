import t from 'tap'
import { userIn } from '../../../src/auth/saml/assertion.ts'
import { verifyResponse } from '../../../src/auth/saml/response.ts'
import {
  assertionXml,
  attribute,
  type Differences,
  keyPair,
  OWN_ID,
  PROVIDER_ID,
  PUBLIC_URL,
  REQUEST_ID,
  samlConfig,
  samlResponse,
} from '../../fixtures/identity/saml-provider.ts'

const provider = { entityId: PROVIDER_ID, signInUrl: '', certificates: [keyPair().certificate] }

/** Returns the user of a response, or the message for which it fails. */
async function outcome(differences: Differences, config = samlConfig()): Promise<string> {
  return verifyResponse(samlResponse(differences), REQUEST_ID, { config, provider }).then(
    (assertion) => userIn(assertion, config).identity.user,
    (error: Error & { code: string }) => `${error.code}: ${error.message}`,
  )
}

const replacing = (old: string | RegExp, now: string) => (xml: string) => xml.replace(old, now)
const UNSIGNED = /^SIGN_IN_FAILED: .* not signed with a certificate from its metadata/
const ASSERTION = /<saml:Assertion.*<\/saml:Assertion>/s

t.test('the provider must sign the response or its assertion', async (t) => {
  t.equal(await outcome({ signed: 'Response' }), 'ada')
  t.equal(await outcome({ signed: 'Assertion' }), 'ada')
  t.match(await outcome({ signed: 'nothing' }), UNSIGNED)
  t.match(await outcome({ by: keyPair('old') }), UNSIGNED, 'a certificate in the response')
})

t.test('only what the provider has signed counts', async (t) => {
  const other = assertionXml({ attributes: [attribute('uid', 'bob')] }).replace('_assertion', '_b')
  for (const signed of ['Response', 'Assertion'] as const) {
    t.match(await outcome({ signed, after: replacing('>ada<', '>bob<') }), UNSIGNED)
    t.match(await outcome({ signed, after: replacing('</Status>', `</Status>${other}`) }), UNSIGNED)
    t.equal(await outcome({ signed, after: replacing('>ada<', '>ad<!---->a<') }), 'ada')
  }
})

t.test('the assertion must come from the provider, and be meant for this server', async (t) => {
  const audience = replacing(`>${OWN_ID}<`, '>urn:example:other<')
  t.match(await outcome({ before: audience }), `its audience must be ${OWN_ID}.`)
  const renamed = samlConfig({ saml_entity_id: 'urn:example:other' })
  t.equal(await outcome({ before: audience }, renamed), 'ada')
  t.match(
    await outcome({ before: replacing('workbench.example.com/sign-in', 'other.example.com/') }),
    'for another address than https://workbench.example.com/sign-in',
  )
  t.match(await outcome({ before: replacing(PROVIDER_ID, 'urn:x') }), 'another identity provider')
})

t.test('the assertion must answer the request of this browser', async (t) => {
  const elsewhere = /^SIGN_IN_FAILED: .* began in another browser/
  t.match(await outcome({ requestId: '_other' }), elsewhere)
  const outside = replacing('InResponseTo="_other"', `InResponseTo="${REQUEST_ID}"`)
  t.match(await outcome({ requestId: '_other', after: outside }), elsewhere)
  t.match(await outcome({ before: replacing(/InResponseTo="\w+" R/, 'R') }), elsewhere)
  t.match(await outcome({ before: replacing('cm:bearer', 'cm:holder-of-key') }), 'cannot read')
})

t.test('clocks may differ by a minute, and an assertion must expire', async (t) => {
  t.equal(await outcome({ secondsAhead: 50 }), 'ada')
  t.match(await outcome({ secondsAhead: 3600 }), /^SIGN_IN_FAILED: .* clocks/)
  t.match(await outcome({ secondsAhead: -700 }), /^SIGN_IN_FAILED: .* clocks/)
  t.match(await outcome({ before: replacing(/ NotOnOrAfter="[^"]*"/g, '') }), /^SIGN_IN_FAILED/)
})

t.test('users read why the provider has refused them', async (t) => {
  const before = (xml: string) =>
    xml
      .replace(ASSERTION, '')
      .replace('Success"/>', 'Responder"/><StatusMessage>Not assigned</StatusMessage>')
  t.equal(
    await outcome({ signed: 'Response', before }),
    'SIGN_IN_FAILED: Your identity provider refused the sign-in. It says: Responder error: Not assigned',
  )
})

t.test('a signed response without an assertion signs in no user', async (t) => {
  const noPassive = '<StatusCode Value="urn:oasis:names:tc:SAML:2.0:status:NoPassive"/>'
  const before = (xml: string) =>
    xml.replace(ASSERTION, '').replace('Success"/>', `Responder">${noPassive}</StatusCode>`)
  const response = samlResponse({ signed: 'Response', before })
  await t.rejects(verifyResponse(response, REQUEST_ID, { config: samlConfig(), provider }), {
    code: 'SIGN_IN_FAILED',
    message: /Please tell an administrator/,
    cause: { message: /no assertion/ },
  })
})

t.test('an encrypted assertion needs a key', async (t) => {
  const before = replacing(ASSERTION, '<EncryptedAssertion/>')
  t.match(await outcome({ signed: 'Response', before }), 'set auth.saml_key_file')
})

t.test('large and malformed responses are refused', async (t) => {
  const padded = (text: string) => outcome({ after: replacing('</Status>', `${text}</Status>`) })
  t.match(await padded(' '.repeat(400_000)), /^SIGN_IN_FAILED: .* too large/)
  t.match(await padded('<a/>'.repeat(7000)), /^SIGN_IN_FAILED: .* too large/)
  for (const each of [' b=""', " b= ''"]) {
    t.match(await padded(`<a${each.repeat(7000)}/>`), /^SIGN_IN_FAILED: .* too large/, each)
  }
  for (const after of [() => '', () => 'text', (xml: string) => `<!DOCTYPE Response>${xml}`]) {
    t.match(await outcome({ after }), /^SIGN_IN_FAILED: This server cannot read/)
  }
})

t.test('the bearer confirmation has its own end, with the same tolerance', async (t) => {
  const endedAgo = (seconds: number) => {
    const end = new Date(Date.now() - 1000 * seconds).toISOString()
    const data = `<saml:SubjectConfirmationData InResponseTo="${REQUEST_ID}" Recipient="${PUBLIC_URL}/sign-in" NotOnOrAfter="${end}"/>`
    const bearer = `<saml:SubjectConfirmation Method="urn:oasis:names:tc:SAML:2.0:cm:bearer">${data}</saml:SubjectConfirmation>`
    // The library is content with the valid confirmation of another method.
    const before = (xml: string) =>
      xml.replace('cm:bearer', 'cm:holder-of-key').replace('</saml:Subject>', `${bearer}$&`)
    return outcome({ before })
  }
  t.equal(await endedAgo(5), 'ada')
  t.match(await endedAgo(61), /^SIGN_IN_FAILED: This server cannot read/)
})

t.test('administrators find the reason for a refusal in its cause', async (t) => {
  const cases: [differences: Differences, cause: RegExp][] = [
    [{ signed: 'nothing' }, /^Invalid signature/],
    [{ requestId: '_other' }, /answers another request/],
    [{ before: replacing(/Recipient="[^"]*"/, '') }, /recipient of the assertion is none/],
    [
      { before: replacing('.com/sign-in"', `.com/a&#10;&#10;${'b'.repeat(999)}"`) },
      /a b{1,300}, and/,
    ],
    [{ before: replacing('cm:bearer', 'cm:other') }, /no valid bearer confirmation/],
    [{ after: (xml) => `<!DOCTYPE Response>${xml}` }, /document type/],
  ]
  for (const [differences, message] of cases) {
    const parts = { config: samlConfig(), provider }
    await t.rejects(verifyResponse(samlResponse(differences), REQUEST_ID, parts), {
      cause: { message },
    })
  }
})
