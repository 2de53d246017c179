import type { AccessCheck } from '../../audit/audit-event.ts'
import type { Config } from '../../config.ts'
import { requiredGroups } from '../../config/tables/auth-table.ts'
import { AtelierError } from '../../errors.ts'
import type { Log } from '../../log.ts'
import type { Task } from '../../system/task.ts'
import type { AccountCache, AccountAdmission } from '../account-access.ts'
import { UNCONFIRMED, whyUnconfirmed } from './confirmations.ts'
import { isFormerHome } from './former-home.ts'
import type { KnownUsers } from './known-users.ts'
import { OPERATOR } from './operator.ts'
import {
  claimsEnd,
  isFormerName,
  isRenewed,
  isRevoked,
  NO_ACCOUNT,
  type Obstacle,
  findObstacle,
  REFUSALS,
  type User,
} from './user.ts'

/** Whether a user has access. `obstacle` is missing if the rules for accounts refuse the user. */
export type UserAdmission = AccountAdmission & { readonly obstacle?: Obstacle }

interface UserAccessDeps {
  readonly accounts: Pick<AccountCache, 'of' | 'check' | 'lookUpNow' | 'cachedAccount'>
  readonly users: KnownUsers
  /** Asks the sources of accounts, without a cache. Undefined if the sign-in method has a single user. */
  readonly findAccount:
    | ((name: string) => Promise<{ readonly uid: number } | undefined>)
    | undefined
  /** Returns how long a confirmation by the identity provider lasts, in ms; undefined without a provider. */
  readonly claimsLast: () => number | undefined
  readonly auth: () => Config['auth']
  /** Returns the groups that the identity provider has named for a user. */
  readonly providerGroups?: (name: string) => Promise<readonly string[] | undefined>
  /** Returns the output of LIST_CHANGES in the user's home. */
  readonly listHome: (name: string) => Promise<string>
  /** Stores that the home of a released name is a new one. */
  readonly acceptHome: (name: string) => Promise<User>
  readonly log: Log
}

/**
 * Decides whether a user has access: the rules for accounts must admit the name, and it must still belong to the same
 * person. Its first use binds a name to the uid of its account. As a task, it binds the names of earlier releases.
 * Another uid or identity is refused, but nothing is deleted, because the name service may have given a wrong answer.
 */
export class UserAccess implements Task {
  readonly name = 'bind-users'
  readonly period = 10_000
  readonly #deps: UserAccessDeps
  readonly #homeChecks = new Map<string, Promise<void>>()

  constructor(deps: UserAccessDeps) {
    this.#deps = deps
  }

  /** Returns the user's access and role. The account may be a minute old. Throws NAME_SERVICE_UNAVAILABLE. */
  async of(name: string): Promise<UserAdmission> {
    return this.#bound(name, 'of')
  }

  /** Like `of`, with an account that is at most 20 s old. */
  async check(name: string): Promise<UserAdmission> {
    return this.#bound(name, 'check')
  }

  /** Like `of`, but does not bind the name. With `lookUpNow`, it looks the account up first. */
  async judge(name: string, how: 'of' | 'check' | 'lookUpNow' = 'of'): Promise<UserAdmission> {
    if (name === OPERATOR) return { admitted: true, role: 'administrator' }
    if (isFormerName(name))
      return { admitted: false, why: 'This name only holds the data of a former user.' }
    const { accounts, users } = this.#deps
    const standing = await accounts[how](name)
    const user = users.get(name)
    const uid = accounts.cachedAccount(name)?.uid
    const obstacle =
      (user && findObstacle(user, { uid, ...this.#durations(), now: Date.now() })) ??
      (this.#isOther(name, uid) ? 'other-account' : undefined)
    if (obstacle !== undefined) return { admitted: false, why: REFUSALS[obstacle], obstacle }
    if (!standing.admitted)
      return (await this.#mayRead(name)) ? { ...standing, mayRead: true } : standing
    if (user?.formerUsedAt === undefined) return standing
    if (how === 'lookUpNow') await this.#checkHome(name, user.formerUsedAt)
    return users.get(name)?.formerUsedAt
      ? { admitted: false, why: REFUSALS['former-home'] }
      : standing
  }

  /** Returns whether the user's account is an administrator's, also while the user is locked. Throws like `judge`. */
  async isAdministrator(name: string): Promise<boolean> {
    if (isFormerName(name)) return false
    const standing = await this.#deps.accounts.check(name)
    return standing.admitted && standing.role === 'administrator'
  }

  /** Returns the groups on which the last result of `judge` is based; undefined if no rule has needed them. */
  judgedGroups(name: string): readonly string[] | undefined {
    const groups = this.#deps.accounts.cachedAccount(name)?.groups
    return groups?.length ? groups : undefined
  }

  /** Records a sign-in, which binds a new name. Without a method, it only binds. Call it after `judge` with `lookUpNow`. */
  signedIn(name: string, method: string | undefined): void {
    if (name === OPERATOR) return
    const { accounts, users } = this.#deps
    users.noteUse(name, { uid: accounts.cachedAccount(name)?.uid ?? null, signedInBy: method })
  }

  /** Returns when the user's access ends without a new sign-in; null if it does not end, or while renewals work. */
  accessEnd(name: string): Date | null {
    const user = this.#deps.users.get(name)
    if (user === undefined) return null
    if (isRenewed(user, Date.now()) && this.warningOf(user) === null) return null
    return claimsEnd(user, this.#durations())
  }

  /** Returns whether only a new sign-in can tell that the user is still at the identity provider. */
  isDoubted(name: string): boolean {
    const { users, claimsLast } = this.#deps
    return claimsLast() !== undefined && users.get(name)?.doubtedAt !== undefined
  }

  /** Returns why the identity provider does not confirm a user, for administrators; null if all is as configured. */
  warningOf(user: User): string | null {
    const cause = whyUnconfirmed(user, this.#deps.auth(), Date.now())
    return cause === undefined ? null : UNCONFIRMED[cause]
  }

  /** Returns whether a token that was issued at this time is revoked. It does not depend on any cache of tokens. */
  isRevoked(name: string, issuedAt: Date): boolean {
    return isRevoked(this.#deps.users.get(name), issuedAt)
  }

  /** Returns what the stores need to repeat an access check. Call it right after the check of a cookie or token. */
  accessCheck(name: string): AccessCheck {
    return { user: name, revokedAt: this.#deps.users.get(name)?.revokedAt ?? null }
  }

  /**
   * Throws ACCOUNT_REFUSED if the name has passed to another account. Call it before anything runs as the account,
   * because the cached account may be a minute old.
   */
  async requireSameAccount(name: string): Promise<void> {
    const { accounts, findAccount } = this.#deps
    // If no source answers, the Launcher cannot find the account either.
    const account = await findAccount?.(name).catch(() => undefined)
    if (!this.#isOther(name, account?.uid)) return
    await accounts.lookUpNow(name)
    throw new AtelierError('ACCOUNT_REFUSED', REFUSALS['other-account'])
  }

  async run(signal: AbortSignal): Promise<void> {
    const { users, findAccount, log } = this.#deps
    await users.writeAll()
    if (findAccount === undefined) return
    for (const { name } of users.all().filter(({ isInherited }) => isInherited)) {
      signal.throwIfAborted()
      const account = await findAccount(name)
      if (account === undefined) log.info({ user: name }, 'a known user has no account')
      users.noteUse(name, { uid: account?.uid ?? NO_ACCOUNT })
    }
  }

  async #bound(name: string, how: 'of' | 'check'): Promise<UserAdmission> {
    const { accounts, users, findAccount } = this.#deps
    const standing = await this.judge(name, how)
    const isOpen = findAccount !== undefined && name !== OPERATOR && users.uidOf(name) === null
    const mayBeAdmitted = standing.admitted || standing.why === REFUSALS['former-home']
    if (!mayBeAdmitted || !isOpen) return standing
    // The cached account may be the one from which an administrator has just released the name.
    const fresh = await this.judge(name, 'lookUpNow')
    if (fresh.admitted) users.noteUse(name, { uid: accounts.cachedAccount(name)?.uid ?? null })
    return fresh
  }

  /** Accepts the home of a released name if it is a new one. */
  #checkHome(name: string, usedAt: Date): Promise<void> {
    const { listHome, acceptHome, users, log } = this.#deps
    const check = async () => {
      if (!isFormerHome(await listHome(name), usedAt)) users.apply([await acceptHome(name)])
    }
    const running =
      this.#homeChecks.get(name) ??
      check()
        .catch((err: unknown) => log.warn({ err, user: name }, 'cannot check a released home'))
        .finally(() => this.#homeChecks.delete(name))
    this.#homeChecks.set(name, running)
    return running
  }

  async #mayRead(name: string): Promise<boolean> {
    const { accounts, users, auth, providerGroups } = this.#deps
    const groups = requiredGroups(auth().reader_group)
    if (groups.length === 0 || !users.get(name)?.person) return false
    if (accounts.cachedAccount(name)?.isDisabled) return false
    return (await providerGroups?.(name))?.some((group) => groups.includes(group)) ?? false
  }

  #durations() {
    const { claimsLast, auth } = this.#deps
    const { confirmation_seconds: plain, openid_doubt_seconds: doubt } = auth()
    return { claimsLast: claimsLast(), plainClaimsLast: plain * 1000, doubtLasts: doubt * 1000 }
  }

  #isOther(name: string, uid: number | undefined): boolean {
    const bound = this.#deps.users.uidOf(name)
    return bound !== null && uid !== undefined && bound !== uid
  }
}
