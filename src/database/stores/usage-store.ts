import type { Database } from '../connect.ts'
import type { MonthlyUse, UsageStore } from '../history/usage-report.ts'
import { storableText } from '../storable-text.ts'

const measured = (kind: string, id: string) =>
  `left join atelier.usage on usage.kind = '${kind}' and usage.id = work.${id} and usage.epoch = work.epoch`
const GPUS = `(work.options ->> 'gpus')::integer`

/** Selects the runs that have started, and had not ended before `period.begins`. Lost work counts until it was lost. */
const RUNS = `
  select 'session' as kind, user_name, active_at as began, ended_at as ended, gpus,
    greatest(work.cpu_seconds, usage.cpu_seconds) as cpu_seconds, memory_byte_seconds
  from atelier.session_history as work ${measured('session', 'session')}
  where ended_at >= (select begins from period)
  union all
  select 'session', user_name, active_at, now(), ${GPUS}, usage.cpu_seconds, memory_byte_seconds
  from atelier.sessions as work ${measured('session', 'id')}
  where state not in ('Stopped', 'Failed', 'Lost')
  union all
  select 'job', user_name, started_at, coalesce(ended_at, case when state = 'Lost' then state_at else now() end), ${GPUS},
    greatest(work.cpu_seconds, usage.cpu_seconds), memory_byte_seconds
  from atelier.jobs as work ${measured('job', 'id')}
  where ended_at is null or ended_at >= (select begins from period)`

// The times have no zone, so that months do not depend on the time zone of the connection.
const MONTHLY = `
  with period as (select $1::timestamp at time zone 'UTC' as begins),
  runs as (
    select kind, user_name, gpus, cpu_seconds, memory_byte_seconds,
      began at time zone 'UTC' as began, greatest(began, ended) at time zone 'UTC' as ended
    from (${RUNS}) as started where began is not null),
  parts as (
    select runs.*, month, extract(epoch from ended - began)::float8 as whole,
      extract(epoch from least(ended, month + interval '1 month') - greatest(began, month))::float8 as seconds
    from runs, generate_series(
      greatest(date_trunc('month', began), $1::timestamp), least(ended, $2::timestamp), interval '1 month') as month),
  shares as (
    select *, case when whole = 0 then 1 else seconds / whole end as share from parts where seconds > 0 or whole = 0)
  select user_name as user, to_char(month, 'YYYY-MM') as month,
    coalesce(sum(seconds) filter (where kind = 'session'), 0) / 3600 as "sessionHours",
    coalesce(sum(seconds) filter (where kind = 'job'), 0) / 3600 as "jobHours",
    coalesce(sum(cpu_seconds * share), 0) / 3600 as "cpuHours",
    coalesce(sum(memory_byte_seconds * share), 0) / 3600 / 2 ^ 30 as "memoryGibHours",
    coalesce(sum(gpus * seconds), 0) / 3600 as "gpuHours"
  from shares group by user_name, shares.month`

/** Reads what users have done from the rows of their sessions and jobs. Implements UsageStore. */
export class PostgresUsageStore implements UsageStore {
  readonly #database: Pick<Database, 'query'>

  constructor({ database }: { readonly database: Pick<Database, 'query'> }) {
    this.#database = database
  }

  /** Divides a run that spans several months in proportion to its time in each. */
  async monthly(from: string, to: string): Promise<readonly MonthlyUse[]> {
    return this.#database.query<MonthlyUse>(MONTHLY, [`${from}-01`, `${to}-01`])
  }

  /** A job of a schedule is no activity, and neither is the end of a session, which a limit may cause. */
  async lastActive(user: string): Promise<Date | null> {
    const [row] = await this.#database.query<{ at: Date | null }>(
      `select greatest(
         (select signed_in_at from atelier.users where user_name = $1),
         (select max(last_used_at) from atelier.sessions where user_name = $1),
         (select max(created_at) from atelier.session_history where user_name = $1),
         (select max(created_at) from atelier.jobs where user_name = $1 and schedule is null),
         (select max(last_used_at) from atelier.api_tokens where user_name = $1)) as at`,
      [storableText(user)],
    )
    return row?.at ?? null
  }
}
