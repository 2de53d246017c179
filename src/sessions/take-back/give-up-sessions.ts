import type { Log } from '../../log.ts'
import type { Task } from '../../system/task.ts'
import { readSome, type SessionCache } from '../session-cache.ts'
import type { SessionStore } from '../session-store.ts'
import { isBehind } from './orphan-step.ts'

interface GiveUpSessionsDeps {
  readonly node: string
  readonly checks: { checked(): Promise<readonly string[]> }
  readonly store: Pick<SessionStore, 'some' | 'removals' | 'skipVersion'>
  readonly sessionCache: SessionCache
  readonly log: Log
}

/**
 * Drops from memory what the database has forgotten about sessions of other nodes, once these nodes have taken back all that
 * they know. A node cannot take back a start or a stop that it has never heard of.
 */
export class GiveUpSessions implements Task {
  readonly name = 'give-up-sessions'
  readonly period = 1000
  readonly #deps: GiveUpSessionsDeps

  constructor(deps: GiveUpSessionsDeps) {
    this.#deps = deps
  }

  /** Throws DATABASE_UNAVAILABLE. */
  async run(): Promise<void> {
    const { node, checks, store, sessionCache, log } = this.#deps
    const waiting = sessionCache.forgotten().filter((session) => session.node !== node)
    if (waiting.length === 0) return
    const checked = await checks.checked()
    const due = waiting.filter((session) => checked.includes(session.node))
    if (due.length === 0) return
    const ids = due.map(({ id }) => id)
    for (const id of ids) sessionCache.stopWaiting(id)
    await readSome(ids, this.#deps)
    for (const known of due) {
      const row = sessionCache.get(known.id)
      if (row !== undefined && !isBehind(row, known)) continue
      const { id, user, epoch, state, version } = known
      const about = { session: id, user, epoch, state }
      log.warn(about, 'the database has lost a change of a session that its node does not know')
      await store.skipVersion(id, version)
    }
  }
}
