import type { IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { asAtelierError, AtelierError } from '../../errors.ts'
import type { Client } from '../../nodes/peers/sealed-hops.ts'
import type { Failures } from './failures.ts'
import {
  EarlyBytes,
  type Handshake,
  relay,
  responseOn,
  shakeHands,
  switchingProtocols,
  Tunnel,
} from './tunnel.ts'
import { type Destination, parseRoute, resolveTarget, type RouteDeps } from './route.ts'
import { AttemptError, type WaitTimes, withRetries } from '../../nodes/peers/known-peers.ts'
import { passes } from './target.ts'
import { compressedIndependently, webSocketUses } from './web-socket-uses.ts'

/** Timeouts of upgrades in ms. */
export interface UpgradeTimes {
  /** How long an IDE may take to respond to an upgrade. */
  readonly handshakeMs: number
  /** How long one side of a tunnel may stay open after the other has ended. */
  readonly lingerMs: number
}

/** The response to an upgrade, and where it comes from. */
interface Accepted {
  readonly destination: Destination
  readonly handshake: Handshake
}

interface UpgradeDeps extends RouteDeps {
  readonly failures: Failures
  readonly upgradeTimes: UpgradeTimes
  readonly waitTimes: WaitTimes
  readonly clientOf: (request: IncomingMessage) => Client
}

/**
 * Handles upgrades. After the IDE's 101 response, a raw tunnel connects browser and IDE, so that
 * subprotocols, compression, pings and close codes pass unchanged.
 */
export class Upgrades {
  readonly #deps: UpgradeDeps
  /** Everything that is open, with its destination. */
  readonly #open = new Map<{ destroy(): void }, Pick<Destination, 'session' | 'target'>>()
  #stopped = false
  #tunnels = 0
  #opened = 0
  #refused = 0

  constructor(deps: UpgradeDeps) {
    this.#deps = deps
  }

  /** The number of open WebSockets, and how many were opened and refused since the start. */
  get record(): { readonly open: number; readonly opened: number; readonly refused: number } {
    return { open: this.#tunnels, opened: this.#opened, refused: this.#refused }
  }

  /**
   * Takes over the browser's socket and responds on it. `head` contains the bytes after the
   * request.
   */
  async accept(request: IncomingMessage, socket: Socket, head: Buffer): Promise<void> {
    // Every error is followed by 'close'.
    socket.on('error', () => {})
    const cancel = new AbortController()
    const early = new EarlyBytes({
      socket,
      head,
      onClientGone: () => cancel.abort(new AtelierError('CLIENT_GONE')),
    })
    early.start()
    const { failures, peers, waitTimes } = this.#deps
    let destination: Destination | undefined
    try {
      const route = parseRoute(request.url ?? '')
      // An upgrade cannot be redirected.
      if (route.kind === 'redirect') throw new AtelierError('NOT_FOUND')
      const first = await resolveTarget(request, 'upgrade', route, this.#deps)
      destination = first
      // Listen from now on, also while waiting for the response.
      socket.once(
        'close',
        first.admission.follow(() => socket.destroy()),
      )
      const send = async (attempt: number): Promise<Accepted> => {
        cancel.signal.throwIfAborted()
        const next =
          attempt === 1 ? first : await resolveTarget(request, 'upgrade', route, this.#deps)
        destination = next
        return { destination: next, handshake: await this.#send(request, next, cancel) }
      }
      const accepted = await withRetries(send, {
        sessionId: route.id,
        isSafe: false,
        isRepeatable: true,
        peers,
        times: waitTimes,
      })
      const chunks = early.finish()
      const { handshake } = accepted
      const { response } = handshake
      const { target } = accepted.destination
      const headers = target.responseHeaders(response.headers, request.headers.host)
      if (handshake.kind === 'declined') {
        this.#refused += 1
        relay(response, headers, responseOn(socket, request))
      } else {
        const answer = switchingProtocols(compressedIndependently(headers))
        accepted.destination.admission.upgraded?.()
        this.#join(accepted.destination, socket, chunks, handshake, answer)
      }
    } catch (error) {
      early.finish()
      if (!cancel.signal.aborted) this.#refused += 1
      failures.send(request, responseOn(socket, request), error, destination?.target)
    }
  }

  close(sessionId: string): void {
    for (const [tunnel, { session }] of this.#open) {
      if (session.id === sessionId) tunnel.destroy()
    }
  }

  /**
   * Closes the tunnels that pass through a node to which this one cannot connect; otherwise TCP would
   * keep them open for minutes.
   */
  closeNode(node: string): void {
    for (const [tunnel, { target }] of this.#open) if (passes(target, node)) tunnel.destroy()
  }

  /** Closes all tunnels and opens no more. */
  stop(): void {
    this.#stopped = true
    for (const tunnel of this.#open.keys()) tunnel.destroy()
  }

  /**
   * Requests the upgrade once, and returns the response of the IDE. Throws an AttemptError if
   * another node does not respond or refuses the request.
   */
  async #send(
    request: IncomingMessage,
    destination: Destination,
    cancel: AbortController,
  ): Promise<Handshake> {
    const { target } = destination
    if (target.peer === undefined) return this.#shakeHands(request, destination, cancel)
    try {
      const handshake = await this.#shakeHands(request, destination, cancel)
      const { statusCode = 0, headers } = handshake.response
      const refusal = target.refusalOf?.(statusCode, headers)
      if (refusal === undefined) return handshake
      handshake.response.destroy()
      throw refusal
    } catch (error) {
      throw new AttemptError(asAtelierError(error), target.peer)
    }
  }

  async #shakeHands(
    request: IncomingMessage,
    { path, target, session }: Destination,
    cancel: AbortController,
  ): Promise<Handshake> {
    cancel.signal.throwIfAborted()
    if (this.#stopped) throw new AtelierError('IDE_UNREACHABLE')
    const { upgradeTimes, clientOf } = this.#deps
    const limit = setTimeout(
      () => cancel.abort(new AtelierError('IDE_TIMEOUT')),
      upgradeTimes.handshakeMs,
    )
    const pending = { destroy: () => cancel.abort(new AtelierError('IDE_UNREACHABLE')) }
    this.#open.set(pending, { session, target })
    try {
      const socket = await target.connect()
      return await shakeHands({
        socket,
        path,
        headers: {
          ...target.requestHeaders(request, clientOf(request), session.id),
          connection: 'Upgrade',
          upgrade: 'websocket',
        },
        signal: cancel.signal,
      })
    } finally {
      clearTimeout(limit)
      this.#open.delete(pending)
    }
  }

  #join(
    { session, target, signs, rest: path, used }: Destination,
    browser: Socket,
    early: readonly Buffer[],
    { socket, head }: Extract<Handshake, { kind: 'upgraded' }>,
    answer: Buffer,
  ): void {
    const uses = webSocketUses({ path, isUse: (frame) => signs.isUseFrame(frame), onUsed: used })
    const tunnel = new Tunnel({
      browser,
      ide: socket,
      lingerMs: this.#deps.upgradeTimes.lingerMs,
      onBrowserData: (chunk) => uses.take(chunk),
      onClosed: () => {
        this.#open.delete(tunnel)
        this.#tunnels -= 1
      },
    })
    this.#tunnels += 1
    this.#opened += 1
    this.#open.set(tunnel, { session, target })
    browser.write(answer)
    browser.write(head)
    for (const chunk of early) {
      uses.take(chunk)
      socket.write(chunk)
    }
    tunnel.start()
  }
}
