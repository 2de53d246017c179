import { EventEmitter } from 'node:events'
import type { Log } from '../log.ts'
import type { Task } from '../system/task.ts'
import { HintedReader } from '../system/hinted-reader.ts'
import type { SessionHints, SessionStore } from './session-store.ts'
import type { Session } from './session.ts'

/** Events of the cache: a new or changed session, and a removed one. */
interface SessionCacheEvents {
  changed: [session: Session, before: Session | undefined]
  removed: [session: Session]
}

/** The maximum delay of late news, in ms. */
const TOMBSTONE_MS = 10 * 60_000

/**
 * Caches every session in memory, so that a request to a running session needs no query and works
 * while the database is down. The table is authoritative; possibly late rows are accepted only if
 * their version is newer.
 */
export class SessionCache extends EventEmitter<SessionCacheEvents> {
  readonly #sessions = new Map<string, Session>()
  /** When each session was last updated here, in ms. */
  readonly #learnt = new Map<string, number>()
  /** Ids of removed sessions with the time of removal in ms. Late news must not restore them. */
  readonly #tombstones = new Map<string, number>()

  /** Returns the session with this id from memory. */
  get(id: string): Session | undefined {
    return this.#sessions.get(id)
  }

  /** True if the session was removed in the last minutes. */
  isRemoved(id: string): boolean {
    return this.#tombstones.has(id)
  }

  /** Returns all sessions in no particular order. */
  all(): readonly Session[] {
    return [...this.#sessions.values()]
  }

  /**
   * Applies rows that were read or written. Rows older than the cached ones are ignored, unless the
   * cached row was known before the read began (`readSince`, by performance.now()): then a failover
   * or restore has lost the newer version.
   */
  apply(rows: readonly Session[], readSince = -Infinity): void {
    for (const row of rows) {
      const goneSince = this.#tombstones.get(row.id)
      if (goneSince !== undefined && goneSince >= readSince) continue
      const known = this.#sessions.get(row.id)
      const isLost = (this.#learnt.get(row.id) ?? Infinity) < readSince
      if (known !== undefined && !(isLost ? isOther(known, row) : known.version < row.version)) {
        continue
      }
      this.#tombstones.delete(row.id)
      this.#sessions.set(row.id, row)
      this.#learnt.set(row.id, performance.now())
      this.emit('changed', row, known)
    }
  }

  /** Removes a session whose row was deleted. Ids are never reused. */
  remove(id: string): void {
    this.#bury(id)
    const session = this.#sessions.get(id)
    if (session === undefined) return
    this.#sessions.delete(id)
    this.#learnt.delete(id)
    this.emit('removed', session)
  }

  #bury(id: string): void {
    const now = performance.now()
    for (const [each, since] of this.#tombstones) {
      if (now - since < TOMBSTONE_MS) break
      this.#tombstones.delete(each)
    }
    this.#tombstones.delete(id)
    this.#tombstones.set(id, now)
  }
}

/** After a lost version, the same number may belong to a different change. */
function isOther(known: Session, row: Session): boolean {
  return known.version !== row.version || known.stateAt.getTime() !== row.stateAt.getTime()
}

/** Reads these sessions now. A session without a row was removed. Throws DATABASE_UNAVAILABLE. */
export async function readSome(
  ids: readonly string[],
  { store, sessionCache }: { store: Pick<SessionStore, 'some'>; sessionCache: SessionCache },
): Promise<void> {
  const since = performance.now()
  const rows = await store.some(ids)
  sessionCache.apply(rows, since)
  const present = new Set(rows.map((row) => row.id))
  for (const id of ids) if (!present.has(id)) sessionCache.remove(id)
}

/** What `SessionCacheSync` needs. */
interface SessionCacheSyncParts {
  readonly store: Pick<SessionStore, 'all' | 'some'>
  readonly sessionCache: SessionCache
  readonly log: Log
}

/** Keeps the session cache equal to the sessions table. */
export class SessionCacheSync extends HintedReader implements SessionHints {
  readonly #parts: SessionCacheSyncParts

  constructor(parts: SessionCacheSyncParts) {
    super({ log: parts.log, what: 'sessions' })
    this.#parts = parts
  }

  /** Reads the whole table now. Throws DATABASE_UNAVAILABLE. */
  async readAll(): Promise<void> {
    const { store, sessionCache } = this.#parts
    // Take this list before the read: a session that is inserted during the read is missing from
    // its result but not removed.
    const before = sessionCache.all()
    const since = performance.now()
    const rows = await store.all()
    sessionCache.apply(rows, since)
    const present = new Set(rows.map((row) => row.id))
    for (const { id } of before) if (!present.has(id)) sessionCache.remove(id)
  }

  /** Reads this session now. Throws DATABASE_UNAVAILABLE. */
  async readOne(id: string): Promise<void> {
    await this.readSome([id])
  }

  protected async readSome(ids: readonly string[]): Promise<void> {
    await readSome(ids, this.#parts)
  }
}

/**
 * Reads the tables of sessions and nodes regularly, in case a hint was lost on a connection that
 * seemed to work.
 */
export class SyncSessionCache implements Task {
  readonly name = 'read-locations'
  readonly period = 30_000
  readonly #readers: readonly { resync(): void }[]

  constructor({ readers }: { readers: readonly { resync(): void }[] }) {
    this.#readers = readers
  }

  /** Triggers the reads. */
  async activate(): Promise<void> {
    for (const reader of this.#readers) reader.resync()
  }
}
