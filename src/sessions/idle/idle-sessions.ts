import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Log } from '../../log.ts'
import type { Task } from '../../system/task.ts'
import type { Activity } from './activity.ts'
import { type BusyCause, describeCause, keptActive } from './busy-cause.ts'
import type { IdleWatch, StopCause } from './idle-watch.ts'
import type { IdleLimits } from '../../placement/limits.ts'
import type { SessionCache } from '../session-cache.ts'
import type { SessionRuns } from '../session-runs.ts'
import type { SessionChanges, SessionStore } from '../session-store.ts'
import type { Session } from '../session.ts'
import type { Usage } from '../usage.ts'
import { formatDuration } from '../../system/formats/format-duration.ts'

/**
 * Average processor use over a minute above which a session counts as busy, in percent of one
 * processor. Idle sessions with an open tab used 0.2 percent (JupyterLab) and 5 percent (VS Code
 * right after use).
 */
const COMPUTING_PERCENT = 10

/** The use of its GPUs from which a session counts as busy. A program that only holds memory there uses none. */
const GPU_PERCENT = 5

const WINDOW_MS = 60_000

/**
 * Determines whether a session is busy without a user: from its use of processors and GPUs, its
 * terminals and its IDE.
 */
export class BusySigns {
  readonly #deps

  constructor(deps: { usage: Pick<Usage, 'load'>; runs: Pick<SessionRuns, 'isBusy'> }) {
    this.#deps = deps
  }

  /**
   * Returns the most telling sign that says busy, false if all say idle, undefined if a sign is missing. `window` is
   * in ms, at most one minute.
   */
  async findCause(
    session: Session,
    window: number,
    signal: AbortSignal,
  ): Promise<BusyCause | false | undefined> {
    const load = this.#deps.usage.load(session, Math.min(window, WINDOW_MS))
    const programs = load?.workingPrograms
    // Other plugins only count programs.
    if ((programs?.length ?? load?.terminalPrograms ?? 0) > 0)
      return { sign: 'terminal', programs: programs ?? [] }
    const { location } = session
    const own =
      location === null ? undefined : await this.#deps.runs.isBusy(session, location, signal)
    if (own === true) return { sign: 'ide', programs: [] }
    if ((load?.gpuPercent ?? 0) >= GPU_PERCENT) return { sign: 'gpu', programs: [] }
    if ((load?.cpuPercent ?? 0) >= COMPUTING_PERCENT) return { sign: 'processor', programs: [] }
    return load === undefined || load.gpuPercent === null ? undefined : own
  }
}

interface MarkIdleDeps {
  readonly node: string
  readonly sessionCache: SessionCache
  readonly activity: Activity
  readonly watch: IdleWatch
  readonly signs: BusySigns
  readonly store: Pick<SessionStore, 'some' | 'update'>
  /** Throws while the Launcher or the database does not respond. */
  readonly canSee: () => Promise<unknown>
}

/**
 * Marks sessions as Idle when they are unused and not busy, and as Active when they are used again.
 */
export class MarkIdle implements Task {
  readonly name = 'mark-idle'
  readonly #deps: MarkIdleDeps

  constructor(deps: MarkIdleDeps) {
    this.#deps = deps
  }

  /** Short enough that a session is marked at most half its idle time late. */
  get period(): number {
    return Math.min(15_000, ...this.#deps.watch.times.map((time) => time / 2))
  }

  /**
   * Checks each Active or Idle session of this node once. While the Launcher or the database is
   * unavailable, nothing changes.
   */
  async run(signal: AbortSignal): Promise<void> {
    try {
      await this.#deps.canSee()
    } catch {
      this.#deps.watch.blind()
      return
    }
    this.#deps.watch.look(this.period)
    const sessions = this.#deps.sessionCache.all().filter(({ node }) => node === this.#deps.node)
    await this.#learnUses(sessions.filter(({ cluster }) => cluster !== null))
    // The checks overlap, because an IDE that hangs must not delay the others. They begin one by one, because a
    // thousand at once would stall the traffic of all sessions, and then miss their own time limits.
    const checks: Promise<void>[] = []
    for (const { id } of sessions) {
      const session = this.#deps.sessionCache.get(id)
      if (session?.node !== this.#deps.node) continue
      const check = this.#mark(session, signal)
      checks.push(check)
      // Also keeps an early failure from counting as unhandled.
      await Promise.race([check.catch(() => undefined), nextTurn()])
    }
    await Promise.all(checks)
  }

  /** Reads when sessions were last used, because every node serves those on external clusters. */
  async #learnUses(sessions: readonly Session[]): Promise<void> {
    if (sessions.length === 0) return
    const rows = await this.#deps.store.some(sessions.map(({ id }) => id))
    for (const { id, lastUsedAt } of rows) this.#deps.activity.uses.learn(id, lastUsedAt)
  }

  async #mark(session: Session, signal: AbortSignal): Promise<void> {
    if (session.state !== 'Active' && session.state !== 'Idle') return
    const cause = await this.#findCause(session, signal)
    this.#deps.watch.saw(session.id, cause && true)
    if (signal.aborted) return
    const { state } = this.#deps.watch.outlook(session)
    const lastUsedAt = this.#deps.activity.lastUsed(session)
    const changes = {
      ...(state !== session.state && { state }),
      ...causeChanges({ ...session, lastUsedAt }, state === 'Idle' ? null : cause, Date.now()),
    }
    if (Object.keys(changes).length === 0) return
    const changed = await this.#deps.store.update(session.id, session.version, changes)
    if (changed !== undefined) this.#deps.sessionCache.apply([changed])
  }

  // Skip the check for sessions in use, because the result would make no difference.
  async #findCause(session: Session, signal: AbortSignal): ReturnType<BusySigns['findCause']> {
    const unused = Date.now() - this.#deps.activity.lastUsed(session).getTime()
    // The shorter of the two times after which an unused session changes its state.
    const { idleAfter, stopIdleAfter } = this.#deps.watch.limitsOf(session)
    const patience = stopIdleAfter === 0 ? idleAfter : Math.min(idleAfter, stopIdleAfter)
    if (unused < patience / 2) return false
    return this.#deps.signs.findCause(session, patience, signal)
  }
}

/** A cause stays until the session is Idle, because work with short pauses also keeps it active. Null removes it. */
function causeChanges(
  session: Session,
  cause: BusyCause | false | null | undefined,
  now: number,
): SessionChanges {
  if (cause === null) return session.activeCause ? { activeCause: null } : {}
  const known = keptActive(session)
  if (!cause || (known && describeCause(known) === describeCause(cause))) return {}
  const isSameWork = known?.sign === cause.sign && isContinued(known.programs, cause.programs)
  return {
    activeCause: { ...cause, since: isSameWork ? known.since : new Date(now).toISOString() },
  }
}

/** A program such as make starts others all the time. */
function isContinued(before: readonly string[], now: readonly string[]): boolean {
  return now.some((name) => before.includes(name))
}

/** Explains to the owner why a session was stopped. */
export function stopSentence(cause: StopCause, limits: IdleLimits): string {
  return cause === 'idle'
    ? `Stopped after ${formatDuration(limits.stopIdleAfter)} of inactivity.`
    : `Stopped because it reached the maximum age of ${formatDuration(limits.maximumAge)}.`
}

function stoppingSentence(cause: StopCause, limits: IdleLimits): string {
  return cause === 'idle'
    ? `Stopping after ${formatDuration(limits.stopIdleAfter)} of inactivity.`
    : `Stopping because it reached the maximum age of ${formatDuration(limits.maximumAge)}.`
}

interface StopIdleDeps extends Omit<MarkIdleDeps, 'activity'> {
  readonly log: Log
}

/**
 * Stops the sessions of this node that were idle for too long or have reached their maximum age.
 */
export class StopIdle implements Task {
  readonly name = 'stop-idle'
  readonly #deps: StopIdleDeps

  constructor(deps: StopIdleDeps) {
    this.#deps = deps
  }

  /** Short enough that a session is stopped at most a tenth of its idle time late. */
  get period(): number {
    return Math.min(5000, ...this.#deps.watch.times.map((time) => time / 10))
  }

  /**
   * Requests the stop of each due session, unless the Launcher or the database is unavailable. The
   * reconciler carries it out.
   */
  async run(signal: AbortSignal): Promise<void> {
    const own = this.#deps.sessionCache.all().filter(({ node }) => node === this.#deps.node)
    if (!own.some((session) => this.#isDue(session))) return
    try {
      await this.#deps.canSee()
    } catch {
      this.#deps.watch.blind()
      return
    }
    for (const session of own) {
      if (!this.#isDue(session)) continue
      // In the meantime the session may have become busy, or another node may have recorded its use
      // or its owner's wish to keep it.
      const { stopIdleAfter } = this.#deps.watch.limitsOf(session)
      const cause = await this.#deps.signs.findCause(session, stopIdleAfter, signal)
      const [row] = await this.#deps.store.some([session.id])
      if (signal.aborted) return
      this.#deps.watch.saw(session.id, cause && true)
      if (row !== undefined) await this.#stop(row)
    }
  }

  #isDue(session: Session): boolean {
    if (session.state !== 'Active' && session.state !== 'Idle') return false
    if (session.desired !== 'running') return false
    const { stopsAt } = this.#deps.watch.outlook(session)
    return stopsAt !== null && stopsAt <= Date.now()
  }

  async #stop(session: Session): Promise<void> {
    const { stopsFor } = this.#deps.watch.outlook(session)
    if (stopsFor === null || !this.#isDue(session)) return
    const limits = this.#deps.watch.limitsOf(session)
    const stopReason = stopSentence(stopsFor, limits)
    const changed = await this.#deps.store.update(session.id, session.version, {
      desired: 'stopped',
      state: 'Stopping',
      reason: stoppingSentence(stopsFor, limits),
      stopReason,
      stopCode: 'limit',
    })
    if (changed === undefined) return
    this.#deps.sessionCache.apply([changed])
    this.#deps.log.info({ session: session.id, reason: stopReason }, 'a session reached a limit')
  }
}
