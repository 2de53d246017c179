import { isFinal } from '../../placement/session-state.ts'
import type { Session } from '../../sessions/session.ts'
import { backoff } from '../../system/backoff.ts'
import type { Crash, Publication } from '../publication.ts'

const FIRST_PAUSE_MS = 5000
const MAX_PAUSE_MS = 5 * 60_000
/** After this time without a failure, earlier ones do not count. */
const STABLE_MS = 3_600_000

type AppSession = Pick<Session, 'id' | 'user' | 'epoch' | 'state' | 'desired' | 'app'>

/**
 * What the session of a published app needs. `take-over` makes its version the current one, `fail` gives that version up,
 * and `crash` records a failure of the current one.
 */
export type AppStep = 'nothing' | 'stop' | 'remove' | 'take-over' | 'fail' | 'crash'

/** Decides the next step. `publication` was read after the session, and is undefined if it was removed. */
export function nextAppStep(
  session: AppSession,
  publication: Publication | undefined,
  isClosed: boolean,
): AppStep {
  const { state, desired } = session
  const version = session.app?.publication?.version
  const isNext = version === publication?.next?.id
  const isWanted =
    publication?.user === session.user && (isNext || version === publication.current?.id)
  const stop = desired === 'running' && !isFinal(state) ? 'stop' : 'nothing'
  if (!isWanted) return isFinal(state) ? 'remove' : stop
  // The session of an earlier version may still be from its last time.
  if (isNext && state === 'Stopped' && publication.next?.number !== null) return 'remove'
  if (isNext && (isFinal(state) || state === 'Lost')) return 'fail'
  if (state === 'Failed') return publication.crash?.run === runOf(session) ? 'nothing' : 'crash'
  if (isClosed) return stop
  return isNext && isAwake(session) ? 'take-over' : 'nothing'
}

export function isAwake({ state, desired }: Pick<Session, 'state' | 'desired'>): boolean {
  return desired === 'running' && (state === 'Active' || state === 'Idle')
}

export function runOf({ id, epoch }: Pick<Session, 'id' | 'epoch'>): string {
  return `${id}.${epoch}`
}

/** Returns the number of failures in short succession, with one that happens now. */
export function crashCount(earlier: Crash | null, now: number): number {
  return earlier !== null && now - Date.parse(earlier.at) < STABLE_MS ? earlier.count + 1 : 1
}

/** Returns until when visits do not start an app that has failed, in ms since 1970. */
export function pausedUntil(crash: Crash | null): number {
  if (crash === null) return 0
  return Date.parse(crash.at) + backoff(crash.count - 1, FIRST_PAUSE_MS, MAX_PAUSE_MS)
}
