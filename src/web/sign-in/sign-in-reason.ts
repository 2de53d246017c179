/** The reasons to show the sign-in page, other than a request for it. */
const SIGN_IN_REASONS = [
  'signed-out',
  'signed-out-everywhere',
  'signed-out-here',
  'signed-out-elsewhere',
  'expired',
] as const

export type SignInReason = (typeof SIGN_IN_REASONS)[number]

const TEXTS: Readonly<Record<SignInReason, string>> = {
  'signed-out': 'You are signed out. Your sessions keep running.',
  'signed-out-everywhere':
    'You are signed out in this browser and in all others. Your sessions keep running.',
  'signed-out-here':
    'You are signed out in this browser and on this server. The other servers follow when the database is available again. Your sessions keep running.',
  'signed-out-elsewhere': 'You signed out in another tab. Your sessions keep running.',
  expired:
    'Your sign-in has ended. Your sessions keep running. After you sign in, you return to the same page.',
}

/** Returns the reason to open the page in this way: by the browser's history, or from the identity provider. */
export function reasonHere(history: unknown, search: string): SignInReason | null {
  // The server sends this value to the provider, which returns it after signing out.
  const isBack = new URLSearchParams(search).get('state') === 'signed-out'
  return parseSignInReason(history) ?? (isBack ? 'signed-out' : null)
}

/** Checks a reason from the browser's history, which can contain any value; null if it is invalid. */
export function parseSignInReason(reason: unknown): SignInReason | null {
  return SIGN_IN_REASONS.find((each) => each === reason) ?? null
}

export function reasonText(reason: SignInReason | null): string | null {
  return reason === null ? null : TEXTS[reason]
}

/** True if the user signed out in this browser, so that it must not sign in again automatically. */
export function hasSignedOut(reason: SignInReason | null): boolean {
  return reason !== null && reason !== 'expired'
}
