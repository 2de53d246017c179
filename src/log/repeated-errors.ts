/** A repeated error is logged again after this time, in ms, so that a long problem stays visible. */
const REMIND_MS = 3_600_000
/** An error that has not occurred for this time, in ms, counts as new. */
const OVER_MS = 60_000
/** Maximum number of different errors to remember. */
const MAX_ENTRIES = 1000
/** A service counts as available again when no request has failed for this time, in ms. */
const STEADY_MS = 5000

/** The fields of log lines that name a cause. */
const CAUSES = ['err', 'reason', 'problem']

/** Errors that follow from an outage that has been logged. */
const explained = new WeakSet<object>()

/**
 * Recognises log lines that repeat an error. Tasks retry every few seconds, so one cause would
 * otherwise fill the log.
 */
export class RepeatedErrors {
  readonly #now: () => number
  readonly #cache = new Map<string, { loggedAt: number; seenAt: number }>()

  /** `now` returns the monotonic time in ms. */
  constructor({ now = () => performance.now() }: { readonly now?: () => number } = {}) {
    this.#now = now
  }

  /**
   * True if the arguments of a log call name a cause, as `err`, `reason` or `problem`, that was
   * logged with the same text and facts in the last hour and has recurred since then, or that
   * follows from an outage.
   */
  has([facts, text]: readonly unknown[]): boolean {
    if (typeof facts !== 'object' || facts === null) return false
    if (!CAUSES.some((cause) => cause in facts)) return false
    const values = Object.values(facts)
    if (values.some((value) => value instanceof Error && explained.has(value))) return true
    const now = this.#now()
    const key = [text, ...values].map(String).join('\n')
    const known = this.#cache.get(key)
    const isRepeated =
      known !== undefined && now - known.seenAt < OVER_MS && now - known.loggedAt < REMIND_MS
    // The map keeps the order of insertion, so the first key is the one not seen for longest.
    this.#cache.delete(key)
    this.#cache.set(key, { loggedAt: isRepeated ? known.loggedAt : now, seenAt: now })
    const [oldest = key] = this.#cache.keys()
    if (this.#cache.size > MAX_ENTRIES) this.#cache.delete(oldest)
    return isRepeated
  }
}

interface OutageLines {
  warn(facts: object, text: string): void
  info(facts: object, text: string): void
}

/**
 * Logs one line when a service becomes unavailable and one when it is back. `RepeatedErrors`
 * recognises the errors of all requests that fail in between.
 */
export class OutageLog {
  readonly #log: OutageLines
  readonly #service: string
  readonly #now: () => number
  #since: number | undefined
  #failedAt = -Infinity
  #workedAt = -Infinity
  /** The first success since the last failure. */
  #backAt: number | undefined

  /** `service` begins a sentence, such as "the database". `now` returns the monotonic time in ms. */
  constructor(deps: {
    readonly log: OutageLines
    readonly service: string
    readonly now?: () => number
  }) {
    this.#log = deps.log
    this.#service = deps.service
    this.#now = deps.now ?? (() => performance.now())
  }

  /** True from the first failed request until the service works steadily again. */
  get isOut(): boolean {
    return this.#since !== undefined
  }

  /**
   * Records a request that timed out after `ms`. If the service has answered other requests in the
   * meantime, only this request was slow.
   */
  timedOut(error: Error, ms: number): void {
    const hasAnswered = this.#now() - this.#workedAt <= Math.min(ms, STEADY_MS)
    if (this.isOut || !hasAnswered) this.failed(error)
  }

  /** Records a request whose connection the service has refused or closed. */
  failed(error: Error): void {
    const now = this.#now()
    this.#failedAt = now
    this.#backAt = undefined
    if (this.#since === undefined) {
      this.#since = now
      this.#log.warn({ err: error }, `${this.#service} is unavailable; open sessions continue`)
    }
    explained.add(error)
  }

  /** Records a request that the service has answered. */
  worked(): void {
    const now = this.#now()
    this.#workedAt = now
    if (this.#since === undefined) return
    this.#backAt ??= now
    if (now - this.#failedAt < STEADY_MS) return
    const seconds = Math.round((this.#backAt - this.#since) / 1000)
    this.#since = undefined
    this.#log.info({ away_seconds: seconds }, `${this.#service} is available again`)
  }
}
