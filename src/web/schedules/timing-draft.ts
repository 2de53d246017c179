import { type CronChoice, toCron } from './cron-choice.ts'
import { readCron } from './cron-reading.ts'
import type { ScheduleRules } from './schedule-view.ts'

/** The form values that define when a schedule runs. */
export interface TimingDraft {
  readonly choice: CronChoice
  /** The schedule after which it runs; null if it has times. */
  readonly follows: string | null
  readonly timeZone: string
  readonly missed: 'skip' | 'once'
  readonly overlap: 'skip' | 'allow'
}

/** Returns the fields of a request; undefined if the times are invalid. */
export function toRules({
  choice,
  follows,
  ...rules
}: TimingDraft): Omit<ScheduleRules, 'name' | 'enabled'> | undefined {
  if (follows !== null) return { follows, ...rules }
  const cron = toCron(choice)
  return readCron(cron, rules.timeZone, Date.now()).problem === null
    ? { cron, ...rules }
    : undefined
}
