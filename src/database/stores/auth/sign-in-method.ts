import type { MethodStore } from '../../../auth/users/follow-method.ts'
import type { User } from '../../../auth/users/user.ts'
import { PostgresStore } from '../postgres-store.ts'
import { changedUser, USER_COLUMNS, type UserRow } from '../users/user-row.ts'

/** Stores the kind of sign-in method that nodes last started with. */
export class PostgresSignInMethod extends PostgresStore implements MethodStore {
  async hadProvider(): Promise<boolean | undefined> {
    const [row] = await this.database.query<{ has_provider: boolean }>(
      'select has_provider from atelier.sign_in_method',
    )
    return row?.has_provider
  }

  async save(hasProvider: boolean): Promise<void> {
    await this.database.query(
      `insert into atelier.sign_in_method (has_provider) values ($1)
       on conflict (is_only_row) do update set has_provider = $1`,
      [hasProvider],
    )
  }

  async markUnchecked(names: readonly string[]): Promise<readonly User[]> {
    const rows = await this.database.query<UserRow>(
      `update atelier.users set unchecked_since = now(), confirmed_at = null, version = version + 1
       where user_name = any ($1) and subject is null returning ${USER_COLUMNS}`,
      [names],
    )
    return rows.map((row) => changedUser(this.database, row))
  }
}
