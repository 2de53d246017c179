import type { Audit } from '../../audit/audit-event.ts'
import { AtelierError } from '../../errors.ts'
import type { SignIns } from '../sign-ins.ts'
import type { KnownUsers } from './known-users.ts'
import { formerName, isFormerName, type User } from './user.ts'

/** Changes users with all that belongs to them. Every method throws DATABASE_UNAVAILABLE, and notifies all nodes. */
export interface UserChanges {
  /** Locks a user, revokes the tokens, pauses the schedules and closes the shared apps. */
  lock(name: string, by: string, reason: string | null): Promise<User>
  unlock(name: string): Promise<User>
  /** Forgets to which account and which person at the provider a name belongs. */
  unbind(name: string): Promise<User>
  /**
   * Forgets all about the owner of a name, and moves the owner's data to `dataTo`. Changes nothing and returns undefined if
   * sessions or jobs of the user have not ended.
   */
  release(name: string, dataTo: string): Promise<User | undefined>
}

/** The administrator who acts. */
export interface Administrator {
  readonly actor: string
  readonly address: string
}

interface UserAdministrationParts {
  readonly users: KnownUsers
  readonly store: UserChanges
  readonly signIns: Pick<SignIns, 'signOutEverywhere'>
  readonly hasAccount: (name: string) => Promise<boolean>
  readonly audit: Audit
}

/** What administrators do with users. Every method throws USER_NOT_FOUND and DATABASE_UNAVAILABLE. */
export class UserAdministration {
  readonly #parts: UserAdministrationParts

  constructor(parts: UserAdministrationParts) {
    this.#parts = parts
  }

  /** Returns the user as the database has it now. */
  async findUser(name: string): Promise<User> {
    const user = await this.#read(name)
    if (user === undefined) throw new AtelierError('USER_NOT_FOUND')
    return user
  }

  /** Ends all access of a user until `unlockUser`. The user need not have signed in before. */
  async lockUser(name: string, reason: string | null, by: Administrator): Promise<User> {
    const { store, hasAccount, audit } = this.#parts
    refuseSelf(name, by, 'lock')
    if ((await this.#read(name)) === undefined && !(await hasAccount(name))) {
      throw new AtelierError('USER_NOT_FOUND')
    }
    const user = await store.lock(name, by.actor, reason)
    audit.record({ action: 'user.locked', user: name, ...by, details: { reason } })
    return this.#signedOut(user)
  }

  /** Lets a user sign in again. Earlier sign-ins and tokens stay invalid. */
  async unlockUser(name: string, by: Administrator): Promise<User> {
    const { store, users, audit } = this.#parts
    const before = await this.findUser(name)
    if (before.lock === null) return before
    const user = await store.unlock(name)
    audit.record({ action: 'user.unlocked', user: name, ...by })
    users.apply([user])
    return user
  }

  /** Lets the same person continue with another uid or another identity at the provider, and with all data and tokens. */
  async rebindUser(name: string, by: Administrator): Promise<User> {
    const { store, audit } = this.#parts
    const { uid, person } = await this.findUser(name)
    const user = await store.unbind(name)
    audit.record({ action: 'user.rebound', user: name, ...by, details: { uid, ...person } })
    return this.#signedOut(user)
  }

  /**
   * Frees a name for another person, and returns the user who has its data now: `wanted`, or else a new former user. Throws
   * USER_HAS_WORK.
   */
  async releaseUser(name: string, wanted: string | null, by: Administrator): Promise<string> {
    const { store, users, audit } = this.#parts
    refuseSelf(name, by, 'release')
    const { uid, person } = await this.findUser(name)
    if (isFormerName(name) && (wanted ?? name) === name) {
      throw new AtelierError('BAD_REQUEST', 'dataTo: Name the user who gets this data.')
    }
    if (wanted !== null && (await this.#read(wanted)) === undefined) {
      const message = `dataTo: The user ${wanted} must have signed in once before.`
      throw new AtelierError('BAD_REQUEST', message)
    }
    await users.readAll()
    const dataTo = wanted ?? formerName(name, (each) => users.get(each) !== undefined)
    // First, because an old cookie would otherwise bind the free name if this node failed in between.
    await this.#parts.signIns.signOutEverywhere(name)
    const user = await store.release(name, dataTo)
    if (user === undefined) throw new AtelierError('USER_HAS_WORK')
    const details = { dataTo, uid, ...person }
    audit.record({ action: 'user.released', user: name, ...by, details })
    users.apply([user])
    return dataTo
  }

  async #read(name: string): Promise<User | undefined> {
    await this.#parts.users.readSome([name])
    return this.#parts.users.get(name)
  }

  async #signedOut(user: User): Promise<User> {
    this.#parts.users.apply([user])
    await this.#parts.signIns.signOutEverywhere(user.name)
    return user
  }
}

function refuseSelf(name: string, { actor }: Administrator, verb: string): void {
  if (name !== actor) return
  throw new AtelierError('BAD_REQUEST', `You cannot ${verb} yourself. Ask another administrator.`)
}
