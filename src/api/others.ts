import { requireScope } from '../auth/api-token.ts'
import type { Middleware } from 'koa'
import type { Reach, Roles } from '../auth/roles/roles.ts'
import { AtelierError } from '../errors.ts'
import type { SignedIn } from './sign-in/signed-in.ts'

// Routes for all users give administrators and roles more only by these functions, so that the audit log learns of it.

/** The user who sends the request. */
export type Caller = Pick<SignedIn, 'user' | 'role' | 'roles' | 'right' | 'scopes' | 'usesPower'>

/** Selects work by its owner. Both conditions must hold, and none selects the work of all users. */
export interface Owners {
  readonly user?: string | undefined
  readonly users?: readonly string[] | undefined
}

export interface RoleDeps {
  readonly roles: Pick<Roles, 'heldBy'>
}

const EVERYBODY: Reach = {
  has: async () => true,
  names: async () => undefined,
  keptWork: async () => [],
}

/** Wraps the middleware that authenticates, and adds the caller's roles. A session and its pages have none. */
export function withRoles(deps: RoleDeps, signedIn: Middleware<SignedIn>): Middleware<SignedIn> {
  return (ctx, next) =>
    signedIn(ctx, async () => {
      const { user, role, mayUsePower, onlyReads } = ctx.state
      if (role === 'user' && mayUsePower && !onlyReads)
        ctx.state.roles = await deps.roles.heldBy(user)
      await next()
    })
}

/**
 * Returns the users on whom the caller may use `asking.right`; undefined for none. Without a right, only administrators
 * reach anybody. All rights beyond a user's own work are decided here.
 */
export function reachOf({ role, roles, right, scopes }: Caller): Reach | undefined {
  if (!scopes.includes('admin')) return undefined
  if (role === 'administrator') return EVERYBODY
  return right && roles?.reachOf(right)
}

/** Returns the groups that the caller's roles name for the right of the request; undefined for an administrator, who has all. */
export function groupsInReach({ role, roles, right }: Caller): readonly string[] | undefined {
  if (role === 'administrator') return undefined
  return (right && roles?.groupsFor(right)) ?? []
}

/** Like `reachOf`, but throws FORBIDDEN_SCOPE or ADMINISTRATORS_ONLY, also if the reach does not have `user`. */
export async function requireReach(caller: Caller, user?: string): Promise<Reach> {
  const reach = reachOf(caller) ?? refuse(caller)
  if (user === undefined || (await reach.has(user))) return reach
  // The same answer for a user who does not exist.
  throw new AtelierError('ADMINISTRATORS_ONLY', 'Your role does not cover this user.')
}

/** Throws FORBIDDEN_SCOPE or ADMINISTRATORS_ONLY unless the caller is an administrator with the scope "admin". */
export function requireAdministrator(caller: Caller): void {
  const withoutRight = { ...caller, right: undefined }
  if (reachOf(withoutRight) === undefined) refuse(withoutRight)
  caller.usesPower?.(undefined)
}

function refuse({ scopes, roles, right }: Caller): never {
  requireScope(scopes, 'admin')
  const lacking = right && roles?.names.length ? `Your role lacks the right "${right}".` : undefined
  throw new AtelierError('ADMINISTRATORS_ONLY', lacking)
}

/** Returns the names of the users whom the caller reaches; undefined for everybody. Throws like `requireReach`. */
export async function reachedUsers(caller: Caller): Promise<readonly string[] | undefined> {
  return (await requireReach(caller)).names()
}

/**
 * Returns the users that a request asks about: the caller by default, else `whose`. `*` means the caller and all users
 * whom the caller reaches. Throws like `requireReach`.
 */
export async function requestedUsers(caller: Caller, whose: string = caller.user): Promise<Owners> {
  if (whose === caller.user) return { user: whose }
  const reach = await requireReach(caller, whose === '*' ? undefined : whose)
  caller.usesPower?.(undefined)
  if (whose !== '*') return { user: whose }
  const names = await reach.names()
  return { users: names && [caller.user, ...names] }
}

/** Returns the ids of the sessions and jobs that the caller reaches even if their owners have left a group. */
export async function keptWork(caller: Caller): Promise<readonly string[]> {
  return (await reachOf(caller)?.keptWork()) ?? []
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
export async function amongAll<T extends { readonly id: string; readonly user: string }>(
  caller: Caller,
  find: () => Promise<T | undefined>,
): Promise<T | undefined> {
  const reach = reachOf(caller)
  const found = reach && (await find())
  if (found === undefined || found.user === caller.user) return found
  if (!(await reach?.has(found.user)) && !(await keptWork(caller)).includes(found.id))
    return undefined
  caller.usesPower?.(found.user)
  return found
}

/** True if only a role gives the caller access to this work. Its arguments and logs may contain secrets. */
export function isByRole(caller: Caller, work: { readonly user: string }): boolean {
  return work.user !== caller.user && caller.role !== 'administrator'
}
