import type { UserChanges } from '../../../auth/users/user-administration.ts'
import {
  hasEnded,
  requireAccessVersion,
  type User,
  type UserLock,
} from '../../../auth/users/user.ts'
import { AtelierError } from '../../../errors.ts'
import type { Database, Transaction } from '../../connect.ts'
import { storableText } from '../../storable-text.ts'
import {
  endCredentials,
  type HintedUserRow,
  hintedUser,
  HINTS,
  NEW_IDENTITY,
} from '../auth/end-credentials.ts'
import { eraseUser, type FreedName, lockUserRows, releaseUser, renameUser } from './change-owner.ts'
import { IS_ERASED, UNBOUND, UNLOCKED, USER_COLUMNS } from './user-row.ts'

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

/** The mark expires, so that another call can finish the erasure of a node that was killed. */
const BEGIN_ERASURE = `
  update atelier.users set erasing_until = now() + interval '30 seconds'
  where user_name = $1 and coalesce(erasing_until < now(), true) returning user_name`

const READ_ACCESS = `
  select revoked_at as "revokedAt", locked_at is not null as "isLocked", ended_lock as "endedLock"
  from atelier.users where user_name = $1`

interface Access extends Pick<User, 'revokedAt'> {
  readonly isLocked: boolean
  readonly endedLock: Date | null
}

interface EndOfAccess {
  /** The values of the statement from $2 on. */
  readonly texts?: readonly (string | null)[]
  /** Throws to refuse the change. It runs while the user's row is locked. */
  readonly check?: (access: Access | undefined) => void
  /** Returns false to leave the row as it is. */
  readonly isNeeded?: (access: Access | undefined) => boolean
}

/** Changes users with all that belongs to them. Access always changes in one transaction. */
export class PostgresUserChanges implements UserChanges {
  readonly #database: Pick<Database, 'query' | 'transaction'>

  constructor(deps: { readonly database: Pick<Database, 'query' | 'transaction'> }) {
    this.#database = deps.database
  }

  async lock(name: string, by: string, reason: string | null, seen?: string): Promise<User> {
    // A second lock undoes nothing.
    const check = (access: Access | undefined) => {
      if (!access?.isLocked) requireAccessVersion(access, seen)
    }
    return found(await this.#endAccess(LOCK, name, { texts: [by, reason], check }))
  }

  /** Stores a lock that the database has lost. Returns undefined if another node has been faster. */
  async lockAgain(name: string, lock: UserLock): Promise<User | undefined> {
    const isNeeded = (access: Access | undefined) => !access?.isLocked && !hasEnded(lock, access)
    return this.#endAccess(LOCK, name, { texts: [lock.by, lock.reason], isNeeded })
  }

  /** Revokes again, because a node that had not heard of the lock may have issued credentials. */
  async unlock(name: string, seen?: string): Promise<User> {
    const check = (access: Access | undefined) => requireAccessVersion(access, seen)
    return found(await this.#endAccess(revoking(BY_LOCK, UNLOCKED), name, { check }))
  }

  async revoke(name: string): Promise<User> {
    return found(await this.#endAccess(revoking('the access of its owner had ended'), name))
  }

  async unbind(name: string): Promise<User> {
    await this.#openAccount(name)
    return found(await this.#endAccess(revoking(NEW_IDENTITY, UNBOUND), name))
  }

  async allowNewPerson(name: string): Promise<User> {
    await this.#openAccount(name)
    return this.#update(name, 'is_rebound = subject is not null and locked_at is null')
  }

  async acceptHome(name: string): Promise<User> {
    return this.#update(name, 'former_used_at = null')
  }

  async setAlias(name: string, alias: string | null): Promise<User> {
    return this.#update(name, 'alias = $2', alias)
  }

  async rename(name: string, to: string): Promise<User | undefined> {
    const names = { name: storableText(name), to: storableText(to) }
    return this.#free((transaction) => renameUser(transaction, names))
  }

  async release(name: string, dataTo: string, former: string): Promise<User | undefined> {
    const names = {
      name: storableText(name),
      dataTo: storableText(dataTo),
      former: storableText(former),
    }
    return this.#free((transaction) => releaseUser(transaction, names))
  }

  async beginErasure(name: string): Promise<boolean> {
    return this.#database.transaction(async (transaction) => {
      await lockUnerased(transaction, storableText(name))
      return (await transaction.query(BEGIN_ERASURE, [storableText(name)])).length > 0
    })
  }

  async endErasure(name: string): Promise<void> {
    const statement = 'update atelier.users set erasing_until = null where user_name = $1'
    await this.#database.query(statement, [storableText(name)])
  }

  async erase(name: string, pseudonym: string): Promise<User | undefined> {
    const names = { name: storableText(name), pseudonym: storableText(pseudonym) }
    return this.#free(async (transaction) => {
      await lockUnerased(transaction, names.name)
      return eraseUser(transaction, names)
    })
  }

  /** Runs a statement that ends credentials. It begins after the locks, so that it sees all that was stored before them. */
  async #endAccess(
    statement: string,
    name: string,
    { texts = [], check, isNeeded }: EndOfAccess = {},
  ): Promise<User | undefined> {
    const [row] = await this.#database.transaction(async (transaction) => {
      await lockUserRows(transaction, storableText(name))
      const [access] = await transaction.query<Access>(READ_ACCESS, [storableText(name)])
      check?.(access)
      if (isNeeded?.(access) === false) return []
      return transaction.query<HintedUserRow>(
        statement,
        [name, ...texts].map((text) => text && storableText(text)),
      )
    })
    return row && hintedUser(this.#database, row)
  }

  /** Runs a change that frees a name, and notifies the nodes after its commit. */
  async #free(
    change: (transaction: Transaction) => Promise<FreedName | undefined>,
  ): Promise<User | undefined> {
    const freed = await this.#database.transaction(change)
    return freed && hintedUser(this.#database, { ...freed.row, hints: freed.hints })
  }

  /** Lets the next person who signs in to this user have the account that Atelier has created. */
  async #openAccount(name: string): Promise<void> {
    const statement = 'update atelier.assignments set person = null where user_name = $1'
    await this.#database.query(statement, [storableText(name)])
  }

  async #update(name: string, assigned: string, ...texts: (string | null)[]): Promise<User> {
    const statement = `update atelier.users set ${assigned}, version = version + 1 where user_name = $1
      returning ${USER_COLUMNS}`
    return found(await this.#change(statement, [name, ...texts]))
  }

  async #change(statement: string, texts: readonly (string | null)[]): Promise<User | undefined> {
    const [row] = await this.#database.query<HintedUserRow>(
      statement,
      texts.map((text) => text && storableText(text)),
    )
    return row && hintedUser(this.#database, row)
  }
}

/** Locks the row of a user. Throws USER_NOT_FOUND, also if the user is erased. */
async function lockUnerased(transaction: Transaction, name: string): Promise<void> {
  const statement = `select from atelier.users where user_name = $1 and not ${IS_ERASED} for update`
  if ((await transaction.query(statement, [name])).length === 0)
    throw new AtelierError('USER_NOT_FOUND')
}

function found(user: User | undefined): User {
  if (user === undefined) throw new AtelierError('USER_NOT_FOUND')
  return user
}
