import type { KeptActive } from '../../sessions/idle/busy-cause.ts'
import type { MeasuredUse } from '../../sessions/usage.ts'
import type { WorkKind } from './history-entry.ts'

/** A session or job that has not ended, of any user. */
export interface RunningWork {
  readonly kind: WorkKind
  readonly id: string
  readonly user: string
  readonly name: string | null
  /** The IDE of a session, or the kind of a job. */
  readonly what: string
  readonly state: string
  readonly node: string
  readonly createdAt: Date
  readonly startedAt: Date | null
  /** Null if not measured within the last minute. */
  readonly cpuPercent: number | null
  readonly memoryBytes: number | null
  /** What keeps an unused session active. */
  readonly keptActive: KeptActive | null
  /** The epoch of a session; null for a job. */
  readonly run: number | null
}

/** The current work of one user or of all. */
export interface RunningTotals {
  readonly sessions: number
  /** Jobs that were submitted to the Launcher and have not ended. */
  readonly jobs: number
  readonly waiting: number
  readonly cpuPercent: number
  readonly memoryBytes: number
}

/** The current work of one user. */
export interface RunningUser extends RunningTotals {
  readonly user: string
}

/** What the server of a node has, and what the sessions and jobs on that server use. */
export interface NodeCapacity {
  readonly node: string
  readonly processors: number
  readonly memoryBytes: number
  readonly usedCpuPercent: number
  readonly usedMemoryBytes: number
}

/** The orders of running work: the newest first, or the highest use of processors or memory. */
export const WORK_SORTS = ['-createdAt', '-cpuPercent', '-memoryBytes'] as const
export type WorkSort = (typeof WORK_SORTS)[number]

/**
 * Stores the current work of the whole cluster. Every method throws DATABASE_UNAVAILABLE if the
 * database does not respond.
 */
export interface RunningWorkStore {
  /**
   * Writes the resource use of sessions and jobs, including their peak memory. Also accepts ones
   * that have just ended.
   */
  note(uses: readonly MeasuredUse[]): Promise<void>
  /** Returns up to `limit` sessions and jobs of one user, of some or of all, by default the newest first. */
  list(query: {
    readonly user?: string | undefined
    readonly users?: readonly string[] | undefined
    /** The ids of sessions and jobs that count as those of `users`. */
    readonly kept?: readonly string[]
    readonly sort?: WorkSort
    readonly limit: number
  }): Promise<readonly RunningWork[]>
  /** Returns users with current work, highest processor use or highest `first` first. */
  users(limit: number, first?: 'cpuPercent' | 'memoryBytes'): Promise<readonly RunningUser[]>
  /** Returns the online nodes, by name. Work in the `external` Launcher clusters does not count. */
  capacity(external: readonly string[]): Promise<readonly NodeCapacity[]>
  totals(): Promise<RunningTotals & { readonly users: number }>
}
