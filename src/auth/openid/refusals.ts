import type { DueRenewal, TokenEnd } from '../users/provider-store.ts'

// OAuth has one code, invalid_grant, for a user who has left and for a token that is worn out. Only the text tells them apart.
/** Keycloak's words, and Entra ID's codes for a disabled and a deleted user. */
const USER_IS_GONE = /^User disabled|^AADSTS(?:50057|50034):/
/** Keycloak's words, and Entra ID's codes for the sign-in frequency and for inactivity. */
const TOKEN_IS_OVER =
  /^(?:Token is not active|Offline session not active)|^AADSTS(?:70043|70008|700082):/
const TOKEN_IS_USED = /^Maximum allowed refresh token reuse exceeded/

/** Returns what the provider's refusal of a refresh token says about its user. */
export function classifyRefusal(
  refusal: string,
  { hasRunOut, mayBeUsed }: Pick<DueRenewal, 'hasRunOut' | 'mayBeUsed'>,
): TokenEnd {
  if (USER_IS_GONE.test(refusal)) return 'denied'
  if (hasRunOut || TOKEN_IS_OVER.test(refusal)) return 'expired'
  return mayBeUsed || TOKEN_IS_USED.test(refusal) ? 'doubted' : 'denied'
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
