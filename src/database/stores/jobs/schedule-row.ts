import type { ScheduleChanges } from '../../../jobs/schedules/schedule-store.ts'
import type { Schedule } from '../../../jobs/schedules/schedule.ts'
import { storable } from '../../storable-text.ts'
import type { Columns } from '../columns.ts'
import { lastRunsOf, type RunColumns } from './schedule-runs.ts'

export type ScheduleRow = Columns<Omit<Schedule, 'lastRuns'>> & RunColumns

export function toSchedule(row: ScheduleRow): Schedule {
  const lastRuns = lastRunsOf(row)
  return {
    id: row.id,
    user: row.user_name,
    name: row.name,
    cron: row.cron,
    ...(row.follows != null && { follows: row.follows }),
    timeZone: row.time_zone,
    missed: row.missed,
    overlap: row.overlap,
    enabled: row.enabled,
    request: row.request,
    nextAt: row.next_at,
    lastAt: row.last_at,
    lastJob: row.last_job,
    lastProblem: row.last_problem,
    lastProblemAt: row.last_problem_at,
    ...(lastRuns.length > 0 && { lastRuns }),
    attempts: row.attempts,
    createdAt: row.created_at,
    version: row.version,
  }
}

const COLUMNS = {
  name: 'name',
  cron: 'cron',
  follows: 'follows',
  timeZone: 'time_zone',
  missed: 'missed',
  overlap: 'overlap',
  enabled: 'enabled',
  request: 'request',
  nextAt: 'next_at',
} as const satisfies Record<keyof ScheduleChanges, keyof ScheduleRow>

/** Returns the changed columns with their values. */
export function scheduleColumns(
  changes: ScheduleChanges,
): readonly (readonly [column: string, value: unknown])[] {
  return (Object.keys(COLUMNS) as (keyof typeof COLUMNS)[])
    .filter((key) => changes[key] !== undefined)
    .map((key) => [COLUMNS[key], storable(changes[key])])
}
