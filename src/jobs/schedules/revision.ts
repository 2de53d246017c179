import { createHash } from 'node:crypto'
import type { Schedule } from './schedule.ts'

/**
 * Returns a text that changes with the settings of a schedule. Its `version` would not do, because each run changes
 * that. The values of variables are left out, because they may be secrets.
 */
export function revisionOf(schedule: Schedule): string {
  const { name, cron, follows, timeZone, missed, overlap, request } = schedule
  const { environment, keptEnvironment: _, ...job } = request
  const settings = [
    name,
    follows ?? cron,
    timeZone,
    missed,
    overlap,
    job,
    Object.keys(environment).toSorted(),
  ]
  return createHash('sha256').update(JSON.stringify(settings)).digest('hex').slice(0, 16)
}
