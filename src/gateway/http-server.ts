import {
  createServer,
  type IncomingMessage,
  type OutgoingHttpHeader,
  type OutgoingHttpHeaders,
  type Server,
  type ServerOptions,
  ServerResponse,
  STATUS_CODES,
} from 'node:http'
import { createServer as createTlsServer, type Server as TlsServer } from 'node:https'
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { AtelierError, type ErrorCode, systemCode } from '../errors.ts'
import type { PeerTls } from '../nodes/peers/peer-tls.ts'
import { linger } from './linger.ts'

/** Default timeout for receiving the headers of a request, in ms. */
const HEAD_MS = 60_000
/** How long a client may continue an upload after the last response of its connection, in ms. nginx has the same default. */
const LINGER_MS = 30_000
/** The first byte of a TLS connection: a handshake record (RFC 8446, 5.1). */
const HANDSHAKE = 0x16
const PARSER_ERRORS: Readonly<Record<string, ErrorCode>> = {
  HPE_HEADER_OVERFLOW: 'HEADERS_TOO_LARGE',
  HPE_CHUNK_EXTENSIONS_OVERFLOW: 'REQUEST_TOO_LARGE',
  ERR_HTTP_REQUEST_TIMEOUT: 'REQUEST_TIMEOUT',
}

type Headers = OutgoingHttpHeaders | OutgoingHttpHeader[]

/** Called when a response begins, `ms` after its request arrived. */
type ResponseListener = (response: ServerResponse, status: number, ms: number) => void

/**
 * Returns timeouts that suit sessions: uploads and long polls may take any time, but request
 * headers may not.
 */
function limitsOf(headMs: number): ServerOptions {
  return {
    requestTimeout: 0,
    headersTimeout: headMs,
    connectionsCheckingInterval: Math.min(5000, headMs / 2),
    keepAliveTimeout: 75_000,
    // Cookies of browsers and IDEs together exceed Node's default of 16 KiB in practice.
    maxHeaderSize: 64 * 1024,
  }
}

/**
 * Creates a response class that closes the connection after the response once the server has begun
 * to close. This also applies to responses in progress.
 */
function responsesOf(isOpen: () => boolean, lingerMs = LINGER_MS): typeof ServerResponse {
  return class<Request extends IncomingMessage = IncomingMessage> extends ServerResponse<Request> {
    /** Set by `onResponses`. */
    onBegin: ResponseListener | undefined = undefined
    readonly #arrivedAt = performance.now()

    override writeHead(status: number, message?: string, headers?: Headers): this
    override writeHead(status: number, headers?: Headers): this
    override writeHead(status: number, ...rest: [(string | Headers)?, Headers?]): this {
      if (!isOpen()) this.shouldKeepAlive = false
      if (this.socket && !this.req.complete && hasBody(this.req)) {
        linger(this.socket, this.req, lingerMs)
      }
      this.onBegin?.(this, status, performance.now() - this.#arrivedAt)
      return super.writeHead(status, ...(rest as [string?, Headers?]))
    }
  }
}

/** Creates a server for browsers and other nodes. `headMs` is the timeout for request headers, and `lingerMs` the limit of `linger`. */
export function createHttpServer({
  headMs = HEAD_MS,
  lingerMs = LINGER_MS,
}: { headMs?: number; lingerMs?: number } = {}): Server {
  const server: Server = createServer({
    ...limitsOf(headMs),
    ServerResponse: responsesOf(() => server.listening, lingerMs),
  })
  answerParserErrors(server)
  return server
}

/**
 * Creates a server for other nodes only. TLS refuses clients without a certificate signed by
 * `tls.ca`.
 */
export function createPeerServer(tls: PeerTls): Server {
  const server: Server = createTlsServer({
    ...limitsOf(HEAD_MS),
    ServerResponse: responsesOf(() => server.listening),
    cert: tls.cert,
    key: tls.key,
    ca: tls.ca,
    requestCert: true,
    rejectUnauthorized: true,
    minVersion: 'TLSv1.3',
  })
  answerParserErrors(server)
  return server
}

/**
 * Creates a server with TLS whose certificate can be replaced with `setSecureContext`. It also
 * accepts plain HTTP on the same port; listeners can tell the difference from `request.socket`.
 */
export function createSecureServer(
  { cert, key }: { readonly cert: string; readonly key: string },
  { headMs = HEAD_MS }: { headMs?: number } = {},
): TlsServer {
  const server: TlsServer = createTlsServer({
    ...limitsOf(headMs),
    ServerResponse: responsesOf(() => server.listening),
    cert,
    key,
    minVersion: 'TLSv1.2',
    handshakeTimeout: headMs,
  })
  answerParserErrors(server)
  // A response would wait for a handshake that never completes.
  server.on('tlsClientError', (_error, socket) => socket.destroy())
  acceptPlainHttp(server, headMs)
  return server
}

/**
 * Makes a TLS server also accept plain HTTP on the same port. Programs on this machine use it,
 * because no certificate names 127.0.0.1. A connection that sends nothing for `silentMs` is closed.
 */
function acceptPlainHttp(server: TlsServer, silentMs: number): void {
  const secure = server.listeners('connection')
  server.removeAllListeners('connection')
  const silent = new Set<Socket>()
  const open = new Set<Socket>()
  server.on('connection', (socket: Socket) => {
    silent.add(socket)
    open.add(socket)
    socket.once('close', () => open.delete(socket))
    const limit = setTimeout(() => socket.destroy(), silentMs).unref()
    const forget = () => {
      clearTimeout(limit)
      silent.delete(socket)
    }
    const destroy = () => void socket.destroy()
    socket.once('close', forget).on('error', destroy)
    socket.once('data', (first: Buffer) => {
      forget()
      socket.off('close', forget).off('error', destroy)
      socket.pause()
      socket.unshift(first)
      if (first[0] === HANDSHAKE) for (const listener of secure) listener.call(server, socket)
      else server.emit('secureConnection', socket.resume())
    })
  })
  const closeIdle = server.closeIdleConnections.bind(server)
  const closeAll = server.closeAllConnections.bind(server)
  // The server does not know connections before their TLS handshake.
  server.closeIdleConnections = () => {
    for (const socket of silent) socket.destroy()
    closeIdle()
  }
  server.closeAllConnections = () => {
    for (const socket of open) socket.destroy()
    closeAll()
  }
}

/** Marks the responses that come from another node. With a WeakSet, V8 would keep each of them until a full collection. */
const FORWARDED = Symbol('forwarded')

/** Records that another node gives this response. */
export function markForwarded(response: ServerResponse & { [FORWARDED]?: true }): void {
  response[FORWARDED] = true
}

/** True if another node gives this response. */
export function isForwarded(response: ServerResponse): boolean {
  return FORWARDED in response
}

/** Calls `listener` for every response of a server created by this module. */
export function onResponses(server: Server, listener: ResponseListener): void {
  // Add this listener first, because the next one may already begin the response.
  server.prependListener('request', (_request, response) => {
    if ('onBegin' in response) response.onBegin = listener
  })
}

/**
 * Responds to errors of Node's HTTP parser, which no request handler sees, in the format of all API
 * errors.
 */
function answerParserErrors(server: Server): void {
  server.on('clientError', (error, socket) => {
    // After the start of a response, an error message would be read as part of it.
    if (!socket.writable || hasBegunResponse(socket)) return void socket.destroy()
    const code = PARSER_ERRORS[systemCode(error) ?? ''] ?? 'BAD_REQUEST'
    const message = code === 'BAD_REQUEST' ? 'This is not a valid HTTP/1.1 request.' : undefined
    endWithError(socket, new AtelierError(code, message))
  })
}

/** Sends an error on a raw connection and closes it. */
export function endWithError(socket: Duplex, error: AtelierError): void {
  const body = JSON.stringify(error)
  const head = [
    `HTTP/1.1 ${error.status} ${STATUS_CODES[error.status] ?? ''}`,
    'Connection: close',
    'Cache-Control: no-store',
    'Content-Type: application/json; charset=utf-8',
    `Content-Length: ${Buffer.byteLength(body)}`,
  ]
  socket.end(`${head.join('\r\n')}\r\n\r\n${body}`, () => socket.destroy())
}

/** True while a response to a request on this connection is in progress. */
export function isResponding(socket: Duplex): boolean {
  return currentResponse(socket) !== null
}

/**
 * True if the headers of a response on this connection were sent and the response is not complete.
 */
export function hasBegunResponse(socket: Duplex): boolean {
  return currentResponse(socket)?.headersSent === true
}

// Node stores the current response in this property, and uses it for the same purpose
// (lib/_http_server.js).
function currentResponse(socket: Duplex): { readonly headersSent?: boolean } | null {
  return '_httpMessage' in socket ? (socket._httpMessage as { headersSent?: boolean } | null) : null
}

/** True if the request has a body, with any method. */
export function hasBody({ headers }: Pick<IncomingMessage, 'headers'>): boolean {
  const { 'content-length': length, 'transfer-encoding': encoding } = headers
  return encoding !== undefined || (length !== undefined && length !== '0')
}
