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
  const conditions = [
    ...equal('user_name', query.user),
    ...(query.users === undefined
      ? []
      : [
          `(user_name = any(${place(query.users)})${query.kept?.length ? ` or id = any(${place(query.kept)})` : ''})`,
        ]),
    ...equal('cluster', query.cluster),
    ...equal('node', query.node),
    ...equal('schedule', query.schedule),
    ...(query.states === undefined ? [] : [`state = any(${place(query.states)})`]),
    ...(query.outcomes === undefined ? [] : [`${JOB_END_STATE} = any(${place(query.outcomes)})`]),
    ...(query.failed === undefined ? [] : [query.failed ? WENT_WRONG : `not ${WENT_WRONG}`]),
    ...(query.text === undefined ? [] : [holdsText(place(query.text.toLowerCase()))]),
    ...(query.createdFrom === undefined ? [] : [`created_at >= ${place(query.createdFrom)}`]),
    ...(query.createdBefore === undefined ? [] : [`created_at < ${place(query.createdBefore)}`]),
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

function holdsText(place: string): string {
  const optional = ['script', 'command', 'cluster_job_id'].map((name) => `coalesce(${name}, '')`)
  const columns = ['name', 'id', ...optional]
  return `(${columns.map((column) => `strpos(lower(${column}), ${place}) > 0`).join(' or ')})`
}

function storable(value: unknown): unknown {
  return typeof value === 'string' ? storableText(value) : value
}
