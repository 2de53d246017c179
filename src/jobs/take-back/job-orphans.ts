import type { ExternalClusters } from '../../launcher/external-clusters.ts'
import type { Log } from '../../log.ts'
import { runningTime } from '../../system/running-time.ts'
import { copyOfJob, type JobCopy } from './job-copy.ts'
import type { FoundRun, JobRuns } from '../reconcile/job-runs.ts'
import type { JobStore } from '../job-store.ts'
import { orphanJobStep } from './orphan-job-step.ts'
import type { RunningJobs } from '../running-jobs.ts'
import type { WorkbenchJob } from '../workbench-job.ts'

/** How many rows one statement reads. */
const BATCH = 500

interface JobOrphansDeps {
  readonly node: string
  readonly store: Pick<JobStore, 'some' | 'takeBack'>
  readonly unfinished: Pick<RunningJobs, 'apply'>
  readonly runs: Pick<JobRuns, 'end' | 'copyOf' | 'epochOf'>
  readonly externalClusters: Pick<ExternalClusters, 'isShared'>
  /** Time in ms after which a job is killed. */
  readonly stopTimeout: () => number
  /** Returns for how many ms the rows of ended jobs are kept. */
  readonly keptFor: () => number
  readonly log: Log
}

/**
 * Handles Launcher jobs that differ from their rows. It takes back those that the database has forgotten, and stops those
 * whose rows have ended, for example while their server was lost.
 */
export class JobOrphans {
  readonly #deps: JobOrphansDeps
  /** When each Launcher job was first asked to stop, in running time. */
  readonly #stoppedAt = new Map<string, number>()
  /** The Launcher jobs that carry no valid copy of their row. */
  readonly #withoutCopy = new Set<string>()

  constructor(deps: JobOrphansDeps) {
    this.#deps = deps
  }

  /** Checks the active Launcher jobs. `jobs` are this node's rows that have not ended. Throws DATABASE_UNAVAILABLE. */
  async checkActive(active: readonly FoundRun[], jobs: readonly WorkbenchJob[]): Promise<void> {
    const followed = new Set(jobs.flatMap(({ id, submittedAt }) => (submittedAt ? [id] : [])))
    const others = active.filter(({ id }) => !followed.has(id))
    const present = new Set(others.map(({ job }) => job.id))
    for (const known of [this.#stoppedAt, this.#withoutCopy]) {
      for (const id of known.keys()) if (!present.has(id)) known.delete(id)
    }
    await this.check(others)
  }

  /** Compares Launcher jobs with their rows. Returns false if one is still to be taken back. Throws DATABASE_UNAVAILABLE. */
  async check(found: readonly FoundRun[]): Promise<boolean> {
    const { store, runs, keptFor, log } = this.#deps
    let isDone = true
    for (let from = 0; from < found.length; from += BATCH) {
      const batch = found.slice(from, from + BATCH)
      const rows = new Map((await store.some(batch.map(({ id }) => id))).map((r) => [r.id, r]))
      for (const each of batch) {
        const row = rows.get(each.id)
        const job = { ...each.job, epoch: runs.epochOf(each) }
        const step = orphanJobStep(job, row, Date.now() - keptFor())
        try {
          if (step === 'stop') await this.#stop(each)
          if (step === 'take-back') isDone = (await this.#takeBack(each, row)) && isDone
        } catch (error) {
          isDone &&= step === 'stop'
          log.warn({ err: error, job: each.id }, 'cannot handle an orphaned job')
        }
      }
    }
    return isDone
  }

  async #stop({ id, job }: FoundRun): Promise<void> {
    const { runs, stopTimeout, log } = this.#deps
    const since = this.#stoppedAt.get(job.id)
    if (since === undefined) {
      this.#stoppedAt.set(job.id, runningTime())
      log.warn({ job: id, launcherJob: job.id }, 'stopping an orphaned job')
      await runs.end(job, 'stop')
    } else if (runningTime() - since > stopTimeout()) await runs.end(job, 'kill')
  }

  /** Returns false if the row could not be written yet. */
  async #takeBack(found: FoundRun, row: WorkbenchJob | undefined): Promise<boolean> {
    const { node, store, unfinished, externalClusters, log } = this.#deps
    const copy = row === undefined ? await this.#copyOf(found) : this.#copyOfRow(found, row)
    if (copy === undefined) return true
    // The node that has followed the job so far has its output.
    const nodes = externalClusters.isShared(copy.cluster) ? [copy.node, node] : [node]
    const { id: jobId, submissionTime } = found.job
    const submittedAt = new Date(Date.parse(submissionTime) || Date.now())
    const written = await store.takeBack(copy, { nodes, jobId, submittedAt })
    if (written === undefined) return false
    unfinished.apply([written])
    const about = { job: written.id, user: written.user, launcherJob: jobId }
    log.warn(about, 'took back a job that the database had forgotten')
    return true
  }

  async #copyOf(found: FoundRun): Promise<JobCopy | undefined> {
    const { id, job } = found
    if (this.#withoutCopy.has(job.id)) return undefined
    const copy = await this.#deps.runs.copyOf(found)
    if (copy !== undefined) return copy
    this.#withoutCopy.add(job.id)
    const about = { job: id, user: job.user, launcherJob: job.id }
    this.#deps.log.warn(about, 'the database has forgotten a job that has no copy of its row')
    return undefined
  }

  #copyOfRow(found: FoundRun, row: WorkbenchJob): JobCopy | undefined {
    const epoch = this.#deps.runs.epochOf(found)
    const isSame = epoch !== undefined && found.job.user === row.user
    return isSame ? { ...copyOfJob(row), epoch } : undefined
  }
}
