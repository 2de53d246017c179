import { AtelierError } from '../../../errors.ts'
import { jobsLimitSentence, lostJobSentence } from '../../../jobs/job-sentences.ts'
import type { JobCopy } from '../../../jobs/take-back/job-copy.ts'
import type {
  FoundSubmission,
  JobChanges,
  JobListQuery,
  JobStore,
  NewJob,
} from '../../../jobs/job-store.ts'
import type { WorkbenchJob } from '../../../jobs/workbench-job.ts'
import type { Idempotency, TakenShare } from '../../../sessions/session-store.ts'
import { sendHint } from '../../hints.ts'
import { expireKey, KEY_LIFE } from './job-keys.ts'
import { jobListStatement } from './job-list.ts'
import { jobAssignments, furtherTasks, type JobRow, newJobColumns, toJob } from './job-row.ts'
import { takeBackJob } from './job-take-back.ts'
import { nodeOf } from './node-check.ts'
import { originSetting, originValue } from '../audit/origin-setting.ts'
import { storableText } from '../../storable-text.ts'
import { StoreWithVariables } from './variable-rows.ts'
import { accessValue } from '../users/access-check.ts'

const LIVING = "state not in ('Finished', 'Failed', 'Killed', 'Canceled')"
/** How many of the newest waiting jobs `active` reads. */
const NEWEST_WAITING = 20
const ONCE = 'on conflict (user_name, idempotency_key) where idempotency_key is not null do nothing'

/** The result of an insert with a limit: the new row, or none, and the previous number of jobs. */
type CountedRow = Partial<JobRow> & { readonly used: number | null; readonly closed?: boolean }

export class PostgresJobStore extends StoreWithVariables implements JobStore {
  readonly #toJob = (row: JobRow) => this.variables.opened(toJob(row))

  async list(query: JobListQuery): Promise<readonly WorkbenchJob[]> {
    const { sql, values } = jobListStatement(query)
    return (await this.database.query<JobRow>(sql, values)).map(this.#toJob)
  }

  async get(id: string): Promise<WorkbenchJob | undefined> {
    return (await this.some([id]))[0]
  }

  async some(ids: readonly string[]): Promise<readonly WorkbenchJob[]> {
    const rows = await this.database.query<JobRow>(
      'select * from atelier.jobs where id = any($1)',
      [ids.map(storableText)],
    )
    return rows.map(this.#toJob)
  }

  async unfinished(node?: string): Promise<readonly WorkbenchJob[]> {
    const rows = await this.database.query<JobRow>(
      `select * from atelier.jobs where ${LIVING} and coalesce(node = $1, true) order by created_at, id`,
      [node === undefined ? null : storableText(node)],
    )
    return rows.map(this.#toJob)
  }

  async active(node: string): Promise<readonly WorkbenchJob[]> {
    const rows = await this.database.query<JobRow>(
      `select * from atelier.jobs where node = $1 and submitted_at is not null and ${LIVING}
       union all (select * from atelier.jobs where node = $1 and submitted_at is null and state = 'Pending'
                  order by created_at desc limit ${NEWEST_WAITING})
       order by created_at, id`,
      [storableText(node)],
    )
    return rows.map(this.#toJob)
  }

  /**
   * Inserts a job in state Pending. Throws NO_NODE if its node accepts no jobs, and LIMIT_REACHED
   * above the limit.
   */
  async insert(job: NewJob, maxUnfinished: number | null = null): Promise<WorkbenchJob> {
    const inserted = await this.#insert(job, maxUnfinished, '', [])
    // The node was draining during the insert, but no longer when it was checked.
    if (inserted === undefined) throw new AtelierError('NO_NODE')
    return inserted
  }

  /**
   * Inserts unless the user has used the key within 24 hours. Of several simultaneous calls, only
   * one inserts.
   */
  async insertOnce(
    job: NewJob,
    once: Idempotency,
    maxUnfinished: number | null = null,
  ): Promise<WorkbenchJob | undefined> {
    await expireKey(this.database, job.user, once.key)
    return this.#insert(job, maxUnfinished, ONCE, [once.key, once.fingerprint])
  }

  /** Finds by user and key, within 24 hours. */
  async submittedWith(
    user: string,
    key: string,
  ): Promise<{ readonly job: WorkbenchJob; readonly fingerprint: string } | undefined> {
    const [row] = await this.database.query<JobRow>(
      `select * from atelier.jobs
       where user_name = $1 and idempotency_key = $2 and created_at > now() - ${KEY_LIFE}`,
      [user, key].map(storableText),
    )
    return row && { job: this.#toJob(row), fingerprint: row.idempotency_fingerprint ?? '' }
  }

  /** Compares the version and updates in one statement. */
  async update(
    id: string,
    version: number,
    changes: JobChanges,
  ): Promise<WorkbenchJob | undefined> {
    const { sql, values } = jobAssignments(changes, 3)
    const rows = await this.database.query<JobRow>(
      `update atelier.jobs set ${sql} where id = $1 and version = $2 returning *`,
      [storableText(id), version, ...values],
    )
    return this.#hint(rows)[0]
  }

  /** Uses one statement, so that no client sees a failure that will be retried without its retry. */
  async endAndRetry(
    { id, version }: Pick<WorkbenchJob, 'id' | 'version'>,
    changes: JobChanges,
    retry: NewJob,
  ): Promise<readonly WorkbenchJob[]> {
    const { sql, values } = jobAssignments(changes, 4)
    const columns = newJobColumns(this.variables.stored(retry), { key: null, fingerprint: null })
    const places = columns.map(({ type }, place) => `$${place + 4 + values.length}::${type}`)
    const rows = await this.database.query<JobRow>(
      `with ended as (
           update atelier.jobs set ${sql}, retry_job = (
             select $3::text where not exists (select from atelier.users where user_name = jobs.user_name and locked_at is not null))
           where id = $1 and version = $2 returning *),
         retry as (
           insert into atelier.jobs (${columns.map(({ name }) => name).join(', ')})
           select ${places.join(', ')} from ended where retry_job is not null on conflict (id) do nothing returning *),
         shown as (
           update atelier.schedules set last_job = retry.id from retry where schedules.id = retry.schedule and last_job = $1)
       select * from retry union all select * from ended`,
      [storableText(id), version, retry.id, ...values, ...columns.map(({ value }) => value)],
    )
    return this.#hint(rows)
  }

  /**
   * Compares the version and updates in one statement. Counting requires a lock per user, so it is
   * skipped for users without a limit. The further tasks of an array count like other jobs. A retiring node starts no job.
   */
  async handOver(
    id: string,
    version: number,
    most: number | null,
    takenBy?: string,
  ): Promise<WorkbenchJob | 'waits' | undefined> {
    const isOpen = "id = $1 and version = $2 and submitted_at is null and state = 'Pending'"
    const [row] = await this.database.query<CountedRow>(
      `with holder as materialized (
           select retiring_since is not null and lost_at is null or $4::text is not null and (draining or lost_at is not null) as refuses
           from atelier.nodes where name = coalesce($4, (select node from atelier.jobs where id = $1)) for share),
         job as materialized (
           select id, user_name, least(atelier.job_weight(jobs, true), $3::int) as weight from atelier.jobs where ${isOpen}
             and not coalesce((select refuses from holder), false)
             and not exists (select from atelier.users where user_name = jobs.user_name and locked_at is not null)),
         used as materialized (
           select case when $3::int is not null then atelier.count_running_jobs(user_name) + greatest(weight - 1, 0) end as count from job),
         changed as (
           update atelier.jobs set submitted_at = now(), reason = null, stands_aside = false, lacks = null,
             node = coalesce($4, node), epoch = epoch + ($4 is not null)::int, version = version + 1
           from used where ${isOpen} and coalesce(count < $3::int, true) returning jobs.*)
       select changed.*, count as used from used left join changed on true`,
      [storableText(id), version, most, takenBy ?? null],
    )
    if (isRow(row)) return this.#hint([row])[0]
    return row?.used != null && most !== null && row.used >= most ? 'waits' : undefined
  }

  async move(id: string, version: number, node: string): Promise<WorkbenchJob | undefined> {
    return this.#move(id, version, node, false)
  }

  async retryStart(id: string, version: number, node: string): Promise<WorkbenchJob | undefined> {
    return this.#move(id, version, node, true)
  }

  /** Compares the version and checks the node in one statement. */
  async #move(id: string, version: number, node: string, hasFailed: boolean) {
    const rows = await this.database.query<JobRow>(
      `${nodeOf('$3')} update atelier.jobs set
         node = $3, epoch = epoch + 1, version = version + 1, reason = null, stands_aside = false, lacks = null,
         submitted_at = null, failed_on = case when $4 then jobs.node else failed_on end
       where id = $1 and version = $2 and (submitted_at is null or $4) and state = 'Pending'
         and not coalesce((select closed from node), false) returning *`,
      [storableText(id), version, storableText(node), hasFailed],
    )
    if (rows.length === 0) await this.#requireNode(node)
    return this.#hint(rows)[0]
  }

  /**
   * Checks the node in the same statement, so that a node that returns at that moment loses
   * nothing.
   */
  async lose(node: string, external: readonly string[] = []): Promise<readonly WorkbenchJob[]> {
    const rows = await this.database.query<JobRow>(
      `update atelier.jobs set version = version + 1, state_at = now(),
         state = case when desired = 'running' then 'Lost' else 'Killed' end,
         reason = case when desired = 'running' then $2 else reason end,
         ended_at = case when desired = 'running' then ended_at else now() end
       where node = $1 and submitted_at is not null and state in ('Pending', 'Running', 'Suspended')
         and coalesce(cluster <> all($3), true)
         and not exists (select from atelier.nodes where name = $1 and lost_at is null)
       returning *`,
      [storableText(node), lostJobSentence(node), external],
    )
    return this.#hint(rows)
  }

  /** Checks the node in the same statement, so that a node that returns keeps its jobs. */
  async takeOver({
    from,
    to,
    most,
    clusters,
  }: TakenShare & { readonly clusters: readonly string[] }): Promise<readonly WorkbenchJob[]> {
    const rows = await this.database.query<JobRow>(
      `with taken as (
         select id from atelier.jobs
         where node = $1 and cluster = any($4) and ${LIVING}
           and not exists (select from atelier.nodes where name = $1 and lost_at is null)
         order by created_at, id limit $3 for update skip locked)
       update atelier.jobs as job set node = $2, version = version + 1
       from taken where job.id = taken.id returning job.*`,
      [storableText(from), storableText(to), most, clusters],
    )
    return this.#hint(rows)
  }

  async takeBack(copy: JobCopy, submission: FoundSubmission): Promise<WorkbenchJob | undefined> {
    return this.#hint(await takeBackJob(this.database, this.variables.stored(copy), submission))[0]
  }

  async #insert(
    job: NewJob,
    maxUnfinished: number | null,
    conflict: string,
    marks: readonly [] | readonly [key: string, fingerprint: string],
  ): Promise<WorkbenchJob | undefined> {
    const [key = null, fingerprint = null] = marks
    const columns = newJobColumns(this.variables.stored(job), { key, fingerprint })
    const places = columns.map(({ type }, place) => `$${place + 6}::${type}`)
    const [row] = await this.database.query<CountedRow>(
      `${nodeOf('$1', '$5')},
         used as materialized (select case when $3::int is not null then atelier.count_unfinished_jobs($2) + ${furtherTasks(job)} end as count from access),
         inserted as (
           insert into atelier.jobs (${columns.map(({ name }) => name).join(', ')})
           select ${places.join(', ')} from used
           where not coalesce((select closed from node), false) and coalesce(count < $3::int, true)
           ${conflict} returning *, ${originSetting(4)})
       select inserted.*, used.count as used, coalesce((select closed from node), false) as closed
       from used left join inserted on true`,
      [
        storableText(job.node),
        storableText(job.user),
        maxUnfinished,
        originValue(job.origin),
        accessValue(job.origin),
        ...columns.map(({ value }) => value),
      ],
    )
    if (isRow(row)) return this.#hint([row])[0]
    if (row?.closed) throw new AtelierError('NO_NODE')
    if (row?.used == null || maxUnfinished === null || row.used < maxUnfinished) return undefined
    // This request itself may already have submitted the job that reached the limit.
    if (key !== null && (await this.submittedWith(job.user, key)) !== undefined) return undefined
    throw new AtelierError('LIMIT_REACHED', jobsLimitSentence(maxUnfinished, furtherTasks(job) + 1))
  }

  async #requireNode(node: string): Promise<void> {
    const [row] = await this.database.query<{ closed: boolean | null }>(
      `${nodeOf('$1')} select closed from node`,
      [storableText(node)],
    )
    if (row?.closed) throw new AtelierError('NO_NODE')
  }

  #hint(rows: readonly JobRow[]): readonly WorkbenchJob[] {
    for (const { id, version } of rows) sendHint(this.database, { kind: 'job', id, version })
    return rows.map(this.#toJob)
  }
}

function isRow(row: CountedRow | undefined): row is JobRow & CountedRow {
  return typeof row?.id === 'string'
}
