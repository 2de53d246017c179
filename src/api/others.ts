import { AtelierError } from '../errors.ts'
import type { SignedIn } from './sign-in/signed-in.ts'

// Routes for all users give administrators more only by these functions, so that the audit log learns of it.

/** The user who sends the request. */
export type Asking = Pick<SignedIn, 'user' | 'role' | 'scopes' | 'usesPower'>

/**
 * Throws FORBIDDEN_SCOPE or ADMINISTRATORS_ONLY unless the caller is an administrator with the
 * scope "admin".
 */
export function requireAdministrator(asking: Asking): void {
  if (!asking.scopes.includes('admin')) {
    const message = 'This requires the scope "admin", which your API token does not have.'
    throw new AtelierError('FORBIDDEN_SCOPE', message)
  }
  if (asking.role !== 'administrator') throw new AtelierError('ADMINISTRATORS_ONLY')
  asking.usesPower?.(undefined)
}

/**
 * Returns the user that a request asks about: the caller by default, or for administrators `whose`.
 * Undefined means all users (`*`). Throws like `requireAdministrator`.
 */
export function askedUser(asking: Asking, whose: string = asking.user): string | undefined {
  if (whose === asking.user) return whose
  requireAdministrator(asking)
  return whose === '*' ? undefined : whose
}

/**
 * Returns what `find` finds among the work of all users, if the caller is an administrator with the
 * scope "admin". Otherwise returns undefined, and the route must look among the caller's own.
 */
export async function amongAll<T extends { readonly user: string }>(
  asking: Asking,
  find: () => Promise<T | undefined>,
): Promise<T | undefined> {
  if (asking.role !== 'administrator' || !asking.scopes.includes('admin')) return undefined
  const found = await find()
  if (found !== undefined && found.user !== asking.user) asking.usesPower?.(found.user)
  return found
}
