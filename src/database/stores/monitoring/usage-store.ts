import {
  type MonthlyUse,
  monthOf,
  type UsageStore,
  type UserActivity,
} from '../../history/usage-report.ts'
import { storableText } from '../../storable-text.ts'
import { PostgresStore } from '../postgres-store.ts'

const measured = (kind: string, id: string) =>
  `left join atelier.usage on usage.kind = '${kind}' and usage.id = work.${id} and usage.epoch = work.epoch`
const BILLED_TO = 'coalesce(billed_to, user_name)'
const BILLED_TABLES = ['sessions', 'session_history', 'jobs']
const BILLED_AT_ONCE = 2000
const GPUS = `(work.options ->> 'gpus')::integer`

/** Selects the runs that had not ended before $1. Lost work counts until it was lost. */
const RUNS = `
  select 'session' as kind, ${BILLED_TO} as user_name, billed_groups, active_at as began, ended_at as ended, gpus,
    greatest(work.cpu_seconds, usage.cpu_seconds) as cpu_seconds, memory_byte_seconds, gpu_seconds
  from atelier.session_history as work ${measured('session', 'session')}
  where ended_at >= $1
  union all
  select 'session', user_name, billed_groups, active_at, now(), ${GPUS}, usage.cpu_seconds, memory_byte_seconds, gpu_seconds
  from atelier.sessions as work ${measured('session', 'id')}
  where state not in ('Stopped', 'Failed', 'Lost')
  union all
  select 'job', ${BILLED_TO}, billed_groups, started_at,
    coalesce(ended_at, case when state = 'Lost' then state_at else now() end), ${GPUS},
    greatest(work.cpu_seconds, usage.cpu_seconds), memory_byte_seconds, gpu_seconds
  from atelier.jobs as work ${measured('job', 'id')}
  where ended_at is null or ended_at >= $1`

/** Adds up the parts of runs between $1 and $2. A run of no duration counts as a whole. */
const USE_BETWEEN = `
  with parts as materialized (
    select *, date_part('epoch', ended - began) as whole,
      greatest(date_part('epoch', least(ended, $2) - greatest(began, $1)), 0) as seconds
    from (${RUNS}) as runs where began < $2 and (ended > $1 or began >= $1)),
  shares as (select *, case when whole > 0 then seconds / whole else 1 end as share from parts)
  select user_name as user, coalesce(billed_groups, '{}') as groups,
    coalesce(sum(seconds) filter (where kind = 'session'), 0) / 3600 as "sessionHours",
    coalesce(sum(seconds) filter (where kind = 'job'), 0) / 3600 as "jobHours",
    coalesce(sum(cpu_seconds * share), 0) / 3600 as "cpuHours",
    coalesce(sum(memory_byte_seconds * share), 0) / 3600 / 2 ^ 30 as "memoryGibHours",
    coalesce(sum(gpus * seconds), 0) / 3600 as "gpuHours",
    coalesce(sum(gpu_seconds * share), 0) / 3600 as "busyGpuHours"
  from shares group by 1, 2`

/** Reads what users have done from the rows of their sessions and jobs. */
export class PostgresUsageStore extends PostgresStore implements UsageStore {
  /** Divides a run that spans several months in proportion to its time in each. */
  async monthly(from: string, to: string): Promise<readonly MonthlyUse[]> {
    const uses: MonthlyUse[] = []
    // One statement for each month, so that a year of a large site does not exceed the time limit of a statement.
    for (let month = from; month <= to; month = monthOf(new Date(month), 1)) {
      const limits = [new Date(month), new Date(monthOf(new Date(month), 1))]
      const rows = await this.database.query<Omit<MonthlyUse, 'month'>>(USE_BETWEEN, limits)
      for (const row of rows) uses.push({ ...row, month })
    }
    return uses
  }

  async unbilledUsers(): Promise<readonly string[]> {
    const each = (table: string) =>
      `select user_name from atelier.${table} where billed_groups is null`
    const rows = await this.database.query<{ user_name: string }>(
      BILLED_TABLES.map(each).join(' union '),
    )
    return rows.map((row) => row.user_name)
  }

  /** Waits an hour for a missing account, because a restarting name service knows none. An heir's groups do not count. */
  async bill(user: string, groups: readonly string[] | undefined): Promise<void> {
    for (const table of BILLED_TABLES) {
      const isOwn = table === 'sessions' ? 'true' : 'billed_to is null'
      const statement = `
        update atelier.${table} set billed_groups = coalesce(case when ${isOwn} then $2::text[] end, '{}') where id in (
          select id from atelier.${table} where user_name = $1 and billed_groups is null
            and ($2::text[] is not null or created_at < now() - interval '1 hour')
          limit ${BILLED_AT_ONCE} for update skip locked)
        returning 1`
      const values = [user, groups?.map(storableText) ?? null]
      while ((await this.database.query(statement, values)).length === BILLED_AT_ONCE);
    }
  }

  /** A job of a schedule is no activity, and neither is the end of a session, which a limit may cause. */
  async activity(users: readonly string[]): Promise<ReadonlyMap<string, UserActivity>> {
    const rows = await this.database.query<UserActivity & { name: string }>(
      `select listed.name,
         greatest(
           (select signed_in_at from atelier.users where user_name = listed.name),
           (select max(last_used_at) from atelier.sessions where user_name = listed.name),
           (select max(created_at) from atelier.session_history where user_name = listed.name and billed_to is null),
           (select max(created_at) from atelier.jobs where user_name = listed.name and schedule is null and billed_to is null),
           (select max(last_used_at) from atelier.api_tokens where user_name = listed.name)) as "lastActive",
         (select count(*)::int from atelier.api_tokens
          where user_name = listed.name and (expires_at is null or expires_at > now())) as tokens,
         (select count(*)::int from atelier.schedules where user_name = listed.name) as schedules
       from unnest($1::text[]) as listed (name)`,
      [users.map(storableText)],
    )
    return new Map(rows.map(({ name, ...activity }) => [name, activity]))
  }
}
