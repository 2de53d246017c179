import type { Schedule } from './schedule.ts'
import { latestTick, tickAfter } from './ticks.ts'

/** Delay in ms after which a run counts as missed. */
export const GRACE_MS = 60_000

/** How long a node has been handling due ticks without a break, up to the time `until`. That time makes no tick late. */
export interface Backlog {
  readonly ms: number
  readonly until: Date
}

/** Returns the backlog at the next batch of ticks. A long pause before it was an outage, such as that of a suspended server. */
export function extendBacklog(backlog: Backlog | undefined, now: Date): Backlog {
  const pause = backlog === undefined ? Infinity : now.getTime() - backlog.until.getTime()
  return { ms: pause > GRACE_MS ? 0 : (backlog?.ms ?? 0) + Math.max(0, pause), until: now }
}

export type TickStep =
  | { readonly do: 'wait' }
  /** Start a job for this tick, then continue with the next one. */
  | { readonly do: 'run'; readonly tick: Date; readonly next: Date | null }
  /** Ticks were missed, and none of them will run. */
  | { readonly do: 'pass'; readonly next: Date | null }

/**
 * Decides the next action by the database's time. Ticks within the grace period run one by one.
 * Later ones are missed. With the rule `skip`, missed ticks are skipped up to the first one within
 * the grace period. With `once`, only the latest due tick runs.
 */
export function nextTick(
  schedule: Pick<Schedule, 'cron' | 'timeZone' | 'missed' | 'enabled' | 'nextAt'>,
  now: Date,
  grace: number = GRACE_MS,
): TickStep {
  const { nextAt, missed, enabled } = schedule
  if (!enabled || nextAt === null || nextAt > now) return { do: 'wait' }
  if (now.getTime() - nextAt.getTime() <= grace) {
    return { do: 'run', tick: nextAt, next: tickAfter(schedule, nextAt) }
  }
  if (missed === 'skip') {
    // Subtract a millisecond, because a tick exactly at the limit is not missed yet.
    return { do: 'pass', next: tickAfter(schedule, new Date(now.getTime() - grace - 1)) }
  }
  const tick = latestTick(schedule, nextAt, now) ?? nextAt
  return { do: 'run', tick, next: tickAfter(schedule, now) }
}
