import type { Log } from '../log.ts'
import { runningTime } from '../system/running-time.ts'
import type { JobRuns, LauncherLook } from './job-runs.ts'
import type { JobStore } from './job-store.ts'
import { isFinalJob, type WorkbenchJob } from './workbench-job.ts'

const ORPHAN_AFTER_MS = 60_000

/** What `JobOrphans` needs. */
interface JobOrphansParts {
  readonly store: Pick<JobStore, 'some'>
  readonly runs: Pick<JobRuns, 'end'>
  /** Time in ms after which a job is killed. */
  readonly stopTimeout: () => number
  readonly log: Log
}

/** Stops orphaned Launcher jobs, for example jobs that were stopped while their server was lost. */
export class JobOrphans {
  readonly #parts: JobOrphansParts
  readonly #since = new Map<string, number>()

  constructor(parts: JobOrphansParts) {
    this.#parts = parts
  }

  /**
   * Stops the active jobs whose rows have ended or are gone. `jobs` are the rows that have not
   * ended. Throws DATABASE_UNAVAILABLE.
   */
  async stop(active: LauncherLook['active'], jobs: readonly WorkbenchJob[]): Promise<void> {
    const unfinished = new Set(jobs.map(({ id }) => id))
    const others = active.filter(({ id }) => !unfinished.has(id))
    const present = new Set(others.map(({ job }) => job.id))
    for (const id of this.#since.keys()) if (!present.has(id)) this.#since.delete(id)
    if (others.length === 0) return
    const rows = await this.#parts.store.some(others.map(({ id }) => id))
    const now = Date.now()
    for (const { id, job } of others) {
      const row = rows.find((each) => each.id === id)
      const isYoung = now - Date.parse(job.submissionTime) < ORPHAN_AFTER_MS
      // A job that has not ended belongs to another node whose Launcher sees the same jobs.
      if (row === undefined ? isYoung : !isFinalJob(row.state)) continue
      const since = this.#since.get(job.id)
      if (since === undefined) {
        this.#since.set(job.id, runningTime())
        this.#parts.log.warn({ job: id, launcherJob: job.id }, 'stopping an orphaned job')
      }
      const waited = since === undefined ? 0 : runningTime() - since
      if (since !== undefined && waited <= this.#parts.stopTimeout()) continue
      await this.#parts.runs
        .end(job, since === undefined ? 'stop' : 'kill')
        .catch((error: unknown) => {
          this.#parts.log.warn({ err: error, job: id }, 'cannot stop an orphaned job')
        })
    }
  }
}
