/** What decides when to ask the batch system next. All times are in ms. */
export interface Situation {
  /** The jobs that have not ended, with the time since something happened that is likely to change them. */
  readonly jobs: readonly { readonly isWaiting: boolean; readonly quietFor: number }[]
  /** The pause while jobs are likely to change. */
  readonly interval: number
  /** Whether a client has asked about a single job since the last look. */
  readonly isAsked: boolean
  /** How long the last answer took. */
  readonly answerMs: number
  /** How long the batch system has not answered; 0 if it does. */
  readonly silentFor: number
}

/** Users wait for the node of their session after a submission, and most jobs start within this time. */
const STARTS_WITHIN = 2000
const MIN_PAUSE_MS = 150
/** The pause does not grow beyond this, unless the interval itself is longer. */
const MAX_PAUSE_MS = 60_000

/**
 * Returns the pause between the last look at the batch system and the next one, or undefined if there is nothing to look for.
 * The pause grows with the time in which nothing has happened, up to ten intervals.
 */
export function pauseOf(situation: Situation): number | undefined {
  const { jobs, interval, isAsked, answerMs, silentFor } = situation
  if (jobs.length === 0) return undefined
  const quiet = Math.max(interval, Math.min(10 * interval, MAX_PAUSE_MS))
  const wanted = jobs.reduce(
    (least, { isWaiting, quietFor }) => Math.min(least, jobPause(isWaiting, quietFor, interval)),
    isAsked ? interval : quiet,
  )
  // A slow controller spends at most a fifth of its time on us.
  const forSlow = Math.min(4 * answerMs, MAX_PAUSE_MS)
  return Math.max(wanted, forSlow, Math.min(silentFor / 2, quiet))
}

function jobPause(isWaiting: boolean, quietFor: number, interval: number): number {
  if (quietFor >= STARTS_WITHIN) return Math.max(interval, quietFor / (isWaiting ? 10 : 2))
  return Math.min(interval, Math.max(MIN_PAUSE_MS, isWaiting ? 0 : quietFor))
}
