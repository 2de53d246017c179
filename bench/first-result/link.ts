/** The properties of one direction of a network connection. */
export interface LinkShape {
  readonly bytesPerMs: number
  /** The time from the sender to the receiver, which is half of a round trip. */
  readonly delayMs: number
}

/** Data of one connection. An empty piece marks its end. */
export interface Piece<Flow> {
  readonly flow: Flow
  readonly data: Buffer
}

/** How much a connection sends before the next one has its turn. */
const TURN_BYTES = 4096

/**
 * One direction of a slow network. All connections share its bandwidth and take turns, so a small response does not wait
 * for a large download. The caller provides the time, in ms.
 */
export class Link<Flow> {
  readonly #shape: LinkShape
  /** The connections with data to send, in the order of their turns. */
  readonly #waiting = new Map<Flow, { data: Buffer; readyAt: number }[]>()
  #travelling: (Piece<Flow> & { readonly arrivesAt: number })[] = []
  #freeAt = 0

  constructor(shape: LinkShape) {
    this.#shape = shape
  }

  /** Queues data, which is not sent before `readyAt`. */
  send(flow: Flow, data: Buffer, readyAt: number): void {
    const queue = this.#waiting.get(flow) ?? []
    queue.push({ data, readyAt })
    this.#waiting.set(flow, queue)
  }

  /** Discards the unsent data of a connection whose receiver has gone. */
  drop(flow: Flow): void {
    this.#waiting.delete(flow)
  }

  /** Returns the pieces that have arrived since the last call. */
  arrived(now: number): readonly Piece<Flow>[] {
    while (this.#nextTurnAt() <= now) this.#takeTurn(this.#nextTurnAt())
    const arrived = this.#travelling.filter(({ arrivesAt }) => arrivesAt <= now)
    this.#travelling = this.#travelling.slice(arrived.length)
    return arrived
  }

  /** Returns when `arrived` must be called next, or Infinity if the link is idle. */
  nextAt(): number {
    return this.#travelling[0]?.arrivesAt ?? this.#nextTurnAt()
  }

  #nextTurnAt(): number {
    const ready = [...this.#waiting.values()].map(([first]) => first?.readyAt ?? Infinity)
    return Math.max(this.#freeAt, Math.min(...ready))
  }

  #takeTurn(at: number): void {
    for (const [flow, [first, ...rest]] of this.#waiting) {
      if (first === undefined || first.readyAt > at) continue
      const data = first.data.subarray(0, TURN_BYTES)
      if (first.data.length > TURN_BYTES) {
        rest.unshift({ ...first, data: first.data.subarray(TURN_BYTES) })
      }
      this.#waiting.delete(flow)
      if (rest.length > 0) this.#waiting.set(flow, rest)
      this.#freeAt = at + data.length / this.#shape.bytesPerMs
      this.#travelling.push({ flow, data, arrivesAt: this.#freeAt + this.#shape.delayMs })
      return
    }
  }
}
