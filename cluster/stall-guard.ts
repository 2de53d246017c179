import type { Clock, Timing } from './timing.ts'

/**
 * Detects whether this process' own event loop is or was blocked. Acknowledgements may then be
 * unread, so missing ones prove nothing.
 */
export class StallGuard {
  readonly #clock: Clock
  readonly #tolerance: number
  readonly #recovery: number
  #tickedAt: number
  #stalledUntil = -Infinity

  /** A delay of more than one gossip interval and one probe between two ticks counts as a stall. */
  constructor({ clock, timing }: { clock: Clock; timing: Timing }) {
    this.#clock = clock
    this.#tolerance = timing.gossipInterval + timing.probeTimeout
    this.#recovery = 2 * timing.probeInterval
    this.#tickedAt = clock.monotonic()
  }

  /** Call this from a timer, much more often than the tolerance. */
  tick(): void {
    const now = this.#clock.monotonic()
    if (now - this.#tickedAt > this.#tolerance) this.#stalledUntil = now + this.#recovery
    this.#tickedAt = now
  }

  /** True while missing responses must be ignored. */
  stalled(): boolean {
    // After a stall several timers are due at once, and the tick may not run first.
    this.tick()
    return this.#clock.monotonic() < this.#stalledUntil
  }
}
