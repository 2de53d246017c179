import type { Task } from '../system/task.ts'
import type { Activity } from './idle/activity.ts'
import type { SessionCache } from './session-cache.ts'
import type { SessionRuns } from './session-runs.ts'
import type { SessionStore } from './session-store.ts'
import type { Session } from './session.ts'

const UNSAVED = 'The output of a notebook cannot be saved. Free space in your home directory.'

interface ReportUnsavedOutputDeps {
  readonly node: string
  readonly sessionCache: SessionCache
  readonly activity: Activity
  readonly runs: Pick<SessionRuns, 'hasUnsavedOutput'>
  readonly store: Pick<SessionStore, 'update'>
}

/** Warns owners of sessions that hold output which no file can take, and keeps these sessions from becoming idle. */
export class ReportUnsavedOutput implements Task {
  readonly name = 'report-unsaved-output'
  readonly period = 15_000
  readonly #deps: ReportUnsavedOutputDeps
  /** The epochs in which sessions keep no output. Jupyter would log each further question. */
  readonly #withoutOutput = new Map<string, number>()

  constructor(deps: ReportUnsavedOutputDeps) {
    this.#deps = deps
  }

  /** Asks the ready sessions of this node, one after the other. */
  async run(signal: AbortSignal): Promise<void> {
    const { node, sessionCache } = this.#deps
    for (const id of this.#withoutOutput.keys()) {
      if (sessionCache.get(id) === undefined) this.#withoutOutput.delete(id)
    }
    for (const { id } of sessionCache.all()) {
      const session = sessionCache.get(id)
      if (signal.aborted) return
      if (session?.node !== node || this.#withoutOutput.get(id) === session.epoch) continue
      if (session.state === 'Active' || session.state === 'Idle') await this.#check(session, signal)
    }
  }

  async #check(session: Session, signal: AbortSignal): Promise<void> {
    const { activity, runs, store, sessionCache } = this.#deps
    const isReported = session.reasonCode === 'unsaved-output'
    // The IDE's own page warns a user who is there.
    if (!isReported && Date.now() - activity.lastUsed(session).getTime() < this.period) return
    const answer = await runs.hasUnsavedOutput(session, signal)
    if (answer === null) this.#withoutOutput.set(session.id, session.epoch)
    const isUnsaved = answer ?? isReported
    if (isUnsaved) activity.computed(session.id)
    // The warning replaces a message of the cluster, which the reconciler restores afterwards.
    if (isUnsaved ? session.reasonCode !== null : !isReported) return
    const changed = await store.update(
      session.id,
      session.version,
      isUnsaved ? { reason: UNSAVED, reasonCode: 'unsaved-output' } : { reason: null },
    )
    if (changed !== undefined) sessionCache.apply([changed])
  }
}
