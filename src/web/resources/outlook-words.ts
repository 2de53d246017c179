import { formatMoment } from '../format/format-moment.ts'
import { formatLeft } from '../../system/formats/format-duration.ts'

/** The fields of a session or job that only its Launcher cluster knows. */
export interface OutlookView {
  readonly waitsFor: string | null
  readonly expectedStart: string | null
  readonly endsAt: string | null
}

/** The time before the end from which on the countdown is a warning, in ms. */
const NEAR_MS = 15 * 60_000

/** Says why work waits in its cluster, and when it is expected to start; null if it does not wait. */
export function waitWords(
  { waitsFor, expectedStart }: Pick<OutlookView, 'waitsFor' | 'expectedStart'>,
  now: number,
): string | null {
  if (waitsFor === null) return null
  const start = expectedStart === null ? Number.NaN : Date.parse(expectedStart)
  // Schedulers keep an expected start that has passed until they plan again.
  return start > now ? `${waitsFor} Expected start: ${formatMoment(start, now)}.` : waitsFor
}

/** Returns the countdown of a time limit; null if there is none. `now` is in ms since 1970. */
export function timeLimitNotice(
  { endsAt }: Pick<OutlookView, 'endsAt'>,
  now: number,
): { readonly text: string; readonly isNear: boolean } | null {
  if (endsAt === null) return null
  const left = Date.parse(endsAt) - now
  const isNear = left < NEAR_MS
  const text = left <= 0 ? 'Its time limit is reached' : `Time limit: ends in ${formatLeft(left)}`
  return { text, isNear }
}

/** Names the Launcher cluster of a session or job, with its id there; null for the default cluster. */
export function clusterWords({
  cluster = null,
  clusterJobId,
}: {
  readonly cluster?: string | null
  readonly clusterJobId?: string | undefined
}): string | null {
  return cluster === null || clusterJobId === undefined ? cluster : `${cluster} job ${clusterJobId}`
}
