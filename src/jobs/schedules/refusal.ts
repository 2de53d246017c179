import type { ErrorCode } from '../../errors.ts'
import { GRACE_MS } from './next-tick.ts'
import type { Schedule } from './schedule.ts'
import { tickAfter } from './ticks.ts'
import { backoff } from '../../system/backoff.ts'

/** Maximum number of attempts per tick with the rule `once`, which takes about seven hours. */
const MAX_ATTEMPTS = 16
const FIRST_WAIT_MS = 5000
const MAX_WAIT_MS = 3_600_000

/** Temporary errors, which can disappear without a change of the schedule. */
const PASSING: readonly ErrorCode[] = [
  'LIMIT_REACHED',
  'NO_NODE',
  'LAUNCHER_UNAVAILABLE',
  'NAME_SERVICE_UNAVAILABLE',
  'INTERNAL',
]

/** The next action after the job of a tick was refused. */
type RefusalStep =
  | { readonly do: 'again'; readonly wait: number }
  | { readonly do: 'pass'; readonly next: Date | null }

/**
 * Decides whether to retry, by the database's time. Permanent errors, such as a missing account or
 * profile, are not retried before the next tick. Temporary errors are retried until the run counts
 * as missed, or with the rule `once` for some hours longer, at growing intervals in ms.
 */
export function afterRefusal(
  schedule: Pick<Schedule, 'cron' | 'timeZone' | 'missed' | 'nextAt' | 'attempts'>,
  code: ErrorCode,
  now: Date,
  grace: number = GRACE_MS,
): RefusalStep {
  const { nextAt, missed, attempts } = schedule
  const wait = backoff(attempts, FIRST_WAIT_MS, MAX_WAIT_MS)
  const late = now.getTime() + wait - (nextAt ?? now).getTime()
  const isMissed = late > grace
  const isOver = isMissed && (missed === 'skip' || attempts + 1 >= MAX_ATTEMPTS)
  if (!PASSING.includes(code) || isOver) return { do: 'pass', next: tickAfter(schedule, now) }
  return { do: 'again', wait }
}
