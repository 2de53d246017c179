import type { LiveConfig } from '../../config/live-config.ts'
import type { Right } from '../../config/tables/roles-table.ts'
import type { AccountCache } from '../account-access.ts'
import type { KnownUsers } from '../users/known-users.ts'
import { OPERATOR } from '../users/operator.ts'
import { isFormerName } from '../users/user.ts'
import { covers, groupsIn, overFor, rolesFor } from './role-rules.ts'
import type { RoleWorkStore } from './role-work.ts'

/** How many users are looked up at the same time. The name service gathers them into few calls. */
const AT_ONCE = 100

/** The users on whom a caller may use a right. The methods throw NAME_SERVICE_UNAVAILABLE. */
export interface Reach {
  has(user: string): Promise<boolean>
  /** Returns their names, or undefined if the right covers everybody, administrators included. */
  names(): Promise<readonly string[] | undefined>
  /** Returns the ids of the unfinished sessions and jobs that were covered earlier. Their owners may have left the group. */
  keptWork(): Promise<readonly string[]>
}

export interface HeldRoles {
  readonly names: readonly string[]
  /** Returns undefined if none of the roles has this right. */
  reachOf(right: Right): Reach | undefined
  /** Returns the groups that the roles with this right name. */
  groupsFor(right: Right): readonly string[]
}

interface RolesDeps {
  readonly live: Pick<LiveConfig, 'config'>
  readonly accounts: Pick<AccountCache, 'account'>
  readonly users: Pick<KnownUsers, 'get' | 'all' | 'uidOf'>
  readonly work: Pick<RoleWorkStore, 'list'>
}

/** Applies `[roles]` to the groups that users have now, so a right ends with its cause. Only running work stays covered. */
export class Roles {
  readonly #deps: RolesDeps

  constructor(deps: RolesDeps) {
    this.#deps = deps
  }

  /** Returns the roles of a user who has access. Throws NAME_SERVICE_UNAVAILABLE. */
  async heldBy(user: string): Promise<HeldRoles> {
    const { live, accounts } = this.#deps
    const account = Object.keys(live.config.roles).length > 0 ? await accounts.account(user) : null
    const held = rolesFor(account?.groups ?? [], live.config.roles)
    return {
      names: Object.keys(held),
      reachOf: (right) => {
        const over = overFor(right, held)
        if (over.length === 0) return undefined
        return {
          has: (name) => this.#covers(over, name),
          names: () => this.#covered(over),
          keptWork: () => this.#keptWork(over),
        }
      },
      groupsFor: (right) => groupsIn(overFor(right, held)),
    }
  }

  async #covers(over: readonly string[], name: string): Promise<boolean> {
    const { live, accounts, users } = this.#deps
    // Before the first sign-in, only the identity provider may know that a user is an administrator.
    if (name === OPERATOR || users.get(name) === undefined) return false
    // Not the user's standing, which has no role for a locked administrator.
    const account = isFormerName(name) ? undefined : await accounts.account(name)
    const { uid, groups = [] } = account ?? {}
    const isAdministrator = groups.some((group) => group === live.config.auth.admin_group)
    // The groups of a new account with this name say nothing about the owner of the data.
    const isOwner = (users.uidOf(name) ?? uid) === uid
    return covers(over, { name, groups: isOwner ? groups : [], isAdministrator })
  }

  async #keptWork(over: readonly string[]): Promise<readonly string[]> {
    const groups = groupsIn(over)
    // Without the database, lists of sessions still show the present members.
    const work = groups.length === 0 ? [] : await this.#deps.work.list(groups).catch(() => [])
    // An owner may have become an administrator.
    const mayCover = await Promise.all(work.map(({ user }) => this.#covers(['*'], user)))
    return work.filter((_, index) => mayCover[index]).map(({ id }) => id)
  }

  async #covered(over: readonly string[]): Promise<readonly string[]> {
    const all = this.#deps.users.all().map(({ name }) => name)
    const covered: string[] = []
    for (let at = 0; at < all.length; at += AT_ONCE) {
      const some = all.slice(at, at + AT_ONCE)
      const results = await Promise.all(some.map((name) => this.#covers(over, name)))
      covered.push(...some.filter((_name, index) => results[index]))
    }
    return covered
  }
}
