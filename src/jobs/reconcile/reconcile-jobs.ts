import type { JobOrphans } from '../take-back/job-orphans.ts'
import type { BusyJobs } from './busy-jobs.ts'
import { NO_LOOK, type JobRuns, type LauncherLook } from './job-runs.ts'
import type { JobSteps } from './job-steps.ts'
import type { JobStore } from '../job-store.ts'
import type { RunningJobs } from '../running-jobs.ts'
import type { WorkbenchJob } from '../workbench-job.ts'
import type { Log } from '../../log.ts'
import type { Task } from '../../system/task.ts'

interface ReconcileJobsDeps {
  readonly node: string
  readonly store: Pick<JobStore, 'active'>
  readonly unfinished: RunningJobs
  readonly runs: JobRuns
  readonly steps: JobSteps
  readonly busy: BusyJobs
  /** Starts waiting jobs in the background. */
  readonly starter: { request(look: LauncherLook, signal: AbortSignal): void }
  readonly orphans: Pick<JobOrphans, 'checkActive'>
  readonly log: Log
}

/**
 * Brings each job of this node to the state that its row requests. Every step can be repeated, so a
 * crash at any point is harmless.
 */
export class ReconcileJobs implements Task {
  readonly name = 'reconcile-jobs'
  readonly period = 2000
  readonly #deps: ReconcileJobsDeps

  constructor(deps: ReconcileJobsDeps) {
    this.#deps = deps
  }

  /** Starts the next step of each job that needs one. A long step does not delay other jobs. */
  async run(signal: AbortSignal): Promise<void> {
    const { node, store, unfinished, runs, busy, starter, orphans, log } = this.#deps
    // Read the rows first, so that the list of Launcher jobs cannot miss the job of a row.
    const since = performance.now()
    const jobs = await store.active(node)
    unfinished.apply(jobs, since)
    const look = await runs.look().catch((error: unknown) => {
      if (jobs.length > 0) log.warn({ err: error }, 'cannot list the jobs of the Launcher')
      return NO_LOOK
    })
    for (const job of jobs) {
      if (job.submittedAt !== null && !busy.has(job.id))
        void busy.run(job, signal, () => this.#follow(job, look))
    }
    starter.request(look, signal)
    await orphans.checkActive(look.active, jobs)
  }

  async #follow(job: WorkbenchJob, look: LauncherLook): Promise<void> {
    await this.#deps.steps.act(
      job,
      this.#deps.steps.next(job, await this.#deps.runs.see(job, look)),
    )
  }
}
