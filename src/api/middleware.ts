import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Context, Middleware } from 'koa'
import { comesFromUs } from '../auth/clients.ts'
import type { SignIns } from '../auth/sign-ins.ts'
import { asAtelierError, AtelierError, type ErrorCode } from '../errors.ts'
import { requireOutputFile, requireOutputNode } from '../jobs/output/lost-output.ts'
import type { WorkbenchJob } from '../jobs/workbench-job.ts'
import type { Log } from '../log.ts'
import type { FallbackNode } from '../nodes/peers/peer-client.ts'
import type { Held } from '../sessions/session.ts'
import type { Sessions } from '../sessions/sessions.ts'
import { isByToken, type SignedIn } from './sign-in/signed-in.ts'

/**
 * Converts every thrown error to `{error: {code, message}}`. Errors that are not in `ERRORS` are
 * logged and answered as INTERNAL.
 */
export function errorMiddleware(log: Log): Middleware {
  return async (ctx, next) => {
    try {
      await next()
      // Another handler sends the response.
      if (ctx.respond === false) return
      if (ctx.status === 404 && ctx.body === undefined) throw new AtelierError('NOT_FOUND')
    } catch (thrown) {
      const error = asAtelierError(fromKoa(thrown))
      if (error.code === 'INTERNAL') {
        log.error({ err: error.cause, method: ctx.method, route: ctx.routerPath }, 'request failed')
      }
      ctx.status = error.status
      ctx.set('Cache-Control', 'no-store')
      if (error.status === 503) ctx.set('Retry-After', '2')
      ctx.body = error.toJSON()
    }
  }
}

/**
 * Rethrows an error from reading the body. Decompression errors have no status, so they become
 * BAD_REQUEST.
 */
export function unreadableBody(error: Error): never {
  if ('status' in error) throw error
  const message = 'The body does not match its Content-Encoding.'
  throw new AtelierError('BAD_REQUEST', message, { cause: error })
}

// Koa's own parts throw http-errors, whose text may quote the request. Ours says what is expected.
function fromKoa(thrown: unknown): unknown {
  if (thrown instanceof AtelierError || !(thrown instanceof Error)) return thrown
  const status = 'status' in thrown ? thrown.status : undefined
  if (status === 413) return new AtelierError('REQUEST_TOO_LARGE', undefined, { cause: thrown })
  if (status === 404) return new AtelierError('NOT_FOUND', undefined, { cause: thrown })
  if (typeof status === 'number' && status >= 400 && status < 500) {
    // Only the body parser sets `body` on an error; other errors concern the path.
    const message = 'body' in thrown ? 'The body must be JSON.' : undefined
    return new AtelierError('BAD_REQUEST', message, { cause: thrown })
  }
  return thrown
}

/**
 * Accepts requests only from our own pages and from programs that are not browsers. Throws
 * FOREIGN_ORIGIN.
 */
export function ownOrigin(): Middleware {
  return async (ctx, next) => {
    if (!comesFromUs(ctx.req, 'request')) throw new AtelierError('FOREIGN_ORIGIN')
    await next()
  }
}

/**
 * Throws METHOD_NOT_ALLOWED with an Allow header if the path matches but the method does not; add
 * it after a router's routes.
 */
export function allowedMethods(): Middleware {
  return async (ctx, next) => {
    const matched = ctx.matched ?? []
    const methods = new Set(matched.flatMap((layer) => layer.methods))
    if (methods.size === 0 || methods.has(ctx.method)) return next()
    ctx.set('Allow', [...methods].join(', '))
    throw new AtelierError('METHOD_NOT_ALLOWED')
  }
}

export interface FallbackDeps {
  readonly fallbackNode: Pick<FallbackNode, 'name' | 'find'>
  readonly apiForwarder: Pick<ApiForwarder, 'toNode'>
  readonly signIns: Pick<SignIns, 'visitor' | 'follow'>
  /** True for a request that another node has sealed. */
  readonly isFromPeer: (request: IncomingMessage) => boolean
}

/** Services that this node can lose while another node still has them. */
const LACKS: readonly ErrorCode[] = ['DATABASE_UNAVAILABLE', 'LAUNCHER_UNAVAILABLE']

/**
 * Forwards requests to the fallback node, if there is one. Must run before the body is read. A
 * request that changes nothing is also forwarded after it has failed here. Requests from other
 * nodes are always answered here.
 */
export function atFallbackNode(deps: FallbackDeps): Middleware {
  const { fallbackNode, isFromPeer, signIns } = deps
  return async (ctx, next) => {
    if (isFromPeer(ctx.req)) return next()
    if (
      fallbackNode.name !== undefined &&
      (await isSignedInHere(ctx, signIns)) &&
      forward(ctx, deps)
    ) {
      return
    }
    try {
      await next()
    } catch (error) {
      const isLack = error instanceof AtelierError && LACKS.includes(error.code)
      if (!isLack || ctx.method !== 'GET') throw error
      await fallbackNode.find()
      if (!forward(ctx, deps)) throw error
    }
  }
}

/**
 * False if the cookie is not valid on this node: the other node may not yet know about a sign-out
 * here.
 */
async function isSignedInHere(ctx: Context, signIns: FallbackDeps['signIns']): Promise<boolean> {
  if (isByToken(ctx.req)) return true
  const visitor = await signIns.visitor(ctx.req)
  if (visitor === undefined) return false
  ctx.res.once(
    'close',
    signIns.follow(visitor, () => ctx.res.destroy()),
  )
  return true
}

/** Forwards the request. Returns false if there is no fallback node. */
function forward(ctx: Context, { fallbackNode, apiForwarder }: FallbackDeps): boolean {
  const { name } = fallbackNode
  if (name === undefined) return false
  // The fallback node may change while the request waits.
  apiForwarder.toNode(ctx.req, ctx.res, () => fallbackNode.name ?? name)
  ctx.respond = false
  return true
}

/** Forwards API requests that another node must answer, and responds with the result. */
export interface ApiForwarder {
  /**
   * Forwards a request to the node that holds the session or job output. Returns false if this node
   * holds it. `heldOf` returns the current state, or throws. Throws SESSION_MOVED, SESSION_LOST and
   * NODE_UNREACHABLE.
   */
  toHolder(request: IncomingMessage, response: ServerResponse, heldOf: () => Held): boolean
  /** Forwards a request to the node that `nodeOf` names. Throws NODE_UNREACHABLE. */
  toNode(request: IncomingMessage, response: ServerResponse, nodeOf: () => string): void
}

export interface HolderDeps {
  readonly sessions: Pick<Sessions, 'findSession' | 'getSession'>
  readonly apiForwarder: Pick<ApiForwarder, 'toHolder'>
}

export interface JobHolderDeps extends Pick<HolderDeps, 'apiForwarder'> {
  /** Returns a job to its owner or an administrator. Throws JOB_NOT_FOUND. */
  readonly jobFor: (caller: SignedIn, id: string) => Promise<WorkbenchJob>
  /** True if every node can read the files of all jobs. */
  readonly jobsShared: boolean
  /** The directory with the output of jobs. */
  readonly outputRoot: string
  /** False for a node that was removed or forgotten. */
  readonly isMember: (node: string) => boolean
}

/**
 * Rejects requests that falsely claim to come from another node: `isFromPeer` throws HOP_REFUSED for
 * them.
 */
export function genuineHops({
  isFromPeer,
}: {
  readonly isFromPeer: (request: IncomingMessage) => boolean
}): Middleware {
  return async (ctx, next) => {
    isFromPeer(ctx.req)
    await next()
  }
}

/**
 * Forwards requests for the session `id` to the node that holds it. Later middleware runs on that
 * node only.
 */
export function atHolder({ sessions, apiForwarder }: HolderDeps): Middleware<SignedIn> {
  return async (ctx, next) => {
    const { id } = ctx.params as { id: string }
    await sessions.findSession(ctx.state.user, id)
    const heldOf = (): Held => sessions.getSession(ctx.state.user, id)
    if (apiForwarder.toHolder(ctx.req, ctx.res, heldOf)) ctx.respond = false
    else await next()
  }
}

/**
 * Forwards requests for the output of job `id` to the node that has the files; later middleware
 * runs there. Throws OUTPUT_REMOVED if the output was deleted or is lost.
 */
export function atJobsNode(deps: JobHolderDeps): Middleware<SignedIn> {
  const { jobFor, jobsShared, outputRoot, isMember, apiForwarder } = deps
  return async (ctx, next) => {
    const { id } = ctx.params as { id: string }
    const job = await jobFor(ctx.state, id)
    if (job.outputRemovedAt !== null) throw new AtelierError('OUTPUT_REMOVED')
    if (!jobsShared) requireOutputNode(job, isMember)
    // The node may respond even if the job is marked as lost.
    const held: Held = { id, node: job.node, state: 'Active', stateAt: job.stateAt, isJob: true }
    if (!jobsShared && apiForwarder.toHolder(ctx.req, ctx.res, () => held)) {
      ctx.respond = false
      return
    }
    await requireOutputFile(job, outputRoot)
    await next()
  }
}
