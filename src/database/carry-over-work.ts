import type pg from 'pg'
import { paused } from './stores/auth/end-credentials.ts'

/** What each part of carrying over gets. */
export interface Step {
  readonly client: pg.Client
  /** True if the replaced database is a later state of the backup, so that what it lacks was removed. */
  readonly continues: boolean
  readonly signInSeconds: number
  /** False if the backup is older than the users' public ids, so that a migration has made up new ones. */
  readonly hasPublicIds: boolean
}

/**
 * Pauses the schedules that were removed, paused or changed after the backup, and returns their number. Removed ones are
 * not removed again, because the restore may be meant to rescue them.
 */
export async function pauseSchedules({ client, continues }: Step): Promise<number> {
  // Encrypted values cannot be compared, so the later ones stay, as secrets do.
  await client.query(
    `update atelier.schedules set request = later.request from atelier_replaced.schedules as later
     where $1 and (later.id, later.user_name, later.request - 'environment') = (schedules.id, schedules.user_name, schedules.request - 'environment')`,
    [continues],
  )
  const { rowCount } = await client.query(
    `update atelier.schedules
     set ${paused('This schedule is from a backup, and was removed, paused or changed afterwards. Check it before you resume it.')}
     where enabled and coalesce((
       select not later.enabled or (later.cron, later.follows, later.time_zone, later.request)
         is distinct from (schedules.cron, schedules.follows, schedules.time_zone, schedules.request)
       from atelier_replaced.schedules as later where later.id = schedules.id), $1)`,
    [continues],
  )
  return Number(rowCount)
}

/** Gives shared web apps their later audience, and returns the number of changed sessions. */
export async function closeApps({ client, continues }: Step): Promise<number> {
  const later = 'from atelier_replaced.sessions as later where later.id = sessions.id'
  const { rowCount } = await client.query(
    `update atelier.sessions set shared_apps = (select later.shared_apps ${later}), version = version + 1
     where shared_apps is not null
       and coalesce((select later.shared_apps is distinct from sessions.shared_apps ${later}), $1)`,
    [continues],
  )
  return Number(rowCount)
}

const LOST_VERSION =
  'A restore from a backup has lost its last version. Publish it again, or choose an earlier version.'

/**
 * Gives publications their later readers, closure and version. If the backup lacks that version, readers get none, because it
 * may have replaced something that they must not see. Publications that were removed or have another owner return without
 * readers, because the restore may be meant to rescue them.
 */
export async function closePublications({ client, continues }: Step): Promise<void> {
  await client.query(
    `update atelier.publications
     set readers = later.readers, next_version = null,
       offered_to = later.offered_to, closed_reason = later.closed_reason,
       schedule = case when later.schedule = publications.schedule then later.schedule end,
       schedule_shows_code = later.schedule_shows_code and publications.schedule_shows_code,
       current_version = (select id from atelier.publication_versions where id = later.current_version and number is not null),
       problem = case when later.current_version not in (select id from atelier.publication_versions where number is not null)
         then jsonb_build_object('message', $1::text, 'log', null, 'at', $2::text) end
     from atelier_replaced.publications as later where (later.id, later.user_name) = (publications.id, publications.user_name)`,
    [LOST_VERSION, new Date().toISOString()],
  )
  await client.query(
    `update atelier.publications set readers = '{}', offered_to = null where $1 and not exists (
       select from atelier_replaced.publications as later where (later.id, later.user_name) = (publications.id, publications.user_name))`,
    [continues],
  )
}

/** Keeps sessions and jobs from starting or continuing if they were stopped or removed after the backup. */
export async function stopWork({ client, continues }: Step): Promise<void> {
  await client.query(
    `update atelier.jobs set desired = 'stopped', version = version + 1
     where desired = 'running' and ended_at is null and coalesce(
       (select later.desired <> 'running' from atelier_replaced.jobs as later where later.id = jobs.id),
       $1 and state = 'Pending')`,
    [continues],
  )
  await client.query(
    `update atelier.sessions set desired = 'stopped', version = version + 1
     where desired = 'running' and state not in ('Stopped', 'Failed') and exists (
       select from (
         select id, epoch from atelier_replaced.sessions where desired <> 'running'
         union all select id, epoch from atelier.removed_sessions) as later
       where later.id = sessions.id and later.epoch >= sessions.epoch)`,
  )
}
