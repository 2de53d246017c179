import type { UserChanges } from '../../../auth/users/user-administration.ts'
import type { User } from '../../../auth/users/user.ts'
import { AtelierError } from '../../../errors.ts'
import { sendHint } from '../../hints.ts'
import { storableText } from '../../storable-text.ts'
import {
  endCredentials,
  type HintedUserRow,
  hintedUser,
  HINTS,
  NEW_IDENTITY,
  paused,
  REVOKE,
} from '../auth/end-credentials.ts'
import { PostgresStore } from '../postgres-store.ts'
import { NO_PERSON, USER_COLUMNS } from './user-row.ts'

const UNBOUND = `uid = null, is_inherited = false, accepted_terms = null, disk = null, disk_read_at = null, ${NO_PERSON}`
const UNLOCKED = 'locked_at = null, locked_by = null, lock_reason = null'
const BY_LOCK = 'an administrator locked its owner'

const LOCK = `
  with owner as (select $1::text), ${endCredentials(BY_LOCK)}
  insert into atelier.users (user_name, locked_at, locked_by, lock_reason, revoked_at) values ($1, now(), $2, $3, now())
  on conflict (user_name) do update set locked_at = coalesce(users.locked_at, now()),
    locked_by = coalesce(users.locked_by, $2), lock_reason = coalesce($3, users.lock_reason), revoked_at = now(),
    is_rebound = false, version = users.version + 1
  returning ${USER_COLUMNS}, ${HINTS}`

/** Returns the statement that ends the credentials of a user, and makes these assignments too. */
const revoking = (because: string, ...assigned: readonly string[]) => `
  with owner as (select $1::text), ${endCredentials(because)}
  update atelier.users set ${[...assigned, 'revoked_at = now()'].join()}, version = version + 1
  where user_name = $1 returning ${USER_COLUMNS}, ${HINTS}`

const HAS_NO_WORK = `
  not exists (select from atelier.sessions where user_name = $1 and state not in ('Stopped', 'Failed'))
  and not exists (select from atelier.jobs where user_name = $1 and state not in ('Finished', 'Failed', 'Killed', 'Canceled'))`

/** Assignments to the rows of a name that becomes free. `sharedWith` is the new list `app -> 'users'`. */
interface Vacated {
  readonly jobs?: string
  readonly history?: string
  readonly user?: string
  readonly sharedWith?: string
}

const MOVE_SESSIONS = `own as (
  update atelier.sessions set user_name = $2, idempotency_key = null, shared_apps = null, version = version + 1
  where user_name in (table owner) returning id, version)`

/** Ends a statement that frees the name in `owner`, and moves its jobs and history to $2. It must define `own` sessions. */
const vacate = ({
  jobs = '',
  history = '',
  user = '',
  sharedWith = `(app -> 'users') - $1`,
}: Vacated) => `
  secrets as (delete from atelier.webhook_secrets where user_name in (table owner)),
  claims as (
    update atelier.openid_users set groups = '{}', uid = null, gid = null, home = null, written_at = now()
    where user_name in (table owner)),
  jobs as (
    update atelier.jobs set ${jobs} user_name = $2, idempotency_key = null, version = version + 1
    where user_name in (table owner) returning id, version, state),
  history as (update atelier.session_history set ${history} user_name = $2 where user_name in (table owner)),
  shared as (
    update atelier.sessions set version = version + 1, shared_apps = (
      select jsonb_agg(case when app -> 'users' ? $1 then jsonb_set(app, '{users}', ${sharedWith}) else app end)
      from jsonb_array_elements(shared_apps) as app)
    where user_name <> $1 and exists (table owner)
      and shared_apps @> jsonb_build_array(jsonb_build_object('users', jsonb_build_array($1::text)))
    returning id, version),
  sessions as (table own union all table shared)
  update atelier.users set ${user} ${UNBOUND}, ${UNLOCKED}, signed_in_at = null, signed_in_by = null, confirmed_at = null,
    denied_at = null, unchecked_since = null, revoked_at = now(), public_id = default, version = version + 1
  where user_name in (table owner) returning ${USER_COLUMNS}, ${HINTS}`

const NOT_INHERITED = `deliveries as (delete from atelier.webhook_deliveries where user_name in (table owner)),
  kept as (delete from atelier.kept_credentials where user_name in (table owner)),
  teams as (delete from atelier.team_members where user_name in (table owner))`
const BILLED = 'billed_to = coalesce(billed_to, nullif($3, $2)),'
const FROM_EARLIER =
  'This schedule is from an earlier user, without its variables and webhook. Check it before you resume it.'

// Schedules are paused, because they would run one person's commands as another person.
const RELEASE = `
  with owner as (select $1::text where ${HAS_NO_WORK}), ${REVOKE}, ${MOVE_SESSIONS}, ${NOT_INHERITED},
  heirs as (
    insert into atelier.users (user_name) select distinct heir from owner, unnest(array[$2, $3]::text[]) as heir
    where heir <> $1 on conflict do nothing),
  schedules as (
    update atelier.schedules set user_name = $2, ${paused(FROM_EARLIER)},
      request = request || '{"environment": {}, "webhook": null}'
    where user_name in (table owner)),
  ${vacate({
    jobs: `${BILLED} environment = '{}', webhook = null, batch = jsonb_set(batch, '{applied,environment}', '{}', false),`,
    history: BILLED,
  })}`

// The rows of runs stay for the sums. A node would also take a missing job back from its Launcher.
const ERASE = `
  with owner as (select $1::text where ${HAS_NO_WORK}), ${REVOKE}, ${NOT_INHERITED},
  own as (delete from atelier.sessions where user_name in (table owner) returning id, version + 1 as version),
  schedules as (delete from atelier.schedules where user_name in (table owner)),
  sign_ins as (delete from atelier.openid_sign_ins where user_name in (table owner)),
  notices as (update atelier.notices set created_by = $2 where created_by in (table owner)),
  locks as (
    update atelier.users set locked_by = $2, version = version + 1 where locked_by in (table owner) and user_name <> $1),
  passed_jobs as (update atelier.jobs set billed_to = $2 where billed_to in (table owner) and user_name <> $1),
  passed_runs as (update atelier.session_history set billed_to = $2 where billed_to in (table owner) and user_name <> $1),
  ${vacate({
    jobs: `name = 'Erased', script = null, command = null, args = '[]', environment = '{}', working_directory = null,
      python = null, r = null, kept_environment = null, batch = null, tasks = null, text_digest = null, webhook = null,
      reason = null, schedule = null, session = null, idempotency_fingerprint = null,
      options = case when options ? 'gpus' then jsonb_build_object('gpus', options -> 'gpus') end,`,
    history: 'name = null, reason = null,',
    user: 'erased_at = now(),',
  })}`

/** The columns of a user that a rename keeps. */
const KEPT = `uid, signed_in_at, signed_in_by, locked_at, locked_by, lock_reason, revoked_at, issuer, subject, confirmed_at,
  public_id, doubted_at, is_logged_out,
  denied_at, unchecked_since, refresh_token, refresh_sign_in, refresh_ends_at, renewal_tried_at, is_renewing, accepted_terms`

const RENAME = `
  with heir as (
    insert into atelier.users (user_name, ${KEPT})
    select $2, ${KEPT} from atelier.users where user_name = $1 and ${HAS_NO_WORK}
    on conflict (user_name) do update set (${KEPT}) = (${KEPT.replaceAll(/\w+/g, 'excluded.$&')}), version = users.version + 1
    where users.uid is null and users.subject is null and users.locked_at is null
    returning user_name),
  owner as (select $1::text from heir), ${MOVE_SESSIONS},
  deliveries as (update atelier.webhook_deliveries set user_name = $2 where user_name in (table owner)),
  kept as (update atelier.kept_credentials set user_name = $2 where user_name in (table owner)),
  teams as (
    update atelier.team_members set user_name = $2
    where user_name in (table owner) and team not in (select team from atelier.team_members where user_name = $2)),
  tokens as (update atelier.api_tokens set user_name = $2 where user_name in (table owner) returning id),
  links as (delete from atelier.sign_in_links where user_name in (table owner)),
  schedules as (update atelier.schedules set user_name = $2, version = version + 1 where user_name in (table owner)),
  groups as (
    insert into atelier.openid_users (user_name, groups) select $2, groups from atelier.openid_users where user_name in (table owner)
    on conflict (user_name) do update set groups = excluded.groups, written_at = now()),
  ${vacate({ sharedWith: `((app -> 'users') - $1 - $2) || to_jsonb($2::text)` })}`

/** Changes users with all that belongs to them, each time in one statement. */
export class PostgresUserChanges extends PostgresStore implements UserChanges {
  async lock(name: string, by: string, reason: string | null): Promise<User> {
    return found(await this.#change(LOCK, [name, by, reason]))
  }

  /** Revokes again, because a node that had not heard of the lock may have issued credentials. */
  async unlock(name: string): Promise<User> {
    return found(await this.#change(revoking(BY_LOCK, UNLOCKED), [name]))
  }

  async revoke(name: string): Promise<User> {
    return found(await this.#change(revoking('the access of its owner had ended'), [name]))
  }

  async unbind(name: string): Promise<User> {
    return found(await this.#change(revoking(NEW_IDENTITY, UNBOUND), [name]))
  }

  async allowNewPerson(name: string): Promise<User> {
    return this.#update(name, 'is_rebound = subject is not null and locked_at is null')
  }

  async setAlias(name: string, alias: string | null): Promise<User> {
    return this.#update(name, 'alias = $2', alias)
  }

  async rename(name: string, to: string): Promise<User | undefined> {
    const user = await this.#change(RENAME, [name, to])
    if (user !== undefined) sendHint(this.database, { kind: 'user', id: storableText(to) })
    return user
  }

  async release(name: string, dataTo: string, former: string): Promise<User | undefined> {
    const user = await this.#change(RELEASE, [name, dataTo, former])
    if (user !== undefined) sendHint(this.database, { kind: 'user', id: storableText(former) })
    return user
  }

  async erase(name: string, pseudonym: string): Promise<User | undefined> {
    return this.#change(ERASE, [name, pseudonym])
  }

  async #update(name: string, assigned: string, ...texts: (string | null)[]): Promise<User> {
    const statement = `update atelier.users set ${assigned}, version = version + 1 where user_name = $1
      returning ${USER_COLUMNS}`
    return found(await this.#change(statement, [name, ...texts]))
  }

  async #change(statement: string, texts: readonly (string | null)[]): Promise<User | undefined> {
    const [row] = await this.database.query<HintedUserRow>(
      statement,
      texts.map((text) => text && storableText(text)),
    )
    return row && hintedUser(this.database, row)
  }
}

function found(user: User | undefined): User {
  if (user === undefined) throw new AtelierError('USER_NOT_FOUND')
  return user
}
