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
} from '../auth/end-credentials.ts'
import { PostgresStore } from '../postgres-store.ts'
import { statementFor } from './personal-tables.ts'
import { UNBOUND, UNLOCKED, USER_COLUMNS } from './user-row.ts'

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

/** Changes users with all that belongs to them. Access always changes in one statement. */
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
    await this.#openAccount(name)
    return found(await this.#change(revoking(NEW_IDENTITY, UNBOUND), [name]))
  }

  async allowNewPerson(name: string): Promise<User> {
    await this.#openAccount(name)
    return this.#update(name, 'is_rebound = subject is not null and locked_at is null')
  }

  async setAlias(name: string, alias: string | null): Promise<User> {
    return this.#update(name, 'alias = $2', alias)
  }

  async rename(name: string, to: string): Promise<User | undefined> {
    const user = await this.#change(statementFor('rename'), [name, to])
    if (user !== undefined) sendHint(this.database, { kind: 'user', id: storableText(to) })
    return user
  }

  async release(name: string, dataTo: string, former: string): Promise<User | undefined> {
    const user = await this.#change(statementFor('release'), [name, dataTo, former])
    if (user !== undefined) sendHint(this.database, { kind: 'user', id: storableText(former) })
    return user
  }

  async erase(name: string, pseudonym: string): Promise<User | undefined> {
    return this.#change(statementFor('erase'), [name, pseudonym])
  }

  /** Lets the next person who signs in to this user have the account that Atelier has created. */
  async #openAccount(name: string): Promise<void> {
    const statement = 'update atelier.assignments set person = null where user_name = $1'
    await this.database.query(statement, [storableText(name)])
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
