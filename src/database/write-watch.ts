import { AtelierError } from '../errors.ts'
import type { Log } from '../log.ts'
import type { Database } from './connect.ts'
import type { WriteRefusal } from './database-errors.ts'

/** The pause between two probes in ms, while the database accepts writes and while it refuses them. */
const PAUSE_MS = { accepting: 30_000, refusing: 1000 }

const SENTENCES: Readonly<Record<WriteRefusal, string>> = {
  'read-only': 'the database is read-only, so nothing can start',
  'disk-full': 'the disk of the database server is full, so nothing can start',
}

interface WriteWatchDeps {
  readonly database: Pick<Database, 'query' | 'transaction' | 'onWriteRefusal'>
  readonly log: Log
  /** Returns the monotonic time in ms. */
  readonly now?: () => number
}

/** Knows whether the database accepts writes. Any refused statement counts, until a probe succeeds. */
export class WriteWatch {
  readonly #deps: Required<WriteWatchDeps>
  #refusal: WriteRefusal | undefined
  #probedAt = -Infinity

  constructor({ now = () => performance.now(), ...deps }: WriteWatchDeps) {
    this.#deps = { ...deps, now }
    deps.database.onWriteRefusal((refusal, server) => {
      if (refusal !== this.#refusal) deps.log.error({ server }, SENTENCES[refusal])
      this.#refusal = refusal
    })
  }

  /** Why the database refuses writes; undefined while it accepts them. */
  get refusal(): WriteRefusal | undefined {
    return this.#refusal
  }

  /** Throws unless the database responds and accepts writes. */
  async check(): Promise<void> {
    const { database, log, now } = this.#deps
    const pause = this.#refusal === undefined ? PAUSE_MS.accepting : PAUSE_MS.refusing
    if (now() - this.#probedAt < pause) {
      if (this.#refusal !== undefined) throw new AtelierError('DATABASE_UNAVAILABLE')
      await database.query('select 1')
      return
    }
    this.#probedAt = now()
    await this.#probe()
    if (this.#refusal !== undefined) log.info('the database accepts writes again')
    this.#refusal = undefined
  }

  /** A full disk still accepts rows that fit into existing pages. So the probe writes a temporary file of about 140 kB. */
  async #probe(): Promise<void> {
    const probing = this.#deps.database.transaction(async ({ query }) => {
      await query('delete from atelier.cluster where false')
      await query(`set local work_mem = '64kB'`)
      await query('select count(*) from generate_series(1, 10000)')
    })
    await probing.catch((error: unknown) => {
      // A limit for temporary files says nothing about the disk.
      if (error instanceof AtelierError) throw error
    })
  }
}
