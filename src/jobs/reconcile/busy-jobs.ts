import type { Log } from '../../log.ts'
import type { RunningJobs } from '../running-jobs.ts'
import { isFinalJob, type WorkbenchJob } from '../workbench-job.ts'

interface BusyJobsDeps {
  readonly unfinished: Pick<RunningJobs, 'get'>
  readonly log: Log
  /** Makes the reconciler run again at once. */
  readonly again: () => void
}

/** Knows the jobs for which a step is under way, so that a slow step is not started twice. */
export class BusyJobs {
  readonly #deps: BusyJobsDeps
  readonly #ids = new Set<string>()

  constructor(deps: BusyJobsDeps) {
    this.#deps = deps
  }

  has(id: string): boolean {
    return this.#ids.has(id)
  }

  /** Runs a step, and returns its result. If the step fails, logs that and returns undefined. */
  async run<T>(
    job: WorkbenchJob,
    signal: AbortSignal,
    step: () => Promise<T>,
  ): Promise<T | undefined> {
    const { unfinished, log, again } = this.#deps
    this.#ids.add(job.id)
    try {
      return await step()
    } catch (error) {
      if (!signal.aborted) log.warn({ err: error, job: job.id }, 'a step of a job failed')
      return undefined
    } finally {
      this.#ids.delete(job.id)
      const known = unfinished.get(job.id)
      const isChanged = known !== undefined && known.version > job.version
      if (!signal.aborted && isChanged && !isFinalJob(known.state)) again()
    }
  }
}
