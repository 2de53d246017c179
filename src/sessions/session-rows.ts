import { setTimeout as delay } from 'node:timers/promises'
import type { Origin } from '../audit/audit-event.ts'
import { AtelierError } from '../errors.ts'
import { readSome, type SessionCache } from './session-cache.ts'
import type { Idempotency, NewSession, SessionChanges, SessionStore } from './session-store.ts'
import type { Session } from './session.ts'

/** Maximum number of attempts if other changes keep interfering. */
export const ATTEMPTS = 30

/** Changes rows of the sessions table, starting from the cache, which may be one version behind. */
export class SessionRows {
  readonly #deps

  constructor(deps: {
    store: Pick<SessionStore, 'some' | 'removals' | 'update'>
    sessionCache: SessionCache
  }) {
    this.#deps = deps
  }

  /** Updates the cache with a written row, if there is one. */
  cacheRow(row: Session | undefined): Session | undefined {
    if (row !== undefined) this.#deps.sessionCache.apply([row])
    return row
  }

  /**
   * Reads the row again, and removes the session from the cache if the row is gone. Throws
   * DATABASE_UNAVAILABLE.
   */
  async readAgain(id: string): Promise<void> {
    await readSome([id], { store: this.#deps.store, sessionCache: this.#deps.sessionCache })
  }

  /**
   * Changes a row with the result of `changes`, which gets the session from `get`. Retries if
   * another change was faster. If `changes` returns undefined, nothing needs to change. Throws
   * VERSION_CONFLICT and the errors of both functions.
   */
  async change(
    get: () => Session,
    changes: (session: Session) => SessionChanges | undefined,
    origin?: Origin,
  ): Promise<Session> {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const session = get()
      const wanted = changes(session)
      const changed =
        wanted &&
        this.cacheRow(await this.#deps.store.update(session.id, session.version, wanted, origin))
      if (changed !== undefined) return changed
      await this.readAgain(session.id)
      // Only the table can confirm that nothing needs to change, because the cache may have missed a restart.
      const isConfirmed = wanted === undefined && !this.#deps.sessionCache.isForgotten(session.id)
      if (isConfirmed && changes(get()) === undefined) return get()
      await delay(Math.random() * 10 * attempt)
    }
    throw new AtelierError('VERSION_CONFLICT')
  }
}

/**
 * Makes sure that a repeated start request starts only one session, even if the first response was
 * an error.
 */
export class OnceStarted {
  readonly #deps
  /**
   * Starts without a key that returned an error but may still have a row: a stalled database can
   * execute a statement after its timeout. A start with a key is never withdrawn, because another
   * node may have answered its repetition with that row.
   */
  readonly #refused = new Set<string>()

  constructor(deps: {
    store: Pick<SessionStore, 'insert' | 'insertOnce' | 'startedWith'>
    sessionCache: SessionCache
  }) {
    this.#deps = deps
  }

  /**
   * Inserts the session; undefined if another request with the same key was faster. Throws like
   * SessionStore.
   */
  async insert(
    session: NewSession,
    most: number | null,
    once: Idempotency | undefined,
  ): Promise<Session | undefined> {
    if (once !== undefined) return this.#deps.store.insertOnce(session, once, most)
    try {
      return await this.#deps.store.insert(session, most)
    } catch (error) {
      // These errors guarantee that nothing was written, and the session may start with this id on
      // another node.
      const code = error instanceof AtelierError ? error.code : undefined
      if (code !== 'NO_NODE' && code !== 'LIMIT_REACHED') this.#refused.add(session.id)
      throw error
    }
  }

  /**
   * Returns the session that an earlier request with the same key started. Throws
   * IDEMPOTENCY_KEY_REUSED.
   */
  async replay(user: string, once: Idempotency | undefined): Promise<Session | undefined> {
    if (once === undefined) return undefined
    const earlier = await this.#deps.store.startedWith(user, once.key)
    if (earlier === undefined) return undefined
    if (earlier.fingerprint !== once.fingerprint) throw new AtelierError('IDEMPOTENCY_KEY_REUSED')
    this.#deps.sessionCache.apply([earlier.session])
    return this.#deps.sessionCache.get(earlier.session.id) ?? earlier.session
  }

  /** True if the start returned an error and the session has not been used since. */
  isUnwanted({ id, lastUsedAt, createdAt }: Session): boolean {
    return this.#refused.has(id) && lastUsedAt <= createdAt
  }

  /** Forgets a start whose session was removed. */
  forget(id: string): void {
    this.#refused.delete(id)
  }
}
