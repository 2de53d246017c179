import type { Activity } from './activity.ts'
import type { IdleLimits, Limits } from '../../placement/limits.ts'
import type { Session } from '../session.ts'

/**
 * How long an unknown state counts as busy. A computing kernel can block its server's responses,
 * but a server that hangs must not keep its session forever.
 */
const PATIENCE_MS = 60 * 60_000

/**
 * A difference between two clocks, or a delay of a check, that counts as a gap: the machine was
 * suspended or stalled.
 */
const GAP_MS = 60_000

interface Seen {
  readonly mayBeBusy: boolean
  /** Since when the state has been unknown, by the monotonic clock. */
  readonly unknownSince: number | undefined
  /** When the session was found idle after an unknown state, in ms since 1970. */
  readonly since: number
}

interface Look {
  readonly now: number
  readonly elapsed: number
  /** Time until the next check. */
  readonly expected: number
}

interface IdleWatchDeps {
  readonly activity: Activity
  readonly limits: Pick<Limits, 'idleLimitsOf' | 'times'>
  /** False for a session that has ended or was removed. */
  readonly isLive: (id: string) => boolean
  /** Returns by how many ms this server's clock is ahead of the database's, which sets the start of a session. */
  readonly clockAhead?: () => number
  readonly now?: () => number
  readonly elapsed?: () => number
}

/**
 * Keeps this node's observations of its sessions, and derives when each session becomes idle or is
 * stopped.
 */
export class IdleWatch {
  readonly #deps: IdleWatchDeps
  readonly #now: () => number
  readonly #elapsed: () => number
  readonly #seen = new Map<string, Seen>()
  #watchedSince: number
  #lastLook: Look
  #isBlind = false

  /** `now` is in ms since 1970, `elapsed` in ms of a monotonic clock. */
  constructor(deps: IdleWatchDeps) {
    this.#deps = deps
    this.#now = deps.now ?? (() => Date.now())
    this.#elapsed = deps.elapsed ?? (() => performance.now())
    this.#watchedSince = this.#now()
    this.#lastLook = { now: this.#watchedSince, elapsed: this.#elapsed(), expected: 0 }
  }

  /** Returns the current limits of a session. */
  limitsOf(session: Session): IdleLimits {
    return this.#deps.limits.idleLimitsOf(session.user, session)
  }

  /** All times, for any user, after which a session changes its state, in ms. */
  get times(): readonly number[] {
    return this.#deps.limits.times
  }

  /**
   * Call this before each check of the sessions. `expected` is the interval between checks in ms.
   */
  look(expected: number): void {
    if (this.#isBlind || this.#hasGap()) this.restart()
    this.#lastLook = { now: this.#now(), elapsed: this.#elapsed(), expected }
    this.#isBlind = false
  }

  /** Marks the start of a period without observation, which lasts until the next check. */
  blind(): void {
    this.#isBlind = true
  }

  /** Restarts the observation: earlier idle time no longer counts. */
  restart(): void {
    this.#watchedSince = this.#now()
  }

  /**
   * Records whether the session is busy; undefined means unknown. Sessions that have ended are
   * ignored.
   */
  saw(id: string, isBusy: boolean | undefined): void {
    if (!this.#deps.isLive(id)) return
    const before = this.#seen.get(id)
    const elapsed = this.#elapsed()
    const unknownSince = isBusy === undefined ? (before?.unknownSince ?? elapsed) : undefined
    const mayBeBusy = isBusy ?? (unknownSince !== undefined && elapsed - unknownSince < PATIENCE_MS)
    // The activity during the gap is unknown.
    const clear = before?.unknownSince !== undefined && before.mayBeBusy && !mayBeBusy
    const since = clear ? this.#now() : (before?.since ?? 0)
    this.#seen.set(id, { mayBeBusy, unknownSince, since })
    if (isBusy === true) this.#deps.activity.computed(id)
  }

  /**
   * Returns the outlook of a session as far as this node knows. Detects gaps itself, because
   * callers may ask before the next check.
   */
  outlook(session: Session): Outlook {
    const now = this.#now()
    const seen = this.#seen.get(session.id)
    return outlook(
      {
        startedAt: session.startedAt.getTime() + (this.#deps.clockAhead?.() ?? 0),
        lastUsedAt: this.#deps.activity.lastUsed(session).getTime(),
        lastBusyAt: this.#deps.activity.lastBusy(session)?.getTime() ?? null,
        mayBeBusy: seen?.mayBeBusy ?? true,
        keepUntil: session.keepUntil?.getTime() ?? null,
        watchedSince:
          this.#isBlind || this.#hasGap() ? now : Math.max(this.#watchedSince, seen?.since ?? 0),
      },
      now,
      this.limitsOf(session),
    )
  }

  forget(id: string): void {
    this.#seen.delete(id)
  }

  // True if the clock was changed, the machine was suspended, or checks did not run since the last
  // check.
  #hasGap(): boolean {
    const last = this.#lastLook
    const elapsed = this.#elapsed() - last.elapsed
    const isSet = Math.abs(this.#now() - last.now - elapsed) > GAP_MS
    return isSet || elapsed > last.expected + GAP_MS
  }
}

/** The known facts about a session. Times are in ms since 1970. */
export interface IdleFacts {
  readonly startedAt: number
  readonly lastUsedAt: number
  /** When it was last busy; null if never. */
  readonly lastBusyAt: number | null
  /** True if it is busy, or if that is unknown. */
  readonly mayBeBusy: boolean
  /** Until when the owner wants to keep it; null if the limits apply. */
  readonly keepUntil: number | null
  /** Since when use and activity have been observed without a gap. */
  readonly watchedSince: number
}

/** Why a session will be stopped: it is idle, or too old. */
export type StopCause = 'idle' | 'age'

/** The future of a session if it stays unused and not busy. */
interface Outlook {
  readonly state: 'Active' | 'Idle'
  /** When it will be stopped, in ms since 1970; null if never. A time in the past means now. */
  readonly stopsAt: number | null
  readonly stopsFor: StopCause | null
}

/** Minimum remaining time of a session after a gap in observation. */
const GRACE_MS = 15 * 60_000

/** Short limits get a short grace period; otherwise each restart of a node would suspend them. */
const GRACE_SHARE = 1 / 4

/**
 * Applies the limits to the facts. A session that may be busy is never stopped for idleness, and a
 * session to be kept is never stopped. After a gap in observation or a change of limits, sessions
 * get a grace period, so that owners see the countdown before a session is stopped.
 */
export function outlook(facts: IdleFacts, now: number, limits: IdleLimits): Outlook {
  const restingSince = Math.min(now, Math.max(facts.lastUsedAt, facts.lastBusyAt ?? 0))
  const isIdle = !facts.mayBeBusy && now - restingSince >= limits.idleAfter
  const watchedSince = Math.max(facts.watchedSince, limits.since ?? 0)
  const known = { watchedSince, keepUntil: facts.keepUntil }
  const idleEnd = facts.mayBeBusy ? Infinity : end(restingSince, limits.stopIdleAfter, known)
  const ageEnd = end(facts.startedAt, limits.maximumAge, known)
  const stopsAt = Math.min(idleEnd, ageEnd)
  const never = stopsAt === Infinity
  return {
    state: isIdle ? 'Idle' : 'Active',
    stopsAt: never ? null : stopsAt,
    stopsFor: never ? null : idleEnd <= ageEnd ? 'idle' : 'age',
  }
}

function end(
  since: number,
  limit: number,
  { keepUntil, watchedSince }: Pick<IdleFacts, 'keepUntil' | 'watchedSince'>,
): number {
  if (limit === 0) return Infinity
  const grace = Math.min(GRACE_MS, limit * GRACE_SHARE)
  return Math.max(since + limit, watchedSince + grace, keepUntil ?? 0)
}
