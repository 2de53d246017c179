// Leads a user's page to an address with a pass, and back if that pass does not cover it.
import type { IncomingMessage } from 'node:http'
import { AtelierError } from '../../errors.ts'
import type { IdePages } from '../../ides/ide.ts'
import { findPageFolder } from '../../ides/view-scope.ts'
import { isNavigation } from './navigation.ts'
import type { Destination, SessionRoute } from './route.ts'

/** Returns the address with a pass at which a browser must open this page; undefined if it needs none. */
export function addressWithPass(
  request: IncomingMessage,
  route: SessionRoute,
  { sandbox, admission }: Destination,
  pages: IdePages | undefined,
): string | undefined {
  if (sandbox === undefined || 'pass' in route || !isNavigation(request)) return undefined
  const folder = findPageFolder(route.rest)
  const pass = folder && pages?.folders?.test(folder) ? admission.passFor?.(folder) : undefined
  return pass && `/s/${route.id}/.view/${pass}${route.rest}`
}

/** Returns the plain address of a page whose pass was refused, as after a new sign-in. The cookie decides there. */
export function addressWithoutPass(
  request: IncomingMessage,
  route: SessionRoute,
  error: unknown,
): string | undefined {
  const isRefused = error instanceof AtelierError && error.code === 'SESSION_NOT_FOUND'
  return isRefused && 'pass' in route && isNavigation(request)
    ? `/s/${route.id}${route.rest}`
    : undefined
}

/** Throws LINK_REFUSED if another site or a sandboxed page opens an address at which the IDE could run code. */
export function checkLink(
  { headers }: IncomingMessage,
  route: SessionRoute,
  pages: IdePages | undefined,
): void {
  const isFromOutside = ['cross-site', 'same-site'].includes(headers['sec-fetch-site'] ?? '')
  if (!isFromOutside || route.kind !== 'session' || 'pass' in route) return
  if (pages?.linked?.test(route.rest) === false) throw new AtelierError('LINK_REFUSED')
}
