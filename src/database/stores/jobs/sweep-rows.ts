import type { Sweep } from '../../../jobs/groups/group-store.ts'
import type { Database } from '../../connect.ts'
import { storableText } from '../../storable-text.ts'

/** Sums up the newest job of each row of these sweeps. */
export async function readSweeps(
  database: Pick<Database, 'query'>,
  ids: readonly string[],
): Promise<readonly Sweep[]> {
  if (ids.length === 0) return []
  return database.query<Sweep>(
    `select sweep as id, min(user_name) as user, min(name) as name, min(script) as script, min(command) as command,
       min(size) as size, min(created_at) as "createdAt", case when every(ended_at is not null) then max(ended_at) end as "endedAt",
       json_build_object(
         'waiting', count(*) filter (where state = 'Pending'),
         'running', count(*) filter (where state in ('Running', 'Suspended')),
         'lost', count(*) filter (where state = 'Lost'),
         'succeeded', count(*) filter (where succeeded),
         'stopped', count(*) filter (where ended_at is not null and not succeeded and is_stopped_by_owner),
         'failed', count(*) filter (where ended_at is not null and not succeeded and is_stopped_by_owner is null)) as counts
     from (
       select distinct on (coalesce(first_job, id))
         sweep, user_name, name, script, command, (sweep_row ->> 'size')::integer as size, created_at, ended_at, state,
         state = 'Finished' and exit_code is not distinct from 0 as succeeded, is_stopped_by_owner
       from atelier.jobs where sweep = any($1)
       order by coalesce(first_job, id), created_at desc, attempt desc nulls last) as current
     group by sweep`,
    [ids.map(storableText)],
  )
}
