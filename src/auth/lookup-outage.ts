import { errorMessage } from '../errors.ts'
import type { Log } from '../log.ts'

/** How often the log repeats that an outage continues. */
const REPEAT_MS = 300_000

interface LookupOutageDeps {
  readonly log: Pick<Log, 'warn' | 'info'>
  /** Returns for how many ms known users keep their access. */
  readonly grace: () => number
  readonly now: () => number
}

/** Logs an outage of the name service and its end. */
export class LookupOutage {
  readonly #deps: LookupOutageDeps
  /** Only a lookup of one of these users ends the outage, because local accounts work all the time. */
  readonly #affected = new Set<string>()
  #loggedAt = -Infinity

  constructor(deps: LookupOutageDeps) {
    this.#deps = deps
  }

  failed(user: string, error: unknown): void {
    const { log, grace, now } = this.#deps
    if (now() - this.#loggedAt >= REPEAT_MS) {
      this.#loggedAt = now()
      this.#affected.clear()
      const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error
      log.warn(
        {
          reason: errorMessage(cause),
          grace_seconds: grace() / 1000,
        },
        'the name service is unavailable; known users keep their access for auth.outage_grace_seconds',
      )
    }
    this.#affected.add(user)
  }

  worked(user: string): void {
    if (!this.#affected.has(user)) return
    this.#affected.clear()
    this.#loggedAt = -Infinity
    this.#deps.log.info('the name service is available again')
  }
}
