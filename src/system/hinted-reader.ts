import { setTimeout as delay } from 'node:timers/promises'
import type { Log } from '../log.ts'

const RETRY_MS = 1000

/**
 * Reads rows after hints that they have changed. Hints that arrive during a read cause one more read, and a lost
 * connection causes a full read. If the database does not respond, it retries every second.
 */
export abstract class HintedReader {
  readonly #deps
  readonly #hinted = new Set<string>()
  readonly #stopping = new AbortController()
  #everything = false
  #reading: Promise<void> | undefined

  /** `what` names the rows in the log. */
  constructor(deps: { readonly log: Log; readonly what: string }) {
    this.#deps = deps
  }

  /** Reads all rows now, and those with the ids in `hinted`. Throws DATABASE_UNAVAILABLE. */
  abstract readAll(hinted?: readonly string[]): Promise<void>

  /** Reads the rows with these ids now. Throws DATABASE_UNAVAILABLE. */
  protected abstract readSome(ids: readonly string[]): Promise<void>

  /** Schedules a read of the row with this id. */
  changed(id: string): void {
    this.#hinted.add(id)
    this.#read()
  }

  /** Schedules a read of all rows. */
  resync(): void {
    this.#everything = true
    this.#read()
  }

  /** Stops reading. Resolves when the last read has ended. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#reading
  }

  #read(): void {
    this.#reading ??= this.#readUntilQuiet().finally(() => {
      this.#reading = undefined
    })
  }

  async #readUntilQuiet(): Promise<void> {
    let failed = false
    const { signal } = this.#stopping
    while (!signal.aborted && (this.#everything || this.#hinted.size > 0)) {
      const ids = [...this.#hinted]
      const everything = this.#everything
      this.#hinted.clear()
      this.#everything = false
      try {
        await (everything ? this.readAll(ids) : this.readSome(ids))
        failed = false
      } catch (error) {
        for (const id of ids) this.#hinted.add(id)
        this.#everything = true
        if (!failed) {
          this.#deps.log.warn(
            { err: error },
            `cannot read the ${this.#deps.what} from the database; retrying`,
          )
        }
        failed = true
        await delay(RETRY_MS, undefined, { signal }).catch(() => undefined)
      }
    }
  }
}
