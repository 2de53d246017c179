import { formatCount } from '../../../system/formats/format-count.ts'
import { ok, warning, type Check } from '../check.ts'

/** The last release, and the number of the first migration that it has added. */
const LAST_RELEASE = { version: '0.5.0', firstMigration: '0050' }
const MAX_NAMED = 20

/** It needs only columns that every release has, so that it also works before an upgrade. */
const OLDER_WORK = `with work as (
    select 'session' as kind, id, user_name,
      coalesce((to_jsonb(sessions) ->> 'begun_at')::timestamptz, created_at) as started_at
    from atelier.sessions where state not in ('Stopped', 'Failed')
    union all
    select 'job', id, user_name, started_at from atelier.jobs where state in ('Running', 'Suspended'))
  select kind || ' ' || id || ' of ' || user_name as name from work
  where started_at < coalesce((select min(run_on) from atelier.migrations where name >= $1), 'infinity')
    -- A restore runs all migrations anew, so their times say nothing about earlier work.
    and started_at > (select min(run_on) from atelier.migrations)
  order by user_name, id`

/** Finds the sessions and jobs that a release before the last one has started. */
export const olderWork: Check = {
  name: 'older-work',
  area: 'cluster',
  looksAt: 'sessions and jobs from before the last release',
  async run({ database }) {
    const { version, firstMigration } = LAST_RELEASE
    const rows = await (await database()).query<{ name: string }>(OLDER_WORK, [firstMigration])
    if (rows.length === 0) return ok(`No session or job is older than release ${version}.`)
    const names = rows.slice(0, MAX_NAMED).map(({ name }) => name)
    if (rows.length > MAX_NAMED) names.push(`and ${formatCount(rows.length - MAX_NAMED, 'other')}`)
    return warning(
      `A release before ${version} has started ${names.join(', ')}.`,
      'Ask the owners to restart these sessions, and let these jobs end.',
    )
  },
}
