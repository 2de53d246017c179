import type { Config } from '../../config.ts'
import { AtelierError, systemCode } from '../../errors.ts'

/** A mistake that only administrators can fix. The message says how, and only the log contains it. */
export class Misconfigured extends Error {
  override readonly name = 'Misconfigured'
}

/** The provider offers offline_access, but not to this client or this user. */
export class OfflineRefused extends AtelierError {
  constructor() {
    super('SIGN_IN_FAILED')
  }
}

/** Returns whether an error of openid-client may be caused by the scope offline_access. The second code is Keycloak's. */
export function mayRefuseOffline(error: unknown): boolean {
  return ['invalid_scope', 'not_allowed'].includes(factsOf(error).kind ?? '')
}

const ADMINISTRATOR = "The server's log says why. Please tell an administrator."

/**
 * Converts an error of openid-client to one with a message for users. `cause` is for the log: it contains neither tokens
 * nor the client secret, which the original error may contain.
 */
export function explainFailure(error: unknown, auth: Pick<Config['auth'], 'openid_issuer'>) {
  const host = URL.canParse(auth.openid_issuer ?? '') ? new URL(auth.openid_issuer ?? '').host : ''
  const cause = new Error(detailsOf(error).join(': '))
  const unavailable = (message: string) =>
    new AtelierError('SIGN_IN_UNAVAILABLE', message, { cause })
  const failed = (message: string) => new AtelierError('SIGN_IN_FAILED', message, { cause })
  if (error instanceof Misconfigured) {
    return unavailable(`This server cannot use its identity provider. ${ADMINISTRATOR}`)
  }
  const { name, code, kind, description } = factsOf(error)
  if (name === 'AuthorizationResponseError') {
    const why = description === undefined ? '' : ` It says: ${description}`
    return failed(`Your identity provider refused the sign-in (${kind}).${why}`)
  }
  if (kind === 'invalid_grant') {
    return failed('This sign-in has expired or was already used. Sign in again.')
  }
  if (code === 'OAUTH_JWT_TIMESTAMP_CHECK_FAILED') {
    return unavailable(
      'The clocks of this server and of your identity provider differ too much. Please tell an administrator.',
    )
  }
  if (name === 'ResponseBodyError' || isResponse(code)) {
    return unavailable(
      `The identity provider ${host} and this server do not work together. ${ADMINISTRATOR}`,
    )
  }
  return unavailable(
    `The identity provider ${host} does not respond, so nobody can sign in at the moment. Users who are signed in can continue. Try again shortly.`,
  )
}

/** Returns whether the provider did respond, but with something unexpected. */
function isResponse(code: string | undefined): boolean {
  return code !== undefined && code.startsWith('OAUTH_') && !/TIMEOUT|ABORT/.test(code)
}

/** Returns the texts of an error and its causes, without the bodies and headers that they contain. */
function detailsOf(error: unknown): readonly string[] {
  if (!(error instanceof Error)) return []
  const { kind, description, code } = factsOf(error)
  const own = [error.message, code, kind, description].filter((text) => text !== undefined)
  const status = 'status' in error ? [`status ${String(error.status)}`] : []
  return [...new Set([...own, ...status]), ...detailsOf(error.cause)]
}

function factsOf(error: unknown) {
  if (!(error instanceof Error)) return {}
  const text = (key: string): string | undefined => {
    const value = key in error ? (error as unknown as Record<string, unknown>)[key] : undefined
    // The provider's text passes through the browser, so it can be anything.
    return typeof value === 'string' ? value.replaceAll(/\p{Cc}+/gu, ' ').slice(0, 300) : undefined
  }
  return {
    name: error.name,
    code: systemCode(error),
    kind: text('error'),
    description: text('error_description'),
  }
}

/** Returns the details of a failure for the log. */
export function describeFailure(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  return error.cause instanceof Error ? error.cause.message : error.message
}
