import type { IncomingMessage } from 'node:http'
import type { Server, Socket } from 'node:net'
import { AtelierError } from '../errors.ts'
import type { Log } from '../log.ts'
import { runningTime } from '../system/running-time.ts'
import { endWithError, hasBegunResponse, isResponding } from './http-server.ts'

/**
 * Number of connections above a limit that get an error response; further ones are closed
 * immediately.
 */
const ANSWERED = 100
/** A refused connection without a request is closed after this time, in ms. */
const ASK_MS = 5000
const LOG_AGAIN_MS = 60_000
/** How often the progress of a body is checked within its maximum time without data. */
const BODY_CHECKS = 4

interface ConnectionsAllowed {
  readonly all: number
  readonly perClient: number
}

/** Counts open connections, in total and per address, and refuses those above the limits. */
export class ConnectionLimits {
  readonly #deps
  readonly #open = new Map<string, number>()
  /** The open connections above a limit, with the error for their requests. */
  readonly refused = new Map<string, AtelierError>()
  /**
   * Addresses of nodes that forward requests. Each of them represents many browsers, so that only
   * the total limit applies to it.
   */
  readonly nodes = new Set<string>()
  readonly #loggedAt = new Map<string, number>()
  #all = 0

  constructor(deps: {
    /** Returns the current limits; read for each connection. */
    readonly allowed: () => ConnectionsAllowed
    /** True for addresses without a limit of their own. */
    readonly isTrusted: (address: string) => boolean
    readonly log: Log
  }) {
    this.#deps = deps
  }

  /** Also counts the connections of this server. */
  watch(server: Server): void {
    server.on('connection', (socket: Socket) => this.#count(socket))
  }

  /** Returns the error for a connection above a limit; undefined for other connections. */
  refusalOf(socket: Pick<Socket, 'remoteAddress' | 'remotePort'>): AtelierError | undefined {
    return this.refused.get(nameOf(socket))
  }

  #count(socket: Socket): void {
    const { remoteAddress: address = '' } = socket
    // A closed socket no longer has its address and port.
    const name = nameOf(socket)
    const ofClient = (this.#open.get(address) ?? 0) + 1
    this.#open.set(address, ofClient)
    this.#all += 1
    socket.once('close', () => {
      this.#all -= 1
      this.refused.delete(name)
      const left = (this.#open.get(address) ?? 1) - 1
      if (left > 0) this.#open.set(address, left)
      else this.#open.delete(address)
    })
    const refusal = this.#refusal(address, ofClient)
    if (refusal === undefined) return
    if (this.refused.size >= ANSWERED) return void socket.destroy()
    this.refused.set(name, refusal)
    const cut = setTimeout(() => socket.destroy(), ASK_MS).unref()
    socket.once('close', () => clearTimeout(cut))
  }

  #refusal(address: string, ofClient: number): AtelierError | undefined {
    const { all, perClient } = this.#deps.allowed()
    if (this.#all > all) {
      this.#warn('server.connections', { limit: all })
      return new AtelierError(
        'TOO_MANY_CONNECTIONS',
        `This server has reached its limit of ${all} open connections. Try again shortly.`,
      )
    }
    if (ofClient <= perClient || this.nodes.has(address) || this.#deps.isTrusted(address)) return
    this.#warn('server.connections_per_client', { limit: perClient, address })
    return new AtelierError(
      'TOO_MANY_CONNECTIONS',
      `Your address has reached the limit of ${perClient} open connections. Close some and try again.`,
    )
  }

  #warn(key: string, facts: object): void {
    const now = Date.now()
    if (now - (this.#loggedAt.get(key) ?? -Infinity) < LOG_AGAIN_MS) return
    this.#loggedAt.set(key, now)
    this.#deps.log.warn({ key, ...facts }, 'refusing connections above the limit')
  }
}

function nameOf({ remoteAddress, remotePort }: Pick<Socket, 'remoteAddress' | 'remotePort'>) {
  return `${remoteAddress} ${remotePort}`
}

interface Waiting {
  readonly request: IncomingMessage
  /**
   * The number of bytes received at the last check that found new data, and the time of that check.
   */
  bytes: number
  since: number
}

/**
 * Ends requests whose body has stopped arriving. Slow uploads may take any time, and so may bodies
 * that wait because their recipient reads slowly.
 */
export class StalledBodies {
  readonly #maxMs: number
  /** By connection, which has at most one request at a time. */
  readonly #waiting = new Map<Socket, Waiting>()
  #timer: NodeJS.Timeout | undefined

  /** `maxMs` is the maximum time without new data. */
  constructor({ maxMs }: { readonly maxMs: number }) {
    this.#maxMs = maxMs
  }

  start(): void {
    this.#timer = setInterval(() => this.#check(), this.#maxMs / BODY_CHECKS).unref()
  }

  /** Monitors the body of this request. */
  watch(request: IncomingMessage): void {
    const { socket } = request
    this.#waiting.set(socket, { request, bytes: socket.bytesRead, since: runningTime() })
  }

  stop(): void {
    clearInterval(this.#timer)
  }

  #check(): void {
    const now = runningTime()
    for (const [socket, waiting] of this.#waiting) {
      const { request, bytes, since } = waiting
      if (request.complete || socket.destroyed) this.#waiting.delete(socket)
      else if (socket.bytesRead !== bytes || request.readableLength > 0) {
        waiting.bytes = socket.bytesRead
        waiting.since = now
      } else if (now - since >= this.#maxMs) {
        this.#waiting.delete(socket)
        this.#end(socket)
      }
    }
  }

  #end(socket: Socket): void {
    // An error message would be read as the response to the next request.
    if (!isResponding(socket) || hasBegunResponse(socket)) return void socket.destroy()
    const seconds = Math.round(this.#maxMs / 1000)
    const message = `No data of the request body arrived for ${seconds} seconds.`
    endWithError(socket, new AtelierError('REQUEST_TIMEOUT', message))
  }
}
