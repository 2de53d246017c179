import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { Dispatcher } from 'undici'
import { AtelierError, systemCode } from '../../errors.ts'
import { NODE_HINT } from '../../system/node-hint.ts'
import { hasBody } from '../http-server.ts'
import { afterReads } from './after-reads.ts'
import { applySandbox, type Sandbox } from './sandbox.ts'
import { noteSpent } from './spent-buffers.ts'
import { type Target, upstreamError } from './target.ts'

/**
 * Maximum size of a body that is read before its request is forwarded, so that it can be sent
 * again.
 */
const REPEATABLE_BYTES = 64 * 1024
/** Interval of checks whether the node is reachable. The response itself may take any time. */
const CHECK_EVERY_MS = 3000

/** One request and its destination. */
interface ExchangeDeps {
  readonly request: IncomingMessage
  readonly response: ServerResponse
  readonly target: Target
  readonly path: string
  readonly headers: Readonly<Record<string, string>>
  /** The request body, if it was already read. */
  readonly body?: Buffer | undefined
  /** A Set-Cookie header that Atelier adds to the response. */
  readonly cookie?: string | undefined
  readonly sandbox?: Sandbox | undefined
  /** Called when a successful response begins, and when it ends. */
  readonly onUsed: () => unknown
  /**
   * Called if there is no response. If the response has already begun, the browser's connection is
   * closed instead.
   */
  readonly onFailed: (error: AtelierError) => void
}

/**
 * Transfers one request to an IDE or another node and streams the response back, no faster than the
 * browser reads. Aborts the upstream request if the browser disconnects, and closes the browser's
 * connection if the IDE fails.
 */
export class Exchange implements Dispatcher.DispatchHandler {
  readonly #deps: ExchangeDeps
  readonly #onClientGone = (): void => this.#abortIfUnfinished()
  #controller: Dispatcher.DispatchController | undefined
  #isClientGone = false
  #hasBegun = false
  #hasFailed = false
  #hasData = false
  #isSuccessful = false
  #isComplete = false
  /** How many bytes of the response's body have not arrived; NaN if its length is unknown. */
  #bytesLeft = NaN
  /** The browser's connection while the response is held back; null if an earlier response still uses it. */
  #corked: Socket | null | undefined

  constructor(deps: ExchangeDeps) {
    this.#deps = deps
  }

  get target(): Target {
    return this.#deps.target
  }

  /** True once part of the request may have been sent. */
  get isSent(): boolean {
    return this.#controller !== undefined
  }

  /** Aborts the request with this error, unless the response has begun. */
  giveUp(error: AtelierError): void {
    if (!this.#hasBegun) this.#controller?.abort(error)
  }

  /** True once the response has begun or the request has failed. */
  get isEnded(): boolean {
    return this.#hasBegun || this.#hasFailed
  }

  /** Sends the request once, without retries. */
  start(): void {
    const { request, response, target, path, headers, body } = this.#deps
    response.on('close', this.#onClientGone)
    if (response.destroyed || request.socket.destroyed) {
      this.#abortIfUnfinished()
      this.onResponseError(undefined, new AtelierError('CLIENT_GONE'))
      return
    }
    const method = request.method ?? 'GET'
    const sent = body ?? (hasBody(request) ? request : null)
    try {
      target.pool.dispatch({ path, method, headers, body: sent }, this)
    } catch (error) {
      this.onResponseError(undefined, error)
    }
  }

  onRequestStart(controller: Dispatcher.DispatchController): void {
    this.#controller = controller
    const { request, body } = this.#deps
    if (this.#isClientGone) controller.abort(new AtelierError('CLIENT_GONE'))
    // Not earlier: a listener makes the body flow, and undici only now begins to read it.
    else if (body === undefined && hasBody(request)) request.on('data', noteSpent)
  }

  onResponseStart(
    controller: Dispatcher.DispatchController,
    statusCode: number,
    headers: IncomingHttpHeaders,
  ): void {
    // An upgrade that was not requested, or an invalid status (RFC 9110, 15).
    if (statusCode === 101 || statusCode < 100 || statusCode > 599) {
      controller.abort(new AtelierError('IDE_UNREACHABLE'))
      return
    }
    if (statusCode < 200) return
    const { response, target, onUsed } = this.#deps
    target.reachable = true
    const refusal = target.refusalOf?.(statusCode, headers)
    if (refusal !== undefined) {
      controller.abort(refusal)
      return
    }
    this.#isSuccessful = statusCode < 400
    if (this.#isSuccessful) onUsed()
    if (response.destroyed) {
      controller.abort(new AtelierError('CLIENT_GONE'))
      return
    }
    this.#bytesLeft = Number(headers['content-length'])
    this.#begin(statusCode, headers)
  }

  #begin(statusCode: number, received: IncomingHttpHeaders): void {
    const { request, response, target, cookie, sandbox, headers: sent } = this.#deps
    const headers = target.responseHeaders(
      received,
      request.headers.host,
      sent['x-forwarded-proto'],
    )
    if (sandbox !== undefined) applySandbox(headers, statusCode, sandbox)
    // The rest of the request body would be parsed as the next request.
    if (!request.complete) headers.connection = 'close'
    const isEmpty = statusCode === 204 || statusCode === 304
    // A 304 may contain the length of the omitted body (RFC 9110, 8.6), and undici would wait for
    // it.
    if (isEmpty) delete headers['content-length']
    if (cookie !== undefined) {
      headers['set-cookie'] = [...(headers['set-cookie'] ?? []), cookie]
      // The cookie is for this browser only, so caches must not store the response. A hint is no secret, and
      // comes with every static file outside the session's path.
      if (!cookie.startsWith(`${NODE_HINT}=`)) headers['cache-control'] = 'private, no-store'
    }
    response.writeHead(statusCode, headers)
    this.#hasBegun = true
    if (isEmpty) response.end()
    else this.#hold()
  }

  /** Holds back the response, so that the headers leave in one piece with the data that has arrived with them. */
  #hold(): void {
    this.#corked = this.#deps.response.socket
    this.#corked?.cork()
    afterReads(() => this.#release())
  }

  #release(): void {
    const { response } = this.#deps
    const socket = this.#corked
    if (socket === undefined) return
    this.#corked = undefined
    if (this.#isComplete) response.end()
    // The browser must get the headers of an event stream before its first event.
    else if (!this.#hasData && !response.destroyed) response.flushHeaders()
    socket?.uncork()
  }

  onResponseData(controller: Dispatcher.DispatchController, chunk: Buffer): void {
    const { response, target } = this.#deps
    this.#hasData = true
    this.#bytesLeft -= chunk.length
    if (response.destroyed || response.writableEnded) return
    const callback = target.afterWrite?.(chunk)
    if (callback === undefined ? response.write(chunk) : response.write(chunk, callback)) return
    // If the other side closes its connection during a pause after the last byte, undici reports the response as failed.
    if (this.#bytesLeft === 0) return
    controller.pause()
    response.once('drain', () => controller.resume())
  }

  onResponseEnd(): void {
    if (this.#isSuccessful) this.#deps.onUsed()
    this.#isComplete = true
    if (this.#corked === undefined) this.#deps.response.end()
  }

  onResponseError(_controller: unknown, error: unknown): void {
    const { response, onFailed } = this.#deps
    if (response.writableEnded || this.#isComplete) return
    if (this.#hasBegun) {
      // If no byte of a response arrives, browsers repeat the request.
      this.#release()
      response.destroy()
      return
    }
    this.#hasFailed = true
    // Another exchange may use the same response.
    response.off('close', this.#onClientGone)
    onFailed(this.#isClientGone ? new AtelierError('CLIENT_GONE') : upstreamError(error))
  }

  #abortIfUnfinished(): void {
    if (this.#deps.response.writableFinished) return
    this.#isClientGone = true
    this.#controller?.abort(new AtelierError('CLIENT_GONE'))
  }
}

/**
 * Reads a short body with a known length, so that it can be sent again. Undefined if there is no
 * body, or if it must be streamed.
 */
export async function repeatableBody(request: IncomingMessage): Promise<Buffer | undefined> {
  const length = request.headers['content-length']
  if (!hasBody(request) || length === undefined || Number(length) > REPEATABLE_BYTES) return
  const chunks: Buffer[] = []
  try {
    for await (const chunk of request) chunks.push(chunk as Buffer)
  } catch (cause) {
    throw new AtelierError('CLIENT_GONE', undefined, { cause })
  }
  return Buffer.concat(chunks)
}

/** A request to another node that may be waiting for its response. */
interface PendingRequest {
  readonly target: Pick<Target, 'connect' | 'peer'>
  /** True once the response has begun or the request has failed. */
  readonly isEnded: boolean
  /** Aborts the request with this error, unless the response has begun. */
  giveUp(error: AtelierError): void
}

/**
 * Aborts a request if its node becomes unreachable; otherwise TCP would retransmit for about 15
 * minutes. Returns a function that stops the checks.
 */
export function abortIfUnreachable(
  request: PendingRequest,
  checkEveryMs = CHECK_EVERY_MS,
): () => void {
  const { target } = request
  if (target.peer === undefined) return () => undefined
  let stopped = false
  const check = async (): Promise<void> => {
    if (request.isEnded) return
    try {
      const socket = await target.connect()
      socket.destroy()
    } catch (cause) {
      if (!isRefused(cause)) {
        // The request may have reached the IDE, so use the error that prevents retries.
        if (!stopped) request.giveUp(new AtelierError('IDE_UNREACHABLE', undefined, { cause }))
        return
      }
    }
    if (!stopped) timer = setTimeout(() => void check(), checkEveryMs)
  }
  let timer = setTimeout(() => void check(), checkEveryMs)
  return () => {
    stopped = true
    clearTimeout(timer)
  }
}

/** True if the host itself responded: it may be completing this request before it stops. */
function isRefused(error: unknown): boolean {
  const reason = error instanceof AtelierError ? error.cause : error
  return ['ECONNREFUSED', 'ECONNRESET'].includes(systemCode(reason) ?? '')
}
