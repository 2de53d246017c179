import { HINTS, paused, REVOKE_LINKS, REVOKE_TOKENS } from '../auth/end-credentials.ts'
import type { PersonalTable } from './personal-table.ts'
import { UNBOUND, UNLOCKED, USER_COLUMNS } from './user-row.ts'
import { RETIRE } from './assignment-store.ts'

const OWNED = 'user_name in (table owner)'
const remove = (table: string) => `${table} as (delete from atelier.${table} where ${OWNED})`
const move = (table: string) =>
  `${table} as (update atelier.${table} set user_name = $2 where ${OWNED})`

/** Replaces the values of variables, which administrators cannot read, with a list of the names. */
const names = (variables: string) =>
  `jsonb_build_object('environment', array(select split_part(jsonb_object_keys(coalesce(${variables}, '{}')), ' ', 1)))`

const HAS_NO_WORK = `
  not exists (select from atelier.sessions where user_name = $1 and state not in ('Stopped', 'Failed'))
  and not exists (select from atelier.jobs where user_name = $1 and state not in ('Finished', 'Failed', 'Killed', 'Canceled'))`

/** The columns of a user that a rename keeps. */
const KEPT = `uid, signed_in_at, signed_in_by, locked_at, locked_by, lock_reason, revoked_at, issuer, subject, confirmed_at,
  public_id, doubted_at, is_logged_out,
  denied_at, unchecked_since, refresh_token, refresh_sign_in, refresh_ends_at, renewal_tried_at, is_renewing, accepted_terms,
  muted_mail`

const OWNER_WITHOUT_WORK = `owner as (select $1::text where ${HAS_NO_WORK})`

/** Defines `owner` for the other tables. Each change ends with `freeName`. */
const USERS: PersonalTable = {
  columns: ['user_name', 'locked_by'],
  rename: [
    `heir as (
      insert into atelier.users (user_name, ${KEPT})
      select $2, ${KEPT} from atelier.users where user_name = $1 and ${HAS_NO_WORK}
      on conflict (user_name) do update set (${KEPT}) = (${KEPT.replaceAll(/\w+/g, 'excluded.$&')}), version = users.version + 1
      where users.uid is null and users.subject is null and users.locked_at is null
      returning user_name)`,
    'owner as (select $1::text from heir)',
  ],
  release: [
    OWNER_WITHOUT_WORK,
    `heirs as (
      insert into atelier.users (user_name) select distinct heir from owner, unnest(array[$2, $3]::text[]) as heir
      where heir <> $1 on conflict do nothing)`,
  ],
  erase: [
    OWNER_WITHOUT_WORK,
    `locks as (
      update atelier.users set locked_by = $2, version = version + 1 where locked_by in (table owner) and user_name <> $1)`,
  ],
  export: { key: 'user_name', row: `to_jsonb(own) - 'refresh_token'` },
  restore: { step: 'lockUsers, endChangedOwners and keepUsers' },
}

const freeName = (assigned: string) => `
  update atelier.users set ${assigned} ${UNBOUND}, ${UNLOCKED}, signed_in_at = null, signed_in_by = null, confirmed_at = null,
    denied_at = null, unchecked_since = null, revoked_at = now(), public_id = default, version = version + 1
  where ${OWNED} returning ${USER_COLUMNS}, ${HINTS}`

const FORGET_CLAIMS = `claims as (
  update atelier.openid_users set groups = '{}', uid = null, gid = null, home = null, email = null, written_at = now() where ${OWNED})`

const OPENID_USERS: PersonalTable = {
  columns: ['user_name'],
  rename: [
    `groups as (
      insert into atelier.openid_users (user_name, groups, email) select $2, groups, email from atelier.openid_users where ${OWNED}
      on conflict (user_name) do update set groups = excluded.groups, email = excluded.email, written_at = now())`,
    FORGET_CLAIMS,
  ],
  release: [FORGET_CLAIMS],
  erase: [FORGET_CLAIMS],
  export: { key: 'user_name', row: 'to_jsonb(own)' },
  restore: { step: 'keepUsers' },
}

/** The account stays if the user keeps the data. After a restore, it may also be that of the name's later owner. */
const RETIRE_ACCOUNT = `assignments as (
  ${RETIRE} where ${OWNED} and $2::text <> $1
    and not exists (select from atelier.users where ${OWNED} and uid <> assignments.id))`

const ASSIGNMENTS: PersonalTable = {
  columns: ['user_name'],
  rename: { unchanged: 'Atelier refuses to rename these users.' },
  release: [RETIRE_ACCOUNT],
  erase: [RETIRE_ACCOUNT],
  export: { key: 'user_name', row: 'to_jsonb(own)' },
  // The accounts and homes are not in the backup.
  restore: { takeLater: 'id', addLater: 'id' },
}

const MOVE_SESSIONS = `own as (
  update atelier.sessions set user_name = $2, idempotency_key = null, shared_apps = null, version = version + 1
  where ${OWNED} returning id, version)`

/** Gives the web apps that others share with the user this list of users. Must follow the clause `own`. */
const shareWith = (users: string) => `
  shared as (
    update atelier.sessions set version = version + 1, shared_apps = (
      select jsonb_agg(case when app -> 'users' ? $1 then jsonb_set(app, '{users}', ${users}) else app end)
      from jsonb_array_elements(shared_apps) as app)
    where user_name <> $1 and exists (table owner)
      and shared_apps @> jsonb_build_array(jsonb_build_object('users', jsonb_build_array($1::text)))
    returning id, version),
  sessions as (table own union all table shared)`
const UNSHARE = shareWith(`(app -> 'users') - $1`)

const SESSIONS: PersonalTable = {
  columns: ['user_name'],
  rename: [MOVE_SESSIONS, shareWith(`((app -> 'users') - $1 - $2) || to_jsonb($2::text)`)],
  release: [MOVE_SESSIONS, UNSHARE],
  erase: [
    `own as (delete from atelier.sessions where ${OWNED} returning id, version + 1 as version)`,
    UNSHARE,
  ],
  export: { key: 'id', row: `to_jsonb(own) - 'log_tail' - 'location' - 'site_app'` },
  restore: { step: 'closeApps and stopWork' },
}

const BILLED = 'billed_to = coalesce(billed_to, nullif($3, $2)),'
const billPseudonym = (table: string) =>
  `billed_${table} as (update atelier.${table} set billed_to = $2 where billed_to in (table owner) and user_name <> $1)`
const moveHistory = (assigned = '') =>
  `history as (update atelier.session_history set ${assigned} user_name = $2 where ${OWNED})`

const SESSION_HISTORY: PersonalTable = {
  columns: ['user_name', 'billed_to'],
  rename: [moveHistory()],
  release: [moveHistory(BILLED)],
  // The rows stay for the sums.
  erase: [billPseudonym('session_history'), moveHistory('name = null, reason = null,')],
  export: { key: 'id', row: 'to_jsonb(own)' },
  restore: { harmless: 'It only records the past.' },
}

const moveJobs = (assigned = '') => `jobs as (
  update atelier.jobs set ${assigned} user_name = $2, idempotency_key = null, version = version + 1
  where ${OWNED} returning id, version, state)`

/** The assignments that remove from a job what must not pass to another person. */
export const JOB_WITHOUT_VALUES = `environment = '{}', webhook = null, notify = null, batch = jsonb_set(batch, '{applied,environment}', '{}', false)`

/** The assignment that removes from a schedule what must not pass to another person. */
export const SCHEDULE_WITHOUT_VALUES = `request = request - 'notify' || '{"environment": {}, "webhook": null}'`

const JOBS: PersonalTable = {
  columns: ['user_name', 'billed_to'],
  rename: [moveJobs()],
  release: [moveJobs(`${BILLED} ${JOB_WITHOUT_VALUES},`)],
  // The rows stay for the sums. A node would also take a missing job back from its Launcher.
  erase: [
    billPseudonym('jobs'),
    moveJobs(`name = 'Erased', script = null, command = null, args = '[]', environment = '{}', working_directory = null,
      python = null, r = null, kept_environment = null, batch = null, tasks = null, text_digest = null, webhook = null,
      kernel = null, notify = null, warnings = null, reason = null, schedule = null, session = null, idempotency_fingerprint = null,
      options = case when options ? 'gpus' then jsonb_build_object('gpus', options -> 'gpus') end,`),
  ],
  export: { key: 'id', row: `to_jsonb(own) - 'batch' - 'webhook' || ${names('environment')}` },
  restore: { step: 'stopWork' },
}

const FROM_EARLIER =
  'This schedule is from an earlier user, without its variables and webhook. Check it before you resume it.'

const SCHEDULES: PersonalTable = {
  columns: ['user_name'],
  rename: [
    `schedules as (update atelier.schedules set user_name = $2, version = version + 1 where ${OWNED})`,
  ],
  // Schedules are paused, because they would run one person's commands as another person.
  release: [
    `schedules as (
      update atelier.schedules set user_name = $2, ${paused(FROM_EARLIER)},
        ${SCHEDULE_WITHOUT_VALUES}
      where ${OWNED})`,
  ],
  erase: [remove('schedules')],
  export: {
    key: 'id',
    row: `jsonb_set(to_jsonb(own), '{request}', request - 'webhook' || ${names(`request -> 'environment'`)})`,
  },
  restore: { step: 'pauseSchedules' },
}

const RECORDS_THE_PAST = { unchanged: 'The rows keep the name that the user had at the time.' }
const SIGNED_OUT = { unchanged: 'The user is signed out first.' }
const ENDS_COOKIES = { unchanged: 'The rows keep earlier cookies of the name invalid.' }

const AUDIT: PersonalTable = {
  columns: ['user_name', 'actor'],
  rename: RECORDS_THE_PAST,
  release: RECORDS_THE_PAST,
  erase: { unchanged: 'PersonalData rewrites the entries, which needs the key of their chain.' },
  export: { omitted: 'PersonalData adds the entries, without details about other users.' },
  restore: { step: 'keepAudit' },
}

/** Every table that names users, in the order of an export. A test fails if a table or a column is missing. */
export const PERSONAL_TABLES: Readonly<Record<string, PersonalTable>> = {
  users: USERS,
  openid_users: OPENID_USERS,
  assignments: ASSIGNMENTS,
  openid_sign_ins: {
    columns: ['user_name'],
    rename: SIGNED_OUT,
    release: SIGNED_OUT,
    erase: [remove('openid_sign_ins')],
    export: { key: 'id', row: `to_jsonb(own) - 'id_token' - 'id'` },
    // Without its row, a back-channel logout would miss a sign-in.
    restore: { addLater: 'id' },
  },
  api_tokens: {
    columns: ['user_name'],
    rename: [
      `tokens as (update atelier.api_tokens set user_name = $2 where ${OWNED} returning id)`,
    ],
    release: [REVOKE_TOKENS],
    erase: [REVOKE_TOKENS],
    export: { key: 'id', row: `to_jsonb(own) - 'token_hash'` },
    restore: { step: 'revokeTokens' },
  },
  kept_credentials: {
    columns: ['user_name'],
    rename: [move('kept_credentials')],
    release: [remove('kept_credentials')],
    erase: [remove('kept_credentials')],
    export: { key: 'id', row: `to_jsonb(own) - 'sealed'` },
    restore: { followLater: 'id' },
  },
  secrets: {
    columns: ['user_name'],
    rename: [move('secrets')],
    release: [remove('secrets')],
    erase: [remove('secrets')],
    export: { key: 'id', row: `to_jsonb(own) - 'sealed'` },
    restore: { takeLater: 'id' },
  },
  sessions: SESSIONS,
  session_history: SESSION_HISTORY,
  jobs: JOBS,
  schedules: SCHEDULES,
  team_members: {
    columns: ['user_name'],
    rename: [
      `teams as (
        update atelier.team_members set user_name = $2
        where ${OWNED} and team not in (select team from atelier.team_members where user_name = $2))`,
    ],
    release: [remove('team_members')],
    erase: [remove('team_members')],
    export: { key: 'team', row: 'to_jsonb(own)' },
    // The folders are not in the backup, and have the later members.
    restore: { addLater: 'team, user_name', followLater: 'team, user_name' },
  },
  webhook_deliveries: {
    columns: ['user_name'],
    rename: [move('webhook_deliveries')],
    release: [remove('webhook_deliveries')],
    erase: [remove('webhook_deliveries')],
    export: { key: 'id', row: `to_jsonb(own) - 'url'` },
    restore: { harmless: 'A repeated delivery has the same id, and the current secret.' },
  },
  mail_deliveries: {
    columns: ['user_name'],
    rename: [move('mail_deliveries')],
    release: [remove('mail_deliveries')],
    erase: [remove('mail_deliveries')],
    export: { key: 'id', row: 'to_jsonb(own)' },
    // What was sent after the backup is not sent again.
    restore: { takeLater: 'id' },
  },
  webhook_secrets: {
    columns: ['user_name'],
    rename: [remove('webhook_secrets')],
    release: [remove('webhook_secrets')],
    erase: [remove('webhook_secrets')],
    export: { omitted: 'The rows are only secrets.' },
    restore: { followLater: 'user_name' },
  },
  sign_in_links: {
    columns: ['user_name'],
    rename: [REVOKE_LINKS],
    release: [REVOKE_LINKS],
    erase: [REVOKE_LINKS],
    export: { omitted: 'The rows are only secrets.' },
    restore: { harmless: 'Backups leave it out.' },
  },
  sign_outs: {
    columns: ['user_name'],
    rename: ENDS_COOKIES,
    release: ENDS_COOKIES,
    erase: ENDS_COOKIES,
    export: { omitted: 'The rows only identify cookies.' },
    restore: { step: 'copyRows' },
  },
  notices: {
    columns: ['created_by'],
    rename: RECORDS_THE_PAST,
    release: RECORDS_THE_PAST,
    erase: [
      'notices as (update atelier.notices set created_by = $2 where created_by in (table owner))',
    ],
    export: { omitted: 'A notice is about the site.' },
    restore: { followLater: 'id' },
  },
  audit_log: AUDIT,
  audit_inbox: AUDIT,
}

/** Returns the one statement that applies a change to all tables. Its result is the user whose name is now free. */
export function statementFor(change: 'rename' | 'release' | 'erase'): string {
  const clauses = Object.values(PERSONAL_TABLES)
    .map((table) => table[change])
    .flatMap((each) => ('unchanged' in each ? [] : each))
  return `with ${clauses.join(',\n')} ${freeName(change === 'erase' ? 'erased_at = now(),' : '')}`
}
