import type { Config } from '../../config.ts'
import { AtelierError, errorMessage } from '../../errors.ts'
import { ownAddresses, ownOptions } from './own-side.ts'
import type { ProviderMetadata } from './provider-metadata.ts'
import { attributeOf, elementsAt, type XmlElement } from './xml.ts'

/** The size of the largest response, in base64. */
export const MAX_RESPONSE_BYTES = 512 * 1024
/** The time for checking a signature grows faster than the number of elements and their attributes. */
const MAX_NODES = 6000
/** By how much the clocks of the provider and of this server may differ. */
const CLOCK_TOLERANCE_MS = 60_000
const BEARER = 'urn:oasis:names:tc:SAML:2.0:cm:bearer'
const TELL = 'Please tell an administrator.'

export const TOO_LARGE =
  'The response of your identity provider is too large. Ask your administrator to let it send only the groups that Atelier needs.'

/** The message for a response that belongs to no open attempt of this browser. */
export const EXPIRED = 'This sign-in has expired, or it began in another browser. Sign in again.'

/** A response that no certificate of the metadata has signed. The provider may have a newer one. */
export class UnknownSignature extends AtelierError {
  constructor(cause: Error) {
    super(
      'SIGN_IN_FAILED',
      `The response of your identity provider is not signed with a certificate from its metadata, or this server cannot decrypt it. ${TELL}`,
      { cause },
    )
  }
}

/**
 * Verifies the provider's response, in base64, to the request with this id. Returns the assertion that the signature covers.
 * Throws SIGN_IN_FAILED and `Misconfigured`.
 */
export async function verifyResponse(
  response: string,
  requestId: string,
  { config, provider }: { readonly config: Config; readonly provider: ProviderMetadata },
): Promise<XmlElement> {
  const text = Buffer.from(response, 'base64').toString()
  const nodes = text.match(/<[^/]|=\s*["']/g)?.length ?? 0
  if (response.length > MAX_RESPONSE_BYTES || nodes > MAX_NODES) throw failed(TOO_LARGE)
  if (/<!DOCTYPE/i.test(text)) throw unreadable('The response has a document type.')
  const { SAML, SamlStatusError, ValidateInResponseTo } = await import('./libraries.ts')
  const saml = new SAML({
    ...ownOptions(config),
    idpCert: [...provider.certificates],
    idpIssuer: provider.entityId,
    acceptedClockSkewMs: CLOCK_TOLERANCE_MS,
    // The library then requires one of the two. By default, Keycloak signs only the response and Entra ID only the assertion.
    wantAuthnResponseSigned: false,
    wantAssertionsSigned: false,
    // `checkConfirmation` compares the request, and the caller accepts each request once.
    validateInResponseTo: ValidateInResponseTo.never,
    rejectReplayedAssertions: false,
  })
  const { profile } = await saml
    .validatePostResponseAsync({ SAMLResponse: response })
    .catch((error: unknown) => {
      const said = printable(errorMessage(error))
      if (!(error instanceof SamlStatusError)) throw explain(said, text, config)
      const status = said.replace(/^SAML provider returned /, '')
      throw failed(`Your identity provider refused the sign-in. It says: ${status}`)
    })
  const [assertion] = elementsAt(profile?.getAssertion?.() ?? {}, 'Assertion')
  if (assertion === undefined) throw unreadable('The response has no assertion.')
  checkConfirmation(assertion, requestId, ownAddresses(config).returnUrl)
  return assertion
}

/** Checks that the assertion answers this request at this address, and expires (SAML Profiles, 4.1.4.3). */
function checkConfirmation(assertion: XmlElement, requestId: string, returnUrl: string): void {
  const confirmations = elementsAt(assertion, 'Subject', 'SubjectConfirmation')
    .filter((each) => attributeOf(each, 'Method') === BEARER)
    .flatMap((each) => elementsAt(each, 'SubjectConfirmationData'))
    .filter((data) => {
      const end = Date.parse(attributeOf(data, 'NotOnOrAfter') ?? '')
      return Date.now() < end + CLOCK_TOLERANCE_MS
    })
  if (confirmations.length === 0) {
    throw unreadable('The assertion has no valid bearer confirmation with an end.')
  }
  const answers = confirmations.filter((data) => attributeOf(data, 'InResponseTo') === requestId)
  if (answers.length === 0) throw failed(EXPIRED, 'The assertion answers another request.')
  const recipients = answers.map((data) => attributeOf(data, 'Recipient') ?? 'none')
  if (recipients.includes(returnUrl)) return
  throw failed(
    `Your identity provider has issued this sign-in for another address than ${returnUrl}. ${TELL}`,
    `The recipient of the assertion is ${printable(recipients.join(', '))}, and must be ${returnUrl}.`,
  )
}

/** Converts a message of the library, which has no error codes, to an error with a message for users. */
function explain(said: string, response: string, config: Config): AtelierError {
  if (/^SAML assertion (?:audience|has no Audience|AudienceRestriction)/.test(said)) {
    const { entityId } = ownAddresses(config)
    return failed(
      `Your identity provider has issued this sign-in for another application: its audience must be ${entityId}. ${TELL}`,
      said,
    )
  }
  if (/^(?:SAML assertion (?:not yet valid|expired)|No valid subject confirmation)/.test(said)) {
    return failed(
      'The response of your identity provider has expired or is not valid yet. Sign in again. If this repeats, tell an administrator that the clocks of this server and of the provider differ too much.',
      said,
    )
  }
  if (/^(?:Unknown|Missing) SAML issuer/.test(said)) {
    return failed(`The response comes from another identity provider. ${TELL}`, said)
  }
  if (said.startsWith('No decryption key')) {
    return failed(
      'Your identity provider encrypts its response. Ask your administrator to switch this off, or to set auth.saml_key_file.',
    )
  }
  // With different messages for decryption and signature, a client could learn the content of an encrypted assertion.
  const isUnproven = said.startsWith('Invalid signature') || response.includes('EncryptedAssertion')
  return isUnproven ? new UnknownSignature(new Error(said)) : unreadable(said)
}

function unreadable(reason: string): AtelierError {
  return failed(`This server cannot read the response of your identity provider. ${TELL}`, reason)
}

/** `reason` is for the log. */
function failed(message: string, reason?: string): AtelierError {
  return new AtelierError('SIGN_IN_FAILED', message, reason ? { cause: new Error(reason) } : {})
}

/** The provider's text passes through the browser, so it can be anything. */
function printable(text: string): string {
  return text.replaceAll(/\p{Cc}+/gu, ' ').slice(0, 300)
}
