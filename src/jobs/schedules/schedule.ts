import type { JobRequest } from '../workbench-job.ts'
import type { ScheduleRun } from './last-runs.ts'

/** What to do about missed runs: skip them, or run once for all of them. */
export const MISSED_RULES = ['skip', 'once'] as const

type MissedRule = (typeof MISSED_RULES)[number]

/**
 * What to do if the previous run is still going: skip the new run, or allow both. The default is to
 * skip, because most scripts write the same files each time, and a slow script would fill the
 * queue.
 */
export const OVERLAP_RULES = ['skip', 'allow'] as const

type OverlapRule = (typeof OVERLAP_RULES)[number]

export interface ScheduleChoice {
  readonly name: string
  /** A cron expression of five fields, or six with seconds first; empty with `follows`. */
  readonly cron: string
  /** The schedule after whose successful jobs it runs; missing or null if it has times. */
  readonly follows?: string | null | undefined
  /** An IANA time zone. */
  readonly timeZone: string
  readonly missed: MissedRule
  readonly overlap: OverlapRule
  readonly enabled: boolean
  /** The job that runs each time. */
  readonly request: JobRequest
}

/** Submits jobs at regular times: a row of the schedules table. */
export interface Schedule extends ScheduleChoice {
  readonly id: string
  readonly user: string
  /** The next tick, or the one in progress; null if the schedule is paused or has no more ticks. */
  readonly nextAt: Date | null
  /** The last tick that ran. */
  readonly lastAt: Date | null
  readonly lastJob: string | null
  /** Why the last tick did not run, as a sentence for the owner; null after a successful run. */
  readonly lastProblem: string | null
  readonly lastProblemAt: Date | null
  /** Newest first. Missing before the first run, and while a node handles a tick. */
  readonly lastRuns?: readonly ScheduleRun[]
  /** Number of failed attempts for the tick at `nextAt`. */
  readonly attempts: number
  readonly createdAt: Date
  /** Increases by one with every change of the row. */
  readonly version: number
}
