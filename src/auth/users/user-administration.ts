import type { Audit } from '../../audit/audit-event.ts'
import { AtelierError } from '../../errors.ts'
import type { Account } from '../../system/accounts/accounts.ts'
import type { SignIns } from '../sign-ins.ts'
import type { KnownUsers } from './known-users.ts'
import { renameProblem } from './rename.ts'
import {
  accessVersionOf,
  formerName,
  isFormerName,
  requireAccessVersion,
  type User,
} from './user.ts'
import { linuxName } from '../../system/accounts/linux-name.ts'

/** Changes users with all that belongs to them. Every method throws DATABASE_UNAVAILABLE, and notifies all nodes. */
export interface UserChanges {
  /** Revokes the tokens, pauses the schedules, cancels the waiting jobs and closes the shared apps. */
  revoke(name: string): Promise<User>
  /** Like `revoke`, and locks the user. Throws STATE_CHANGED if the user is unlocked, and has another access version than `seen`. */
  lock(name: string, by: string, reason: string | null, seen?: string): Promise<User>
  /** Throws STATE_CHANGED if the user has another access version than `seen`. */
  unlock(name: string, seen?: string): Promise<User>
  /** Like `revoke`, and forgets to which account and which person at the provider the name belongs. */
  unbind(name: string): Promise<User>
  /** Lets the next sign-in at the provider have another identity, which then causes a `revoke`. */
  allowNewPerson(name: string): Promise<User>
  /** Lets the owner of a released name use its home. */
  acceptHome(name: string): Promise<User>
  setAlias(name: string, alias: string | null): Promise<User>
  /**
   * Moves a user with tokens and data to the name `to`, and returns the freed name. Changes nothing and returns undefined if
   * `to` has an owner, or if sessions or jobs of the user have not ended.
   */
  rename(name: string, to: string): Promise<User | undefined>
  /**
   * Forgets all about the owner of a name, and moves the owner's data to `dataTo`, without variables and webhooks. Its usage
   * stays with the user `former`. Changes nothing and returns undefined if sessions or jobs of the user have not ended.
   */
  release(name: string, dataTo: string, former: string): Promise<User | undefined>
}

/** The administrator who acts. */
export interface Administrator {
  readonly actor: string
  readonly address: string
}

interface UserAdministrationDeps {
  readonly users: KnownUsers
  readonly store: UserChanges
  readonly signIns: Pick<SignIns, 'signOutEverywhere'>
  readonly findAccount: (name: string) => Promise<Pick<Account, 'uid' | 'home'> | undefined>
  /** Returns whether Atelier has created this account. Missing without `accounts.uids`. */
  readonly isAssigned?: ((name: string) => Promise<boolean>) | undefined
  /** Returns whether users get their account at their first sign-in. */
  readonly createsAccounts: () => boolean
  /** Returns the user for a name of the provider. By default, the name stays as it is. */
  readonly nameOf?: (sent: string) => Promise<string>
  readonly audit: Audit
}

/** What administrators do with users. Every method throws USER_NOT_FOUND and DATABASE_UNAVAILABLE. */
export class UserAdministration {
  readonly #deps: UserAdministrationDeps

  constructor(deps: UserAdministrationDeps) {
    this.#deps = deps
  }

  /** Returns the user as the database has it now. Throws STATE_CHANGED if it has another access version than `seen`. */
  async findUser(name: string, seen?: string): Promise<User> {
    const user = await this.#read(name)
    if (user !== undefined) {
      requireAccessVersion(user, seen)
      return user
    }
    const derived = await this.#read(linuxName(name))
    throw new AtelierError('USER_NOT_FOUND', derived && `This user is called ${derived.name} here.`)
  }

  /** Ends all access of a user until `unlockUser`. The user need not have signed in before. */
  async lockUser(
    name: string,
    reason: string | null,
    by: Administrator,
    seen?: string,
  ): Promise<User> {
    const { store, users, signIns, audit } = this.#deps
    refuseSelf(name, by, 'lock')
    if ((await this.#read(name)) === undefined) await this.#requireNewcomer(name)
    const user = await store.lock(name, by.actor, reason, seen)
    audit.record({ action: 'user.locked', user: name, ...by, details: { reason } })
    users.apply([user])
    await signIns.signOutEverywhere(name)
    return user
  }

  /** Lets a user sign in again. Earlier sign-ins and tokens stay invalid. */
  async unlockUser(name: string, by: Administrator, seen?: string): Promise<User> {
    const { store, users, audit } = this.#deps
    const before = await this.findUser(name)
    if (before.lock === null) return before
    const user = await store.unlock(name, seen ?? accessVersionOf(before))
    audit.record({ action: 'user.unlocked', user: name, ...by })
    users.apply([user])
    return user
  }

  /**
   * Lets a user continue with another uid or another identity at the provider, and with all data. Atelier cannot verify
   * that this is the same person, so the credentials end when uid or identity changes. Throws USER_LOCKED.
   */
  async rebindUser(name: string, by: Administrator): Promise<User> {
    const { store, users, signIns, findAccount, audit } = this.#deps
    const { uid, person, lock } = await this.findUser(name)
    if (lock !== null) throw new AtelierError('USER_LOCKED')
    const hasSameAccount = (await findAccount(name))?.uid === uid
    // First, because an old cookie would otherwise bind the name to the new account.
    await signIns.signOutEverywhere(name)
    await store.acceptHome(name)
    const user = await (hasSameAccount ? store.allowNewPerson(name) : store.unbind(name))
    audit.record({ action: 'user.rebound', user: name, ...by, details: { uid, ...person } })
    users.apply([user])
    return user
  }

  /** Moves a user with tokens and data to the renamed account `to`. Throws USER_HAS_WORK. */
  async renameUser(name: string, to: string, by: Administrator): Promise<User> {
    const { store, users, signIns, findAccount, audit } = this.#deps
    refuseSelf(name, by, 'rename')
    const user = await this.findUser(name)
    if (await this.#deps.isAssigned?.(name)) {
      const message = `Atelier has created the account ${name}, and cannot rename it. Keep the account (--keep-account).`
      throw new AtelierError('BAD_REQUEST', message)
    }
    const accounts = { before: await findAccount(name), after: await findAccount(to) }
    const refuseProblem = async () => {
      const problem = renameProblem(user, to, { ...accounts, owner: await this.#read(to) })
      if (problem !== undefined) throw new AtelierError('BAD_REQUEST', `to: ${problem}`)
    }
    await refuseProblem()
    // First, as in `releaseUser`.
    await signIns.signOutEverywhere(name)
    const freed = await store.rename(name, to)
    if (freed === undefined) {
      // The new name may have got an owner meanwhile.
      await refuseProblem()
      throw new AtelierError('USER_HAS_WORK')
    }
    audit.record({ action: 'user.renamed', user: name, ...by, details: { to, keepAccount: false } })
    users.apply([freed])
    return this.findUser(to)
  }

  /** Lets a user keep name and account, although the identity provider calls the person `sent`. */
  async aliasUser(name: string, sent: string, by: Administrator): Promise<User> {
    const { store, users, nameOf, audit } = this.#deps
    const to = (await nameOf?.(sent)) ?? sent
    if ((await this.findUser(name)).person === null) {
      const message = `keepAccount: The user ${name} has no identity at an identity provider.`
      throw new AtelierError('BAD_REQUEST', message)
    }
    const user = await store.setAlias(name, to === name ? null : to)
    audit.record({ action: 'user.renamed', user: name, ...by, details: { to, keepAccount: true } })
    users.apply([user])
    return user
  }

  /**
   * Frees a name for another person, and returns the user who has its data now: `wanted`, or else a new former user. Throws
   * USER_HAS_WORK.
   */
  async releaseUser(name: string, wanted: string | null, by: Administrator): Promise<string> {
    const { store, users, audit } = this.#deps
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
    const isTaken = (each: string) => users.get(each) !== undefined
    const former = isFormerName(name) ? name : formerName(name, isTaken)
    const dataTo = wanted ?? former
    // First, because an old cookie would otherwise bind the free name if this node failed in between.
    await this.#deps.signIns.signOutEverywhere(name)
    const user = await store.release(name, dataTo, former)
    if (user === undefined) throw new AtelierError('USER_HAS_WORK')
    const details = { dataTo, ...(former !== dataTo && { former }), uid, ...person }
    audit.record({ action: 'user.released', user: name, ...by, details })
    users.apply([user])
    return dataTo
  }

  /** Throws USER_NOT_FOUND unless a first sign-in can lead to this name. */
  async #requireNewcomer(name: string): Promise<void> {
    const { findAccount, createsAccounts, nameOf } = this.#deps
    if ((await findAccount(name)) !== undefined) return
    if (!createsAccounts() || isFormerName(name)) throw new AtelierError('USER_NOT_FOUND')
    const derived = (await nameOf?.(name)) ?? name
    if (derived === name) return
    throw new AtelierError('USER_NOT_FOUND', `This user is called ${derived} here.`)
  }

  async #read(name: string): Promise<User | undefined> {
    await this.#deps.users.readSome([name])
    const user = this.#deps.users.get(name)
    return user?.isErased ? undefined : user
  }
}

function refuseSelf(name: string, { actor }: Administrator, verb: string): void {
  if (name !== actor) return
  throw new AtelierError('BAD_REQUEST', `You cannot ${verb} yourself. Ask another administrator.`)
}
