import type { PersonalTable } from '../personal-table.ts'

/** Each change ends with `freeName` (change-owner.ts), which clears the row of the name itself. */
export const USERS: PersonalTable = {
  columns: ['user_name', 'locked_by'],
  rename: (transaction, { name, to }) =>
    transaction.query(
      `update atelier.users as renamed
       set uid = own.uid, public_id = own.public_id, signed_in_at = own.signed_in_at, signed_in_by = own.signed_in_by,
         locked_at = own.locked_at, locked_by = own.locked_by, lock_reason = own.lock_reason, revoked_at = own.revoked_at,
         issuer = own.issuer, subject = own.subject, confirmed_at = own.confirmed_at, doubted_at = own.doubted_at,
         denied_at = own.denied_at, unchecked_since = own.unchecked_since, is_logged_out = own.is_logged_out,
         refresh_token = own.refresh_token, refresh_sign_in = own.refresh_sign_in, refresh_ends_at = own.refresh_ends_at,
         renewal_tried_at = own.renewal_tried_at, is_renewing = own.is_renewing,
         confirmation_grace_until = own.confirmation_grace_until, former_used_at = null,
         accepted_terms = own.accepted_terms, muted_mail = own.muted_mail, version = renamed.version + 1
       from atelier.users as own
       where own.user_name = $1 and renamed.user_name = $2`,
      [name, to],
    ),
  release: (transaction, { dataTo, former }) =>
    transaction.query(
      'insert into atelier.users (user_name) values ($1), ($2) on conflict do nothing',
      [dataTo, former],
    ),
  erase: (transaction, { name, pseudonym }) =>
    transaction.query(
      'update atelier.users set locked_by = $2, version = version + 1 where locked_by = $1 and user_name <> $1',
      [name, pseudonym],
    ),
  export: { key: 'user_name', row: `to_jsonb(own) - 'refresh_token'` },
  restore: { step: 'lockUsers, endChangedOwners and keepUsers' },
}

const FORGET_CLAIMS = `
  update atelier.openid_users
  set groups = '{}', uid = null, gid = null, home = null, email = null, real_name = null, written_at = now()
  where user_name = $1`

export const OPENID_USERS: PersonalTable = {
  columns: ['user_name'],
  async rename(transaction, { name, to }) {
    await transaction.query(
      `insert into atelier.openid_users (user_name, groups, email, real_name)
       select $2, groups, email, real_name from atelier.openid_users where user_name = $1
       on conflict (user_name) do update set groups = excluded.groups, email = excluded.email,
         real_name = excluded.real_name, written_at = now()`,
      [name, to],
    )
    return transaction.query(FORGET_CLAIMS, [name])
  },
  release: (transaction, { name }) => transaction.query(FORGET_CLAIMS, [name]),
  erase: (transaction, { name }) => transaction.query(FORGET_CLAIMS, [name]),
  export: { key: 'user_name', row: 'to_jsonb(own)' },
  restore: { step: 'keepUsers' },
}

/** An account with another uid than the user's stays. After a restore, it may belong to the name's later owner. */
const RETIRE_ACCOUNT = `
  update atelier.assignments set user_name = null, home = null, person = null
  where user_name = $1 and not exists (select from atelier.users where user_name = $1 and uid <> assignments.id)`

export const ASSIGNMENTS: PersonalTable = {
  columns: ['user_name'],
  rename: { unchanged: 'Atelier refuses to rename these users.' },
  // The account stays if the user keeps the data.
  release: async (transaction, { name, dataTo }) =>
    dataTo === name ? [] : transaction.query(RETIRE_ACCOUNT, [name]),
  erase: (transaction, { name }) => transaction.query(RETIRE_ACCOUNT, [name]),
  export: { key: 'user_name', row: 'to_jsonb(own)' },
  restore: { step: 'mergeIds' },
}

const LEAVE_TEAMS = 'delete from atelier.team_members where user_name = $1'

export const TEAM_MEMBERS: PersonalTable = {
  columns: ['user_name'],
  rename: (transaction, { name, to }) =>
    transaction.query(
      `update atelier.team_members set user_name = $2
       where user_name = $1 and team not in (select team from atelier.team_members where user_name = $2)`,
      [name, to],
    ),
  release: (transaction, { name }) => transaction.query(LEAVE_TEAMS, [name]),
  erase: (transaction, { name }) => transaction.query(LEAVE_TEAMS, [name]),
  export: { key: 'team', row: 'to_jsonb(own)' },
  // The folders are not in the backup, and have the later members.
  restore: { addLater: 'team, user_name', followLater: 'team, user_name' },
}
