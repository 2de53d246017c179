import type { NameUse, UserStore } from '../../../auth/users/known-users.ts'
import type { User } from '../../../auth/users/user.ts'
import { storableText } from '../../storable-text.ts'
import { PostgresStore } from '../postgres-store.ts'
import { changedUser, toUser, USER_COLUMNS, type UserRow } from './user-row.ts'

export class PostgresUserStore extends PostgresStore implements UserStore {
  async list(names?: readonly string[]): Promise<readonly User[]> {
    const rows = await this.database.query<UserRow>(
      `select ${USER_COLUMNS} from atelier.users where $1::text[] is null or user_name = any ($1) order by user_name`,
      [names?.map(storableText) ?? null],
    )
    return rows.map(toUser)
  }

  async noteUse(name: string, { uid, signedInBy }: NameUse): Promise<User> {
    const [row] = await this.database.query<UserRow>(
      `insert into atelier.users (user_name, uid, signed_in_by, signed_in_at)
       values ($1, $2, $3, case when $3::text is not null then now() end)
       on conflict (user_name) do update set uid = coalesce(users.uid, $2),
         is_inherited = users.is_inherited and $2 is null,
         signed_in_by = coalesce($3, users.signed_in_by),
         signed_in_at = coalesce(excluded.signed_in_at, users.signed_in_at), version = users.version + 1
       returning ${USER_COLUMNS}`,
      [storableText(name), uid, signedInBy ?? null],
    )
    if (row === undefined) throw new Error('the insert returned no user')
    return changedUser(this.database, row)
  }
}
