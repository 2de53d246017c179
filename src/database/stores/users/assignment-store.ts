import type { AssignmentRow, AssignmentStore } from '../../../auth/accounts/assigned-accounts.ts'
import type { Database } from '../../connect.ts'
import { storableText } from '../../storable-text.ts'

const LIST = `
  select coalesce(claims.groups, '{}') as claimed, json_build_object(
    'id', id, 'isGroup', group_name is not null, 'name', coalesce(user_name, group_name), 'home', own.home, 'owner', person
  ) as assignment
  from atelier.assignments as own left join atelier.openid_users as claims using (user_name)
  where ($1::integer is null or id = $1) and ($2::text is null or user_name = $2 or group_name = $2)
    and ($3::boolean is null or (group_name is not null) = $3)`

/** Stores the ids of the accounts and groups that Atelier creates. */
export function assignmentStore(database: Pick<Database, 'query'>): AssignmentStore {
  return {
    list: ({ id, name, isGroup } = {}) =>
      database.query<AssignmentRow>(LIST, [id, name && storableText(name), isGroup]),
    async add({ id, name, isGroup, home, owner }) {
      const rows = await database.query(
        `insert into atelier.assignments (id, user_name, group_name, home, person) values ($1, $2, $3, $4, $5)
         on conflict do nothing returning id`,
        [id, isGroup ? null : name, isGroup ? name : null, home, owner],
      )
      return rows.length > 0
    },
    async retire(id) {
      await database.query(
        'update atelier.assignments set user_name = null, home = null, person = null where id = $1',
        [id],
      )
    },
    async claim({ id, owner: before }, owner) {
      const rows = await database.query(
        `update atelier.assignments set person = $3
         where id = $1 and user_name is not null and (person is not distinct from $2 or person = $3) returning id`,
        [id, before, owner],
      )
      return rows.length > 0
    },
  }
}

/** Returns the ids that are in use, by the name of the account, or by `@` and the name of the group. */
export async function assignedIds(
  database: Pick<Database, 'query'>,
): Promise<ReadonlyMap<string, number>> {
  const rows = await database.query<{ name: string; id: number }>(
    `select coalesce(user_name, '@' || group_name) as name, id from atelier.assignments
     where user_name is not null or group_name is not null`,
  )
  return new Map(rows.map(({ name, id }) => [name, id]))
}
