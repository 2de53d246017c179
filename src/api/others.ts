import type { Middleware } from 'koa'
import type { Reach, Roles } from '../auth/roles/roles.ts'
import { AtelierError } from '../errors.ts'
import type { SignedIn } from './sign-in/signed-in.ts'

// Routes for all users give administrators and roles more only by these functions, so that the audit log learns of it.

/** The user who sends the request. */
export type Asking = Pick<SignedIn, 'user' | 'role' | 'roles' | 'right' | 'scopes' | 'usesPower'>

/** Selects work by its owner. Both conditions must hold, and none selects the work of all users. */
export interface Owners {
  readonly user?: string | undefined
  readonly users?: readonly string[] | undefined
}

export interface RoleDeps {
  readonly roles: Pick<Roles, 'heldBy'>
}

const EVERYBODY: Reach = { has: async () => true, names: async () => undefined }

/** Wraps the middleware that authenticates, and adds the caller's roles. A session and its pages have none. */
export function withRoles(deps: RoleDeps, signedIn: Middleware<SignedIn>): Middleware<SignedIn> {
  return (ctx, next) =>
    signedIn(ctx, async () => {
      const { user, role, mayUsePower } = ctx.state
      if (role === 'user' && mayUsePower) ctx.state.roles = await deps.roles.heldBy(user)
      await next()
    })
}

/**
 * Returns the users on whom the caller may use `asking.right`; undefined for none. Without a right, only administrators
 * reach anybody. All rights beyond a user's own work are decided here.
 */
export function reachOf({ role, roles, right, scopes }: Asking): Reach | undefined {
  if (!scopes.includes('admin')) return undefined
  if (role === 'administrator') return EVERYBODY
  return right && roles?.reachOf(right)
}

/** Like `reachOf`, but throws FORBIDDEN_SCOPE or ADMINISTRATORS_ONLY, also if the reach does not have `user`. */
export async function requireReach(asking: Asking, user?: string): Promise<Reach> {
  const reach = reachOf(asking) ?? refuse(asking)
  if (user === undefined || (await reach.has(user))) return reach
  // The same answer for a user who does not exist.
  throw new AtelierError('ADMINISTRATORS_ONLY', 'Your role does not cover this user.')
}

/** Throws FORBIDDEN_SCOPE or ADMINISTRATORS_ONLY unless the caller is an administrator with the scope "admin". */
export function requireAdministrator(asking: Asking): void {
  const withoutRight = { ...asking, right: undefined }
  if (reachOf(withoutRight) === undefined) refuse(withoutRight)
  asking.usesPower?.(undefined)
}

function refuse({ scopes, roles, right }: Asking): never {
  if (!scopes.includes('admin')) {
    const message = 'This requires the scope "admin", which your API token does not have.'
    throw new AtelierError('FORBIDDEN_SCOPE', message)
  }
  const lacking = right && roles?.names.length ? `Your role lacks the right "${right}".` : undefined
  throw new AtelierError('ADMINISTRATORS_ONLY', lacking)
}

/** Returns the names of the users whom the caller reaches; undefined for everybody. Throws like `requireReach`. */
export async function reachedUsers(asking: Asking): Promise<readonly string[] | undefined> {
  return (await requireReach(asking)).names()
}

/**
 * Returns the users that a request asks about: the caller by default, else `whose`. `*` means the caller and all users
 * whom the caller reaches. Throws like `requireReach`.
 */
export async function requestedUsers(asking: Asking, whose: string = asking.user): Promise<Owners> {
  if (whose === asking.user) return { user: whose }
  const reach = await requireReach(asking, whose === '*' ? undefined : whose)
  asking.usesPower?.(undefined)
  if (whose !== '*') return { user: whose }
  const names = await reach.names()
  return { users: names && [asking.user, ...names] }
}

/** Returns the items of these users; all items if `users` is undefined. */
export function ofUsers<T extends { readonly user: string }>(
  items: readonly T[],
  users: readonly string[] | undefined,
): readonly T[] {
  const names = new Set(users)
  return users === undefined ? items : items.filter(({ user }) => names.has(user))
}

/**
 * Returns what `find` finds among the work of all users, if the caller reaches its owner. Otherwise returns undefined,
 * and the route must look among the caller's own.
 */
export async function amongAll<T extends { readonly user: string }>(
  asking: Asking,
  find: () => Promise<T | undefined>,
): Promise<T | undefined> {
  const reach = reachOf(asking)
  const found = reach && (await find())
  if (found === undefined || found.user === asking.user) return found
  if (!(await reach?.has(found.user))) return undefined
  asking.usesPower?.(found.user)
  return found
}

/** True if only a role gives the caller access to this work. Its arguments and logs may contain secrets. */
export function isByRole(asking: Asking, work: { readonly user: string }): boolean {
  return work.user !== asking.user && asking.role !== 'administrator'
}
