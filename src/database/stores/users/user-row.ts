import type { User } from '../../../auth/users/user.ts'
import type { Database } from '../../connect.ts'
import { sendHint } from '../../hints.ts'
import type { Columns } from '../columns.ts'

/** True if the name has not been used or locked since its owner was erased. */
export const IS_ERASED = `(users.erased_at is not null and users.uid is null and users.signed_in_at is null
  and users.subject is null and users.locked_at is null)`

/** The columns of `UserRow`. They leave out the refresh token. Numbers of the type bigint would arrive as text. */
export const USER_COLUMNS = `users.user_name, users.uid::float8, users.is_inherited, users.signed_in_at, users.signed_in_by,
  users.locked_at, users.locked_by, users.lock_reason, users.issuer, users.subject, users.confirmed_at, users.denied_at,
  users.public_id, users.ended_lock, users.revoked_at, users.alias, users.unchecked_since,
  users.former_used_at, users.confirmation_grace_until, ${IS_ERASED} as is_erased,
  case when users.doubted_at >= users.confirmed_at then users.doubted_at end as doubted_at,
  case when users.refresh_token is null then null when users.refresh_sign_in is null then 'offline' else 'session' end
    as renewal, users.version`

export type UserRow = Columns<Omit<User, 'name' | 'lock' | 'person' | 'isErased' | 'publicId'>> & {
  readonly user_name: string
  readonly locked_at: Date | null
  readonly locked_by: string | null
  readonly lock_reason: string | null
  readonly issuer: string | null
  readonly subject: string | null
  readonly is_erased: boolean
  readonly public_id: string
}

/** Assignments that delete the refresh token of a user. */
export const NO_REFRESH = 'refresh_token = null, refresh_sign_in = null, refresh_ends_at = null'

/** Assignments that forget who a user is at the identity provider. */
export const NO_PERSON = `issuer = null, subject = null, alias = null, is_rebound = false, ${NO_REFRESH}`

export function toUser(row: UserRow): User {
  const { issuer, subject, locked_at: at, locked_by: by } = row
  return {
    name: row.user_name,
    uid: row.uid,
    isInherited: row.is_inherited,
    signedInAt: row.signed_in_at,
    signedInBy: row.signed_in_by,
    lock: at === null ? null : { at, by: by ?? '', reason: row.lock_reason },
    ...(row.ended_lock !== null && { endedLock: row.ended_lock }),
    revokedAt: row.revoked_at,
    person: issuer === null || subject === null ? null : { issuer, subject },
    alias: row.alias,
    uncheckedSince: row.unchecked_since,
    confirmedAt: row.confirmed_at,
    deniedAt: row.denied_at,
    ...(row.doubted_at !== null && { doubtedAt: row.doubted_at }),
    renewal: row.renewal,
    ...(row.confirmation_grace_until !== null && {
      confirmationGraceUntil: row.confirmation_grace_until,
    }),
    ...(row.former_used_at !== null && { formerUsedAt: row.former_used_at }),
    ...(row.is_erased && { isErased: true }),
    publicId: row.public_id,
    version: row.version,
  }
}

/** Converts a changed row, and notifies the other nodes. */
export function changedUser(database: Pick<Database, 'query'>, row: UserRow): User {
  sendHint(database, { kind: 'user', id: row.user_name })
  return toUser(row)
}

/** The assignments that separate a name from its account and its person. */
export const UNBOUND = `uid = null, is_inherited = false, accepted_terms = null, muted_mail = default, disk = null, disk_read_at = null, ${NO_PERSON}`

/** The assignments that end a lock. */
export const UNLOCKED = 'locked_at = null, locked_by = null, lock_reason = null'
