import {
  type IncomingHttpHeaders,
  type IncomingMessage,
  request as httpRequest,
  ServerResponse,
} from 'node:http'
import type { Socket } from 'node:net'
import { AtelierError } from '../../errors.ts'
import { passBytes } from './pass-bytes.ts'
import { HEADER_BYTES, upstreamError } from './target.ts'

/** Maximum number of bytes that a browser may send before the IDE accepts the upgrade. */
const EARLY_BYTES = 65_536

/**
 * The IDE's response to an upgrade: the upgraded socket with its first bytes, or another response.
 */
export type Handshake =
  | {
      readonly kind: 'upgraded'
      readonly response: IncomingMessage
      readonly socket: Socket
      readonly head: Buffer
    }
  | { readonly kind: 'declined'; readonly response: IncomingMessage }

/**
 * Requests the upgrade from an IDE on `socket`, a new connection that may still be opening. Throws
 * IDE_UNREACHABLE, IDE_TIMEOUT, or the reason of `signal`, and then closes the connection.
 */
export function shakeHands(deps: {
  socket: Socket
  path: string
  headers: Readonly<Record<string, string>>
  signal: AbortSignal
}): Promise<Handshake> {
  const { socket: connection, path, headers, signal } = deps
  return new Promise((resolve, reject) => {
    if (signal.aborted || connection.destroyed) {
      connection.destroy()
      const gone = connection.errored ?? new AtelierError('IDE_UNREACHABLE')
      reject(upstreamError(signal.aborted ? signal.reason : gone))
      return
    }
    const request = httpRequest({
      path,
      headers,
      signal,
      maxHeaderSize: HEADER_BYTES,
      createConnection: () => connection,
    })
    request.once('upgrade', (response, socket, head) => {
      if (response.headers.upgrade?.toLowerCase() === 'websocket') {
        resolve({ kind: 'upgraded', response, socket, head })
        return
      }
      socket.destroy()
      reject(new AtelierError('IDE_UNREACHABLE'))
    })
    request.once('response', (response) => resolve({ kind: 'declined', response }))
    request.on('error', (error) => {
      reject(upstreamError(signal.aborted ? signal.reason : error))
    })
    request.end()
  })
}

/**
 * Buffers what a browser sends before the IDE accepts the upgrade, and detects whether the browser
 * disconnects.
 */
export class EarlyBytes {
  readonly #socket: Socket
  readonly #chunks: Buffer[] = []
  readonly #onClientGone: () => void
  #length = 0

  constructor(deps: { socket: Socket; head: Buffer; onClientGone: () => void }) {
    this.#socket = deps.socket
    this.#onClientGone = deps.onClientGone
    this.#take(deps.head)
  }

  start(): void {
    this.#socket.on('data', this.#take)
    this.#socket.on('end', this.#onClientGone)
    this.#socket.on('close', this.#onClientGone)
  }

  /** Stops reading and returns the buffered bytes. */
  finish(): readonly Buffer[] {
    this.#socket.off('data', this.#take)
    this.#socket.off('end', this.#onClientGone)
    this.#socket.off('close', this.#onClientGone)
    this.#socket.pause()
    return this.#chunks
  }

  readonly #take = (chunk: Buffer): void => {
    this.#chunks.push(chunk)
    this.#length += chunk.length
    if (this.#length > EARLY_BYTES) this.#socket.pause()
  }
}

/** Builds the response that accepts an upgrade, as bytes for the socket, with the IDE's headers. */
export function switchingProtocols(headers: IncomingHttpHeaders): Buffer {
  const lines = ['HTTP/1.1 101 Switching Protocols', 'connection: Upgrade', 'upgrade: websocket']
  for (const [name, values] of Object.entries(headers)) {
    for (const value of [values].flat()) lines.push(`${name}: ${value}`)
  }
  return Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1')
}

/**
 * Creates an HTTP response on the socket of an upgrade request. It is the last response: further
 * data from the browser is discarded, and the socket is closed after the response or when the
 * browser disconnects.
 */
export function responseOn(socket: Socket, request: IncomingMessage): ServerResponse {
  const response = new ServerResponse(request)
  response.shouldKeepAlive = false
  response.assignSocket(socket)
  response.once('finish', () => socket.destroySoon())
  // Every error is followed by 'close'.
  socket.on('error', () => {})
  socket.once('end', () => socket.destroySoon())
  socket.resume()
  return response
}

/**
 * Forwards the IDE's refusal of an upgrade. Closes the IDE's connection if the browser disconnects.
 */
export function relay(
  answer: IncomingMessage,
  headers: IncomingHttpHeaders,
  response: ServerResponse,
): void {
  response.once('close', () => answer.destroy())
  answer.once('error', () => response.destroy())
  response.writeHead(answer.statusCode ?? 502, headers)
  answer.pipe(response)
}

/** Connects two sockets in both directions with backpressure, and closes them together. */
export class Tunnel {
  readonly #browser: Socket
  readonly #ide: Socket
  readonly #lingerMs: number
  readonly #onBrowserData: ((chunk: Buffer) => void) | undefined
  readonly #onClosed: () => void
  #linger: NodeJS.Timeout | undefined
  #open = 2

  constructor(deps: {
    browser: Socket
    ide: Socket
    /** How long the second side may continue after the first one has ended, in ms. */
    lingerMs: number
    /** Called with the data from the browser, if set. It must not keep the buffer. */
    onBrowserData: ((chunk: Buffer) => void) | undefined
    /** Called once, when both sockets are closed. */
    onClosed: () => void
  }) {
    this.#browser = deps.browser
    this.#ide = deps.ide
    this.#lingerMs = deps.lingerMs
    this.#onBrowserData = deps.onBrowserData
    this.#onClosed = deps.onClosed
  }

  /** Connects the sockets. Both must be open. */
  start(): void {
    this.#follow(this.#browser, this.#ide)
    this.#follow(this.#ide, this.#browser)
    passBytes(this.#browser, this.#ide, this.#onBrowserData)
    passBytes(this.#ide, this.#browser)
  }

  /** Closes both sockets immediately. */
  destroy(): void {
    this.#browser.destroy()
    this.#ide.destroy()
  }

  #follow(one: Socket, other: Socket): void {
    one.setNoDelay(true)
    one.setTimeout(0)
    // Detects browsers whose network connection was lost.
    one.setKeepAlive(true, 30_000)
    // Every error is followed by 'close'.
    one.on('error', () => {})
    one.once('end', () => {
      this.#linger ??= setTimeout(() => this.destroy(), this.#lingerMs)
    })
    one.once('close', () => {
      // Deliver the last data of a side that ended normally, such as its close frame.
      if (one.readableEnded) other.destroySoon()
      else other.destroy()
      this.#open -= 1
      if (this.#open > 0) return
      clearTimeout(this.#linger)
      this.#onClosed()
    })
  }
}
