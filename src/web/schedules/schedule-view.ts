import type { KnownRequest } from '../jobs/new/job-draft.ts'

/** A schedule as the API shows it; times are ISO 8601. */
export interface ScheduleView {
  readonly id: string
  readonly user: string
  readonly name: string
  readonly cron: string
  readonly timeZone: string
  readonly missed: 'skip' | 'once'
  readonly overlap: 'skip' | 'allow'
  readonly enabled: boolean
  readonly request: KnownRequest
  /** The path of the Python environment that the schedule keeps, unless a Python is chosen. */
  readonly pythonEnvironment?: string
  /** Null if the schedule is off or has no next run. */
  readonly nextAt: string | null
  readonly lastAt: string | null
  /** The id of the latest job. */
  readonly lastJob: string | null
  /** The reason why the latest run could not start; null if it did. */
  readonly lastProblem: string | null
  readonly version: number
}

/** The settings of a schedule, without the job that it runs. */
export type ScheduleRules = Pick<
  ScheduleView,
  'name' | 'cron' | 'timeZone' | 'missed' | 'overlap' | 'enabled'
>
