import { memoryUsage } from 'node:process'
import type { Log } from '../../../log.ts'
import { LATENCY_BUCKETS, RESPONSE } from '../../service/protocol.ts'
import type { ResponseWriter } from './responses.ts'

/** Durations, counted in the buckets of the protocol. */
interface LatencySample {
  /** The number of durations in each bucket of LATENCY_BUCKETS. */
  readonly buckets: readonly number[]
  /** The sum of all durations, in seconds. */
  readonly sum: number
}

/** Counts durations until the next report. */
export class Latencies {
  #buckets = LATENCY_BUCKETS.map(() => 0)
  #sum = 0

  /** Adds a duration in seconds. */
  observe(seconds: number): void {
    const place = LATENCY_BUCKETS.findIndex((bound) => seconds <= bound)
    // Durations above the last bound only count in the sum.
    this.#buckets = this.#buckets.map((count, index) => (index === place ? count + 1 : count))
    this.#sum += seconds
  }

  /** Returns the durations since the last call. */
  drain(): LatencySample {
    const sample = { buckets: this.#buckets, sum: this.#sum }
    this.#buckets = LATENCY_BUCKETS.map(() => 0)
    this.#sum = 0
    return sample
  }
}

/** Regularly reports the metrics of the plugin: its uptime, its memory, and how long jobs take to start. */
export class Metrics {
  readonly #deps
  readonly #latencies = new Latencies()
  readonly #begin = performance.now()
  #timer: NodeJS.Timeout | undefined

  /** `interval` is the time between two reports in ms; 0 means never. */
  constructor(deps: { responses: ResponseWriter; interval: number; log: Log }) {
    this.#deps = deps
  }

  start(): void {
    if (this.#deps.interval === 0 || this.#timer !== undefined) return
    this.#timer = setInterval(() => void this.#report(), this.#deps.interval).unref()
  }

  stop(): void {
    clearInterval(this.#timer)
  }

  /** Measures the duration of `work` and returns its result. */
  async measure<T>(work: () => Promise<T>): Promise<T> {
    const begin = performance.now()
    try {
      return await work()
    } finally {
      this.#latencies.observe((performance.now() - begin) / 1000)
    }
  }

  async #report(): Promise<void> {
    try {
      await this.#deps.responses.sendUnrequested({
        messageType: RESPONSE.metrics,
        uptimeSeconds: Math.floor((performance.now() - this.#begin) / 1000),
        memoryUsageBytes: memoryUsage.rss(),
        clusterInteractionLatencySample: this.#latencies.drain(),
      })
    } catch (error) {
      this.#deps.log.warn({ err: error }, 'Cannot report metrics')
    }
  }
}
