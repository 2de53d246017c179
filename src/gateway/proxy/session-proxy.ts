import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { AtelierError } from '../../errors.ts'
import type { Log } from '../../log.ts'
import { type Client, HOP_HEADER } from '../../nodes/peers/sealed-hops.ts'
import { endWithError, hasBody } from '../http-server.ts'
import { Failures } from './failures.ts'
import { RequestForwarder } from './request-forwarder.ts'
import { WAIT_TIMES, type WaitTimes } from '../../nodes/peers/known-peers.ts'
import type { RouteDeps } from './route.ts'
import { SessionTargets } from './targets.ts'
import { responseOn } from './tunnel.ts'
import { Upgrades, type UpgradeTimes } from './upgrade.ts'

const UPGRADE_TIMES: UpgradeTimes = { handshakeMs: 30_000, lingerMs: 5_000 }
/**
 * A stopping node stops waiting after this time without requests. It is longer than the time for
 * which a closing server keeps an idle connection open; otherwise the last request on it would be
 * refused.
 */
const LULL_MS = 750
/** The use of a session is reported once in this time, because there may be thousands of requests. */
const USED_MS = 1000

interface SessionProxyDeps extends Omit<RouteDeps, 'targets'> {
  readonly server: Server
  /**
   * The name of the header in which an authenticating proxy sends the user. IDEs never receive it.
   */
  readonly withheld?: string
  /** Returns the client of a request, as determined from the proxies in front. */
  readonly clientOf: (request: IncomingMessage) => Client
  /** Returns the address of Atelier for a request to the own address of a web app, if it is known. */
  readonly homeOf?: (request: IncomingMessage) => string | undefined
  readonly log: Log
  readonly upgradeTimes?: UpgradeTimes
  readonly waitTimes?: WaitTimes
}

/**
 * Serves everything below `/s/<id>/…` on a server that the caller creates. A request passes
 * `RequestForwarder`, `resolveTarget` and an `Exchange`; an upgrade passes `Upgrades`,
 * `resolveTarget` and a `Tunnel`. If another node holds the session, both use `withRetries`.
 */
export class SessionProxy {
  /** When the use of each session was last reported, in ms. */
  readonly #usedAt = new Map<string, number>()
  readonly #failures: Failures
  readonly #forwarder: RequestForwarder
  readonly #inFlight = new InFlight()
  readonly #targets: SessionTargets
  readonly #upgrades: Upgrades
  #phase: 'serving' | 'finishing' | 'ended' = 'serving'

  constructor(deps: SessionProxyDeps) {
    this.#failures = new Failures(deps)
    this.#targets = new SessionTargets(deps)
    const shared = {
      upgradeTimes: UPGRADE_TIMES,
      waitTimes: WAIT_TIMES,
      ...deps,
      activity: { used: (id: string) => this.#noteUse(id, deps.activity) },
      failures: this.#failures,
      targets: this.#targets,
    }
    this.#forwarder = new RequestForwarder(shared)
    this.#upgrades = new Upgrades(shared)
  }

  /** The number of open WebSockets, and how many were opened and refused since the start. */
  get webSockets(): Upgrades['record'] {
    return this.#upgrades.record
  }

  /** Prepares to handle requests; does not listen. */
  async start(): Promise<void> {
    await this.#forwarder.start()
  }

  /** Handles a request whose URL begins with `/s/`. */
  handle(request: IncomingMessage, response: ServerResponse): void {
    if (this.#phase === 'ended') {
      if (isRepeatedByClient(request)) request.socket.destroy()
      else this.#failures.send(request, response, new AtelierError('NODE_STOPPING'))
      return
    }
    if (hasLostUpgrade(request)) {
      this.#failures.send(request, response, new AtelierError('UPGRADE_LOST'))
      return
    }
    this.#inFlight.add(response)
    this.#forwarder.handle(request, response)
  }

  /**
   * Handles an upgrade request whose URL begins with `/s/`. `head` contains the bytes after the
   * request.
   */
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    // A body could contain a smuggled request. Node may then give a wrapper instead of the socket.
    if (hasBody(request) || !(socket instanceof Socket)) {
      endWithError(socket, new AtelierError('BAD_REQUEST'))
    } else if (this.#phase !== 'serving') {
      // A new tunnel would be closed immediately.
      const error = new AtelierError('NODE_STOPPING')
      this.#failures.send(request, responseOn(socket, request), error)
    } else if (isWebSocketUpgrade(request)) {
      this.#upgrades.accept(request, socket, head).catch(() => socket.destroy())
    } else {
      // The server may ignore upgrades that it does not offer, such as h2c (RFC 9110, 7.8).
      this.handle(request, responseOn(socket, request))
    }
  }

  /**
   * Closes all tunnels and connections of a session that has ended, or whose owner has lost access.
   */
  closeSession(id: string): void {
    this.#forwarder.close(id)
    this.#upgrades.close(id)
    this.#targets.close(id)
    this.#usedAt.delete(id)
  }

  /** Closes all tunnels and requests that pass through a node to which this one cannot connect. */
  closeNode(node: string): void {
    this.#forwarder.closeNode(node)
    this.#upgrades.closeNode(node)
  }

  /**
   * Waits until there were no requests for a moment, or until `graceMs` have passed. Then closes
   * the tunnels and refuses new requests.
   */
  async stop(graceMs: number): Promise<void> {
    this.#phase = 'finishing'
    await this.#inFlight.finish(graceMs, LULL_MS)
    this.#phase = 'ended'
    this.#upgrades.stop()
    await this.#forwarder.stop()
    await this.#targets.destroy()
  }

  #noteUse(id: string, activity: SessionProxyDeps['activity']): void {
    const now = performance.now()
    if (now - (this.#usedAt.get(id) ?? -Infinity) < USED_MS) return
    this.#usedAt.set(id, now)
    activity.used(id)
  }
}

/** True for a WebSocket request (RFC 6455, 4.1). */
function isWebSocketUpgrade({ method, headers }: IncomingMessage): boolean {
  return method === 'GET' && headers.upgrade?.toLowerCase() === 'websocket'
}

/** True for a WebSocket request that lost its Upgrade header on the way. */
function hasLostUpgrade({ headers }: IncomingMessage): boolean {
  return headers.upgrade === undefined && headers['sec-websocket-key'] !== undefined
}

/**
 * True if the client will automatically repeat the request when its connection closes without a
 * response. That holds for requests that change nothing on a connection that was used before (RFC
 * 9112, 9.3.1); a load balancer then chooses another node. Other nodes need an explicit response
 * instead.
 */
function isRepeatedByClient({ method, headers, socket }: IncomingMessage): boolean {
  const isSafe = method === 'GET' || method === 'HEAD'
  return isSafe && headers[HOP_HEADER] === undefined && socket.bytesWritten > 0
}

/**
 * Counts active requests, so that a stopping node can let them finish. This is a counter because a
 * set of responses would delay their garbage collection, with a noticeable cost.
 */
class InFlight {
  #count = 0
  #onChange: (() => void) | undefined

  /** Counts a request until its response is closed. */
  add(response: ServerResponse): void {
    this.#count += 1
    this.#onChange?.()
    response.on('close', this.#leave)
  }

  /** Resolves after `lullMs` without requests, or after `graceMs`. */
  async finish(graceMs: number, lullMs: number): Promise<void> {
    let lull: NodeJS.Timeout | undefined
    await new Promise<void>((resolve) => {
      const limit = setTimeout(resolve, graceMs)
      this.#onChange = () => {
        clearTimeout(lull)
        if (this.#count > 0) return
        lull = setTimeout(() => {
          clearTimeout(limit)
          resolve()
        }, lullMs)
      }
      this.#onChange()
    })
    clearTimeout(lull)
    this.#onChange = undefined
  }

  readonly #leave = (): void => {
    this.#count -= 1
    this.#onChange?.()
  }
}
