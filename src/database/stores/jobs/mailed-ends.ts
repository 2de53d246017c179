import type { MailedEnds } from '../../../jobs/mail/mail-ends.ts'
import type { Database } from '../../connect.ts'
import { findDoomedSchedules } from './doomed-schedules.ts'
import { type JobRow, toJob } from './job-row.ts'
import { LAST_JOBS, lastRunsOf, type RunColumns } from './schedule-runs.ts'
import { readSweeps } from './sweep-rows.ts'
import type { ScheduleLabel } from '../../../jobs/mail/job-mails.ts'

const JOBS_AT_ONCE = 200

/** Returns the store of what owners have heard. Its marks change no version, because no other code reads them. */
export function mailedEnds(database: Pick<Database, 'query'>): MailedEnds {
  return {
    async unmailedJobs() {
      const rows = await database.query<JobRow & { named: ScheduleLabel | null }>(
        `select *, (select json_build_object('name', name, 'timeZone', time_zone) from atelier.schedules where id = jobs.schedule) as named
         from atelier.jobs
         where notify is not null and is_mailed is null and ended_at > now() - interval '7 days'
           and sweep is null and retry_job is null
         order by ended_at limit ${JOBS_AT_ONCE}`,
      )
      return rows.map((row) => ({ job: toJob(row), schedule: row.named }))
    },
    async unmailedSweeps() {
      const rows = await database.query<{ id: string }>(
        `select id from (
           select distinct sweep as id from atelier.jobs
           where notify is not null and is_mailed is null and ended_at > now() - interval '7 days' and sweep is not null) as sweeps
         where not exists (select from atelier.jobs where sweep = sweeps.id and state in ('Pending', 'Running', 'Suspended'))
         limit ${JOBS_AT_ONCE}`,
      )
      return readSweeps(
        database,
        rows.map(({ id }) => id),
      )
    },
    async markSweep(id) {
      await database.query(
        'update atelier.jobs set is_mailed = true where sweep = $1 and is_mailed is null and ended_at is not null',
        [id],
      )
    },
    async markJob(id) {
      await database.query('update atelier.jobs set is_mailed = true where id = $1', [id])
    },
    async schedules() {
      const rows = await database.query<
        RunColumns & {
          id: string
          user: string
          name: string
          timeZone: string
          mailedOutcome: string
        }
      >(
        `select id, user_name as user, name, time_zone as "timeZone", mailed_outcome as "mailedOutcome", skipped_runs, ${LAST_JOBS}
         from atelier.schedules where enabled`,
      )
      return rows.map((row) => ({ ...row, lastRuns: lastRunsOf(row) }))
    },
    doomedSchedules: () => findDoomedSchedules(database, { onlyAfterUpgrade: true }),
    async markSchedule(id, mailedOutcome) {
      await database.query('update atelier.schedules set mailed_outcome = $2 where id = $1', [
        id,
        mailedOutcome,
      ])
    },
  }
}
