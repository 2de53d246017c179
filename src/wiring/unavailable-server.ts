import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import { AtelierError } from '../errors.ts'
import type { CertificatePair } from '../gateway/certificate-pair.ts'
import { createHttpServer, createSecureServer } from '../gateway/http-server.ts'
import type { InheritedSocket } from '../gateway/inherited-socket.ts'
import { closeServer, listenOnHandle } from '../gateway/listen.ts'
import { sendError } from '../gateway/proxy/error-responses.ts'
import { isSessionTraffic } from '../gateway/request-guard.ts'
import { WAIT_TIMES } from '../nodes/peers/known-peers.ts'
import { HOP_HEADER, refusalHeader } from '../nodes/peers/sealed-hops.ts'
import { duplicateDescriptor } from '../system/linux/libc.ts'

/**
 * How long a node that cannot serve still responds before it exits, in ms. systemd then starts it
 * again, which takes less time than this.
 */
const LAST_ANSWERS_MS = 5000
const CLOSE_GRACE_MS = 1000
/** Timeout for request headers, in ms. */
const HEAD_MS = 5000

/**
 * Responds on inherited sockets while the node cannot serve, so that load balancers use another
 * node. systemd holds these sockets open: without a response, clients would wait until the node
 * serves, which may be never. During an ordinary start they do wait, and no request fails.
 */
export class UnavailableServer {
  /** Makes it also respond to TLS connections, if set. */
  certificate: CertificatePair | undefined
  /** Own descriptors, which stay open when the node closes its servers. */
  readonly #descriptors: number[] = []
  #servers: readonly Server[] = []
  #timer: NodeJS.Timeout | undefined

  /** Responds on these sockets if the start takes longer than usual. */
  standBy(sockets: readonly InheritedSocket[]): void {
    if (sockets.length === 0) return
    this.#descriptors.push(...sockets.map(({ fd }) => duplicateDescriptor(fd)))
    this.#timer ??= setTimeout(() => void this.open(), WAIT_TIMES.maxMs).unref()
  }

  /** Starts to respond. Never rejects: the node itself reports unsuitable sockets. */
  async open(): Promise<void> {
    clearTimeout(this.#timer)
    if (this.#servers.length > 0) return
    this.#servers = this.#descriptors.map(() => this.#createServer())
    const listening = this.#servers.map((server, at) =>
      // Closing a server closes its descriptor.
      listenOnHandle(server, { fd: duplicateDescriptor(this.#descriptors[at] ?? -1) }),
    )
    await Promise.allSettled(listening)
  }

  /** Leaves new connections to the node, and resolves when the open ones have their response. */
  async close(): Promise<void> {
    clearTimeout(this.#timer)
    const servers = this.#servers
    this.#servers = []
    await Promise.all(servers.map((server) => closeServer(server, CLOSE_GRACE_MS)))
  }

  /** Responds for a few seconds, or until `signal` is aborted. Call it before the process exits. */
  async respondBeforeExit(signal: AbortSignal): Promise<void> {
    if (this.#descriptors.length === 0) return
    await this.open()
    await delay(LAST_ANSWERS_MS, undefined, { signal }).catch(() => undefined)
    await this.close()
  }

  #createServer(): Server {
    const limits = { headMs: HEAD_MS }
    const { certificate } = this
    const server = certificate ? createSecureServer(certificate, limits) : createHttpServer(limits)
    return server.on('request', refuse)
  }
}

function refuse(request: IncomingMessage, response: ServerResponse): void {
  const { headers, url } = request
  const isFromNode = headers[HOP_HEADER] !== undefined
  // For sessions, load balancers do not act on a status, because it may be the IDE's. They try
  // another node if the connection ends without a response.
  if (!isFromNode && headers['x-forwarded-for'] !== undefined && isSessionTraffic(url)) {
    request.socket.destroy()
    return
  }
  response.shouldKeepAlive = false
  const header = refusalHeader('NODE_STOPPING')
  if (isFromNode && header !== undefined) response.setHeader(header, '1')
  sendError(request, response, new AtelierError('NODE_STOPPING'))
}
