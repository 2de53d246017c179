import type { IncomingMessage } from 'node:http'
import type { Context, Middleware } from 'koa'
import type { Audit, AuditEvent, Detail, Origin } from '../../audit/audit-event.ts'
import { Repeats } from '../../audit/repeats.ts'
import { readBearer, readSessionBearer, tokenFingerprint } from '../../auth/bearer.ts'
import { OPERATOR } from '../../auth/users/operator.ts'
import { asAtelierError } from '../../errors.ts'
import type { RequestShape } from '../operation.ts'
import { isByToken, type SignedIn } from '../sign-in/signed-in.ts'

/** The names of fields whose values stay out of the audit log. */
const SECRET = /token|secret|password|key|code|webhook|base64/i

export interface AuditedDeps {
  readonly audit: Audit
  readonly clientOf: (request: IncomingMessage) => { readonly address: string }
}

/** Records an event with the origin of the request. */
export function recordRequest(deps: AuditedDeps, ctx: Context<SignedIn>, event: AuditEvent): void {
  const { actor, address, ...means } = originOf(deps, ctx)
  deps.audit.record({ actor, address, ...event, details: { ...event.details, ...means } })
}

function originOf({ clientOf }: AuditedDeps, ctx: Context<SignedIn>): Omit<Origin, 'access'> {
  const { user, session, job, token, isByOperator } = ctx.state
  const client = { actor: isByOperator ? OPERATOR : user, address: clientOf(ctx.req).address }
  if (session !== null) return { ...client, means: 'session', bySession: session }
  if (job !== undefined) return { ...client, means: 'job', byJob: job }
  if (token?.id !== undefined) return { ...client, means: 'token', byToken: token.id }
  return { ...client, means: 'browser' }
}

/**
 * Returns the middleware that records what administrators do, for every operation: changes by
 * operations for administrators, and each use of their power over other users' work (`others.ts`).
 * It also gives each request its `origin` and `record`.
 */
export function auditedRequests(
  deps: AuditedDeps,
): (operation: RequestShape) => Middleware<SignedIn> {
  // Pages read the same job again and again.
  const reads = new Repeats()
  return (operation) => async (ctx, next) => {
    const isRead = operation.method === 'get'
    const isListed = operation.administrators && (!isRead || operation.audited)
    let power: { readonly owner: string | undefined } | undefined
    ctx.state.origin = { ...originOf(deps, ctx), access: ctx.state.access }
    ctx.state.record = (event) => recordRequest(deps, ctx, event)
    ctx.state.usesPower = (owner) => (power = { owner })
    const record = (action: AuditEvent['action'], result: string | number) => {
      const user = power?.owner ?? ctx.params?.['user']
      recordRequest(deps, ctx, { action, user, details: detailsOf(operation, ctx, result) })
    }
    try {
      await next()
    } catch (error) {
      const { code } = asAtelierError(error)
      if (!isRead && code === 'ADMINISTRATORS_ONLY') record('admin.refused', code)
      else if (!isRead && (isListed || power)) record('admin.request', code)
      throw error
    }
    // The node to which the request was forwarded records it.
    if (ctx.respond === false) return
    const isOnOthers = isRead
      ? power?.owner !== undefined &&
        reads.isNew(JSON.stringify([ctx.state.user, operation.id, ctx.params]))
      : power !== undefined
    if (isListed || isOnOthers) record('admin.request', ctx.status)
  }
}

/** Wraps the middleware that authenticates, and records the tokens that it refuses. */
export function auditedTokens(
  { audit, clientOf }: AuditedDeps,
  signedIn: Middleware<SignedIn>,
): Middleware<SignedIn> {
  const refusals = new Repeats()
  return async (ctx, next) => {
    try {
      await signedIn(ctx, next)
    } catch (error) {
      const { code, message: reason } = asAtelierError(error)
      const isRefusal = code === 'TOKEN_INVALID' || code === 'ACCOUNT_REFUSED'
      // Once the request has a user, the error comes from its route.
      if (!isRefusal || 'user' in (ctx.state as object) || !isByToken(ctx.req)) throw error
      const { authorization } = ctx.req.headers
      // Any other text may be a password, which even a short hash would help to guess.
      const token = readBearer(authorization)
      const fingerprint = token && tokenFingerprint(token)
      const claimedSession = readSessionBearer(authorization)?.id
      const { address } = clientOf(ctx.req)
      if (refusals.isNew(`${address} ${fingerprint} ${claimedSession}`)) {
        const { user, id } = ctx.state.token ?? {}
        audit.record({
          action: 'token.refused',
          user,
          address,
          details: { reason, id, fingerprint, claimedSession },
        })
      }
      throw error
    }
  }
}

function detailsOf(operation: RequestShape, ctx: Context<SignedIn>, result: string | number) {
  const roles = ctx.state.roles?.names ?? []
  const own = { operation: operation.id, result, ...(roles.length > 0 && { roles }) }
  const { params } = ctx
  // Only a request that succeeded has passed its schema, which limits what it can contain.
  if (typeof result === 'string') return { ...plainFields(params), ...own }
  const query = Object.entries(ctx.query).filter(([name]) => name in (operation.query ?? {}))
  const body = operation.body && ctx.request.body
  return {
    ...plainFields(body),
    ...plainFields(Object.fromEntries(query)),
    ...plainFields(params),
    ...own,
  }
}

/** Leaves out nested values, such as the environment of a job. */
function plainFields(fields: unknown): Record<string, Detail> {
  const kept = Object.entries(fields ?? {}).filter(
    ([name, value]) =>
      typeof value === 'boolean' || (typeof value !== 'object' && !SECRET.test(name)),
  )
  return Object.fromEntries(kept) as Record<string, Detail>
}
