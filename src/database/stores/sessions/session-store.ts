import type {
  EarlierStart,
  Idempotency,
  NewGrant,
  NewSession,
  RestoredSession,
  SessionChanges,
  SessionStore,
  TakenShare,
} from '../../../sessions/session-store.ts'
import type { Origin } from '../../../audit/audit-event.ts'
import { type Capacity, NodeFull, siteFull } from '../../../placement/capacity.ts'
import { limitSentence } from '../../../placement/limit-sentence.ts'
import { lostSentence, stoppedWhileLost } from '../../../sessions/lost-sentences.ts'
import { AtelierError } from '../../../errors.ts'
import type { FailedStart, Session, StopCode } from '../../../sessions/session.ts'
import type { Database } from '../../connect.ts'
import { sendHint } from '../../hints.ts'
import { assignments, type SessionRow, storedIde, toSession } from './session-row.ts'
import { SKIPPED_VERSIONS, takeBackSession } from './session-take-back.ts'
import { originSetting, originValue } from '../audit/origin-setting.ts'
import { storable, storableText } from '../../storable-text.ts'
import { PostgresStore } from '../postgres-store.ts'
import { accessValue } from '../users/access-check.ts'

const KEY_LIFE = "interval '24 hours'"
/**
 * Checks the node in the statement itself, with a lock, so that a draining node gets no session
 * that was placed a moment earlier. A node with a deadline accepts sessions until then, unless it retires.
 * The check of `access` comes first, so that the node is not locked while that check waits.
 */
const nodeOf = (name: string, access: string, evenIfDrained = 'false'): string => `with
  access as materialized (select atelier.require_access(${access})), node as materialized (
  select (draining and coalesce(deadline <= now(), true) and not ${evenIfDrained})
    or retiring_since is not null or left_at is not null or lost_at is not null as closed
  from atelier.nodes, access where name = ${name} for share of nodes)`
const stoppedFor = (code: StopCode): string =>
  `coded_stop_reason @> jsonb_build_object('code', '${code}', 'sentence', stop_reason)`
const FOR_MAINTENANCE = stoppedFor('maintenance')
const AFTER_SERVER_FAILURE = stoppedFor('server-failure')
const ONCE = 'on conflict (user_name, idempotency_key) where idempotency_key is not null do nothing'

/** The result of an insert: the new row, or the reason why there is none. */
type InsertedRow = SessionRow & {
  readonly used: number | null
  readonly closed: boolean
  readonly reached: keyof Capacity | null
}

interface NextRun {
  readonly grant?: NewGrant | undefined
  readonly origin?: Origin | undefined
  readonly failed?: FailedStart
}

export class PostgresSessionStore extends PostgresStore implements SessionStore {
  readonly #capacity: () => Capacity

  constructor(options: {
    readonly database: Pick<Database, 'query'>
    readonly capacity?: () => Capacity
  }) {
    super(options)
    this.#capacity = options.capacity ?? (() => ({ site: null, node: null }))
  }

  async all(): Promise<readonly Session[]> {
    const rows = await this.database.query<SessionRow>('select * from atelier.sessions')
    return rows.map(toSession)
  }

  async some(ids: readonly string[]): Promise<readonly Session[]> {
    const rows = await this.database.query<SessionRow>(
      'select * from atelier.sessions where id = any($1)',
      [ids.map(storableText)],
    )
    return rows.map(toSession)
  }

  /**
   * Inserts a session. Throws NO_NODE if its node accepts no sessions, and LIMIT_REACHED above the
   * limit.
   */
  async insert(session: NewSession, most: number | null = null): Promise<Session> {
    const inserted = await this.#insert(session, most, '', [])
    // The node was draining during the insert, but no longer when it was checked.
    if (inserted === undefined) throw new AtelierError('NO_NODE')
    return inserted
  }

  /**
   * Inserts unless the user has used the key within 24 hours. Of several simultaneous calls, only
   * one inserts.
   */
  async insertOnce(
    session: NewSession,
    once: Idempotency,
    most: number | null = null,
  ): Promise<Session | undefined> {
    await this.database.query(
      `update atelier.sessions set idempotency_key = null
       where user_name = $1 and idempotency_key = $2 and created_at <= now() - ${KEY_LIFE}`,
      [session.user, once.key].map(storableText),
    )
    return this.#insert(session, most, ONCE, [once.key, once.fingerprint])
  }

  async insertStopped(session: RestoredSession): Promise<Session> {
    const { id, user, name, ide, python, r, profile, node, folder, cluster, options } = session
    const values = [id, user, name, ide, python, r, profile, node, folder, cluster, options]
    const rows = await this.database.query<SessionRow>(
      `insert into atelier.sessions
         (id, user_name, name, ide, python, r, profile, node, folder, cluster, options, desired, state, reason)
       select $1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11::jsonb, 'stopped', 'Stopped', 'Restored from the bin.'
       where atelier.require_access($12) returning *`,
      [...values.map((value) => storable(value ?? null)), accessValue(session.origin)],
    )
    const [inserted] = this.#hint(rows)
    if (inserted === undefined) throw new AtelierError('ACCOUNT_REFUSED')
    return inserted
  }

  /** Finds by user and key, within 24 hours. */
  async startedWith(user: string, key: string): Promise<EarlierStart | undefined> {
    const [row] = await this.database.query<SessionRow>(
      `select * from atelier.sessions
       where user_name = $1 and idempotency_key = $2 and created_at > now() - ${KEY_LIFE}`,
      [user, key].map(storableText),
    )
    return row && { session: toSession(row), fingerprint: row.idempotency_fingerprint ?? '' }
  }

  /** Compares the version and updates in one statement. */
  async update(
    id: string,
    version: number,
    changes: SessionChanges,
    origin?: Origin,
  ): Promise<Session | undefined> {
    const { sql, values } = assignments(changes, 4)
    const rows = await this.database.query<SessionRow>(
      `update atelier.sessions set ${sql} where id = $1 and version = $2 returning *, ${originSetting(3)}`,
      [storableText(id), version, originValue(origin), ...values],
    )
    return this.#hint(rows)[0]
  }

  /**
   * Checks the node in the same statement, so that a node that returns at that moment loses
   * nothing. A stop for maintenance must not count as done: the session would start elsewhere before R has saved.
   */
  async lose(node: string): Promise<readonly Session[]> {
    const mayRun = `desired = 'running' or ${FOR_MAINTENANCE} or ${stoppedFor('profile')}`
    const rows = await this.database.query<SessionRow>(
      `update atelier.sessions set version = version + 1, state_at = now(),
         state = case when ${mayRun} then 'Lost' else 'Stopped' end,
         reason = case when ${mayRun} then $2 else coalesce(stop_reason, $3) end,
         location = case when ${mayRun} then location end
       where node = $1 and state in ('Starting', 'Active', 'Idle', 'Stopping')
         and cluster is null
         and not exists (select from atelier.nodes where name = $1 and lost_at is null)
       returning *`,
      [storableText(node), lostSentence(node), stoppedWhileLost('owner')],
    )
    return this.#hint(rows)
  }

  /** Checks the node in the same statement, so that a node that returns keeps its sessions. */
  async takeOver({ from, to, most }: TakenShare): Promise<readonly Session[]> {
    const rows = await this.database.query<SessionRow>(
      `with taken as (
         select id from atelier.sessions
         where node = $1 and cluster is not null and state not in ('Stopped', 'Failed')
           and not exists (select from atelier.nodes where name = $1 and lost_at is null)
         order by id limit $3 for update skip locked)
       update atelier.sessions as session set node = $2, version = version + 1
       from taken where session.id = taken.id returning session.*`,
      [storableText(from), storableText(to), most],
    )
    return this.#hint(rows)
  }

  async restart(
    id: string,
    version: number,
    node: string,
    grant?: NewGrant,
    origin?: Origin,
  ): Promise<Session | undefined> {
    return this.#nextRun(id, version, node, { grant, origin })
  }

  async retryStart(
    id: string,
    version: number,
    node: string,
    failed: FailedStart,
  ): Promise<Session | undefined> {
    return this.#nextRun(id, version, node, { failed })
  }

  /** Compares the version, and checks the node and the limits, in one statement. */
  async #nextRun(
    id: string,
    version: number,
    node: string,
    { grant, origin, failed }: NextRun,
  ): Promise<Session | undefined> {
    const isRetry = '$15::jsonb is not null'
    const { user = null, most = null, profile = null, cluster = null } = grant ?? {}
    const [limits, options] = [grant?.limits, grant?.options].map((value) =>
      value == null ? null : JSON.stringify(value),
    )
    const granted = [profile, limits ?? null, cluster, options ?? null]
    const capacity = this.#capacityIn(cluster)
    const [row] = await this.database.query<InsertedRow>(
      `${nodeOf('$3', '$16')},
         used as materialized (select case when $4::int is not null then atelier.count_sessions($5) end as count,
           atelier.reached_capacity($1, $3, $12, $13) as reached from access),
         restarted as (
           update atelier.sessions set
             node = $3, epoch = epoch + 1, version = version + 1, desired = 'running',
             state = 'Starting', state_at = now(), last_used_at = now(),
             profile = case when $6 then $7 else profile end,
             limits = case when $6 then $8::jsonb else limits end,
             cluster = case when $6 then $9 else cluster end,
             options = case when $6 then $10::jsonb else options end,
             site_app = coalesce($14::jsonb, site_app),
             resumed_epoch = case when state = 'Stopped' and (${FOR_MAINTENANCE} or ${AFTER_SERVER_FAILURE})
               or ${isRetry} and resumed_epoch = epoch then epoch + 1 end,
             server_failures = case when ${isRetry} or ${AFTER_SERVER_FAILURE} then server_failures else 0 end,
             movable_epoch = case when not ${isRetry} then epoch + 1 end, failed_start = $15::jsonb,
             reason = null, log_tail = null, job_id = null, cluster_job_id = null,
             location = null, stop_reason = null
           from used
           where id = $1 and version = $2 and not coalesce((select closed from node), false)
             and coalesce(count < $4::int, true) and reached is null
           returning sessions.*, ${originSetting(11)})
       select restarted.*, used.count as used, reached, coalesce((select closed from node), false) as closed
       from used left join restarted on true`,
      [
        storableText(id),
        version,
        storableText(node),
        most,
        user === null ? null : storableText(user),
        grant !== undefined,
        ...granted.map((value) => (value === null ? null : storableText(value))),
        originValue(origin),
        // A lost session already has its place at the site.
        grant === undefined ? null : capacity.site,
        capacity.node,
        storable(grant?.app ?? null),
        storable(failed ?? null),
        accessValue(origin),
      ],
    )
    if (row?.id) return this.#hint([row])[0]
    if (row?.closed) throw new AtelierError('NO_NODE')
    const refusal = row && refusalOf(row, { most, capacity, node })
    if (refusal === undefined) return undefined
    // Another request may have restarted the session that reached the limit.
    const [now] = await this.some([id])
    if (now?.version !== version) return undefined
    throw refusal
  }

  async remove(id: string, version: number): Promise<boolean> {
    const rows = await this.database.query<SessionRow>(
      'delete from atelier.sessions where id = $1 and version = $2 returning *',
      [storableText(id), version],
    )
    return this.#hint(rows).length > 0
  }

  async removals(ids: readonly string[]): Promise<ReadonlyMap<string, number>> {
    const rows = await this.database.query<{ id: string; epoch: number }>(
      'select id, epoch from atelier.removed_sessions where id = any($1)',
      [ids.map(storableText)],
    )
    return new Map(rows.map(({ id, epoch }) => [id, epoch]))
  }

  async takeBack(session: Session): Promise<Session | undefined> {
    return this.#hint(await takeBackSession(this.database, session))[0]
  }

  async skipVersion(id: string, lost: number): Promise<void> {
    const rows = await this.database.query<SessionRow>(
      `update atelier.sessions set version = $2::int + ${SKIPPED_VERSIONS} where id = $1 and version <= $2 returning *`,
      [storableText(id), lost],
    )
    this.#hint(rows)
  }

  /** Deletes up to 200 rows. Several nodes can do it at once, with different rows. */
  async prune(days: number): Promise<readonly Session[]> {
    const rows = await this.database.query<SessionRow>(
      `with expired as (delete from atelier.removed_sessions where removed_at < now() - interval '1 year')
       delete from atelier.sessions where id in (
         select id from atelier.sessions
         where state in ('Stopped', 'Failed') and state_at < now() - make_interval(days => $1)
         order by state_at limit 200 for update skip locked) returning *`,
      [days],
    )
    return this.#hint(rows)
  }

  /**
   * Writes times that are newer than the stored ones, limited to the database's time; stored times
   * in the future are corrected. Rows are locked in a fixed order, so that two nodes cannot
   * deadlock.
   */
  async touch(times: ReadonlyMap<string, Date>, what: 'used' | 'busy' = 'used'): Promise<void> {
    if (times.size === 0) return
    const column = what === 'used' ? 'last_used_at' : 'last_busy_at'
    const isOlder = `(${column} is null or ${column} < at or ${column} > now())`
    await this.database.query(
      `with touched as (select id, least(at, now()) as at
                        from unnest($1::text[], $2::timestamptz[]) as touched (id, at)),
            locked as (select id, at from atelier.sessions join touched using (id)
                       where ${isOlder} order by id for update of sessions)
       update atelier.sessions set ${column} = at from locked
       where sessions.id = locked.id and ${isOlder}`,
      [[...times.keys()].map(storableText), [...times.values()]],
    )
  }

  // Counting requires a lock per user, so it is skipped for users without a limit.
  async #insert(
    session: NewSession,
    most: number | null,
    conflict: string,
    marks: readonly [] | readonly [key: string, fingerprint: string],
  ): Promise<Session | undefined> {
    const { id, user, name, python, r, profile, limits = null, folder = null, node } = session
    const { cluster = null, options = null } = session
    const [key = null, fingerprint = null] = marks
    const granted = limits === null ? null : JSON.stringify(limits)
    const chosen = options === null ? null : JSON.stringify(options)
    const texts = [
      id,
      user,
      name,
      storedIde(session),
      python,
      r,
      profile,
      node,
      key,
      fingerprint,
      granted,
      folder,
    ]
    const capacity = this.#capacityIn(cluster)
    const [row] = await this.database.query<InsertedRow>(
      `${nodeOf('$8', '$21', '$14::boolean')},
         used as materialized (select case when $13::int is not null then atelier.count_sessions($2) end as count,
           atelier.reached_capacity($1, $8, $18, $19) as reached from access),
         inserted as (
           insert into atelier.sessions
             (id, user_name, name, ide, python, r, profile, node, idempotency_key, idempotency_fingerprint, limits, folder,
              cluster, options, site_app, movable_epoch)
           select $1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11::jsonb, $12, $15, $16::jsonb, $20::jsonb,
             case when not $14::boolean then 1 end from used
           where not coalesce((select closed from node), false) and coalesce(count < $13::int, true) and reached is null
           ${conflict} returning *, ${originSetting(17)})
       select inserted.*, used.count as used, reached, coalesce((select closed from node), false) as closed
       from used left join inserted on true`,
      [
        ...texts.map((value) => (value === null ? null : storableText(value))),
        most,
        session.evenIfDrained ?? false,
        ...[cluster, chosen].map((value) => (value === null ? null : storableText(value))),
        originValue(session.origin),
        capacity.site,
        capacity.node,
        storable(session.app ?? null),
        accessValue(session.origin),
      ],
    )
    if (row?.id) return this.#hint([row])[0]
    if (row?.closed) throw new AtelierError('NO_NODE')
    const refusal = row && refusalOf(row, { most, capacity, node })
    if (refusal === undefined) return undefined
    // This request itself may already have started the session that reached the limit.
    if (key !== null && (await this.startedWith(user, key)) !== undefined) return undefined
    throw refusal
  }

  /** A session in an external cluster needs no room on its node. */
  #capacityIn(cluster: string | null): Capacity {
    const { site, node } = this.#capacity()
    return { site, node: cluster === null ? node : null }
  }

  #hint(rows: readonly SessionRow[]): readonly Session[] {
    for (const { id, version } of rows) {
      sendHint(this.database, { kind: 'session', id, version })
    }
    return rows.map(toSession)
  }
}

/** Returns the error of the limit that has prevented a start, if any. The user's own comes first. */
function refusalOf(
  { used, reached }: InsertedRow,
  { most, capacity, node }: { most: number | null; capacity: Capacity; node: string },
): AtelierError | undefined {
  if (used !== null && most !== null && used >= most) {
    return new AtelierError('LIMIT_REACHED', limitSentence(used, most))
  }
  if (reached === 'site') return siteFull(capacity.site ?? 0)
  return reached === 'node' ? new NodeFull(node) : undefined
}
