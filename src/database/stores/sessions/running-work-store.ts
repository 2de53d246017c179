import type {
  NodeCapacity,
  RunningWorkStore,
  RunningTotals,
  RunningUser,
  RunningWork,
} from '../../history/running-work.ts'
import type { MeasuredUse } from '../../../sessions/usage.ts'
import { UNFINISHED_WORK } from './running-work-sql.ts'
import { storableText } from '../../storable-text.ts'
import { PostgresStore } from '../postgres-store.ts'

const TOTALS = `count(*) filter (where kind = 'session')::int as sessions,
  count(*) filter (where kind = 'job' and state <> 'Pending')::int as jobs,
  count(*) filter (where kind = 'job' and state = 'Pending')::int as waiting,
  coalesce(sum(cpu_percent), 0) as "cpuPercent", coalesce(sum(memory_bytes), 0) as "memoryBytes"`

const ELAPSED = 'least(greatest(extract(epoch from now() - known.at), 0), 300)'

/** Stores the resource use of current work. */
export class PostgresRunningWorkStore extends PostgresStore implements RunningWorkStore {
  /**
   * Writes in the order of the keys, so that two nodes cannot deadlock. A measurement of memory or GPUs counts for the time
   * since the previous one, but for at most five minutes: the run may have been unreachable.
   */
  async note(uses: readonly MeasuredUse[]): Promise<void> {
    if (uses.length === 0) return
    const of = <K extends keyof MeasuredUse>(key: K) => uses.map((use) => use[key])
    await this.database.query(
      `with reported as (
         select * from unnest($1::text[], $2::text[], $3::integer[], $4::float8[], $5::float8[], $6::float8[], $7::float8[], $8::float8[])
           as reported (kind, id, epoch, cpu_percent, memory_bytes, cpu_seconds, gpu_percent, peak_bytes)
         order by kind, id, epoch),
       noted as (
         insert into atelier.usage as known (kind, id, epoch, cpu_percent, memory_bytes, cpu_seconds, peak_memory_bytes, gpu_percent)
         select kind, id, epoch, cpu_percent, memory_bytes, cpu_seconds, greatest(memory_bytes, peak_bytes), gpu_percent from reported
         on conflict (kind, id, epoch) do update set at = now(), cpu_percent = excluded.cpu_percent,
           memory_bytes = excluded.memory_bytes, cpu_seconds = greatest(known.cpu_seconds, excluded.cpu_seconds),
           memory_byte_seconds = known.memory_byte_seconds + excluded.memory_bytes * ${ELAPSED},
           gpu_percent = excluded.gpu_percent,
           gpu_seconds = known.gpu_seconds + coalesce(excluded.gpu_percent, 0) / 100 * ${ELAPSED},
           peak_memory_bytes = greatest(known.peak_memory_bytes, excluded.peak_memory_bytes)
         returning kind, id, epoch, cpu_seconds, peak_memory_bytes)
       update atelier.session_history as ended set cpu_seconds = noted.cpu_seconds, peak_memory_bytes = noted.peak_memory_bytes
       from noted where noted.kind = 'session' and ended.id = noted.id || '.' || noted.epoch`,
      [
        of('kind'),
        of('id').map(storableText),
        of('epoch'),
        of('cpuPercent'),
        of('memoryBytes'),
        of('cpuSeconds'),
        of('gpuPercent'),
        of('peakBytes'),
      ],
    )
  }

  async list({
    user,
    users,
    kept = [],
    sort = '-createdAt',
    limit,
  }: Parameters<RunningWorkStore['list']>[0]): Promise<readonly RunningWork[]> {
    return this.database.query<RunningWork>(
      `select kind, id, user_name as user, name, what, state, node, created_at as "createdAt", started_at as "startedAt",
         cpu_percent as "cpuPercent", memory_bytes as "memoryBytes", kept_active as "keptActive", run
       from (${UNFINISHED_WORK}) as unfinished
       where ($1::text is null or user_name = $1) and ($3::text[] is null or user_name = any ($3) or id = any ($4))
       order by case $5::text when '-cpuPercent' then cpu_percent when '-memoryBytes' then memory_bytes end desc nulls last,
         created_at desc, id limit $2`,
      [user === undefined ? null : storableText(user), limit, users ?? null, kept, sort],
    )
  }

  async users(
    limit: number,
    first: 'cpuPercent' | 'memoryBytes' = 'cpuPercent',
  ): Promise<readonly RunningUser[]> {
    return this.database.query<RunningUser>(
      `select user_name as user, ${TOTALS} from (${UNFINISHED_WORK}) as unfinished
       group by user_name order by "${first}" desc, "memoryBytes" desc, user_name limit $1`,
      [limit],
    )
  }

  async capacity(external: readonly string[]): Promise<readonly NodeCapacity[]> {
    return this.database.query<NodeCapacity>(
      `select nodes.name as node, processors, nodes.memory_bytes::float8 as "memoryBytes",
         coalesce(sum(cpu_percent), 0) as "usedCpuPercent", coalesce(sum(work.memory_bytes), 0) as "usedMemoryBytes"
       from atelier.nodes left join (${UNFINISHED_WORK}) as work
         on work.node = nodes.name and (cluster is null or cluster <> all ($1))
       where lease_until > now() and left_at is null and processors is not null
       group by nodes.name order by nodes.name`,
      [external],
    )
  }

  async totals(): Promise<RunningTotals & { readonly users: number }> {
    const [row] = await this.database.query<RunningTotals & { readonly users: number }>(
      `select count(distinct user_name)::int as users, ${TOTALS} from (${UNFINISHED_WORK}) as unfinished`,
    )
    return row ?? { users: 0, sessions: 0, jobs: 0, waiting: 0, cpuPercent: 0, memoryBytes: 0 }
  }
}
