import type { DueRenewal } from '../users/provider-store.ts'

// OAuth has one code, invalid_grant, for a user who has left and for a token that is worn out. Only the text tells them apart.
/** Keycloak's words, and Entra ID's codes for a disabled and a deleted user. */
const USER_IS_GONE = /^User disabled|^AADSTS(?:50057|50034):/
/** Keycloak's words, and Entra ID's codes for the sign-in frequency and for inactivity. */
const TOKEN_IS_OVER =
  /^(?:Token is not active|Offline session not active|Maximum allowed refresh token reuse exceeded)|^AADSTS(?:70043|70008|700082):/

/** Returns whether the provider's refusal of a refresh token says nothing about its user. */
export function isLapse(
  refusal: string,
  { hasRunOut, mayBeUsed }: Pick<DueRenewal, 'hasRunOut' | 'mayBeUsed'>,
): boolean {
  return !USER_IS_GONE.test(refusal) && (hasRunOut || mayBeUsed || TOKEN_IS_OVER.test(refusal))
}
