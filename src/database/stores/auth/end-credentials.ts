import type { User } from '../../../auth/users/user.ts'
import type { Database } from '../../connect.ts'
import { type Hint, sendHint } from '../../hints.ts'
import { changedUser, type UserRow } from '../users/user-row.ts'

/** Revokes the tokens of the user in `owner`. The statement must also set `revoked_at`. */
const REVOKE_TOKENS =
  'tokens as (delete from atelier.api_tokens where user_name in (table owner) returning id)'

/** Revokes the sign-in links of the user in `owner`. */
const REVOKE_LINKS = 'links as (delete from atelier.sign_in_links where user_name in (table owner))'

/** Returns the assignments that pause a schedule. */
export const paused = (why: string) => `enabled = false, next_at = null, held_until = null,
  version = version + 1, last_problem = '${why}', last_problem_at = now()`

/** Revokes tokens and links, pauses the schedules, cancels the waiting jobs and closes the shared apps. */
export const endCredentials = (because: string) => `${REVOKE_TOKENS}, ${REVOKE_LINKS},
  schedules as (
    update atelier.schedules set ${paused(`This schedule was paused because ${because}.`)}
    where user_name in (table owner) and enabled),
  jobs as (
    update atelier.jobs set desired = 'stopped', reason = 'Canceled because ${because}.', version = version + 1
    where user_name in (table owner) and state = 'Pending' and desired = 'running' returning id, version, state),
  sessions as (
    update atelier.sessions set shared_apps = null, version = version + 1
    where user_name in (table owner) and shared_apps is not null returning id, version)`

/** The reason for `endCredentials` if the name may now belong to another person. */
export const NEW_IDENTITY = 'the user name got a new identity'

/** The hints for the rows in `tokens`, `sessions` and `jobs`. Nodes read due schedules from the database. */
export const HINTS = `(
  select json_agg(hint) from (
    select json_build_object('kind', 'token', 'id', id) as hint from tokens
    union all select json_build_object('kind', 'session', 'id', id, 'version', version) from sessions
    union all select json_build_object('kind', 'job', 'id', id, 'version', version) from jobs where state = 'Pending'
  ) as hints) as hints`

/** A user with the column of `HINTS`. */
export type HintedUserRow = UserRow & { readonly hints?: readonly Hint[] | null }

/** Like `changedUser`, and also sends the row's hints. */
export function hintedUser(database: Pick<Database, 'query'>, row: HintedUserRow): User {
  const user = changedUser(database, row)
  for (const hint of row.hints ?? []) sendHint(database, hint)
  return user
}
