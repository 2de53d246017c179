import { ERASED } from '../../../auth/users/user.ts'
import {
  RETENTION_BATCH,
  type JobRetention,
  type OverdueOutput,
} from '../../../jobs/job-retention.ts'
import { storableText } from '../../storable-text.ts'
import { PostgresStore } from '../postgres-store.ts'

const OVER =
  "ended_at < now() - make_interval(days => $1) and state in ('Finished', 'Failed', 'Killed', 'Canceled')"

/** Finds and deletes expired jobs. */
export class PostgresJobRetention extends PostgresStore implements JobRetention {
  /** Uses the database's clock. The output of erased users is overdue at once. */
  async overdueOutputs(days: number, node: string | null): Promise<readonly OverdueOutput[]> {
    return this.database.query<OverdueOutput>(
      `select id, version from atelier.jobs
       where (${OVER} or starts_with(user_name, '${ERASED}')) and output_removed_at is null and coalesce(node = $2, true) limit ${RETENTION_BATCH}`,
      [days, node === null ? null : storableText(node)],
    )
  }

  /** Uses the database's clock. If several nodes do it at once, each row is deleted only once. */
  async removeRows(days: number): Promise<number> {
    const removed = await this.database.query(
      `delete from atelier.jobs where id in (
         select id from atelier.jobs where ${OVER} limit ${RETENTION_BATCH} for update skip locked)
       returning id`,
      [days],
    )
    return removed.length
  }

  /** Keeps new texts, because a text is stored before its job. */
  async removeTexts(): Promise<void> {
    await this.database.query(
      `delete from atelier.job_texts where stored_at < now() - interval '10 minutes'
         and not exists (select from atelier.jobs where text_digest = digest)`,
    )
  }

  async storedBytes(user: string, except: readonly string[]): Promise<number> {
    const [row] = await this.database.query<{ readonly bytes: number }>(
      `select coalesce(sum(output_bytes), 0)::float8 as bytes from atelier.jobs
       where user_name = $1 and output_removed_at is null and id <> all($2)`,
      [storableText(user), except],
    )
    return row?.bytes ?? 0
  }

  /** Uses a single statement. */
  async existingIds(ids: readonly string[]): Promise<ReadonlySet<string>> {
    const rows = await this.database.query<{ readonly id: string }>(
      'select id from atelier.jobs where id = any($1)',
      [ids.map(storableText)],
    )
    return new Set(rows.map(({ id }) => id))
  }
}
