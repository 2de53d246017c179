export const HOUR_MS = 3_600_000
const REMEMBERED = 50_000

/** Recognises repeated events, so that only the first one in a period gets an entry. */
export class Repeats {
  readonly #recordedAt = new Map<string, number>()
  readonly #now: () => number

  /** `now` returns the time in ms, by a monotonic clock. */
  constructor(now = () => performance.now()) {
    this.#now = now
  }

  /** True unless it was true for this key within the last `ms`. */
  isNew(key: string, ms = HOUR_MS): boolean {
    const now = this.#now()
    if (now - (this.#recordedAt.get(key) ?? -Infinity) < ms) return false
    if (this.#recordedAt.size >= REMEMBERED) this.#recordedAt.clear()
    this.#recordedAt.set(key, now)
    return true
  }
}
