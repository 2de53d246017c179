import { asAtelierError, AtelierError, type ErrorCode } from '../../errors.ts'
import type { OwnerAccess } from '../../jobs/schedules/run-schedules.ts'
import type { TakeBackGate } from '../../jobs/take-back/take-back-jobs.ts'
import type { Log } from '../../log.ts'
import { RESUMING } from '../../sessions/maintenance-stops.ts'
import type { SessionCache } from '../../sessions/session-cache.ts'
import type { SessionStore } from '../../sessions/session-store.ts'
import type { Session } from '../../sessions/session.ts'
import type { Sessions } from '../../sessions/sessions.ts'
import type { Task } from '../../system/task.ts'
import type { KnownNodes } from '../known-nodes.ts'
import { nextToResume } from './deadlines.ts'
import type { Maintenance } from './maintenance.ts'

/** The pause after a start that was refused, in ms. */
const RETRY_MS = 10_000
/** The errors that end without a change by the user or an administrator. */
const PASSING: readonly ErrorCode[] = [
  'NO_NODE',
  'DATABASE_UNAVAILABLE',
  'LAUNCHER_UNAVAILABLE',
  'NAME_SERVICE_UNAVAILABLE',
  'IDE_INSTALLING',
  'VERSION_CONFLICT',
  'INTERNAL',
]
/** For how many ms after the end of a drain or the start of a node other errors are retried, because the node may not accept sessions yet. */
const SETTLE_MS = 60_000

interface ResumeSessionsDeps {
  readonly nodes: Pick<KnownNodes, 'get' | 'now'>
  readonly maintenance: Pick<Maintenance, 'hasNode' | 'canStart' | 'isAbsent'>
  readonly sessions: Pick<Sessions, 'restartSession'>
  readonly store: Pick<SessionStore, 'update'>
  readonly sessionCache: SessionCache
  readonly gate: Pick<TakeBackGate, 'isOpen'>
  readonly accounts: OwnerAccess
  readonly log: Log
}

/** Starts the sessions again that a maintenance, the failure of a server or a change of profile has stopped. All nodes do it, and only one succeeds with each session. */
export class ResumeSessions implements Task {
  readonly name = 'resume-sessions'
  readonly period = 1000
  readonly #deps: ResumeSessionsDeps
  /** When the start of each session was last refused, by the monotonic clock. */
  readonly #refusedAt = new Map<string, number>()

  constructor(deps: ResumeSessionsDeps) {
    this.#deps = deps
  }

  /** Starts the next few sessions. Throws DATABASE_UNAVAILABLE. */
  async run(signal: AbortSignal): Promise<void> {
    const { nodes, maintenance, sessionCache, gate } = this.#deps
    for (const [id, at] of this.#refusedAt) {
      if (performance.now() - at > RETRY_MS) this.#refusedAt.delete(id)
    }
    const next = () => nextToResume(sessionCache.all(), nodes.now())
    const waiting = next().waiting.filter(({ id }) => !this.#refusedAt.has(id))
    // Without its homes, this node would not find the Python and R of a session.
    if (!maintenance.canStart()) return
    // After a failover, a session that seems to wait may already run again.
    if (waiting.length === 0 || !maintenance.hasNode() || !(await gate.isOpen())) return
    for (const session of waiting) {
      if (signal.aborted || next().room <= 0) return
      await this.#resume(session).catch((error: unknown) =>
        this.#refused(session, asAtelierError(error)),
      )
    }
  }

  async #resume({ id, user, version }: Session): Promise<void> {
    const { accounts, sessions, log } = this.#deps
    const { admitted, why } = await accounts.check(user)
    if (!admitted) throw new AtelierError('ACCOUNT_REFUSED', why)
    const { node } = await sessions.restartSession(user, id, (now) => now.version === version)
    log.info({ session: id, node }, 'started a session again')
  }

  async #refused(
    { id, version, node, stopCode, stopReason, reason: shown }: Session,
    error: AtelierError,
  ): Promise<void> {
    const { nodes, maintenance, store, sessionCache, log } = this.#deps
    // The owner or another node was faster.
    if (error.code === 'PRECONDITION_FAILED' || error.code === 'SESSION_NOT_FOUND') return
    log.warn({ err: error, session: id }, 'cannot start a session again')
    this.#refusedAt.set(id, performance.now())
    // Its own node may have the room, GPUs or programs that the others lack.
    const { draining = false, maintained, startedAt, startProblem } = nodes.get(node) ?? {}
    const backAt = Math.max(maintained?.until.getTime() ?? 0, startedAt?.getTime() ?? 0)
    const isClosed = draining || maintenance.isAbsent(node) || startProblem !== undefined
    const isAway = isClosed || nodes.now() - backAt < SETTLE_MS
    if (PASSING.includes(error.code)) return
    const waits = isAway && error.code !== 'ACCOUNT_REFUSED'
    const why = RESUMING[stopCode as keyof typeof RESUMING]
    const changes = waits
      ? { reason: `${stopReason} It cannot start yet: ${error.message}` }
      : { reason: `Stopped ${why}, and could not start again: ${error.message}`, stopReason: null }
    if (changes.reason === shown) return
    const changed = await store.update(id, version, changes)
    if (changed !== undefined) sessionCache.apply([changed])
  }
}
