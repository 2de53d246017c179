import type { UserChanges } from '../../auth/users/user-administration.ts'
import type { User } from '../../auth/users/user.ts'
import { AtelierError } from '../../errors.ts'
import type { Database } from '../connect.ts'
import { type Hint, sendHint } from '../hints.ts'
import { storableText } from '../storable-text.ts'
import { changedUser, NO_REFRESH, USER_COLUMNS, type UserRow } from './user-row.ts'

const UNBOUND = `uid = null, is_inherited = false, issuer = null, subject = null, ${NO_REFRESH}`
const UNLOCKED = 'locked_at = null, locked_by = null, lock_reason = null'

/** Revokes the tokens and links of the user in `owner`. */
const REVOKE = `
  tokens as (delete from atelier.api_tokens where user_name in (table owner) returning id),
  links as (delete from atelier.sign_in_links where user_name in (table owner))`

/** The hints for the rows in `tokens` and `sessions`. Nodes read due schedules from the database. */
const HINTS = `(
  select json_agg(hint) from (
    select json_build_object('kind', 'token', 'id', id) as hint from tokens
    union all select json_build_object('kind', 'session', 'id', id, 'version', version) from sessions) as hints) as hints`

const paused = (
  why: string,
) => `enabled = false, next_at = null, held_until = null, version = version + 1,
  last_problem = '${why}', last_problem_at = now()`

const LOCK = `
  with owner as (select $1::text), ${REVOKE},
  schedules as (
    update atelier.schedules set ${paused('An administrator paused this schedule by locking its owner.')}
    where user_name = $1 and enabled),
  sessions as (
    update atelier.sessions set shared_apps = null, version = version + 1
    where user_name = $1 and shared_apps is not null returning id, version)
  insert into atelier.users (user_name, locked_at, locked_by, lock_reason) values ($1, now(), $2, $3)
  on conflict (user_name) do update set locked_at = coalesce(users.locked_at, now()),
    locked_by = coalesce(users.locked_by, $2), lock_reason = coalesce($3, users.lock_reason), version = users.version + 1
  returning ${USER_COLUMNS}, ${HINTS}`

// Schedules are paused, because they would run one person's commands as another person.
const RELEASE = `
  with owner as (
    select $1::text
    where not exists (select from atelier.sessions where user_name = $1 and state not in ('Stopped', 'Failed'))
      and not exists (
        select from atelier.jobs where user_name = $1 and state not in ('Finished', 'Failed', 'Killed', 'Canceled'))),
  ${REVOKE},
  secrets as (delete from atelier.webhook_secrets where user_name in (table owner)),
  claims as (
    update atelier.openid_users set groups = '{}', uid = null, gid = null, home = null, written_at = now()
    where user_name in (table owner)),
  heir as (insert into atelier.users (user_name) select $2 from owner where $2 <> $1 on conflict do nothing),
  schedules as (
    update atelier.schedules set user_name = $2, ${paused('This schedule is from an earlier user. Check it before you resume it.')}
    where user_name in (table owner)),
  jobs as (
    update atelier.jobs set user_name = $2, idempotency_key = null, version = version + 1 where user_name in (table owner)),
  deliveries as (update atelier.webhook_deliveries set user_name = $2 where user_name in (table owner)),
  history as (update atelier.session_history set user_name = $2 where user_name in (table owner)),
  own as (
    update atelier.sessions set user_name = $2, idempotency_key = null, shared_apps = null, version = version + 1
    where user_name in (table owner) returning id, version),
  shared as (
    update atelier.sessions set version = version + 1, shared_apps = (
      select jsonb_agg(case when app -> 'users' ? $1 then jsonb_set(app, '{users}', (app -> 'users') - $1) else app end)
      from jsonb_array_elements(shared_apps) as app)
    where user_name <> $1 and exists (table owner)
      and shared_apps @> jsonb_build_array(jsonb_build_object('users', jsonb_build_array($1::text)))
    returning id, version),
  sessions as (table own union all table shared)
  update atelier.users set ${UNBOUND}, ${UNLOCKED}, signed_in_at = null, signed_in_by = null, confirmed_at = null,
    denied_at = null, version = version + 1
  where user_name in (table owner) returning ${USER_COLUMNS}, ${HINTS}`

/** Changes users with all that belongs to them, each time in one statement. Implements UserChanges. */
export class PostgresUserChanges implements UserChanges {
  readonly #database: Pick<Database, 'query'>

  constructor(options: { readonly database: Pick<Database, 'query'> }) {
    this.#database = options.database
  }

  async lock(name: string, by: string, reason: string | null): Promise<User> {
    return found(await this.#change(LOCK, [name, by, reason]))
  }

  async unlock(name: string): Promise<User> {
    return this.#update(name, UNLOCKED)
  }

  async unbind(name: string): Promise<User> {
    return this.#update(name, UNBOUND)
  }

  async release(name: string, dataTo: string): Promise<User | undefined> {
    return this.#change(RELEASE, [name, dataTo])
  }

  async #update(name: string, assigned: string): Promise<User> {
    const statement = `update atelier.users set ${assigned}, version = version + 1 where user_name = $1
      returning ${USER_COLUMNS}`
    return found(await this.#change(statement, [name]))
  }

  async #change(statement: string, texts: readonly (string | null)[]): Promise<User | undefined> {
    const [row] = await this.#database.query<UserRow & { readonly hints?: Hint[] | null }>(
      statement,
      texts.map((text) => text && storableText(text)),
    )
    if (row === undefined) return undefined
    const user = changedUser(this.#database, row)
    for (const hint of row.hints ?? []) sendHint(this.#database, hint)
    return user
  }
}

function found(user: User | undefined): User {
  if (user === undefined) throw new AtelierError('USER_NOT_FOUND')
  return user
}
