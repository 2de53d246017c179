import type { JobOutcome } from './job-outcome.ts'
import type { Origin } from '../audit/audit-event.ts'
import type { Idempotency, TakenShare } from '../sessions/session-store.ts'
import type { JobCopy } from './take-back/job-copy.ts'
import type { JobState, WorkbenchJob } from './workbench-job.ts'

export type JobChanges = Partial<
  Pick<
    WorkbenchJob,
    | 'desired'
    | 'isStoppedByOwner'
    | 'isStoppedByLimit'
    | 'lacks'
    | 'state'
    | 'reason'
    | 'warnings'
    | 'submittedAt'
    | 'jobId'
    | 'clusterJobId'
    | 'tasks'
    | 'host'
    | 'exitCode'
    | 'startedAt'
    | 'endedAt'
    | 'cpuSeconds'
    | 'peakMemoryBytes'
    | 'isPeakExact'
    | 'outputBytes'
    | 'outputRemovedAt'
  >
> & {
  /**
   * True while the job cannot be submitted to the Launcher, so that the user's newer jobs may start
   * first.
   */
  readonly standsAside?: boolean
}

/** The fields of a new job. The database adds the times, state Pending and version 1. */
export type NewJob = Omit<
  WorkbenchJob,
  keyof JobChanges | 'epoch' | 'version' | 'createdAt' | 'stateAt' | 'once' | 'retryJob'
> & { readonly origin?: Origin | undefined }

/** The submission of a job, as a Launcher reports it. */
export interface FoundSubmission {
  /** The nodes that can follow the job, preferred one first. */
  readonly nodes: readonly string[]
  readonly jobId: string
  readonly submittedAt: Date
}

/** Filters of a job list. A job must match all of them. */
export interface JobListQuery {
  /** Filter by user; undefined for all users. */
  readonly user?: string | undefined
  /** Filter by several users. */
  readonly users?: readonly string[] | undefined
  /** The ids of jobs that count as those of `users`. */
  readonly kept?: readonly string[] | undefined
  readonly states?: readonly JobState[] | undefined
  /** Filter by the words of `jobOutcome`. */
  readonly outcomes?: readonly JobOutcome[] | undefined
  /** True for jobs that have ended without success and that their owner has not stopped, false for all others. */
  readonly failed?: boolean | undefined
  readonly cluster?: string | undefined
  readonly node?: string | undefined
  readonly schedule?: string | undefined
  readonly sweep?: string | undefined
  /** True if one matching job stands for its whole sweep. */
  readonly onePerSweep?: boolean | undefined
  /** Text in the name, script, id, the sweep's id or the cluster's id, ignoring case. */
  readonly text?: string | undefined
  readonly createdFrom?: Date | undefined
  readonly createdBefore?: Date | undefined
  /** The last job of the previous page. */
  readonly after?: { readonly createdAt: Date; readonly id: string } | undefined
  readonly limit: number
}

/**
 * Stores the Workbench jobs. Every method throws DATABASE_UNAVAILABLE if the database does not
 * respond. After each change, the store sends a hint of kind `job` in a separate statement after
 * the commit.
 */
export interface JobStore {
  /** Returns matching jobs, newest first. */
  list(query: JobListQuery): Promise<readonly WorkbenchJob[]>
  /** Returns the job with this id; undefined if there is none. */
  get(id: string): Promise<WorkbenchJob | undefined>
  some(ids: readonly string[]): Promise<readonly WorkbenchJob[]>
  /** Returns the jobs of one node or of all that have not ended, oldest first. */
  unfinished(node?: string): Promise<readonly WorkbenchJob[]>
  /** Returns the submitted jobs of a node that have not ended, and its newest waiting ones, whose hints may be lost. */
  active(node: string): Promise<readonly WorkbenchJob[]>
  /**
   * Inserts a job in state Pending. Throws NO_NODE if its node accepts no new jobs, and
   * LIMIT_REACHED if the user already has `maxUnfinished` running and waiting jobs; null means
   * unlimited. The limit also holds for simultaneous inserts.
   */
  insert(job: NewJob, maxUnfinished?: number | null): Promise<WorkbenchJob>
  /**
   * Inserts a job with a key. If the user has used that key within 24 hours, inserts nothing and
   * returns undefined.
   */
  insertOnce(
    job: NewJob,
    once: Idempotency,
    maxUnfinished?: number | null,
  ): Promise<WorkbenchJob | undefined>
  /** Returns the job that this user submitted with this key within 24 hours. */
  submittedWith(
    user: string,
    key: string,
  ): Promise<{ readonly job: WorkbenchJob; readonly fingerprint: string } | undefined>
  /**
   * Changes the row if it still has this version (compare-and-set); undefined if it was changed.
   */
  update(id: string, version: number, changes: JobChanges): Promise<WorkbenchJob | undefined>
  /** Like `update` for the end of a job, and inserts its retry with it unless the user is locked. Returns the written rows. */
  endAndRetry(
    job: Pick<WorkbenchJob, 'id' | 'version'>,
    changes: JobChanges,
    retry: NewJob,
  ): Promise<readonly WorkbenchJob[]>
  /**
   * Marks the job as submitted to its node's Launcher (compare-and-set), unless `most` jobs of the user run. The limit also
   * holds for simultaneous calls on different nodes. With `takenBy`, the job moves to that node, unless it drains. Returns
   * `waits` if the job must wait, and undefined if the row has changed.
   */
  handOver(
    id: string,
    version: number,
    most: number | null,
    takenBy?: string,
  ): Promise<WorkbenchJob | 'waits' | undefined>
  /**
   * Moves a job that was not yet submitted to the Launcher to another node (compare-and-set).
   * Throws NO_NODE if that node accepts no new jobs.
   */
  move(id: string, version: number, node: string): Promise<WorkbenchJob | undefined>
  /** Does the same as `move` for a submitted job that has certainly not run, and lets it wait again. */
  retryStart(id: string, version: number, node: string): Promise<WorkbenchJob | undefined>
  /**
   * Marks submitted jobs on a lost or removed node as Lost, or as Killed if they were to be
   * stopped, but not those on the external clusters. Returns the changed jobs; none if the node has
   * returned.
   */
  lose(node: string, external?: readonly string[]): Promise<readonly WorkbenchJob[]>
  /**
   * Writes a job that the database has forgotten as submitted, regardless of limits and draining. Returns undefined if its
   * row is submitted or has ended, or if none of the nodes is registered.
   */
  takeBack(copy: JobCopy, submission: FoundSubmission): Promise<WorkbenchJob | undefined>
  /** Gives jobs on these external clusters to another node; see SessionStore. */
  takeOver(
    share: TakenShare & { readonly clusters: readonly string[] },
  ): Promise<readonly WorkbenchJob[]>
}

/**
 * Receives hints about changes. Hints can be late, duplicated or lost; `resync` means: read
 * everything again.
 */
export interface JobHints {
  changed(id: string): void
  resync(): void
}
