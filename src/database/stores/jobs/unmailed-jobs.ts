import type { Database } from '../../connect.ts'
import { storableText } from '../../storable-text.ts'

/** Returns the ids of a schedule's jobs whose mails to readers wait, or are not queued yet. */
export async function findUnmailedJobs(
  database: Pick<Database, 'query'>,
  schedule: string,
): Promise<readonly string[]> {
  const rows = await database.query<{ id: string }>(
    `select id from atelier.jobs
     where schedule = $1 and retry_job is null and notify ? 'documentTo' and (
       is_mailed is null and coalesce(ended_at > now() - interval '7 days', true)
       or id in (select job from atelier.mail_deliveries where kind = 'documents' and state = 'waiting'))
     order by id`,
    [storableText(schedule)],
  )
  return rows.map(({ id }) => id)
}
