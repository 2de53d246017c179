import type {
  Confirmation,
  DueRenewal,
  FirstRefresh,
  ProviderStore,
  StoredRefresh,
  TokenEnd,
} from '../../../auth/users/provider-store.ts'
import type { ProviderPerson, User } from '../../../auth/users/user.ts'
import { storableText } from '../../storable-text.ts'
import {
  endCredentials,
  type HintedUserRow,
  hintedUser,
  HINTS,
  NEW_IDENTITY,
} from './end-credentials.ts'
import { PostgresStore } from '../postgres-store.ts'
import {
  changedUser,
  NO_PERSON,
  NO_REFRESH,
  toUser,
  USER_COLUMNS,
  type UserRow,
} from '../users/user-row.ts'

/**
 * Whether a row is bound to the issuer $1 and the subject $2. A long subject, such as a UUID, identifies the person also
 * after the issuer has got another name. A short one, such as 42, may be another person's at another provider.
 */
const IS_SAME = '(users.subject = $2 and (users.issuer = $1 or length($2) >= 16))'

const CONFIRM = `
  with same as (select from atelier.users where user_name = $3 and ${IS_SAME}),
  owner as (
    select user_name from atelier.users
    where user_name = $3 and not exists (table same) and (is_rebound or unchecked_since is not null and subject is null)),
  ${endCredentials(NEW_IDENTITY)}
  insert into atelier.users
    (user_name, issuer, subject, confirmed_at, refresh_token, refresh_sign_in, refresh_ends_at, renewal_tried_at)
  values ($3, $1, $2, now(), $4, $5, now() + $6 * interval '1 second', now())
  on conflict (user_name) do update set issuer = $1, subject = $2, confirmed_at = now(), denied_at = null,
    refresh_token = $4, refresh_sign_in = $5, refresh_ends_at = excluded.refresh_ends_at, renewal_tried_at = now(),
    is_renewing = false, is_logged_out = false, is_rebound = false, unchecked_since = null, version = users.version + 1,
    revoked_at = case when exists (table owner) then now() else users.revoked_at end,
    alias = case when ${IS_SAME} then users.alias end,
    uid = case when users.is_rebound and not ${IS_SAME} then null else users.uid end
  where users.subject is null or users.is_rebound or ${IS_SAME}
  returning ${USER_COLUMNS}, ${HINTS}, not exists (table same) as "isNew", exists (table owner) as "isTakenOver"`

/** Stores who users are at the identity provider. */
export class PostgresProviderStore extends PostgresStore implements ProviderStore {
  async usersOf({ issuer, subject }: ProviderPerson): Promise<readonly User[]> {
    const rows = await this.database.query<UserRow>(
      `select ${USER_COLUMNS} from atelier.users where ${IS_SAME} order by user_name`,
      [issuer, subject].map(storableText),
    )
    return rows.map(toUser)
  }

  async confirm(
    name: string,
    { issuer, subject }: ProviderPerson,
    refresh: FirstRefresh | undefined,
  ): Promise<Confirmation | undefined> {
    const { sealed = null, signIn = null, endsIn = null } = refresh ?? {}
    const [row] = await this.database.query<HintedUserRow & Omit<Confirmation, 'user'>>(CONFIRM, [
      ...[issuer, subject, name].map(storableText),
      sealed,
      signIn,
      endsIn,
    ])
    return (
      row && {
        user: hintedUser(this.database, row),
        isNew: row.isNew,
        isTakenOver: row.isTakenOver,
      }
    )
  }

  async unbind(name: string): Promise<User | undefined> {
    return this.#update(NO_PERSON, 'user_name = $1', [storableText(name)])
  }

  async due(issuer: string, seconds: number, most: number): Promise<readonly DueRenewal[]> {
    return this.database.query<DueRenewal>(
      // Providers round the end of a token, and their clock may differ. A renewal ends within a minute, and a second
      // one beside it would use the same token.
      `with due as (
         select user_name, is_renewing and not is_logged_out as may_be_used from atelier.users
         where refresh_token is not null and rtrim(issuer, '/') = rtrim($1, '/')
           and (renewal_tried_at <= now() - $2 * interval '1 second'
             or is_logged_out and (not is_renewing or renewal_tried_at <= now() - interval '1 minute'))
         order by renewal_tried_at limit $3 for update skip locked)
       update atelier.users set renewal_tried_at = now(), is_renewing = true, is_logged_out = false
       from due where users.user_name = due.user_name
       returning users.user_name as name, alias, subject, refresh_token as sealed, may_be_used as "mayBeUsed",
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
      `refresh_token = $3, refresh_ends_at = now() + $4 * interval '1 second', is_renewing = false,
       confirmed_at = case when $5 then now() else confirmed_at end`,
      'user_name = $1 and refresh_token = $2',
      [name, sealed, next.sealed, next.endsIn, isConfirmed],
    )
  }

  async unused({ name, sealed, mayBeUsed }: DueRenewal): Promise<void> {
    await this.database.query(
      'update atelier.users set is_renewing = $3 where user_name = $1 and refresh_token = $2',
      [name, sealed, mayBeUsed],
    )
  }

  async ended({ name, sealed }: DueRenewal, why: TokenEnd): Promise<User | undefined> {
    return this.#update(
      `${NO_REFRESH}, denied_at = case when $3 = 'denied' then now() end,
       doubted_at = case when $3 = 'doubted' then now() end`,
      'user_name = $1 and refresh_token = $2',
      [name, sealed, why],
    )
  }

  async dropRefresh(signIn: string): Promise<void> {
    await this.#update(NO_REFRESH, 'refresh_sign_in = $1', [storableText(signIn)])
  }

  async renewSoon(name: string): Promise<void> {
    await this.database.query(
      'update atelier.users set is_logged_out = true where user_name = $1',
      [storableText(name)],
    )
  }

  async #update(
    assigned: string,
    condition: string,
    values: readonly unknown[],
  ): Promise<User | undefined> {
    const [row] = await this.database.query<UserRow>(
      `update atelier.users set ${assigned}, version = version + 1 where ${condition} returning ${USER_COLUMNS}`,
      values,
    )
    return row && changedUser(this.database, row)
  }
}
