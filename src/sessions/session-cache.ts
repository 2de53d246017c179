import { EventEmitter } from 'node:events'
import { isDeepStrictEqual } from 'node:util'
import type { Log } from '../log.ts'
import type { Task } from '../system/task.ts'
import { HintedReader } from '../system/hinted-reader.ts'
import type { SessionStore } from './session-store.ts'
import { isBehind } from './take-back/orphan-step.ts'
import { type Session } from './session.ts'
import { isFinal } from '../placement/session-state.ts'

/** Events of the cache: a new or changed session, and a removed one. */
interface SessionCacheEvents {
  changed: [session: Session, before: Session | undefined]
  removed: [session: Session]
}

/** The maximum delay of late news, in ms. */
const TOMBSTONE_MS = 10 * 60_000
/** How long a session that the database has forgotten waits at most for its node to take it back, in ms. */
const TAKE_BACK_MS = 45_000

/**
 * Caches every session in memory, so that a request to a running session needs no query and works
 * while the database is down. The table is authoritative; possibly late rows are accepted only if
 * their version is newer. If the table has forgotten a session, its restart or its stop, the cache keeps
 * what it knows until the session's node has written that again. So open connections are not interrupted.
 */
export class SessionCache extends EventEmitter<SessionCacheEvents> {
  readonly #sessions = new Map<string, Session>()
  readonly #byUser = new Map<string, Set<Session>>()
  /** When each session was last updated here, in ms. */
  readonly #learnt = new Map<string, number>()
  /** Ids of removed sessions with the time of removal in ms. Late news must not restore them. */
  readonly #tombstones = new Map<string, number>()

  /** Until when each session that the table has forgotten waits to be taken back, in ms. */
  readonly #forgotten = new Map<string, number>()

  /** Returns the session with this id from memory. */
  get(id: string): Session | undefined {
    return this.#sessions.get(id)
  }

  /** True if the session was removed in the last minutes. */
  isRemoved(id: string): boolean {
    return this.#tombstones.has(id)
  }

  /** True while the row of the session is missing or behind. */
  isForgotten(id: string): boolean {
    return this.#forgotten.has(id)
  }

  /** Returns all sessions in no particular order. */
  all(): readonly Session[] {
    return [...this.#sessions.values()]
  }

  /** Returns those of these sessions that exist. Without `ids`, returns all sessions. */
  some(ids: ReadonlySet<string> | undefined): readonly Session[] {
    return ids === undefined ? this.all() : [...ids].flatMap((id) => this.#sessions.get(id) ?? [])
  }

  /** Returns the sessions of a user in no particular order. */
  ofUser(user: string): readonly Session[] {
    return [...(this.#byUser.get(user) ?? [])]
  }

  /** Returns the sessions whose rows are missing or behind. */
  forgotten(): readonly Session[] {
    return [...this.#forgotten.keys()].flatMap((id) => this.#sessions.get(id) ?? [])
  }

  /** Notes that the table has forgotten a session. Returns false if its wait had ended when the read began. */
  awaitTakeBack(id: string, readSince = performance.now()): boolean {
    const until = this.#forgotten.get(id) ?? performance.now() + TAKE_BACK_MS
    this.#forgotten.set(id, until)
    return readSince < until
  }

  /** Ends the wait of a forgotten session, so that the next read decides. */
  stopWaiting(id: string): void {
    if (this.#forgotten.has(id)) this.#forgotten.set(id, performance.now())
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
      if (known !== undefined && isLost) {
        if (isBehind(row, known) && this.awaitTakeBack(row.id, readSince)) continue
        this.#forgotten.delete(row.id)
      }
      if (known !== undefined && !(isLost ? isOther(known, row) : known.version < row.version)) {
        continue
      }
      this.#tombstones.delete(row.id)
      this.#forgotten.delete(row.id)
      this.#sessions.set(row.id, row)
      if (known !== undefined) this.#unlist(known)
      this.#byUser.set(row.user, (this.#byUser.get(row.user) ?? new Set<Session>()).add(row))
      this.#learnt.set(row.id, performance.now())
      this.emit('changed', row, known)
    }
  }

  /** Removes a session whose row was deleted. Ids are never reused. */
  remove(id: string): void {
    this.#bury(id)
    this.#forgotten.delete(id)
    const session = this.#sessions.get(id)
    if (session === undefined) return
    this.#sessions.delete(id)
    this.#unlist(session)
    this.#learnt.delete(id)
    this.emit('removed', session)
  }

  #unlist(session: Session): void {
    const own = this.#byUser.get(session.user)
    own?.delete(session)
    if (own?.size === 0) this.#byUser.delete(session.user)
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

/** After a lost version, the same number may belong to a different change. The times of use change without a version. */
function isOther(known: Session, row: Session): boolean {
  const { lastUsedAt, lastBusyAt } = known
  return !isDeepStrictEqual(known, { ...row, lastUsedAt, lastBusyAt })
}

/** The table and its cache. */
interface CacheReading {
  readonly store: Pick<SessionStore, 'some' | 'removals'>
  readonly sessionCache: SessionCache
}

/** Reads these sessions now. Throws DATABASE_UNAVAILABLE. */
export async function readSome(
  ids: readonly string[],
  { store, sessionCache }: CacheReading,
): Promise<void> {
  const since = performance.now()
  const rows = await store.some(ids)
  sessionCache.apply(rows, since)
  await removeMissing(ids, rows, since, { store, sessionCache })
}

/** Removes the sessions that a read has not found, except running ones whose removal the database has not recorded. */
async function removeMissing(
  ids: readonly string[],
  rows: readonly Session[],
  readSince: number,
  { store, sessionCache }: CacheReading,
): Promise<void> {
  const present = new Set(rows.map((row) => row.id))
  const running: Session[] = []
  for (const id of ids.filter((each) => !present.has(each))) {
    const known = sessionCache.get(id)
    if (known === undefined || isFinal(known.state)) sessionCache.remove(id)
    else running.push(known)
  }
  if (running.length === 0) return
  const removals = await store.removals(running.map(({ id }) => id))
  for (const { id, epoch } of running) {
    const isRemoved = (removals.get(id) ?? 0) >= epoch
    if (isRemoved || !sessionCache.awaitTakeBack(id, readSince)) sessionCache.remove(id)
  }
}

interface SessionCacheSyncDeps {
  readonly store: Pick<SessionStore, 'all' | 'some' | 'removals'>
  readonly sessionCache: SessionCache
  readonly log: Log
}

/** Keeps the session cache equal to the sessions table. */
export class SessionCacheSync extends HintedReader {
  readonly #deps: SessionCacheSyncDeps

  constructor(deps: SessionCacheSyncDeps) {
    super({ log: deps.log, what: 'sessions' })
    this.#deps = deps
  }

  /** Reads the whole table now. Throws DATABASE_UNAVAILABLE. */
  async readAll(): Promise<void> {
    const { store, sessionCache } = this.#deps
    // Take this list before the read: a session that is inserted during the read is missing from
    // its result but not removed.
    const before = sessionCache.all().map(({ id }) => id)
    const since = performance.now()
    const rows = await store.all()
    sessionCache.apply(rows, since)
    await removeMissing(before, rows, since, this.#deps)
  }

  /** Reads this session now. Throws DATABASE_UNAVAILABLE. */
  async readOne(id: string): Promise<void> {
    await this.readSome([id])
  }

  protected async readSome(ids: readonly string[]): Promise<void> {
    await readSome(ids, this.#deps)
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
  async run(): Promise<void> {
    for (const reader of this.#readers) reader.resync()
  }
}
