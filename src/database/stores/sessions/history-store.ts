import type {
  HistoryEntry,
  HistoryQuery,
  KindUse,
  PlacedEntry,
  UserUse,
  WorkKind,
} from '../../history/history-entry.ts'
import type { HistoryStore } from '../../history/history-store.ts'
import { DOCTOR_SESSION } from '../../../sessions/session.ts'
import { ENDED_JOB_STATES, JOB_END_STATE, sqlWords } from './running-work-sql.ts'
import { storableText } from '../../storable-text.ts'
import { PostgresStore } from '../postgres-store.ts'
import { IS_ERASED } from '../users/user-row.ts'

/** `micros` is a text, because `pg` does not parse large integers. */
type EntryRow = HistoryEntry & { readonly micros: string }

const ENTRY = `kind, id, run, user_name as user, name, ide, job_kind as "jobKind", node, profile, created_at as "createdAt",
  started_at as "startedAt", ended_at as "endedAt", state, reason, exit_code as "exitCode", cpu_seconds as "cpuSeconds",
  peak_memory_bytes as "peakMemoryBytes", is_peak_exact as "isPeakExact", micros`

const MICROS = '(extract(epoch from ended_at) * 1000000)::bigint as micros'
const SESSIONS = `select 'session' as kind, session as id, id as run, user_name, name, ide, null as job_kind, node, profile,
  created_at, active_at as started_at, ended_at, ${MICROS}, state, reason, null::integer as exit_code, cpu_seconds,
  peak_memory_bytes::float8, false as is_peak_exact from atelier.session_history`
const JOBS = `select 'job' as kind, id, id as run, user_name, name, null as ide, kind as job_kind, node, profile,
  created_at, started_at, ended_at, ${MICROS}, ${JOB_END_STATE} as state, reason, exit_code, cpu_seconds,
  peak_memory_bytes::float8, coalesce(is_peak_exact, false) as is_peak_exact from atelier.jobs`
/** Leaves out the short sessions that `atelier doctor` starts as the user. */
const NOT_OF_DOCTOR = `(name is distinct from '${DOCTOR_SESSION}' or ended_at - created_at > interval '5 minutes')`
const LATEST = 'order by ended_at desc, run desc'

export class PostgresHistoryStore extends PostgresStore implements HistoryStore {
  /** Uses a separate index for each source. */
  async list(query: HistoryQuery): Promise<readonly PlacedEntry[]> {
    // Jobs have no IDE.
    if (query.kind === 'job' && query.ide !== undefined) return []
    const { sql, values } = listStatement(query)
    const rows = await this.database.query<EntryRow>(sql, values)
    return rows.map(({ micros, ...entry }) => ({
      entry,
      place: { endedAtMicros: Number(micros), run: entry.run },
    }))
  }

  /** Uses the database's clock. */
  async use(user: string, since: Date): Promise<UserUse> {
    const rows = await this.database.query<{ kind: WorkKind } & KindUse>(
      `select kind, count(*)::int as count, coalesce(sum(cpu_seconds), 0) as "cpuSeconds",
         coalesce(sum(extract(epoch from greatest(ended - greatest(began, $2), interval '0')))::float8, 0) as seconds
       from (
         select 'session' as kind, coalesce(active_at, created_at) as began, ended_at as ended, cpu_seconds
           from atelier.session_history where user_name = $1 and ended_at >= $2
         union all
         select 'job', coalesce(started_at, ended_at), ended_at, cpu_seconds
           from atelier.jobs where user_name = $1 and ended_at >= $2
         union all
         select 'session', coalesce(active_at, begun_at, sessions.created_at), now(), usage.cpu_seconds
           from atelier.sessions left join atelier.usage
             on usage.kind = 'session' and usage.id = sessions.id and usage.epoch = sessions.epoch
           where user_name = $1 and state not in ('Stopped', 'Failed', 'Lost')
         union all
         select 'job', coalesce(started_at, now()), now(), usage.cpu_seconds
           from atelier.jobs left join atelier.usage
             on usage.kind = 'job' and usage.id = jobs.id and usage.epoch = jobs.epoch
           where user_name = $1 and ended_at is null and state not in (${sqlWords(ENDED_JOB_STATES)})
       ) as used group by kind`,
      [storableText(user), since],
    )
    const nothing: KindUse = { count: 0, seconds: 0, cpuSeconds: 0 }
    const of = (kind: WorkKind): KindUse => {
      const found = rows.find((row) => row.kind === kind)
      if (found === undefined) return nothing
      const { count, seconds, cpuSeconds } = found
      return { count, seconds, cpuSeconds }
    }
    return { session: of('session'), job: of('job') }
  }

  /** Deletes sessions, and the names of erased users whose cookies have expired. Another task deletes the rows of jobs. */
  async prune(days: number): Promise<number> {
    const gone = await this.database.query(
      `delete from atelier.session_history where ended_at < now() - make_interval(days => $1) returning id`,
      [days],
    )
    await this.database.query(
      'delete from atelier.usage where at < now() - make_interval(days => $1)',
      [days],
    )
    await this.database.query(
      `with gone as (
         delete from atelier.users where ${IS_ERASED} and erased_at < now() - interval '1 day' and not exists (
           select from atelier.sign_outs where user_name = users.user_name and expires_at > now() - interval '1 day')
         returning user_name),
       sign_outs as (delete from atelier.sign_outs where user_name in (table gone))
       delete from atelier.openid_users where user_name in (table gone)`,
    )
    return gone.length
  }
}

function listStatement(query: HistoryQuery): { sql: string; values: readonly unknown[] } {
  const values: unknown[] = [query.limit]
  const place = (value: unknown): string => `$${values.push(value)}`
  const both: string[] = []
  if (query.user !== undefined) both.push(`user_name = ${place(storableText(query.user))}`)
  if (query.users !== undefined) both.push(`user_name = any(${place(query.users)})`)
  const states = query.states === undefined ? undefined : place(query.states)
  if (query.endedFrom !== undefined) both.push(`ended_at >= ${place(query.endedFrom)}`)
  if (query.endedBefore !== undefined) both.push(`ended_at < ${place(query.endedBefore)}`)
  if (query.after !== undefined) {
    const { endedAtMicros, run } = query.after
    const time = `timestamptz 'epoch' + ${place(endedAtMicros)}::float8 * interval '1 microsecond'`
    both.push(`(ended_at, id) < (${time}, ${place(storableText(run))})`)
  }
  const ofSessions = [
    ...both,
    // The user's own sessions only. The list of all users shows everything that has run.
    ...(query.user === undefined ? [] : [NOT_OF_DOCTOR]),
    ...(states === undefined ? [] : [`state = any(${states})`]),
    ...(query.ide === undefined ? [] : [`ide = ${place(query.ide)}`]),
  ]
  const ofJobs = [
    'ended_at is not null',
    `state in (${sqlWords(ENDED_JOB_STATES)})`,
    ...both,
    ...(states === undefined ? [] : [`${JOB_END_STATE} = any(${states})`]),
  ]
  const sources = [
    ...(query.kind === 'job' ? [] : [`${SESSIONS} ${where(ofSessions)}`]),
    ...(query.kind === 'session' || query.ide !== undefined ? [] : [`${JOBS} ${where(ofJobs)}`]),
  ].map((source) => `(${source} order by ended_at desc, id desc limit $1)`)
  return {
    sql: `select ${ENTRY} from (${sources.join(' union all ')}) as runs ${LATEST} limit $1`,
    values,
  }
}

function where(conditions: readonly string[]): string {
  return conditions.length === 0 ? '' : `where ${conditions.join(' and ')}`
}
