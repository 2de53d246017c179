import type { IncomingMessage } from 'node:http'
import type { Context, Middleware } from 'koa'
import type { Audit, AuditEvent, Detail, Origin } from '../../audit/audit-event.ts'
import { asAtelierError } from '../../errors.ts'
import type { RequestShape } from '../operation.ts'
import type { SignedIn } from '../sign-in/signed-in.ts'

/** Pages read the same job again and again. That gets one entry in this time. */
const READ_AGAIN_MS = 3_600_000
const READS_MOST = 10_000
/** The names of fields whose values stay out of the audit log. */
const SECRET = /token|secret|password|key|code|webhook/i

/** Dependencies of recording requests. */
export interface AuditedParts {
  readonly audit: Audit
  readonly clientOf: (request: IncomingMessage) => { readonly address: string }
}

/** Records an event with the origin of the request. */
export function recordRequest(parts: AuditedParts, ctx: Context, event: AuditEvent): void {
  const { actor, address, ...means } = originOf(parts, ctx)
  parts.audit.record({ actor, address, ...event, details: { ...event.details, ...means } })
}

function originOf({ clientOf }: AuditedParts, ctx: Context): Origin {
  const { user, session, token } = ctx.state as SignedIn
  const client = { actor: user, address: clientOf(ctx.req).address }
  if (session !== null) return { ...client, means: 'session', bySession: session }
  if (token?.id !== undefined) return { ...client, means: 'token', byToken: token.id }
  return { ...client, means: 'browser' }
}

/**
 * Returns the middleware that records what administrators do, for every operation: changes by
 * operations for administrators, and each use of their power over other users' work (`others.ts`).
 * It also gives each request its `origin`.
 */
export function auditedRequests(
  parts: AuditedParts,
): (operation: RequestShape) => Middleware<SignedIn> {
  const isNewRead = newReads()
  return (operation) => async (ctx, next) => {
    const isRead = operation.method === 'get'
    const isListed = operation.administrators && (!isRead || operation.audited)
    let power: { readonly owner: string | undefined } | undefined
    ctx.state.origin = originOf(parts, ctx)
    ctx.state.usesPower = (owner) => (power = { owner })
    const record = (action: AuditEvent['action'], result: string | number) => {
      const user = power?.owner ?? ctx['params']?.user
      recordRequest(parts, ctx, { action, user, details: detailsOf(operation, ctx, result) })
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
      ? power?.owner !== undefined && isNewRead([ctx.state.user, operation.id, ctx['params']])
      : power !== undefined
    if (isListed || isOnOthers) record('admin.request', ctx.status)
  }
}

/** Returns a function that is true for a read that it has not seen recently. */
function newReads(): (read: readonly unknown[]) => boolean {
  const seen = new Set<string>()
  let since = performance.now()
  return (read) => {
    if (performance.now() - since > READ_AGAIN_MS || seen.size >= READS_MOST) {
      seen.clear()
      since = performance.now()
    }
    const key = JSON.stringify(read)
    return !seen.has(key) && Boolean(seen.add(key))
  }
}

function detailsOf(operation: RequestShape, ctx: Context, result: string | number) {
  const own = { operation: operation.id, result }
  const { params } = ctx as { params?: object }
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
