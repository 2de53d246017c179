import type { DoomedSchedule } from '../../../jobs/mail/job-mails.ts'
import type { Database } from '../../connect.ts'

/** The warnings of release 0.5.0 that have become refusals. Those about a folder's environment matter only if the schedule keeps none. */
const REFUSED = {
  always:
    'is not available, so this job uses|which this server does not have|^The R (that you chose|of this folder)|^Python ignores the packages|^The document has no parameter|does not work here|now names .*, so this job does not use|^The activation of',
  ofFolder: '^The (Python )?environment .* (is not used|does not work)',
  directive: '^(--array|--chdir|--input|--dependency|-[aDid])',
}

/** When this version first ran on the database; null before. */
const UPGRADED_AT = `(select min(run_on) from atelier.migrations where name >= '0062')`

/** It reads new columns through JSON, so that it also works before an upgrade. */
const DOOMED = `select schedule.id, schedule.user_name as user, schedule.name
  from atelier.schedules as schedule,
    lateral (select to_jsonb(jobs) as fields, created_at from atelier.jobs
      where jobs.schedule = schedule.id order by created_at desc limit 1) as job,
    lateral (
      select from jsonb_array_elements_text(coalesce(nullif(job.fields -> 'warnings', 'null'), '[]')) as text
      where text ~ $1
        or (text ~ $2 and job.fields ->> 'kind' <> 'r' and coalesce(job.fields ->> 'kept_environment', '') = '')
      union all
      select from jsonb_array_elements(coalesce(job.fields #> '{batch,directives}', '[]')) as line
      where line ->> 'effect' = 'ignored' and line ->> 'text' ~ $3 and job.fields #> '{batch,applied}' is null
      limit 1) as cause
  where schedule.enabled and job.created_at < coalesce(${UPGRADED_AT}, 'infinity')
    and (not $4 or ${UPGRADED_AT} > now() - interval '7 days')
  order by schedule.user_name, schedule.id`

/**
 * Returns the schedules whose last run, with release 0.5.0, had a fallback that jobs now refuse. With `onlyAfterUpgrade`, it
 * returns none later than a week after the upgrade.
 */
export function findDoomedSchedules(
  database: Pick<Database, 'query'>,
  { onlyAfterUpgrade = false } = {},
): Promise<readonly DoomedSchedule[]> {
  const { always, ofFolder, directive } = REFUSED
  return database.query<DoomedSchedule>(DOOMED, [always, ofFolder, directive, onlyAfterUpgrade])
}
