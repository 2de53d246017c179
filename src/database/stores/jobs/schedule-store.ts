import type { Origin } from '../../../audit/audit-event.ts'
import { AtelierError } from '../../../errors.ts'
import type { NewJob } from '../../../jobs/job-store.ts'
import type {
  DueSchedule,
  NewSchedule,
  ScheduleChanges,
  ScheduleStore,
  TickOutcome,
} from '../../../jobs/schedules/schedule-store.ts'
import type { Schedule } from '../../../jobs/schedules/schedule.ts'
import { sendHint } from '../../hints.ts'
import { scheduleColumns, type ScheduleRow, toSchedule } from './schedule-row.ts'
import { storableText } from '../../storable-text.ts'
import { StoreWithVariables } from './variable-rows.ts'
import { runTick } from './tick-statement.ts'
import { LAST_JOBS, NOTE_SKIP } from './schedule-runs.ts'
import { accessValue } from '../users/access-check.ts'
import { formatCount } from '../../../system/formats/format-count.ts'

/** The database's current time: that of the statement, not of its transaction. */
const NOW = 'clock_timestamp()'

export class PostgresScheduleStore extends StoreWithVariables implements ScheduleStore {
  async now(): Promise<Date> {
    const [row] = await this.database.query<{ now: Date }>(`select ${NOW} as now`)
    if (row === undefined) throw new Error('the database returned no time')
    return row.now
  }

  async list(user?: string): Promise<readonly Schedule[]> {
    const rows = await this.database.query<ScheduleRow>(
      `select *, ${LAST_JOBS} from atelier.schedules where coalesce(user_name = $1, true) order by created_at, id`,
      [user === undefined ? null : storableText(user)],
    )
    return rows.map((row) => this.#toSchedule(row))
  }

  async get(id: string): Promise<Schedule | undefined> {
    const [row] = await this.database.query<ScheduleRow>(
      `select *, ${LAST_JOBS} from atelier.schedules where id = $1`,
      [storableText(id)],
    )
    return row && this.#toSchedule(row)
  }

  async lastSuccess(id: string): Promise<string | undefined> {
    const [row] = await this.database.query<{ id: string }>(
      `select id from atelier.jobs where schedule = $1 and state = 'Finished' and exit_code = 0 order by created_at desc limit 1`,
      [id],
    )
    return row?.id
  }

  async insert(
    { id, user, ...choice }: NewSchedule,
    most: number | null,
    origin?: Origin,
  ): Promise<Schedule> {
    const columns = this.#columns(choice)
    const [row] = await this.database.query<ScheduleRow & { readonly used: number | null }>(
      `with used as materialized (
         select case when $3::int is not null then atelier.count_schedules($2) end as count where atelier.require_access($4)),
       inserted as (
         insert into atelier.schedules (id, user_name, ${columns.map(([name]) => name).join(', ')})
         select $1, $2, ${columns.map(([name], place) => `$${place + 5}::${typeOf(name)}`).join(', ')}
         from used where coalesce(count < $3::int, true)
         on conflict (id) do nothing returning *)
       select inserted.*, used.count as used from used left join inserted on true`,
      [id, storableText(user), most, accessValue(origin), ...columns.map(([, value]) => value)],
    )
    if (isRow(row)) return this.#hinted(row)
    const earlier = await this.get(id)
    if (earlier !== undefined) return earlier
    throw new AtelierError('LIMIT_REACHED', schedulesLimitSentence(most ?? 0))
  }

  async update(
    id: string,
    version: number,
    changes: ScheduleChanges,
    origin?: Origin,
  ): Promise<Schedule | undefined> {
    const columns = this.#columns(changes)
    const assigned = columns.map(([name], place) => `${name} = $${place + 4}`)
    // A delay of a tick at the old time must not affect ticks at the new time.
    if (changes.nextAt !== undefined) {
      assigned.push('held_until = null', 'attempts = 0', 'last_problem = null')
      assigned.push('last_problem_at = null')
    }
    const [row] = await this.database.query<ScheduleRow>(
      `update atelier.schedules set ${['version = version + 1', ...assigned].join(', ')}
       where id = $1 and version = $2 and atelier.require_access($3) returning *, ${LAST_JOBS}`,
      [storableText(id), version, accessValue(origin), ...columns.map(([, value]) => value)],
    )
    return row && this.#hinted(row)
  }

  async remove(id: string): Promise<boolean> {
    const [row] = await this.database.query<ScheduleRow>(
      'delete from atelier.schedules where id = $1 returning *',
      [storableText(id)],
    )
    if (row !== undefined) this.#hinted(row)
    return row !== undefined
  }

  async ran(id: string, job: string): Promise<void> {
    const [row] = await this.database.query<ScheduleRow>(
      'update atelier.schedules set last_job = $2, version = version + 1 where id = $1 returning *',
      [storableText(id), job],
    )
    if (row !== undefined) this.#hinted(row)
  }

  async claim(most: number, lease: number): Promise<readonly DueSchedule[]> {
    const rows = await this.database.query<ScheduleRow & { readonly now: Date }>(
      `with due as (
         select id from atelier.schedules
         where enabled and next_at <= ${NOW} and coalesce(held_until <= ${NOW}, true)
         order by next_at limit $1 for update skip locked)
       update atelier.schedules as schedule set held_until = ${NOW} + $2 * interval '1 ms'
       from due where schedule.id = due.id returning schedule.*, ${NOW} as now`,
      [most, lease],
    )
    return rows.map((row) => ({ schedule: this.#toSchedule(row), now: row.now }))
  }

  async untilDue(): Promise<number | null> {
    const [row] = await this.database.query<{ ms: number | null }>(
      `select extract(epoch from min(greatest(next_at, held_until)) - ${NOW})::float8 * 1000 as ms
       from atelier.schedules where enabled and next_at is not null`,
    )
    return row?.ms ?? null
  }

  async run(
    schedule: Schedule,
    next: Date | null,
    job: NewJob,
    maxUnfinished: number | null,
  ): Promise<TickOutcome> {
    const outcome = await runTick(this.database, {
      schedule,
      next,
      job: this.variables.stored(job),
      maxUnfinished,
    })
    if (outcome.did !== 'run') return outcome
    const { id, version } = outcome.job
    sendHint(this.database, { kind: 'job', id, version })
    sendHint(this.database, { kind: 'schedule', id: schedule.id })
    return { ...outcome, job: this.variables.opened(outcome.job) }
  }

  async pass(schedule: Schedule, next: Date | null, problem: string | null): Promise<boolean> {
    const assigned = 'next_at = $5, attempts = 0, held_until = null'
    return this.#goOn(
      schedule,
      problem,
      problem === null ? assigned : `${assigned}, ${NOTE_SKIP}`,
      next,
    )
  }

  async postpone(schedule: Schedule, wait: number, problem: string): Promise<boolean> {
    const assigned = `attempts = attempts + 1, held_until = ${NOW} + $5 * interval '1 ms'`
    return this.#goOn(schedule, problem, assigned, wait)
  }

  async #goOn(
    { id, version, nextAt }: Schedule,
    problem: string | null,
    assigned: string,
    value: Date | number | null,
  ): Promise<boolean> {
    const [row] = await this.database.query<ScheduleRow>(
      `update atelier.schedules set version = version + 1, ${assigned},
         last_problem = coalesce($4, last_problem),
         last_problem_at = case when $4::text is null then last_problem_at else ${NOW} end
       where id = $1 and version = $2 and next_at = $3 returning *`,
      [id, version, nextAt, problem === null ? null : storableText(problem), value],
    )
    if (row !== undefined) this.#hinted(row)
    return row !== undefined
  }

  #toSchedule(row: ScheduleRow): Schedule {
    return toSchedule({ ...row, request: this.variables.opened(row.request) })
  }

  #columns({ request, ...others }: ScheduleChanges) {
    return scheduleColumns({
      ...others,
      ...(request && { request: this.variables.stored(request) }),
    })
  }

  #hinted(row: ScheduleRow): Schedule {
    sendHint(this.database, { kind: 'schedule', id: row.id })
    return this.#toSchedule(row)
  }
}

function isRow(row: Partial<ScheduleRow> | undefined): row is ScheduleRow {
  return typeof row?.id === 'string'
}

function typeOf(column: string): string {
  if (column === 'request') return 'jsonb'
  if (column === 'next_at') return 'timestamptz'
  return column === 'enabled' ? 'boolean' : 'text'
}

function schedulesLimitSentence(most: number): string {
  if (most === 0) return 'Your administrator does not allow you any schedules.'
  return `You have ${formatCount(most, 'schedule')}, which is your limit. Delete one first.`
}
