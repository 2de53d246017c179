import type { Log } from '../log.ts'
import { HintedReader } from '../system/hinted-reader.ts'
import type { JobHints, JobStore } from './job-store.ts'
import type { RunningJobs } from './running-jobs.ts'

interface JobReaderDeps {
  readonly store: Pick<JobStore, 'unfinished' | 'some'>
  readonly unfinished: RunningJobs
  readonly log: Log
}

/** Keeps the cached jobs equal to the jobs table. */
export class JobReader extends HintedReader implements JobHints {
  readonly #deps: JobReaderDeps

  constructor(deps: JobReaderDeps) {
    super({ log: deps.log, what: 'jobs' })
    this.#deps = deps
  }

  /** Reads all jobs that have not ended, cached jobs that have ended since, and those in `hinted`. */
  async readAll(hinted: readonly string[] = []): Promise<void> {
    const { store, unfinished } = this.#deps
    const before = unfinished.all()
    const since = performance.now()
    const rows = await store.unfinished()
    unfinished.apply(rows, since)
    const present = new Set(rows.map(({ id }) => id))
    const others = [...before.map(({ id }) => id), ...hinted].filter((id) => !present.has(id))
    await this.readSome([...new Set(others)])
  }

  protected async readSome(ids: readonly string[]): Promise<void> {
    if (ids.length === 0) return
    const { store, unfinished } = this.#deps
    const since = performance.now()
    const rows = await store.some(ids)
    unfinished.apply(rows, since)
    const present = new Set(rows.map(({ id }) => id))
    for (const id of ids) if (!present.has(id)) unfinished.remove(id)
  }
}
