import { limitSentence } from '../../placement/limit-sentence.ts'
import { isFinal, type SessionState } from '../../placement/session-state.ts'
import { formatCount } from '../../system/formats/format-count.ts'

/** The state of the user's session limit, shown before a session is started. */
export interface SessionsLeft {
  /** True if the user cannot start another session now. */
  readonly isReached: boolean
  /** Null while the limit is not near. */
  readonly text: string | null
}

/** The number of remaining sessions from which on the notice is shown. */
const NEAR = 2

/** Compares the user's sessions with the limit `most`; null is no limit. */
export function sessionsLeft(
  most: number | null,
  sessions: readonly { readonly state: SessionState }[],
): SessionsLeft {
  if (most === null) return { isReached: false, text: null }
  const used = sessions.filter(({ state }) => !isFinal(state)).length
  const left = most - used
  if (left <= 0) {
    const stopping = sessions.filter(({ state }) => state === 'Stopping').length
    return { isReached: true, text: limitSentence(used, most, stopping) }
  }
  if (left > NEAR) return { isReached: false, text: null }
  const text =
    used === 0
      ? `You can have ${formatCount(most, 'session')} at a time.`
      : `You have ${used} of ${formatCount(most, 'session')}. You can start ${left} more.`
  return { isReached: false, text }
}
