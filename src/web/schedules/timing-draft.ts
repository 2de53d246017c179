import { type CronChoice, toCron } from './cron-choice.ts'
import { ownTimeZone, readCron } from './cron-reading.ts'
import type { ScheduleRules } from './schedule-view.ts'
import { findTimeZone } from './time-zones.ts'

/** The form values that define when a schedule runs. */
export interface TimingDraft {
  readonly choice: CronChoice
  /** The schedule after which it runs; null if it has times. */
  readonly follows: string | null
  /** What the user has typed; see `findTimeZone`. */
  readonly timeZone: string
  readonly missed: 'skip' | 'once'
  readonly overlap: 'skip' | 'allow'
}

/** Returns the fields of a request; undefined if the times are invalid. */
export function toRules({
  choice,
  follows,
  ...others
}: TimingDraft): Omit<ScheduleRules, 'name' | 'enabled'> | undefined {
  const timeZone = findTimeZone(others.timeZone)
  // A schedule without times does not show its time zone.
  if (follows !== null) return { follows, ...others, timeZone: timeZone ?? ownTimeZone() }
  if (timeZone === undefined) return undefined
  const rules = { ...others, timeZone }
  const cron = toCron(choice)
  return readCron(cron, rules.timeZone, Date.now()).problem === null
    ? { cron, ...rules }
    : undefined
}
