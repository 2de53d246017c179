import cronstrue from 'cronstrue'
import { hasCronFields, invalidField, parseCron, plainCron } from '../../jobs/schedules/cron.ts'
import { has24Hours } from '../format/format-moment.ts'

interface CronReading {
  /** Such as `At 06:30, Monday through Friday`; null if the expression is invalid. */
  readonly words: string | null
  readonly next: readonly Date[]
  /** The reason why the expression is invalid; null if it is valid. */
  readonly problem: string | null
}

const NEXT = 5

/** Describes a cron expression and returns the next five runs after `now`, in ms since 1970, in an IANA time zone. */
export function readCron(cron: string, timeZone: string, now: number): CronReading {
  const refused = (problem: string): CronReading => ({ words: null, next: [], problem })
  if (!hasCronFields(cron)) {
    return refused('Enter five fields: minute, hour, day, month and weekday, such as 30 6 * * 1-5.')
  }
  const invalid = invalidField(cron)
  if (invalid !== undefined) return refused(invalid)
  try {
    const next = parseCron({ cron, timeZone }).nextRuns(NEXT, new Date(now))
    if (next.length === 0) return refused('This date never occurs.')
    return { words: cronWords(cron), next, problem: null }
  } catch {
    return refused(`This browser does not know the time zone ${timeZone}.`)
  }
}

/** Describes a cron expression; returns the expression itself if it is invalid. */
export function cronWords(cron: string): string {
  try {
    return cronstrue.toString(plainCron(cron), { use24HourTimeFormat: has24Hours() })
  } catch {
    return cron
  }
}

export function ownTimeZone(): string {
  return Intl.DateTimeFormat().resolvedOptions().timeZone || 'UTC'
}
