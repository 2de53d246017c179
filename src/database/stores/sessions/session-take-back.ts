import type { Session } from '../../../sessions/session.ts'
import type { Database } from '../../connect.ts'
import { storable } from '../../storable-text.ts'
import { coded } from './reason-codes.ts'
import { type SessionRow, storedIde } from './session-row.ts'

/** A row that is taken back skips this many versions, because open pages ignore versions below those that they have seen. */
export const SKIPPED_VERSIONS = 1000

const isEnding = (row: string) =>
  `(${row}.desired <> 'running' or ${row}.state in ('Stopped', 'Failed'))`

/**
 * Writes a session whose row is missing or behind, as `isBehind` defines it. Without a valid row of its node it writes
 * nothing, because other nodes would mark the session as lost at once.
 */
export async function takeBackSession(
  database: Pick<Database, 'query'>,
  session: Session,
): Promise<readonly SessionRow[]> {
  const columns = Object.entries(columnsOf(session))
  const names = columns.map(([name]) => name)
  const given = names.map((name) => `${name} = excluded.${name}`)
  const values = columns.map(([, value]) => storable(value))
  return database.query<SessionRow>(
    `insert into atelier.sessions (id, version, ${names.join()})
     select $1, $2::int + ${SKIPPED_VERSIONS}, ${names.map((_, place) => `$${place + 5}`).join()}
     where exists (select from atelier.nodes where name = $3 and lost_at is null)
       and not exists (select from atelier.removed_sessions where id = $1 and epoch >= $4)
     on conflict (id) do update set ${given.join()}, version = greatest(sessions.version + 1, excluded.version)
     where sessions.user_name = excluded.user_name
       and (sessions.epoch, ${isEnding('sessions')}) < (excluded.epoch, ${isEnding('excluded')})
     returning *`,
    [session.id, session.version, session.node, session.epoch, ...values],
  )
}

/** The session counts as used now, because the database has also lost its last use. */
function columnsOf(session: Session) {
  return {
    user_name: session.user,
    name: session.name,
    ide: storedIde(session),
    site_app: session.app ?? null,
    python: session.python,
    r: session.r,
    profile: session.profile,
    cluster: session.cluster,
    options: session.options,
    folder: session.folder,
    limits: session.limits,
    desired: session.desired,
    state: session.state,
    reason: session.reason,
    coded_reason: coded(session.reason, session.reasonCode),
    log_tail: session.logTail,
    node: session.node,
    epoch: session.epoch,
    job_id: session.jobId,
    cluster_job_id: session.clusterJobId ?? null,
    location: session.location,
    created_at: session.createdAt,
    begun_at: session.startedAt,
    state_at: session.stateAt,
    last_used_at: new Date(),
    keep_until: session.keepUntil,
    stop_reason: session.stopReason,
    coded_stop_reason: coded(session.stopReason, session.stopCode),
    shared_apps: session.sharedApps ?? null,
    programs: session.programs ?? null,
  } satisfies Partial<Record<keyof SessionRow, unknown>>
}
