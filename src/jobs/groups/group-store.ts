import type { Idempotency } from '../../sessions/session-store.ts'
import type { JobChanges, NewJob } from '../job-store.ts'
import type { SweepRow, WorkbenchJob } from '../workbench-job.ts'

/** The newest one of a job and its repetitions, with the fields that a table shows. */
export interface CurrentJob extends Pick<
  WorkbenchJob,
  | 'id'
  | 'user'
  | 'name'
  | 'state'
  | 'desired'
  | 'reason'
  | 'exitCode'
  | 'createdAt'
  | 'startedAt'
  | 'endedAt'
  | 'peakMemoryBytes'
> {
  readonly sweep: string | null
  readonly sweepRow: SweepRow | null
  readonly attempt: number | null
  readonly textDigest: string | null
}

/** How many rows of a sweep are in each state. Its owner has stopped the `stopped` ones. */
export type SweepCounts = Readonly<
  Record<'waiting' | 'running' | 'lost' | 'succeeded' | 'failed' | 'stopped', number>
>

/** Jobs that run one file with different values. A sweep has no row of its own, but is the sum of its current jobs. */
export interface Sweep extends Pick<
  WorkbenchJob,
  'id' | 'user' | 'name' | 'script' | 'command' | 'createdAt' | 'endedAt'
> {
  readonly size: number
  readonly counts: SweepCounts
}

/** Stores the jobs that belong together. Every method throws DATABASE_UNAVAILABLE. */
export interface GroupStore {
  /** Returns the current jobs of a sweep in their order, or the current one of a first job. */
  currentJobs(id: string): Promise<readonly CurrentJob[]>
  sweeps(ids: readonly string[]): Promise<readonly Sweep[]>
  /**
   * Inserts all jobs of one user and node, or none. The first one gets the key. Returns undefined if that key or an id is
   * taken. Throws NO_NODE and LIMIT_REACHED.
   */
  insertAll(
    jobs: readonly [NewJob, ...NewJob[]],
    maxUnfinished: number | null,
    once?: Idempotency,
  ): Promise<readonly WorkbenchJob[] | undefined>
  /** Changes the jobs of a sweep that were not submitted to the Launcher, and returns them. */
  updateWaiting(sweep: string, changes: JobChanges): Promise<readonly WorkbenchJob[]>
}
