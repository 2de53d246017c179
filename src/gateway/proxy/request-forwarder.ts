import Fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from 'fastify'
import { type IncomingMessage, METHODS, type Server, type ServerResponse } from 'node:http'
import { AtelierError, systemCode } from '../../errors.ts'
import type { Client } from '../../nodes/peers/sealed-hops.ts'
import { hasBody, markForwarded } from '../http-server.ts'
import { redirectResponse, sendResponse } from './error-responses.ts'
import { abortIfUnreachable, Exchange, repeatableBody } from './exchange.ts'
import type { Failures } from './failures.ts'
import {
  type Destination,
  parseRoute,
  resolveTarget,
  type RouteDeps,
  type SessionRoute,
} from './route.ts'
import { AttemptError, type WaitTimes, withRetries } from '../../nodes/peers/known-peers.ts'
import { passes, type Target } from './target.ts'
import { addressWithoutPass, addressWithPass, checkLink } from './view-redirects.ts'
import { BriefSet } from '../../system/brief-set.ts'

/**
 * Methods that neither browsers nor IDEs need: CONNECT opens tunnels, and TRACE returns all headers
 * including cookies.
 */
const REFUSED_METHODS = new Set(['CONNECT', 'TRACE'])

interface RequestForwarderDeps extends RouteDeps {
  readonly server: Server
  readonly clientOf: (request: IncomingMessage) => Client
  readonly failures: Failures
  readonly waitTimes: WaitTimes
}

/**
 * Forwards requests through Fastify and then directly from undici's dispatcher to the response.
 * @fastify/http-proxy would parse URL, headers and retries again, which costs a third of the CPU
 * time of a small request (bench/reasons.md).
 */
export class RequestForwarder {
  readonly #deps: RequestForwarderDeps
  /** Responses from other nodes that are not complete, with the id of their session. */
  readonly #open = new BriefSet<{ id: string; response: ServerResponse; exchange: Exchange }>()
  #app: FastifyInstance | undefined
  #handler: ((request: IncomingMessage, response: ServerResponse) => void) | undefined

  constructor(deps: RequestForwarderDeps) {
    this.#deps = deps
  }

  /** Builds the Fastify application, which never listens itself. */
  async start(): Promise<void> {
    const app: FastifyInstance = Fastify({
      serverFactory: (handler) => {
        this.#handler = handler
        return this.#deps.server
      },
      exposeHeadRoutes: false,
      frameworkErrors: (_error, request, reply) => {
        this.#fail(request, reply, new AtelierError('BAD_REQUEST'))
      },
    })
    const methods = METHODS.filter((method) => !REFUSED_METHODS.has(method))
    for (const method of methods) {
      // The dispatcher reads the body; Fastify would reject some content types and drop the body of
      // a GET request.
      app.addHttpMethod(method, { hasBody: false, overrideExisting: true })
    }
    app.setErrorHandler((error, request, reply) => this.#fail(request, reply, error))
    app.setNotFoundHandler((request, reply) => {
      this.#fail(request, reply, refusal(request.raw.url))
    })
    app.route({
      method: methods,
      url: '/s/*',
      handler: (request, reply) => {
        reply.hijack()
        void this.#forward(request.raw, reply.raw)
      },
    })
    await app.ready()
    this.#app = app
  }

  /** Handles a request. Call `start` first. */
  handle(request: IncomingMessage, response: ServerResponse): void {
    this.#handler?.(request, response)
  }

  /**
   * Aborts the requests to other nodes for a session that has ended, or whose owner has lost
   * access.
   */
  close(sessionId: string): void {
    for (const { id, response } of this.#open.values()) if (id === sessionId) response.destroy()
  }

  /** Aborts the requests that pass through a node to which this one cannot connect. */
  closeNode(node: string): void {
    for (const { response, exchange } of this.#open.values()) {
      if (!passes(exchange.target, node)) continue
      // The request may have reached the IDE, so use the error that prevents retries.
      if (exchange.isEnded) response.destroy()
      else exchange.giveUp(new AtelierError('IDE_UNREACHABLE'))
    }
  }

  /** Closes the application, but not the server. */
  async stop(): Promise<void> {
    await this.#app?.close()
  }

  async #forward(request: IncomingMessage, response: ServerResponse): Promise<void> {
    let target: Target | undefined
    let route: SessionRoute | undefined
    try {
      const parsed = parseRoute(request.url ?? '')
      if (parsed.kind === 'redirect') {
        sendResponse(request, response, redirectResponse(308, parsed.location))
        return
      }
      route = parsed
      const destination = await resolveTarget(request, 'request', route, this.#deps)
      target = destination.target
      const leave = destination.admission.follow(() => response.destroy())
      response.on('close', leave)
      if (target.peer !== undefined) {
        await this.#forwardToNode(request, response, route, destination)
        return
      }
      const { pages } = this.#deps.facts.ides.get(destination.session.ide)
      checkLink(request, route, pages)
      const location = addressWithPass(request, route, destination, pages)
      if (location !== undefined) {
        sendResponse(request, response, redirectResponse(302, location))
        return
      }
      const cookie = await destination.admission.renewal()
      const send = (isFirst: boolean): void => {
        const onFailed = (error: AtelierError): void => {
          if (isFirst && isDropped(request, error)) send(false)
          else this.#deps.failures.send(request, response, error, destination.target)
        }
        this.#exchange(request, response, destination, onFailed, { cookie }).start()
      }
      send(true)
    } catch (error) {
      const location = route && addressWithoutPass(request, route, error)
      if (location === undefined) this.#deps.failures.send(request, response, error, target)
      else sendResponse(request, response, redirectResponse(302, location))
    }
  }

  /**
   * Forwards a request to the node that holds its session. Resolves when the response was sent or
   * the browser has disconnected.
   */
  async #forwardToNode(
    request: IncomingMessage,
    response: ServerResponse,
    route: SessionRoute,
    first: Destination,
  ): Promise<void> {
    const { peers, failures, waitTimes } = this.#deps
    let destination = first
    markForwarded(response)
    try {
      const body = await repeatableBody(request)
      const send = async (attempt: number): Promise<void> => {
        if (response.destroyed) throw new AtelierError('CLIENT_GONE')
        if (attempt > 1) {
          destination = await resolveTarget(request, 'request', route, this.#deps)
        }
        await this.#send(request, response, destination, body)
      }
      await withRetries(send, {
        sessionId: route.id,
        isSafe: request.method === 'GET' || request.method === 'HEAD',
        isRepeatable: body !== undefined || !hasBody(request),
        peers,
        times: waitTimes,
      })
    } catch (error) {
      failures.send(request, response, error, destination.target)
    }
  }

  /** Sends a request once. Throws an AttemptError if another node does not respond. */
  #send(
    request: IncomingMessage,
    response: ServerResponse,
    destination: Destination,
    body: Buffer | undefined,
  ): Promise<void> {
    return new Promise((resolve, reject) => {
      const onFailed = (error: AtelierError): void => {
        response.off('close', onClosed)
        // Remove it before a retry: an event that causes the retry, such as a moved session, may
        // close the connections to the old node.
        leave()
        stopChecks()
        reject(attemptError(error, exchange))
      }
      const exchange = this.#exchange(request, response, destination, onFailed, { body })
      const stopChecks = abortIfUnreachable(exchange)
      const onClosed = (): void => {
        leave()
        stopChecks()
        resolve()
      }
      const leave = this.#open.add({ id: destination.session.id, response, exchange })
      response.once('close', onClosed)
      exchange.start()
    })
  }

  #exchange(
    request: IncomingMessage,
    response: ServerResponse,
    { session, target, path, rest, signs, used, sandbox }: Destination,
    onFailed: (error: AtelierError) => void,
    more: { readonly body?: Buffer | undefined; readonly cookie?: string | undefined },
  ): Exchange {
    const { method = 'GET', headers } = request
    const isUse = sandbox?.part === undefined && signs.isUse({ method, path: rest, headers })
    return new Exchange({
      request,
      response,
      target,
      path,
      headers: target.requestHeaders(request, this.#deps.clientOf(request), session.id),
      body: more.body,
      cookie: more.cookie,
      sandbox,
      onUsed: () => isUse && used(),
      onFailed,
    })
  }

  #fail({ raw }: FastifyRequest, reply: FastifyReply, error: unknown): void {
    reply.hijack()
    this.#deps.failures.send(raw, reply.raw, error)
  }
}

/** An IDE or app may close a kept connection just as a request arrives. Like a browser, the node then repeats a safe request. */
function isDropped(request: IncomingMessage, { cause }: AtelierError): boolean {
  const isSafe = (request.method === 'GET' || request.method === 'HEAD') && !hasBody(request)
  const isClosed = ['UND_ERR_SOCKET', 'ECONNRESET', 'EPIPE'].includes(systemCode(cause) ?? '')
  return isSafe && isClosed
}

/** Returns the error of an attempt. Only requests to another node are retried. */
function attemptError(error: AtelierError, { target, isSent }: Exchange): Error {
  if (target.peer === undefined || error.code === 'CLIENT_GONE') return error
  const unsent = new AtelierError('NODE_UNREACHABLE', undefined, { cause: error.cause })
  return new AttemptError(isSent ? error : unsent, target.peer)
}

/** Returns why no handler matches: the URL or the method is invalid. */
function refusal(url = ''): unknown {
  try {
    parseRoute(url)
  } catch (error) {
    return error
  }
  return new AtelierError('METHOD_NOT_ALLOWED')
}
