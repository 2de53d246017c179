import { durationWords } from '../../../system/formats/format-duration.ts'
import type { OwnedJob } from './listing.ts'

const HOUR = 3600
/** The time that a user needs to start again, in seconds. */
const MARGIN = 300

/** True if a reservation may be what a job waits for. */
export function mayWaitForReservation({
  state,
  reason,
}: Pick<OwnedJob, 'state' | 'reason'>): boolean {
  return state === 'PENDING' && /^(ReqNodeNotAvail.*[Rr]eserved|Reservation$)/.test(reason)
}

/**
 * Says which time limit ends before the next reservation; empty if the job's own does, or if no useful one would.
 * `shown` is the output of `scontrol show reservation`, and `now` is in ms.
 */
export function fittingTimeSentence(
  shown: string,
  limitSeconds: number | undefined,
  now: number,
): string {
  const starts = [...shown.matchAll(/\bStartTime=(\d+)\s/g)].map(
    ([, at]) => Number(at) - now / 1000,
  )
  const left = Math.min(...starts.filter((seconds) => seconds > 0))
  const step = left > 3 * HOUR ? HOUR : MARGIN
  const fitting = Math.floor((left - MARGIN) / step) * step
  if (left >= (limitSeconds ?? Infinity) || fitting <= 0) return ''
  return `A time limit of ${durationWords(fitting)} would end before the next reservation.`
}
