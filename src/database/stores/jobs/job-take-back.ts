import type { JobCopy } from '../../../jobs/take-back/job-copy.ts'
import type { FoundSubmission } from '../../../jobs/job-store.ts'
import type { Database } from '../../connect.ts'
import { type JobRow, newJobColumns } from './job-row.ts'
import { SKIPPED_VERSIONS } from '../sessions/session-take-back.ts'

/**
 * Writes a job whose row is missing, or marks a waiting row as submitted. If another job has its tick or its key by now,
 * the row does without. Without a valid row of one of the nodes it writes nothing, because the job would be lost at once.
 */
export async function takeBackJob(
  database: Pick<Database, 'query'>,
  copy: JobCopy,
  { nodes, jobId, submittedAt }: FoundSubmission,
): Promise<readonly JobRow[]> {
  const { key = null, fingerprint = null } = copy.once ?? {}
  const tick = copy.tick === null ? null : new Date(copy.tick)
  const columns = newJobColumns({ ...copy, tick }, { key, fingerprint }).filter(
    ({ name }) => name !== 'node',
  )
  const given = columns.map(({ name, type }, place) => `$${place + 6}::${type} as ${name}`)
  const names = columns.map(({ name }) => name)
  return database.query<JobRow>(
    `with given as (select ${given.join()}),
       holder as (
         select name as node from atelier.nodes where name = any($1::text[]) and lost_at is null
         order by array_position($1::text[], name) limit 1)
     insert into atelier.jobs (${names.join()}, node, job_id, submitted_at, epoch, created_at, version)
     select ${names.map((name) => UNLESS_TAKEN[name] ?? `given.${name}`).join()}, node, $2, $3, $4, $5, ${SKIPPED_VERSIONS}
     from given, holder
     on conflict (id) do update set node = excluded.node, job_id = excluded.job_id, epoch = excluded.epoch,
       submitted_at = excluded.submitted_at, reason = null, stands_aside = false, version = jobs.version + excluded.version
     where (jobs.submitted_at is null or jobs.epoch < excluded.epoch) and jobs.state = 'Pending'
       and jobs.user_name = excluded.user_name
     returning *`,
    [
      nodes,
      jobId,
      submittedAt,
      copy.epoch,
      new Date(copy.createdAt),
      ...columns.map(({ value }) => value),
    ],
  )
}

const unlessTaken = (column: string, owner: string) =>
  `case when not exists (
     select from atelier.jobs where jobs.${owner} = given.${owner} and jobs.${column} = given.${column})
   then given.${column} end`

const UNLESS_TAKEN: Readonly<Record<string, string>> = {
  tick: unlessTaken('tick', 'schedule'),
  idempotency_key: unlessTaken('idempotency_key', 'user_name'),
}
