import type { RoleWorkStore } from '../../../auth/roles/role-work.ts'
import type { Database } from '../../connect.ts'
import { UNFINISHED_WORK } from '../sessions/running-work-sql.ts'

/** Stores which sessions and jobs ran while their owner was in a group. */
export function roleWorkStore(database: Pick<Database, 'query'>): RoleWorkStore {
  return {
    async owners() {
      const rows = await database.query<{ user: string }>(
        `select distinct user_name as user from (${UNFINISHED_WORK}) as unfinished`,
      )
      return rows.map(({ user }) => user)
    },
    async note(members) {
      await database.query(
        `insert into atelier.role_work (id, group_name)
         select id, group_name from (${UNFINISHED_WORK}) as unfinished
         join unnest($1::text[], $2::text[]) as members (user_name, group_name) using (user_name)
         order by id, group_name on conflict do nothing`,
        [members.map(({ user }) => user), members.map(({ group }) => group)],
      )
      await database.query(
        `delete from atelier.role_work where id not in (select id from (${UNFINISHED_WORK}) as unfinished)`,
      )
    },
    list: (groups) =>
      database.query(
        `select distinct id, user_name as user from atelier.role_work join (${UNFINISHED_WORK}) as unfinished using (id)
         where group_name = any ($1)`,
        [groups],
      ),
  }
}
