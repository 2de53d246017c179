import httpProxy from '@fastify/http-proxy'
import type { FastifyReplyFromHooks } from '@fastify/reply-from'
import Fastify, { type FastifyReply, type FastifyRequest } from 'fastify'
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http'
import type { Readable } from 'node:stream'
import type { Dispatcher, Pool } from 'undici'
import { asAtelierError, AtelierError } from '../../errors.ts'
import { markForwarded } from '../http-server.ts'
import type { Log } from '../../log.ts'
import {
  AttemptError,
  nodeUnreachable,
  type Peers,
  type Purpose,
  WAIT_TIMES,
  type WaitTimes,
  withRetries,
} from '../../nodes/peers/known-peers.ts'
import type { Client, SealedHops } from '../../nodes/peers/sealed-hops.ts'
import type { Held } from '../../sessions/session.ts'
import { Failures } from './failures.ts'
import { parseForwarding, holderOf } from './route.ts'
import { abortIfUnreachable } from './exchange.ts'
import { type PeerTarget, upstreamError } from './target.ts'
import type { PeerTargets } from './targets.ts'

/** No route accepts more JSON than this, so every body can be read first and sent again. */
const BODY_BYTES = 1024 * 1024
/** Stands for the session in the hop header of a request that concerns none. */
const NO_SESSION = '-'

/**
 * The key under which the connections for a request, and the signal that aborts it, travel with its
 * headers, because the plugin has no option for them. Undici ignores such a key.
 */
const CONNECTION = Symbol('connection')

interface ApiForwarderDeps {
  /** The name of this node. */
  readonly node: string
  readonly peers: Peers
  readonly peerTargets: PeerTargets
  readonly hops: SealedHops
  readonly clientOf: (request: IncomingMessage) => Client
  readonly log: Log
  readonly waitTimes?: WaitTimes
}

/** A request that another node must answer. */
interface Forwarding {
  /** The id of its session or job. */
  readonly id: string
  readonly purpose: Purpose
  /** Determines the node again before each attempt. Throws the error to report. */
  readonly resolve: () => PeerTarget
  target: PeerTarget
}

/** Forwards API requests that only another node can answer, through @fastify/http-proxy. */
export class ApiForwarder {
  readonly #deps: ApiForwarderDeps
  readonly #failures: Failures
  readonly #forwardings = new WeakMap<object, Forwarding>()
  readonly #app = Fastify({
    frameworkErrors: (error, request, reply) => this.#fail(request, reply, error),
  })

  constructor(deps: ApiForwarderDeps) {
    this.#deps = deps
    this.#failures = new Failures(deps)
  }

  /** Prepares to forward requests; does not listen. */
  async start(): Promise<void> {
    const app = this.#app
    app.removeAllContentTypeParsers()
    const options = { parseAs: 'buffer', bodyLimit: BODY_BYTES } as const
    app.addContentTypeParser('*', options, (_request, body, done) => done(null, body))
    app.setErrorHandler((error, request, reply) => this.#fail(request, reply, error))
    await app.register(httpProxy, {
      upstream: '',
      // The plugin's types come from another version of undici.
      undici: { request: sendOnPool as never },
      proxyPayloads: false,
      replyOptions: {
        getUpstream: ({ raw }) => this.#forwardingOf(raw).target.peer.url,
        // The headers are copied only from the response that the browser gets.
        rewriteHeaders: () => ({}),
        // The plugin would repeat requests after any response with status 503.
        retryDelay: () => null,
      },
      handler: (request, reply, path, hooks) => this.#forward(request, reply, path, hooks),
    })
    await app.ready()
  }

  /**
   * Forwards a request to the node that holds a session or the output of a job. Returns false if
   * this node holds it. `heldOf` returns the current state, or throws. Throws HOP_REFUSED,
   * SESSION_MOVED, SESSION_LOST and NODE_UNREACHABLE; later errors are sent as responses.
   */
  toHolder(request: IncomingMessage, response: ServerResponse, heldOf: () => Held): boolean {
    const held = heldOf()
    const target = this.#holderOf(request, response, held)
    if (target === undefined) return false
    const resolve = (): PeerTarget => {
      const next = this.#holderOf(request, response, heldOf())
      // The session has moved to this node, but the local handler can no longer run.
      if (next === undefined) throw new AtelierError('SESSION_MOVED')
      return next
    }
    const purpose = held.isJob ? 'job output' : 'session'
    this.#start(request, response, { id: held.id, purpose, resolve, target })
    return true
  }

  /**
   * Forwards a request to the node that `nodeOf` names. Throws NODE_UNREACHABLE; later errors are
   * sent as responses.
   */
  toNode(request: IncomingMessage, response: ServerResponse, nodeOf: () => string): void {
    const { peers, peerTargets } = this.#deps
    const resolve = (): PeerTarget => {
      const name = nodeOf()
      const peer = peers.get(name)
      if (peer === undefined || peer.failed) {
        throw nodeUnreachable(name, peer?.since, undefined, 'api')
      }
      return peerTargets.of(peer)
    }
    this.#start(request, response, { id: NO_SESSION, purpose: 'api', resolve, target: resolve() })
  }

  /** Closes the application. */
  async stop(): Promise<void> {
    await this.#app.close()
  }

  #start(request: IncomingMessage, response: ServerResponse, forwarding: Forwarding): void {
    this.#forwardings.set(request, forwarding)
    markForwarded(response)
    this.#app.routing(request, response)
  }

  #holderOf(
    request: IncomingMessage,
    response: ServerResponse,
    held: Held,
  ): PeerTarget | undefined {
    const { node, peers, peerTargets, hops } = this.#deps
    try {
      const peer = holderOf(held, { node, ...parseForwarding(request, held.id, hops), peers })
      return peer && peerTargets.of(peer)
    } catch (error) {
      this.#failures.mark(request, response, asAtelierError(error).code)
      throw error
    }
  }

  async #forward(
    { raw, body }: FastifyRequest,
    reply: FastifyReply,
    path: string,
    hooks: FastifyReplyFromHooks,
  ): Promise<FastifyReply> {
    const forwarding = this.#forwardingOf(raw)
    const { peers, clientOf, waitTimes } = this.#deps
    const sent = Buffer.isBuffer(body) && { body, contentType: 'application/octet-stream' }
    const send = async (attempt: number): Promise<void> => {
      if (reply.raw.destroyed) throw new AtelierError('CLIENT_GONE')
      if (attempt > 1) forwarding.target = forwarding.resolve()
      const { target, id } = forwarding
      const headers = target.requestHeaders(raw, clientOf(raw), id)
      await this.#send(reply, target, path, { ...hooks, ...sent }, headers)
    }
    try {
      // The plugin would normalize the path, but the hop header is valid only for the original one.
      if (new URL(path, 'http://node').pathname !== path) throw new AtelierError('BAD_REQUEST')
      await withRetries(send, {
        sessionId: forwarding.id,
        isSafe: raw.method === 'GET' || raw.method === 'HEAD',
        isRepeatable: true,
        peers,
        times: waitTimes ?? WAIT_TIMES,
        purpose: forwarding.purpose,
      })
    } catch (error) {
      reply.hijack()
      this.#failures.send(raw, reply.raw, error, forwarding.target)
    }
    return reply
  }

  /** Sends a request once. Resolves when the response has begun or the client has disconnected. */
  async #send(
    reply: FastifyReply,
    target: PeerTarget,
    path: string,
    hooks: FastifyReplyFromHooks,
    headers: Readonly<Record<string, string>>,
  ): Promise<void> {
    const response = reply.raw
    const abort = new AbortController()
    let stop = (): void => undefined
    try {
      await new Promise<void>((resolve, reject) => {
        const giveUp = (error: AtelierError): void => {
          reject(new AttemptError(error, target.peer))
          abort.abort(error)
        }
        const onClosed = (): void => {
          resolve()
          abort.abort(new AtelierError('CLIENT_GONE'))
        }
        const stopChecks = abortIfUnreachable({ target, giveUp, isEnded: false })
        stop = () => {
          stopChecks()
          response.off('close', onClosed)
        }
        response.once('close', onClosed)
        reply.from(path, {
          ...hooks,
          // The plugin asks for the node only once, before the first attempt.
          getUpstream: () => target.peer.url,
          rewriteRequestHeaders: () => ({
            ...headers,
            [CONNECTION]: { pool: target.pool, signal: abort.signal },
          }),
          onResponse: (_request, _reply, answer) => {
            // The types of the plugin lack the headers.
            const { statusCode, headers: received, stream } = answer as unknown as NodeResponse
            const refusal = target.refusalOf?.(statusCode, received)
            if (refusal !== undefined) giveUp(refusal)
            if (abort.signal.aborted) {
              stream.destroy()
              return
            }
            target.reachable = true
            reply.headers(target.responseHeaders(received, undefined)).send(stream)
            resolve()
          },
          onError: (_reply, { error }) => giveUp(upstreamError(error.cause ?? error)),
        })
      })
    } finally {
      stop()
    }
  }

  #forwardingOf(request: object): Forwarding {
    const forwarding = this.#forwardings.get(request)
    if (forwarding === undefined) throw new AtelierError('INTERNAL')
    return forwarding
  }

  /** Responds to a request that Fastify or the plugin has rejected. */
  #fail({ raw }: FastifyRequest, reply: FastifyReply, error: unknown): void {
    reply.hijack()
    const status = error instanceof Error && 'statusCode' in error ? error.statusCode : undefined
    const code = status === 413 ? 'REQUEST_TOO_LARGE' : 'BAD_REQUEST'
    const isRejected = typeof status === 'number' && status < 500
    const reason = isRejected ? new AtelierError(code, undefined, { cause: error }) : error
    this.#failures.send(raw, reply.raw, reason)
  }
}

interface NodeResponse {
  readonly statusCode: number
  readonly headers: IncomingHttpHeaders
  readonly stream: Readable
}

/** Sends a request of the plugin on the connections to its node. */
function sendOnPool(
  options: Dispatcher.RequestOptions,
  callback: (error: Error | null, data: Dispatcher.ResponseData) => void,
): void {
  const { [CONNECTION]: connection } = options.headers as {
    [CONNECTION]?: { readonly pool: Pool; readonly signal: AbortSignal }
  }
  if (connection === undefined) throw new AtelierError('INTERNAL')
  connection.pool.request({ ...options, signal: connection.signal }, callback)
}
