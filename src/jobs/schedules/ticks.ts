import { succeeds } from '../../system/fallbacks.ts'
import { formatCount } from '../../system/formats/format-count.ts'
import { hasCronFields, invalidField, parseCron, type Timing } from './cron.ts'

/** Number of ticks to check for the minimum interval. */
const LOOK_AHEAD = 200

/**
 * Returns the first tick after a time; null if there is none. When clocks go forward, a tick at a
 * fixed time within the gap moves to the end of the gap. Ticks of wildcards and steps within the
 * gap are skipped. When clocks go back, fixed times run once, the first time, and wildcards and
 * steps run both times. Throws if the expression or time zone is invalid.
 */
export function tickAfter(timing: Timing, time: Date): Date | null {
  // A schedule without times follows another one, whose jobs make it due.
  return timing.cron === '' ? null : parseCron(timing).nextRun(time)
}

/** Returns the latest tick after `since` and not later than `time`; undefined if there is none. */
export function latestTick(timing: Timing, since: Date, time: Date): Date | undefined {
  if (timing.cron === '') return undefined
  // previousRuns excludes the given time itself.
  const [latest] = parseCron(timing).previousRuns(1, new Date(time.getTime() + 1))
  return latest !== undefined && latest > since ? latest : undefined
}

/**
 * Returns what is wrong with a cron expression or time zone, as a sentence; undefined if both are
 * valid. Ticks must be at least `shortest` seconds apart.
 */
export function timingProblem(timing: Timing, shortest: number, now: Date): string | undefined {
  if (!isTimeZone(timing.timeZone)) {
    return `timeZone: unknown time zone "${timing.timeZone}". Use a name such as Europe/Berlin or UTC.`
  }
  if (!hasCronFields(timing.cron)) {
    return 'cron: must have five fields: minute, hour, day of month, month, weekday. Example: "30 6 * * MON-FRI". @hourly, @daily, @weekly and @monthly also work.'
  }
  const invalid = invalidField(timing.cron)
  if (invalid !== undefined) return `cron: ${invalid}`
  const ticks = parseCron(timing).nextRuns(LOOK_AHEAD, now)
  if (ticks.length === 0) return 'cron: never matches a date.'
  return smallestGap(ticks) < shortest * 1000
    ? `cron: runs must be at least ${formatCount(shortest, 'second')} apart.`
    : undefined
}

function isTimeZone(name: string): boolean {
  // Offsets such as +02:00 are also accepted by Intl, but have no daylight saving time.
  return /^[A-Za-z]/.test(name) && succeeds(() => new Intl.DateTimeFormat('en', { timeZone: name }))
}

function smallestGap(ticks: readonly Date[]): number {
  let smallest = Infinity
  let previous: Date | undefined
  for (const tick of ticks) {
    if (previous !== undefined) smallest = Math.min(smallest, tick.getTime() - previous.getTime())
    previous = tick
  }
  return smallest
}
