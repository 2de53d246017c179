import type { ScheduleChoices } from '../../../jobs/schedules/image-schedules.ts'
import type { Database } from '../../connect.ts'

/** Returns the schedules that name an image or have a profile, by user. */
export function listScheduleChoices(
  database: Pick<Database, 'query'>,
): Promise<readonly ScheduleChoices[]> {
  return database.query<ScheduleChoices>(
    `select * from (
       select schedules.id, schedules.name, schedules.user_name as "user",
         request ->> 'cluster' as cluster, request #>> '{options,image}' as image,
         coalesce(request ->> 'profile', jobs.profile) as profile
       from atelier.schedules left join atelier.jobs on jobs.id = schedules.last_job) as choices
     where image is not null or profile is not null
     order by "user", id`,
  )
}
