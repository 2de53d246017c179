import { AtelierError } from '../../../errors.ts'
import { jobsLimitSentence } from '../../../jobs/job-sentences.ts'
import type { NewJob } from '../../../jobs/job-store.ts'
import type { TickOutcome } from '../../../jobs/schedules/schedule-store.ts'
import type { Schedule } from '../../../jobs/schedules/schedule.ts'
import type { Database } from '../../connect.ts'
import { furtherTasks, newJobColumns, toJob, type JobRow } from './job-row.ts'
import { originSetting, originValue } from '../audit/origin-setting.ts'
import { storableText } from '../../storable-text.ts'

/** The conditions that the statement found, and its result. */
type TickRow = Partial<JobRow> & {
  readonly due: boolean
  readonly closed: boolean
  readonly busy: boolean
  readonly used: number | null
}

/**
 * Inserts the job of a tick and advances the schedule in one statement, so a node failure leaves
 * both or neither. A lock on the schedule's row serializes simultaneous calls, and all but the
 * first find a different tick. Throws NO_NODE and LIMIT_REACHED.
 */
export async function runTick(
  database: Pick<Database, 'query'>,
  deps: {
    readonly schedule: Schedule
    readonly next: Date | null
    readonly job: NewJob
    readonly maxUnfinished: number | null
  },
): Promise<TickOutcome> {
  const { schedule, next, job, maxUnfinished } = deps
  const columns = newJobColumns(job, { key: null, fingerprint: null })
  const places = columns.map(({ type }, place) => `$${place + 10}::${type}`)
  const [row] = await database.query<TickRow>(
    `with due as materialized (
       select id, overlap from atelier.schedules
       where id = $1 and version = $2 and enabled and next_at = $3 and next_at <= clock_timestamp() for update),
     node as materialized (
       select (draining and deadline is null) or retiring_since is not null or left_at is not null or lost_at is not null as closed
       from atelier.nodes, due where name = $4 for share of nodes),
     seen as materialized (
       select exists (select from due) as due, coalesce((select closed from node), false) as closed,
         exists (select from due join atelier.jobs on jobs.schedule = due.id and due.overlap = 'skip'
                 where state in ('Pending', 'Running', 'Suspended') and tick is distinct from $8) as busy,
         case when $5::int is not null and exists (select from due) then atelier.count_unfinished_jobs($6) + ${furtherTasks(job)} end as used),
     inserted as (
       insert into atelier.jobs (${columns.map(({ name }) => name).join(', ')})
       select ${places.join(', ')} from seen
       where due and not closed and not busy and coalesce(used < $5::int, true)
       on conflict (schedule, tick) do nothing returning *, ${originSetting(9)}),
     moved as (
       update atelier.schedules set next_at = $7, last_at = $8, last_job = inserted.id, attempts = 0,
         held_until = null, last_problem = null, last_problem_at = null, version = schedules.version + 1
       from inserted where schedules.id = inserted.schedule)
     select inserted.*, seen.* from seen left join inserted on true`,
    [
      schedule.id,
      schedule.version,
      schedule.nextAt,
      storableText(job.node),
      maxUnfinished,
      storableText(job.user),
      next,
      job.tick,
      originValue({ actor: job.user, means: 'schedule' }),
      ...columns.map(({ value }) => value),
    ],
  )
  if (row === undefined) throw new Error('the statement of a tick returned no row')
  return outcome(row, job, maxUnfinished)
}

function outcome(row: TickRow, job: NewJob, maxUnfinished: number | null): TickOutcome {
  if (isJob(row)) return { did: 'run', job: toJob(row) }
  if (!row.due) return { did: 'nothing' }
  if (row.busy) return { did: 'overlap' }
  if (row.closed) throw new AtelierError('NO_NODE')
  if (row.used !== null && maxUnfinished !== null && row.used >= maxUnfinished) {
    throw new AtelierError('LIMIT_REACHED', jobsLimitSentence(maxUnfinished, furtherTasks(job) + 1))
  }
  return { did: 'exists' }
}

function isJob(row: TickRow): row is TickRow & JobRow {
  return typeof row.id === 'string'
}
