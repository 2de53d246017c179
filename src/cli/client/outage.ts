import type { Output } from '../context.ts'

/** After this time without an answer, in ms, users see why a command waits. */
const REPORT_AFTER_MS = 5000

/** Tells users once per outage that a waiting command gets no answer from its server. */
export class Outage {
  readonly #stderr: Output
  #respondedAt = performance.now()
  #isReported = false

  constructor({ stderr }: { readonly stderr: Output }) {
    this.#stderr = stderr
  }

  /** The time since the last answer, in ms. */
  get lasts(): number {
    return performance.now() - this.#respondedAt
  }

  /** Notes that the server has answered. */
  over(): void {
    this.#respondedAt = performance.now()
    this.#isReported = false
  }

  /** Notes a failed request, and prints its error if the outage lasts. */
  failed({ message }: Error): void {
    if (this.#isReported || this.lasts < REPORT_AFTER_MS) return
    this.#isReported = true
    this.#stderr.write(`atelier: ${message} Waiting.\n`)
  }
}
