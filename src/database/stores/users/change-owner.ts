// Renames, releases and erases a user within a transaction.
//
// Work that has not ended must never change its owner, because it runs as the owner's account. Two rules keep starts
// apart from a change:
// - A request's statement shares the lock on the user's row, and fails if a change came first (access-check.ts).
// - A task restarts a session or runs a schedule by changing its row. The change locks these rows before it checks for work.
import type { Transaction } from '../../connect.ts'
import type { Hint } from '../../hints.ts'
import type { Erasure, Release, Rename, TableChange } from './personal-table.ts'
import { PERSONAL_TABLES } from './personal-tables.ts'
import { USER_COLUMNS, type UserRow } from './user-row.ts'

/** The row of a name that is now free, and the hints to send after the commit. */
export interface FreedName {
  readonly row: UserRow
  readonly hints: readonly Hint[]
}

const TABLES = Object.values(PERSONAL_TABLES)

/** Changes nothing and returns undefined if the user is unknown or has work, or if the new name has an owner. */
export async function renameUser(
  transaction: Transaction,
  names: Rename,
): Promise<FreedName | undefined> {
  if (!(await lockUserWithoutWork(transaction, names.name))) return undefined
  if (!(await lockFreeName(transaction, names.to))) return undefined
  const hints = await changeTables(
    transaction,
    names,
    TABLES.map(({ rename }) => rename),
  )
  return {
    row: await freeName(transaction, names.name),
    hints: [...hints, { kind: 'user', id: names.to }],
  }
}

/** Changes nothing and returns undefined if the user is unknown or has work. */
export async function releaseUser(
  transaction: Transaction,
  names: Release,
): Promise<FreedName | undefined> {
  if (!(await lockUserWithoutWork(transaction, names.name))) return undefined
  if (names.dataTo !== names.name) await markHome(transaction, names.name)
  const hints = await changeTables(
    transaction,
    names,
    TABLES.map(({ release }) => release),
  )
  return {
    row: await freeName(transaction, names.name),
    hints: [...hints, { kind: 'user', id: names.former }],
  }
}

/** Changes nothing and returns undefined if the user is unknown or has work. */
export async function eraseUser(
  transaction: Transaction,
  names: Erasure,
): Promise<FreedName | undefined> {
  if (!(await lockUserWithoutWork(transaction, names.name))) return undefined
  const hints = await changeTables(
    transaction,
    names,
    TABLES.map(({ erase }) => erase),
  )
  await transaction.query('update atelier.users set erased_at = now() where user_name = $1', [
    names.name,
  ])
  return { row: await freeName(transaction, names.name), hints }
}

/** Locks the rows of a user, the user's sessions and the user's schedules. Returns whether the user exists. */
export async function lockUserRows(transaction: Transaction, name: string): Promise<boolean> {
  // First, so that other changes of this user, such as an administrator's lock, happen entirely before or after this one.
  const users = await transaction.query(
    'select from atelier.users where user_name = $1 for update',
    [name],
  )
  if (users.length === 0) return false
  // Includes the sessions with the user as a guest. Nodes lock sessions in the order of their ids, which avoids deadlocks.
  await transaction.query(
    `select from atelier.sessions
     where user_name = $1 or shared_apps @> jsonb_build_array(jsonb_build_object('users', jsonb_build_array($1::text)))
     order by id for update`,
    [name],
  )
  await transaction.query(
    'select from atelier.schedules where user_name = $1 order by id for update',
    [name],
  )
  return true
}

/** Locks a user, and returns whether the user exists and all of the user's sessions and jobs have ended. */
async function lockUserWithoutWork(transaction: Transaction, name: string): Promise<boolean> {
  if (!(await lockUserRows(transaction, name))) return false
  const work = await transaction.query(
    `select from atelier.sessions where user_name = $1 and state not in ('Stopped', 'Failed')
     union all
     select from atelier.jobs where user_name = $1 and state not in ('Finished', 'Failed', 'Killed', 'Canceled')`,
    [name],
  )
  return work.length === 0
}

/** Locks the row of a name, which it creates if necessary. Returns false if the name has an owner. */
async function lockFreeName(transaction: Transaction, name: string): Promise<boolean> {
  await transaction.query(
    'insert into atelier.users (user_name) values ($1) on conflict do nothing',
    [name],
  )
  const rows = await transaction.query(
    'select from atelier.users where user_name = $1 and uid is null and subject is null and locked_at is null for update',
    [name],
  )
  return rows.length > 0
}

/** Notes when the owner of a name last used it, so that the next owner does not get a home from before that time. */
async function markHome(transaction: Transaction, name: string): Promise<void> {
  await transaction.query(
    `update atelier.users set former_used_at = greatest(former_used_at, signed_in_at,
       (select max(last_used_at) from atelier.sessions where user_name = $1),
       (select max(created_at) from atelier.jobs where user_name = $1))
     where user_name = $1`,
    [name],
  )
}

async function changeTables<Names>(
  transaction: Transaction,
  names: Names,
  changes: readonly TableChange<Names>[],
): Promise<readonly Hint[]> {
  const hints = []
  for (const change of changes) {
    if (typeof change === 'function') hints.push(await change(transaction, names))
  }
  return hints.flat()
}

/** Forgets all about the owner of a name. The row stays, because `revoked_at` keeps the owner's tokens invalid. */
async function freeName(transaction: Transaction, name: string): Promise<UserRow> {
  const [row] = await transaction.query<UserRow>(
    `update atelier.users
     set uid = null, is_inherited = false, public_id = default, signed_in_at = null, signed_in_by = null,
       locked_at = null, locked_by = null, lock_reason = null, revoked_at = now(),
       issuer = null, subject = null, alias = null, is_rebound = false,
       confirmed_at = null, denied_at = null, unchecked_since = null,
       refresh_token = null, refresh_sign_in = null, refresh_ends_at = null,
       accepted_terms = null, muted_mail = default, disk = null, disk_read_at = null, version = version + 1
     where user_name = $1
     returning ${USER_COLUMNS}`,
    [name],
  )
  if (row === undefined) throw new Error('the locked user has no row')
  return row
}
