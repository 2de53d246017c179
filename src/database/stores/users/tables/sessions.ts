import type { Hint } from '../../../hints.ts'
import type { PersonalTable } from '../personal-table.ts'

const MOVE_SESSIONS = `
  update atelier.sessions set user_name = $2, idempotency_key = null, shared_apps = null, version = version + 1
  where user_name = $1 and state in ('Stopped', 'Failed')
  returning 'session' as kind, id, version`

const DELETE_SESSIONS = `
  delete from atelier.sessions where user_name = $1 and state in ('Stopped', 'Failed')
  returning 'session' as kind, id, version + 1 as version`

/** Replaces the guest $1 with $2 in the web apps that other users share. */
const RENAME_GUEST = `
  update atelier.sessions set version = version + 1, shared_apps = (
    select jsonb_agg(
      case when app -> 'users' ? $1 then jsonb_set(app, '{users}', ((app -> 'users') - $1 - $2) || to_jsonb($2::text))
      else app end)
    from jsonb_array_elements(shared_apps) as app)
  where user_name <> $1 and shared_apps @> jsonb_build_array(jsonb_build_object('users', jsonb_build_array($1::text)))
  returning 'session' as kind, id, version`

/** Removes the guest $1 from the web apps that other users share. */
const REMOVE_GUEST = `
  update atelier.sessions set version = version + 1, shared_apps = (
    select jsonb_agg(case when app -> 'users' ? $1 then jsonb_set(app, '{users}', (app -> 'users') - $1) else app end)
    from jsonb_array_elements(shared_apps) as app)
  where user_name <> $1 and shared_apps @> jsonb_build_array(jsonb_build_object('users', jsonb_build_array($1::text)))
  returning 'session' as kind, id, version`

/** The statements leave sessions alone that have not ended, because those run as the earlier owner's account. */
export const SESSIONS: PersonalTable = {
  columns: ['user_name'],
  rename: async (transaction, { name, to }) => [
    ...(await transaction.query<Hint>(MOVE_SESSIONS, [name, to])),
    ...(await transaction.query<Hint>(RENAME_GUEST, [name, to])),
  ],
  release: async (transaction, { name, dataTo }) => [
    ...(await transaction.query<Hint>(MOVE_SESSIONS, [name, dataTo])),
    ...(await transaction.query<Hint>(REMOVE_GUEST, [name])),
  ],
  erase: async (transaction, { name }) => [
    ...(await transaction.query<Hint>(DELETE_SESSIONS, [name])),
    ...(await transaction.query<Hint>(REMOVE_GUEST, [name])),
  ],
  export: { key: 'id', row: `to_jsonb(own) - 'log_tail' - 'location' - 'site_app'` },
  restore: { step: 'closeApps and stopWork' },
}

export const SESSION_HISTORY: PersonalTable = {
  columns: ['user_name', 'billed_to'],
  rename: (transaction, { name, to }) =>
    transaction.query('update atelier.session_history set user_name = $2 where user_name = $1', [
      name,
      to,
    ]),
  release: (transaction, { name, dataTo, former }) =>
    transaction.query(
      'update atelier.session_history set user_name = $2, billed_to = coalesce(billed_to, nullif($3, $2)) where user_name = $1',
      [name, dataTo, former],
    ),
  // The rows stay for the sums.
  async erase(transaction, { name, pseudonym }) {
    await transaction.query(
      'update atelier.session_history set billed_to = $2 where billed_to = $1',
      [name, pseudonym],
    )
    return transaction.query(
      'update atelier.session_history set user_name = $2, name = null, reason = null where user_name = $1',
      [name, pseudonym],
    )
  },
  export: { key: 'id', row: 'to_jsonb(own)' },
  restore: { harmless: 'It only records the past.' },
}
