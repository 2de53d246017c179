import { setTimeout as delay } from 'node:timers/promises'
import type { Log } from '../log.ts'
import type { EmbeddedPostgres, RunningPostgres } from '../database/embedded/embedded.ts'

const RETRY_MS = 500

/** Keeps the built-in Postgres running. After a crash it restarts it, and Postgres recovers from its own log. */
export class PostgresSupervisor {
  readonly #deps
  readonly #stopping = new AbortController()
  #keeping: Promise<void> | undefined

  constructor(deps: { postgres: EmbeddedPostgres; log: Log }) {
    this.#deps = deps
  }

  /** Starts Postgres and returns its URL, which contains the password and never changes. Throws if Postgres cannot start. */
  async start(): Promise<string> {
    const running = await this.#deps.postgres.start(this.#stopping.signal)
    this.#keeping = this.#keep(running)
    return running.url
  }

  /** Shuts Postgres down cleanly. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#deps.postgres.stop()
    await this.#keeping
  }

  async #keep(first: RunningPostgres): Promise<void> {
    const { signal } = this.#stopping
    let running: RunningPostgres | undefined = first
    while (!signal.aborted) {
      await running?.exited
      if (signal.aborted) return
      this.#deps.log.warn({}, 'the built-in Postgres exited; restarting it')
      running = await this.#deps.postgres.start(signal).catch((error: unknown) => {
        if (!signal.aborted)
          this.#deps.log.error({ err: error }, 'the built-in Postgres cannot start')
        return undefined
      })
      if (running === undefined) await delay(RETRY_MS, undefined, { signal }).catch(() => undefined)
    }
  }
}
