import { join } from 'node:path'
import { z } from 'zod'
import type { Log } from '../../log.ts'
import { tryJson, tryOr } from '../../system/fallbacks.ts'
import { readText } from '../../system/files/file-access.ts'
import { replaceFile } from '../../system/files/replace-file.ts'
import type { Task } from '../../system/task.ts'
import type { KnownUsers } from './known-users.ts'

const HOUR_MS = 3_600_000
/** The database forgets an erased user after a day, and then cannot show that the lock has ended. */
const MAX_AGE_HOURS = 20

const copySchema = z.object({
  /** When the node last ran, in hours since 1970. */
  hour: z.int(),
  users: z.array(
    z.object({
      name: z.string(),
      lock: z.object({ at: z.coerce.date(), by: z.string(), reason: z.string().nullable() }),
    }),
  ),
})

interface RememberLocksDeps {
  readonly directory: string
  readonly users: Pick<KnownUsers, 'all' | 'restoreLocks'>
  readonly log: Log
  readonly now?: () => number
}

/** Keeps the locks of users on this node's disk, so that they outlast a restart onto a database from an older backup. */
export class RememberLocks implements Task {
  readonly name = 'remember-locks'
  readonly period = 2000
  readonly #deps: RememberLocksDeps
  readonly #file: string
  /** The last content of the file; undefined until `restore` has succeeded. */
  #written: string | undefined

  constructor(deps: RememberLocksDeps) {
    this.#deps = deps
    this.#file = join(deps.directory, 'locks.json')
  }

  /** Stores the locks of the last run that the database has lost. Throws DATABASE_UNAVAILABLE. */
  async restore(): Promise<void> {
    const text = tryOr(() => readText(this.#file), undefined) ?? ''
    const { data: copy } = copySchema.safeParse(tryJson(text))
    if (copy !== undefined && this.#hour() - copy.hour < MAX_AGE_HOURS)
      await this.#deps.users.restoreLocks(copy.users)
    this.#written = text
  }

  async run(): Promise<void> {
    const users = this.#deps.users.all().flatMap(({ name, lock }) => (lock ? { name, lock } : []))
    const text = users.length === 0 ? '' : JSON.stringify({ hour: this.#hour(), users })
    if (this.#written === undefined || text === this.#written) return
    // After a failure, the next change or hour tries again.
    this.#written = text
    try {
      replaceFile(this.#file, text, { flush: true })
    } catch (error) {
      this.#deps.log.warn({ err: error }, 'cannot keep a copy of the locks of users')
    }
  }

  #hour(): number {
    return Math.floor((this.#deps.now ?? Date.now)() / HOUR_MS)
  }
}
