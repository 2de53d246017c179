import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { Log } from '../../../../log.ts'
import { discardDraft, replaceFile } from '../../../../system/files/replace-file.ts'
import { type BatchRecord, batchRecord } from './record.ts'

const ENDING = '.json'

/** The records of all jobs, in memory and in one file each, accessible only to us. */
export class JobTable {
  readonly #deps
  readonly #jobs = new Map<string, BatchRecord>()
  readonly #listeners = new Set<(job: BatchRecord) => void>()

  constructor(deps: { path: string; log: Log }) {
    this.#deps = deps
  }

  /** Reads all records from disk. Unreadable ones stay in place. */
  load(): void {
    mkdirSync(this.#deps.path, { recursive: true, mode: 0o700 })
    for (const file of readdirSync(this.#deps.path).filter((name) => name.endsWith(ENDING))) {
      try {
        discardDraft(join(this.#deps.path, file))
        const text = readFileSync(join(this.#deps.path, file), 'utf8')
        const record = batchRecord.parse(JSON.parse(text))
        this.#jobs.set(record.id, record)
      } catch (error) {
        this.#deps.log.error({ err: error, file }, 'Cannot read the record of a job')
      }
    }
  }

  /** Calls `listener` after each change of a job, until the returned function is called. */
  listen(listener: (job: BatchRecord) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  list(): BatchRecord[] {
    return [...this.#jobs.values()]
  }

  get(id: string): BatchRecord | undefined {
    return this.#jobs.get(id)
  }

  /** Stores a new job. Throws the errors of node:fs. */
  add(record: BatchRecord): void {
    this.#save(record)
    this.#jobs.set(record.id, record)
  }

  /** Changes a job that happened to change `at` this time, in ms since 1970; NaN means now. */
  change(id: string, change: Partial<BatchRecord>, at = Number.NaN): void {
    const job = this.#jobs.get(id)
    if (job === undefined) return
    const noticedAt = Date.now()
    const lastUpdateTime = new Date(Number.isNaN(at) ? noticedAt : Math.min(at, noticedAt))
    const changed = { ...job, ...change, noticedAt, lastUpdateTime: lastUpdateTime.toISOString() }
    this.#jobs.set(id, changed)
    try {
      this.#save(changed)
    } catch (error) {
      // A full disk must not hide the change. After a restart, the next look detects it again.
      this.#deps.log.error({ err: error, job: id }, 'Cannot save the record of a job')
    }
    for (const listener of this.#listeners) listener(changed)
  }

  forget(id: string): void {
    this.#jobs.delete(id)
    rmSync(this.#file(id), { force: true })
  }

  #save(record: BatchRecord): void {
    replaceFile(this.#file(record.id), JSON.stringify(record))
  }

  #file(id: string): string {
    return join(this.#deps.path, `${id}${ENDING}`)
  }
}
