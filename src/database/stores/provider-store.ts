import type {
  DueRenewal,
  FirstRefresh,
  ProviderStore,
  StoredRefresh,
} from '../../auth/users/provider-store.ts'
import type { ProviderPerson, User } from '../../auth/users/user.ts'
import type { Database } from '../connect.ts'
import { storableText } from '../storable-text.ts'
import { changedUser, NO_REFRESH, USER_COLUMNS, type UserRow } from './user-row.ts'

/** Stores who users are at the identity provider. Implements ProviderStore. */
export class PostgresProviderStore implements ProviderStore {
  readonly #database: Pick<Database, 'query'>

  constructor(options: { readonly database: Pick<Database, 'query'> }) {
    this.#database = options.database
  }

  async confirm(
    name: string,
    { issuer, subject }: ProviderPerson,
    refresh: FirstRefresh | undefined,
  ): Promise<{ readonly user: User; readonly isNew: boolean } | undefined> {
    const { sealed = null, signIn = null, endsIn = null } = refresh ?? {}
    const [row] = await this.#database.query<UserRow & { readonly is_new: boolean }>(
      `with bound as (select from atelier.users where user_name = $1 and subject is not null)
       insert into atelier.users
         (user_name, issuer, subject, confirmed_at, refresh_token, refresh_sign_in, refresh_ends_at, renewal_tried_at)
       values ($1, $2, $3, now(), $4, $5, now() + $6 * interval '1 second', now())
       on conflict (user_name) do update set issuer = $2, subject = $3, confirmed_at = now(), denied_at = null,
         refresh_token = $4, refresh_sign_in = $5, refresh_ends_at = excluded.refresh_ends_at,
         renewal_tried_at = now(), version = users.version + 1
       where users.subject is null or (users.issuer, users.subject) = ($2, $3)
       returning ${USER_COLUMNS}, not exists (select from bound) as is_new`,
      [storableText(name), storableText(issuer), storableText(subject), sealed, signIn, endsIn],
    )
    return row && { user: changedUser(this.#database, row), isNew: row.is_new }
  }

  async unbind(name: string): Promise<User | undefined> {
    const assigned = `issuer = null, subject = null, ${NO_REFRESH}`
    return this.#update(assigned, 'user_name = $1', [storableText(name)])
  }

  async due(issuer: string, seconds: number, most: number): Promise<readonly DueRenewal[]> {
    return this.#database.query<DueRenewal>(
      // Providers round the end of a token, and their clock may differ.
      `with due as (
         select user_name from atelier.users
         where refresh_token is not null and rtrim(issuer, '/') = rtrim($1, '/')
           and renewal_tried_at <= now() - $2 * interval '1 second'
         order by renewal_tried_at limit $3 for update skip locked)
       update atelier.users set renewal_tried_at = now() from due where users.user_name = due.user_name
       returning users.user_name as name, subject, refresh_token as sealed,
         coalesce(refresh_ends_at <= now() + interval '5 seconds', false) as "hasRunOut"`,
      [issuer, seconds, most],
    )
  }

  async renewed(
    { name, sealed }: DueRenewal,
    next: StoredRefresh,
    isConfirmed: boolean,
  ): Promise<User | undefined> {
    return this.#update(
      `refresh_token = $3, refresh_ends_at = now() + $4 * interval '1 second',
       confirmed_at = case when $5 then now() else confirmed_at end`,
      'user_name = $1 and refresh_token = $2',
      [name, sealed, next.sealed, next.endsIn, isConfirmed],
    )
  }

  async ended({ name, sealed }: DueRenewal, isDenied: boolean): Promise<User | undefined> {
    return this.#update(
      `${NO_REFRESH}, denied_at = case when $3 then now() end`,
      'user_name = $1 and refresh_token = $2',
      [name, sealed, isDenied],
    )
  }

  async dropRefresh(signIn: string): Promise<void> {
    await this.#update(NO_REFRESH, 'refresh_sign_in = $1', [storableText(signIn)])
  }

  async renewSoon(name: string): Promise<void> {
    await this.#database.query(
      `update atelier.users set renewal_tried_at = '-infinity' where user_name = $1`,
      [storableText(name)],
    )
  }

  async #update(
    assigned: string,
    condition: string,
    values: readonly unknown[],
  ): Promise<User | undefined> {
    const [row] = await this.#database.query<UserRow>(
      `update atelier.users set ${assigned}, version = version + 1 where ${condition} returning ${USER_COLUMNS}`,
      values,
    )
    return row && changedUser(this.#database, row)
  }
}
