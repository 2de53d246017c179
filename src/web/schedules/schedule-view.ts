import type { ScheduleJson } from '../../api/jobs/schedule-json.ts'

/** A schedule as the API shows it; times are ISO 8601. */
export type ScheduleView = Omit<ScheduleJson, 'lastProblemAt' | 'createdAt'>

/** The settings of a schedule, without the job that it runs. */
export type ScheduleRules = Pick<
  ScheduleView,
  'name' | 'timeZone' | 'missed' | 'overlap' | 'enabled'
> & { readonly cron?: string; readonly follows?: string }
