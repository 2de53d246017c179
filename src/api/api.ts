import { addAbortListener } from 'node:events'
import Router from '@koa/router'
import type { Context, Middleware } from 'koa'
import { z } from 'zod'
import { requireScope, type Scope } from '../auth/api-token.ts'
import { AtelierError, parseInput } from '../errors.ts'
import { checkLargeBody } from './large-body.ts'
import { allowedMethods } from './middleware.ts'
import { eventStream, type EventStream, type OpenStreams } from './event-stream.ts'
import type {
  AddedOperation,
  OperationResponse,
  Operation,
  RequestOf,
  RequestShape,
  SendEvent,
  SignedInRequestOf,
  StreamOperation,
  TextResponse,
} from './operation.ts'
import { requireReach } from './others.ts'
import type { SignedIn } from './sign-in/signed-in.ts'

/** A stream of events that its operation describes. */
export type StreamOf<O extends StreamOperation> = Omit<EventStream, 'send'> & {
  readonly send: SendEvent<O>
}

/** Sends events to a stream that a request has opened. */
type FollowOf<O extends StreamOperation> = (stream: StreamOf<O>) => void

interface ApiDeps {
  /** Identifies the user; throws NOT_SIGNED_IN. */
  readonly signedIn: Middleware<SignedIn>
  /** Counts the requests of an authenticated user; throws TOO_MANY_REQUESTS. */
  readonly limited: Middleware<SignedIn>
  /** Uploads count apart, so that many files leave the requests of the pages alone. */
  readonly limitedUploads: Middleware<SignedIn>
  /** Records what an administrator does with this operation. */
  readonly audited: (operation: RequestShape) => Middleware<SignedIn>
  /** Throws TERMS_NOT_ACCEPTED unless the user has accepted the terms of use. */
  readonly requireTerms: (user: string) => Promise<void>
  readonly openStreams: OpenStreams
  /** Aborted when the node stops, so that open streams do not delay the shutdown. */
  readonly stopping: AbortSignal
  /**
   * Forwards a request to another node if this node has lost its database or Launcher. Must run
   * before the body is read.
   */
  readonly atFallbackNode: Middleware
  readonly readBody: Middleware
  /** Forwards a request to the node that holds the session `id` of the path. */
  readonly atHolder: Middleware<SignedIn>
  /** Forwards a request to the node that has the output of the job `id` of the path. */
  readonly atJobsNode: Middleware<SignedIn>
}

/**
 * The operations below /api/v1. One description of each operation validates its requests, types its
 * handler and documents it.
 */
export class Api {
  readonly #deps: ApiDeps
  readonly #operations: AddedOperation[] = []
  readonly #router = new Router<SignedIn>({ prefix: '/api/v1' })

  constructor(deps: ApiDeps) {
    this.#deps = deps
  }

  /** The operations added so far. */
  get operations(): readonly AddedOperation[] {
    return this.#operations
  }

  /** Adds an operation that requires this scope; requests without the scope get FORBIDDEN_SCOPE. */
  add<const O extends Operation, const A extends OperationResponse<NoInfer<O>>>(
    scope: Scope,
    operation: O,
    handler: (request: SignedInRequestOf<O>) => A | Promise<A>,
  ): void {
    this.#register(scope, operation, async (ctx) =>
      answer(ctx, await handler({ ...requestOf(operation, ctx), ...known(ctx.state) })),
    )
  }

  /** Adds an operation that requires no sign-in. */
  addOpen<const O extends Operation, const A extends OperationResponse<NoInfer<O>>>(
    operation: O,
    handler: (request: RequestOf<O>) => A | Promise<A>,
  ): void {
    this.#register(null, operation, async (ctx) =>
      answer(ctx, await handler(requestOf(operation, ctx))),
    )
  }

  /**
   * Adds an event stream. The handler checks the request and returns the function that sends the
   * events.
   */
  addStream<const O extends StreamOperation>(
    scope: Scope,
    operation: O,
    handler: (request: SignedInRequestOf<O>) => FollowOf<O> | Promise<FollowOf<O>>,
  ): void {
    this.#register(scope, operation, async (ctx) => {
      const { user } = ctx.state
      const follow = await handler({ ...requestOf(operation, ctx), ...known(ctx.state) })
      const stream = eventStream(ctx)
      this.#deps.openStreams.opened(user, stream)
      // Runs even if the node is already stopping: a client that lost its stream reconnects on the
      // same connection.
      const stopped = addAbortListener(this.#deps.stopping, () => stream.end())
      stream.signal.addEventListener('abort', () => stopped[Symbol.dispose]())
      follow({
        ...stream,
        send: (event, data, id) => stream.send(data, event === 'message' ? undefined : event, id),
      })
    })
  }

  /** Middleware for all added operations. An unsupported method gets 405 with an Allow header. */
  middleware(): readonly Middleware[] {
    // Each route fills the state itself, so it needs none from the app.
    return [this.#router.routes() as unknown as Middleware, allowedMethods()]
  }

  #register(
    scope: Scope | null,
    operation: Operation | StreamOperation,
    handle: Middleware<SignedIn>,
  ): void {
    this.#operations.push({ ...operation, scope })
    const path = operation.path.replaceAll(/\{(\w+)\}/g, ':$1')
    const { signedIn, atHolder, atJobsNode, atFallbackNode } = this.#deps
    const limited = operation.upload === undefined ? this.#deps.limited : this.#deps.limitedUploads
    const readBody = operation.readBody ?? this.#deps.readBody
    // Signing in and out needs neither database nor Launcher, and must take effect on the node that
    // gets the request.
    const beforeBody = scope === null ? [readBody] : [atFallbackNode, readBody]
    // Nodes forward small bodies only, so a client repeats an upload that this node cannot store.
    const first = operation.upload === undefined && !operation.atHolder ? beforeBody : []
    const before =
      scope === null
        ? []
        : [signedIn, limited, allowed(scope, operation), this.#deps.audited(operation)]
    if (operation.administrators) before.push(administratorsOnly)
    if (operation.ownPagesOnly) before.push(ownPagesOnly)
    if (operation.needsTerms) before.push(withTerms(this.#deps))
    if (operation.atHolder)
      before.push(operation.atHolder === 'job' ? atJobsNode : atHolder, readBody)
    if (operation.forward) first.unshift(operation.forward)
    this.#router.register(path, [operation.method], [...first, ...before, handle])
  }
}

function allowed(
  scope: Scope,
  { right, fromSessions, fromJobs, forReaders }: RequestShape,
): Middleware<SignedIn> {
  return async (ctx, next) => {
    const { session, job, scopes, onlyReads } = ctx.state
    if (onlyReads && !forReaders) throw new AtelierError('ONLY_READING')
    const isExempt = (fromSessions && session !== null) || (fromJobs && job !== undefined)
    if (!isExempt) requireScope(scopes, scope)
    ctx.state.right = right
    await next()
  }
}

function withTerms({ requireTerms }: ApiDeps): Middleware<SignedIn> {
  return async ({ state }, next) => {
    if (state.origin?.means === 'browser') await requireTerms(state.user)
    await next()
  }
}

const administratorsOnly: Middleware<SignedIn> = async (ctx, next) => {
  await requireReach(ctx.state, ctx.params?.['user'])
  await next()
}

const ownPagesOnly: Middleware<SignedIn> = async (ctx, next) => {
  if (!ctx.state.mayUsePower) throw new AtelierError('OWN_PAGES_ONLY')
  await next()
}

function known({ token: _token, ...state }: SignedIn): SignedIn {
  return state
}

function requestOf<O extends RequestShape>(operation: O, ctx: Context<SignedIn>): RequestOf<O> {
  const { params, query, headers, body } = operation
  return {
    params: params && parseInput(z.object(params), ctx.params),
    query: query && parseInput(z.object(query), ctx.query),
    headers: headers && parseInput(z.object(headers), ctx.headers),
    body: body && parseBody(ctx, body),
    ctx,
    // Each field has the type of its schema, but the compiler cannot infer that for optional
    // schemas.
  } as unknown as RequestOf<O>
}

function answer(
  ctx: Context,
  {
    status,
    headers,
    body,
    text,
  }: {
    status: number
    headers?: Readonly<Record<string, string>>
    body?: unknown
    text?: TextResponse
  },
): void {
  ctx.status = status
  if (headers) ctx.set({ ...headers })
  if (body !== undefined) ctx.body = body
  if (text !== undefined) {
    ctx.type = text.type
    ctx.body = text.content
  }
}

/**
 * Validates the JSON body of a request. Throws BAD_REQUEST with the invalid fields and what is
 * expected.
 */
function parseBody<T>(ctx: Context, schema: z.ZodType<T>): T {
  const { body, rawBody } = ctx.request
  if (rawBody === undefined && isOptional(schema) && !sendsBody(ctx))
    return parseInput(schema, undefined)
  if (rawBody === undefined) {
    throw new AtelierError(
      'BAD_REQUEST',
      'Send a JSON body with the header Content-Type: application/json.',
    )
  }
  checkLargeBody(schema, body)
  return parseInput(schema, body)
}

/** True if the schema accepts a missing body. */
export function isOptional(schema: z.ZodType): boolean {
  return schema.safeParse(undefined).success
}

function sendsBody({ req: { headers } }: Context): boolean {
  const { 'content-length': length, 'transfer-encoding': encoding } = headers
  return encoding !== undefined || (length !== undefined && length !== '0')
}
