import { setTimeout as delay } from 'node:timers/promises'
import type { Log } from '../log.ts'
import { Tally } from '../system/tally.ts'
import type { Task } from '../system/task.ts'
import type { Attempt, Delivery, QueueStore } from './delivery.ts'

const SECOND = 1000
const MINUTE = 60 * SECOND
const HOUR = 60 * MINUTE
const WAITS = [
  5 * SECOND,
  30 * SECOND,
  2 * MINUTE,
  10 * MINUTE,
  30 * MINUTE,
  HOUR,
  3 * HOUR,
  6 * HOUR,
  12 * HOUR,
]

/**
 * Returns the delay in ms before the next attempt; null after the last of the `waits`, by default after about a day.
 * `random`, from 0 to 1, adds up to a tenth, so that simultaneous failures are not retried at the
 * same time. The receiver can ask for a longer delay with `minWait`.
 */
export function retryWait(
  attempts: number,
  random: number,
  minWait = 0,
  waits = WAITS,
): number | null {
  const wait = waits[attempts - 1]
  return wait === undefined ? null : Math.round(Math.max(wait, minWait) * (1 + random / 10))
}

const MAX_PERIOD_MS = 5000
/** Interval for checking for more deliveries while some are in progress. */
const LOOK_AGAIN_MS = 500

interface QueueDeps<T extends Delivery> {
  readonly name: string
  /** What the log calls a delivery. */
  readonly noun: string
  /** Longer than an attempt can take. After that time, another node repeats it. */
  readonly leaseMs: number
  /** The number of parallel attempts, so that a receiver that does not respond does not block others. */
  readonly atOnce: number
  /** The delays in ms between the attempts, in place of the default ones. */
  readonly waits?: number[]
  /** While this returns false, the deliveries wait or go to other nodes. */
  readonly isOn?: () => boolean
  readonly store: QueueStore<T>
  readonly attempt: (delivery: T, signal: AbortSignal) => Promise<Attempt>
  readonly beforeGivingUp?: (delivery: T, problem: string) => Promise<void>
  readonly log: Log
}

/** Sends each delivery at least once. Any node can do it, and only one node handles each delivery at a time. */
export class DeliveryQueue<T extends Delivery = Delivery> implements Task {
  readonly name: string
  /** Results of attempts: delivered, postponed for a retry, or failed for good. */
  readonly attempts = new Tally(['delivered', 'postponed', 'failed'])
  readonly #deps: QueueDeps<T>
  #period = MAX_PERIOD_MS

  constructor(deps: QueueDeps<T>) {
    this.#deps = deps
    this.name = deps.name
  }

  /** Time until the next delivery is due, as far as known. */
  get period(): number {
    return this.#period
  }

  /** Sends all due deliveries, including those that become due in the meantime. */
  async run(signal: AbortSignal): Promise<void> {
    this.#period = MAX_PERIOD_MS
    if (this.#deps.isOn?.() === false) return
    const sending = new Set<Promise<void>>()
    try {
      for (;;) {
        for (const delivery of await this.#claim(this.#deps.atOnce - sending.size, signal)) {
          const one: Promise<void> = this.#deliver(delivery, signal)
            .catch((error: unknown) => this.#logFailure(delivery, error, signal))
            .finally(() => sending.delete(one))
          sending.add(one)
        }
        if (sending.size === 0) break
        await Promise.race([...sending, delay(LOOK_AGAIN_MS)])
      }
    } finally {
      await Promise.all(sending)
    }
    const wait = (await this.#deps.store.untilDue()) ?? MAX_PERIOD_MS
    this.#period = Math.min(Math.max(wait, 50), MAX_PERIOD_MS)
  }

  async #claim(most: number, signal: AbortSignal): Promise<readonly T[]> {
    if (most === 0 || signal.aborted) return []
    return this.#deps.store.claim(most, this.#deps.leaseMs)
  }

  async #deliver(delivery: T, signal: AbortSignal): Promise<void> {
    const { store, attempt, beforeGivingUp, noun, log } = this.#deps
    const { job, attempts } = delivery
    const at = new Date().toISOString()
    const { isFinal, retryAfterMs, ...sent } = await attempt(delivery, signal)
    if (sent.problem === null) {
      this.attempts.add('delivered')
      return store.finish(delivery, 'delivered', { at, ...sent })
    }
    const wait = isFinal ? null : retryWait(attempts, Math.random(), retryAfterMs, this.#deps.waits)
    this.attempts.add(wait === null ? 'failed' : 'postponed')
    log.info({ job, attempts, ...sent, again_ms: wait }, `a ${noun} was not delivered`)
    if (wait !== null) return store.retry(delivery, wait, { at, ...sent })
    await beforeGivingUp?.(delivery, sent.problem)
    return store.finish(delivery, 'failed', { at, ...sent })
  }

  // The reservation expires, and then this or another node tries again.
  #logFailure(delivery: T, error: unknown, signal: AbortSignal): void {
    if (signal.aborted) return
    this.#deps.log.warn({ err: error, job: delivery.job }, `cannot send a ${this.#deps.noun}`)
  }
}
