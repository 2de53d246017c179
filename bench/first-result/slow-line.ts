import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type NetConnectOpts, type Socket } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { Link } from './link.ts'

/** The line between the browser and the servers. */
export const LINE = { megabitsPerSecond: 20, roundTripMs: 40 } as const

const END = Buffer.alloc(0)
const QUIET_MS = 400

/**
 * A TCP relay on loopback with the bandwidth and the delay of `LINE`. Unlike the throttling of Chromium's developer tools, it
 * also slows down workers, prefetches and WebSockets.
 */
export class SlowLine {
  readonly #server = createServer({ noDelay: true, allowHalfOpen: true }, (browser) =>
    this.#relay(browser),
  )
  readonly #target: NetConnectOpts
  readonly #up = new Direction()
  readonly #down = new Direction()

  private constructor(target: NetConnectOpts) {
    this.#target = target
  }

  /** Opens a line to a TCP port or a unix socket. */
  static async to(target: NetConnectOpts): Promise<SlowLine> {
    const line = new SlowLine(target)
    await once(line.#server.listen(0, '127.0.0.1'), 'listening')
    return line
  }

  /** The address for the browser. Browsers treat localhost like HTTPS: they accept Brotli and run service workers. */
  get origin(): string {
    return `http://localhost:${(this.#server.address() as AddressInfo).port}`
  }

  /** The bytes that browsers have received so far, with headers. */
  get downloaded(): number {
    return this.#down.delivered
  }

  /** Waits until the browser has received nothing for a moment. */
  async quiet(): Promise<void> {
    for (let before = -1; before !== this.downloaded; await delay(QUIET_MS)) {
      before = this.downloaded
    }
  }

  close(): void {
    this.#server.close()
  }

  #relay(browser: Socket): void {
    const server = connect({ ...this.#target, noDelay: true, allowHalfOpen: true })
    // The handshake of TCP takes one round trip.
    this.#up.carry(browser, server, performance.now() + LINE.roundTripMs)
    this.#down.carry(server, browser, 0)
  }
}

/** Moves data over a link in real time. */
class Direction {
  delivered = 0
  readonly #link = new Link<Socket>({
    bytesPerMs: (LINE.megabitsPerSecond * 1000) / 8,
    delayMs: LINE.roundTripMs / 2,
  })
  #timer: NodeJS.Timeout | undefined

  carry(from: Socket, to: Socket, notBefore: number): void {
    const send = (data: Buffer): void => {
      if (to.destroyed) return
      this.#link.send(to, data, Math.max(notBefore, performance.now()))
      this.#deliver()
    }
    from.on('data', send)
    for (const event of ['end', 'error']) from.on(event, () => send(END))
    to.once('close', () => this.#link.drop(to))
  }

  #deliver(): void {
    for (const { flow, data } of this.#link.arrived(performance.now())) {
      if (!flow.writable) continue
      if (data.length === 0) flow.end()
      else flow.write(data)
      this.delivered += data.length
    }
    clearTimeout(this.#timer)
    const wait = this.#link.nextAt() - performance.now()
    if (wait < Infinity) this.#timer = setTimeout(() => this.#deliver(), Math.ceil(wait))
  }
}
