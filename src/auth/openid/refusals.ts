import type { DueRenewal, TokenEnd } from '../users/provider-store.ts'

// OAuth has one code, invalid_grant, for a user who has left and for a token that has expired. Only the text tells them apart,
// and some providers, such as Okta, have one text for both. So an unknown text proves nothing.
/** Our own text for an answer about another person than the token's. */
export const OTHER_SUBJECT = 'another subject'
/** Keycloak's words, and Entra ID's codes for a user who is disabled, deleted, or not assigned to the application. */
const USER_IS_GONE = /^User disabled|^AADSTS(?:50057|50034|500341|50105):/
/** Keycloak's words for a session that it has removed, as it does when it deletes a user or signs a user out. */
const SESSION_IS_REMOVED = /^(?:Session not active|Offline user session not found)/
/** Keycloak's words, and Entra ID's codes for the sign-in frequency and for inactivity. */
const TOKEN_IS_OVER =
  /^(?:Token is not active|Offline session not active)|^AADSTS(?:70043|70008|700082):/
/** Entra ID's codes for a second factor that has expired, or that the user must give or set up. */
const NEEDS_SECOND_FACTOR = /^AADSTS(?:50072|50074|50076|50078|50079):/

/** The errors of a token endpoint that concern the user. All others concern Atelier or the provider (RFC 6749, 5.2). */
export const REFUSAL_CODES: ReadonlySet<string> = new Set(['invalid_grant', 'interaction_required'])

/** Returns what the provider's refusal of a refresh token says about its user. Only a certain refusal is `denied`. */
export function classifyRefusal(
  refusal: string,
  { hasRunOut, mayBeUsed }: Pick<DueRenewal, 'hasRunOut' | 'mayBeUsed'>,
): TokenEnd {
  if (refusal === OTHER_SUBJECT || USER_IS_GONE.test(refusal)) return 'denied'
  if (hasRunOut || TOKEN_IS_OVER.test(refusal) || NEEDS_SECOND_FACTOR.test(refusal))
    return 'expired'
  return SESSION_IS_REMOVED.test(refusal) && !mayBeUsed ? 'denied' : 'doubted'
}

/** The calls of the system, and the codes of undici and TLS, that fail before a request is sent. */
const BEFORE_SENDING = /^(?:connect|getaddrinfo|UND_ERR_CONNECT_TIMEOUT|UNABLE_TO_\w+)$|CERT/

/**
 * Returns whether the provider may have used the refresh token of a request that failed with this error of openid-client.
 * Status 503 and those below 500 refuse a request. Others, such as a gateway's 504, can follow its success.
 */
export function mayHaveUsedToken(error: unknown): boolean {
  if (typeof error !== 'object' || error === null) return true
  const { status, syscall, code, cause, errors } = error as Record<string, unknown>
  if (typeof status === 'number') return status < 300 || (status >= 500 && status !== 503)
  if (BEFORE_SENDING.test(String(syscall ?? code))) return false
  // Node tries each address of a host.
  return Array.isArray(errors) ? errors.some(mayHaveUsedToken) : mayHaveUsedToken(cause)
}
