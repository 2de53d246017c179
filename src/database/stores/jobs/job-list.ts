import type { JobListQuery } from '../../../jobs/job-store.ts'
import { JOB_END_STATE } from '../sessions/running-work-sql.ts'
import { storableText } from '../../storable-text.ts'

const WENT_WRONG = `(${JOB_END_STATE} in ('Failed', 'Stopped', 'Killed', 'Canceled') and is_stopped_by_owner is null)`

interface Statement {
  readonly sql: string
  readonly values: readonly unknown[]
}

/** Builds the statement that lists matching jobs, newest first. */
export function jobListStatement(query: JobListQuery): Statement {
  const values: unknown[] = []
  const place = (value: unknown) => `$${values.push(storable(value))}`
  const equal = (column: string, value: string | undefined) =>
    value === undefined ? [] : [`${column} = ${place(value)}`]
  const filters = [
    ...equal('user_name', query.user),
    ...(query.users === undefined
      ? []
      : [
          `(user_name = any(${place(query.users)})${query.kept?.length ? ` or id = any(${place(query.kept)})` : ''})`,
        ]),
    ...equal('cluster', query.cluster),
    ...equal('node', query.node),
    ...equal('schedule', query.schedule),
    ...equal('sweep', query.sweep),
    ...(query.states === undefined ? [] : [`state = any(${place(query.states)})`]),
    ...(query.outcomes === undefined ? [] : [`${JOB_END_STATE} = any(${place(query.outcomes)})`]),
    ...(query.failed === undefined ? [] : [query.failed ? WENT_WRONG : `not ${WENT_WRONG}`]),
    ...(query.text === undefined ? [] : [holdsText(place(query.text.toLowerCase()))]),
    ...(query.createdFrom === undefined ? [] : [`created_at >= ${place(query.createdFrom)}`]),
    ...(query.createdBefore === undefined ? [] : [`created_at < ${place(query.createdBefore)}`]),
  ]
  const conditions = [
    ...filters,
    ...(query.onePerSweep ? [standsForSweep(filters)] : []),
    ...(query.after === undefined
      ? []
      : [
          `(created_at, id) < (${place(query.after.createdAt)}::timestamptz, ${place(query.after.id)})`,
        ]),
  ]
  const where = conditions.length === 0 ? '' : `where ${conditions.join(' and ')} `
  const sql = `select * from atelier.jobs ${where}order by created_at desc, id desc limit ${place(query.limit)}`
  return { sql, values }
}

/** Selects the newest matching job of each sweep. A job of a sweep does not match once it has been repeated. */
function standsForSweep(filters: readonly string[]): string {
  const isCurrent = (job: string) =>
    `not exists (select from atelier.jobs as later where later.first_job = coalesce(${job}.first_job, ${job}.id) and later.created_at > ${job}.created_at)`
  return `(sweep is null or ${isCurrent('jobs')} and not exists (
    select from atelier.jobs as other
    where other.sweep = jobs.sweep and (other.created_at, other.id) > (jobs.created_at, jobs.id)
      and ${[...filters, isCurrent('other')].join(' and ')}
    order by other.created_at, other.id offset 0))`
}

function holdsText(place: string): string {
  const optional = ['script', 'command', 'sweep', 'cluster_job_id'].map(
    (name) => `coalesce(${name}, '')`,
  )
  const columns = ['name', 'id', ...optional]
  return `(${columns.map((column) => `strpos(lower(${column}), ${place}) > 0`).join(' or ')})`
}

function storable(value: unknown): unknown {
  return typeof value === 'string' ? storableText(value) : value
}
