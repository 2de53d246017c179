import type { JobKind } from '../../jobs/workbench-job.ts'
import type { IdeName } from '../../config/ide-names.ts'

export const WORK_KINDS = ['session', 'job'] as const

export type WorkKind = (typeof WORK_KINDS)[number]

/**
 * The final states of a run. A session on a lost server is recorded as Lost until the server
 * returns.
 */
export const END_STATES = ['Stopped', 'Finished', 'Failed', 'Killed', 'Canceled', 'Lost'] as const

export type EndState = (typeof END_STATES)[number]

/** A session or job that has ended, with its user, times and resource use. */
export interface HistoryEntry {
  readonly kind: WorkKind
  readonly id: string
  /** Unique id of the run. A session that was restarted elsewhere has one run per start. */
  readonly run: string
  readonly user: string
  readonly name: string | null
  /** The IDE of a session; null for a job. */
  readonly ide: IdeName | null
  /** The kind of a job; null for a session. */
  readonly jobKind: JobKind | null
  readonly node: string
  readonly profile: string | null
  readonly createdAt: Date
  /** When the session became ready or the job started; null if it never did. */
  readonly startedAt: Date | null
  readonly endedAt: Date
  readonly state: EndState
  readonly reason: string | null
  readonly exitCode: number | null
  /** Total processor time; null if not measured. */
  readonly cpuSeconds: number | null
  readonly peakMemoryBytes: number | null
  readonly isPeakExact: boolean
}

/** The end of a page of the history. */
export interface HistoryCursor {
  /** When that run ended, in µs since 1970. */
  readonly endedAtMicros: number
  readonly run: string
}

/** Filters of the history. A run must match all of them. */
export interface HistoryQuery {
  /** Filter by user; undefined for all users. */
  readonly user?: string | undefined
  /** Filter by several users. */
  readonly users?: readonly string[] | undefined
  readonly kind?: WorkKind | undefined
  readonly ide?: IdeName | undefined
  readonly states?: readonly EndState[] | undefined
  /** Only runs that ended at this time or later. */
  readonly endedFrom?: Date | undefined
  /** Only runs that ended before this time. */
  readonly endedBefore?: Date | undefined
  readonly after?: HistoryCursor | undefined
  readonly limit: number
}

export interface PlacedEntry {
  readonly entry: HistoryEntry
  readonly place: HistoryCursor
}

/** A user's resource use for one kind of work in a period. */
export interface KindUse {
  /** Number of runs, including partly overlapping ones. */
  readonly count: number
  /** Total duration in seconds. */
  readonly seconds: number
  /** Includes the total of runs that ended in the period, and the current values of active runs. */
  readonly cpuSeconds: number
}

export type UserUse = Readonly<Record<WorkKind, KindUse>>
