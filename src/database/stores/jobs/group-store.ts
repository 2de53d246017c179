import { AtelierError, systemCode } from '../../../errors.ts'
import type { CurrentJob, GroupStore, Sweep } from '../../../jobs/groups/group-store.ts'
import { jobsLimitSentence } from '../../../jobs/job-sentences.ts'
import type { JobChanges, NewJob } from '../../../jobs/job-store.ts'
import type { WorkbenchJob } from '../../../jobs/workbench-job.ts'
import type { Idempotency } from '../../../sessions/session-store.ts'
import { sendHint } from '../../hints.ts'
import { storableText } from '../../storable-text.ts'
import { originSetting, originValue } from '../audit/origin-setting.ts'
import { accessValue } from '../users/access-check.ts'
import { expireKey } from './job-keys.ts'
import { furtherTasks, jobAssignments, type JobRow, newJobColumns, toJob } from './job-row.ts'
import { nodeOf } from './node-check.ts'
import { readSweeps } from './sweep-rows.ts'
import { StoreWithVariables } from './variable-rows.ts'

const UNIQUE_VIOLATION = '23505'

type InsertedRow = Partial<JobRow> & { readonly closed: boolean }

export class PostgresGroupStore extends StoreWithVariables implements GroupStore {
  async currentJobs(id: string): Promise<readonly CurrentJob[]> {
    return this.database.query<CurrentJob>(
      `select * from (
         select distinct on (coalesce(first_job, id))
           id, user_name as user, name, sweep, sweep_row as "sweepRow", attempt, state, desired, reason, exit_code as "exitCode",
           text_digest as "textDigest", created_at as "createdAt", started_at as "startedAt", ended_at as "endedAt",
           peak_memory_bytes::float8 as "peakMemoryBytes"
         from atelier.jobs where sweep = $1 or id = $1 or first_job = $1
         order by coalesce(first_job, id), created_at desc, attempt desc nulls last) as current
       order by "sweepRow" -> 'index'`,
      [storableText(id)],
    )
  }

  async sweeps(ids: readonly string[]): Promise<readonly Sweep[]> {
    return readSweeps(this.database, ids)
  }

  /** Uses one statement, so that a sweep is never incomplete. */
  async insertAll(
    jobs: readonly [NewJob, ...NewJob[]],
    maxUnfinished: number | null,
    once?: Idempotency,
  ): Promise<readonly WorkbenchJob[] | undefined> {
    const [first] = jobs
    if (once !== undefined) await expireKey(this.database, first.user, once.key)
    const noKey = { key: null, fingerprint: null }
    const table = jobs.map((job) =>
      newJobColumns(this.variables.stored(job), job === first ? (once ?? noKey) : noKey),
    )
    const [columns = []] = table
    const count = jobs.length * (furtherTasks(first) + 1)
    const rows = await this.database
      .query<InsertedRow>(
        `${nodeOf('$1', '$5')},
           allowed as materialized (
             select coalesce((select closed from node), false) as closed,
               $3::int is null or atelier.count_unfinished_jobs($2) + $6 <= $3::int as fits from access),
           inserted as (
             insert into atelier.jobs (${columns.map(({ name }) => name).join(', ')})
             select given.* from allowed, unnest(${columns.map(({ type }, place) => `$${place + 7}::${type}[]`).join(', ')}) as given
             where fits and not closed returning *, ${originSetting(4)})
         select inserted.*, closed from allowed left join inserted on true`,
        [
          storableText(first.node),
          storableText(first.user),
          maxUnfinished,
          originValue(first.origin),
          accessValue(first.origin),
          count,
          ...columns.map((_, place) => table.map((row) => row[place]?.value)),
        ],
      )
      .catch((error: unknown) => {
        if (systemCode(error) !== UNIQUE_VIOLATION) throw error
        return undefined
      })
    if (rows === undefined) return undefined
    if (rows[0]?.closed) throw new AtelierError('NO_NODE')
    if (rows[0]?.id == null)
      throw new AtelierError('LIMIT_REACHED', jobsLimitSentence(maxUnfinished ?? 0, count, 'sweep'))
    return this.#announce(rows as readonly JobRow[])
  }

  async updateWaiting(sweep: string, changes: JobChanges): Promise<readonly WorkbenchJob[]> {
    const { sql, values } = jobAssignments(changes, 2)
    return this.#announce(
      await this.database.query<JobRow>(
        `update atelier.jobs set ${sql} where sweep = $1 and submitted_at is null and state = 'Pending' returning *`,
        [storableText(sweep), ...values],
      ),
    )
  }

  /** Makes all nodes read everything again, which is cheaper than thousands of hints. */
  #announce(rows: readonly JobRow[]): readonly WorkbenchJob[] {
    if (rows[0] !== undefined) sendHint(this.database, { kind: 'jobs', id: rows[0].id })
    return rows.map((row) => this.variables.opened(toJob(row)))
  }
}
