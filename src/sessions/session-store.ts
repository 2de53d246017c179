import type { Origin } from '../audit/audit-event.ts'
import type { FailedStart, Session } from './session.ts'

/** The columns that change during a session's life. A code changes only with its sentence, and is null if it is missing. */
export type SessionChanges = Partial<
  Pick<
    Session,
    | 'name'
    | 'desired'
    | 'state'
    | 'reason'
    | 'reasonCode'
    | 'logTail'
    | 'node'
    | 'epoch'
    | 'jobId'
    | 'clusterJobId'
    | 'location'
    | 'keepUntil'
    | 'profile'
    | 'options'
    | 'stopReason'
    | 'stopCode'
    | 'sharedApps'
    | 'programs'
    | 'serverFailures'
    | 'activeCause'
  >
>

/** The fields of a new session. The database adds the times and version 1. */
export type NewSession = Pick<
  Session,
  'id' | 'user' | 'name' | 'ide' | 'python' | 'r' | 'profile' | 'node'
> &
  Partial<Pick<Session, 'limits' | 'folder' | 'cluster' | 'options' | 'app'>> & {
    /**
     * True if an administrator named the node, so that it accepts the session even while draining.
     * The session then tries no other node.
     */
    readonly evenIfDrained?: boolean
    readonly origin?: Origin | undefined
  }

/** A session that returns from the bin. */
export type RestoredSession = Omit<NewSession, 'limits' | 'app' | 'evenIfDrained'>

/** What a session may use in its next run, and how many sessions its user may have. */
export interface NewGrant extends Pick<
  Session,
  'user' | 'profile' | 'limits' | 'cluster' | 'options' | 'app'
> {
  /** Null for unlimited. */
  readonly most: number | null
}

/** Identifies a repeated start request: its key, and a fingerprint of the request. */
export interface Idempotency {
  readonly key: string
  readonly fingerprint: string
}

/** The session that an earlier request with the same key started within the last 24 hours. */
export interface EarlierStart {
  readonly session: Session
  readonly fingerprint: string
}

/** The part of a lost node's work that another node takes over. */
export interface TakenShare {
  readonly from: string
  readonly to: string
  readonly most: number
}

/**
 * Stores the sessions. Every method throws DATABASE_UNAVAILABLE if the database does not respond.
 * After each change except `touch`, the store sends a hint in a separate statement after the
 * commit.
 */
export interface SessionStore {
  all(): Promise<readonly Session[]>
  /** Returns the sessions with these ids; missing ones are omitted. */
  some(ids: readonly string[]): Promise<readonly Session[]>
  /**
   * Inserts a session in state Starting. Throws NO_NODE if its node accepts no new sessions, and
   * LIMIT_REACHED if the user already has `most` sessions that have not ended, or if the site or the
   * node (`NodeFull`) has reached its capacity. The limits also hold for simultaneous starts on
   * different nodes.
   */
  insert(session: NewSession, most?: number | null): Promise<Session>
  /**
   * Inserts a session with a key. If the user has used that key within 24 hours, inserts nothing
   * and returns undefined. Throws like `insert`.
   */
  insertOnce(
    session: NewSession,
    once: Idempotency,
    most?: number | null,
  ): Promise<Session | undefined>
  /** Inserts a session in state Stopped. No limit applies, because it runs only after a restart. */
  insertStopped(session: RestoredSession): Promise<Session>
  /** Returns the session that this user started with this key within 24 hours. */
  startedWith(user: string, key: string): Promise<EarlierStart | undefined>
  /**
   * Changes the row if it still has this version (compare-and-set); undefined if it was changed or
   * removed.
   */
  update(
    id: string,
    version: number,
    changes: SessionChanges,
    origin?: Origin,
  ): Promise<Session | undefined>
  /**
   * Gives up to `most` unfinished sessions on external clusters to another node, if their node is
   * lost or removed. Everything else stays the same. Several nodes can do it at once, with different
   * sessions. Returns the changed sessions.
   */
  takeOver(share: TakenShare): Promise<readonly Session[]>
  /**
   * Marks the sessions that run on a lost or removed node as Lost, or as Stopped if they were to be stopped.
   * Returns the changed sessions; none if the node has returned.
   */
  lose(node: string): Promise<readonly Session[]>
  /**
   * Restarts the session on this node with the next epoch and a fresh state (compare-and-set). It
   * counts as used now, because the owner requested it. Returns undefined like `update`. Throws
   * NO_NODE if the node accepts no new sessions, and LIMIT_REACHED if the user already has
   * `grant.most` sessions that have not ended. Without a grant, the session keeps what it had.
   */
  restart(
    id: string,
    version: number,
    node: string,
    grant?: NewGrant,
    origin?: Origin,
  ): Promise<Session | undefined>
  /** Does the same as `restart` for the second try of a start, and writes the first one to the history. */
  retryStart(
    id: string,
    version: number,
    node: string,
    failed: FailedStart,
  ): Promise<Session | undefined>
  /** Deletes the row if it still has this version. */
  remove(id: string, version: number): Promise<boolean>
  /** Returns the last epoch of each of these sessions that was removed after its end, within the last year. */
  removals(ids: readonly string[]): Promise<ReadonlyMap<string, number>>
  /**
   * Writes a session that the database has forgotten, regardless of limits and draining. Returns undefined if its row is
   * not behind it, if this run was removed, or if its node is not registered.
   */
  takeBack(session: Session): Promise<Session | undefined>
  /** Raises the version of a row above one that the database has lost, so that open pages accept the row. */
  skipVersion(id: string, lost: number): Promise<void>
  /** Deletes sessions that ended more than `days` days ago, oldest first and in batches. Returns them. */
  prune(days: number): Promise<readonly Session[]>
  /**
   * Writes when sessions were last used or busy. Times only move forward; the version does not
   * change and no hint is sent.
   */
  touch(times: ReadonlyMap<string, Date>, what?: 'used' | 'busy'): Promise<void>
}
