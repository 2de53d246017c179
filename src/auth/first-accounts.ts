import type { Audit } from '../audit/audit-event.ts'
import type { LiveConfig } from '../config/live-config.ts'
import { requiredGroups } from '../config/tables/auth-table.ts'
import { groupsOfRoles } from '../config/tables/roles-table.ts'
import { AtelierError } from '../errors.ts'
import type { Launcher } from '../launcher/service/launcher.ts'
import { findAccount } from '../system/accounts/accounts.ts'
import { isSameIgnoringCase } from '../system/accounts/name-service.ts'
import { groupRefusal } from './account-access.ts'
import type { KnownUsers } from './users/known-users.ts'

interface FirstAccountsParts {
  readonly live: Pick<LiveConfig, 'config'>
  readonly users: Pick<KnownUsers, 'get' | 'uidOf'>
  readonly createAccount: Launcher['createAccount']
  readonly audit: Audit
}

/** What an identity provider has said about a user. */
interface ProviderClaims {
  readonly identity: { readonly groups: readonly string[] }
  readonly claims?: Readonly<Record<string, unknown>>
  /** Says why the groups may be missing. */
  readonly missingClaims?: AtelierError | undefined
}

/** Decides which users get an account at their first sign-in, and asks the Launcher for it. */
export class FirstAccounts {
  readonly #parts: FirstAccountsParts

  constructor(parts: FirstAccountsParts) {
    this.#parts = parts
  }

  /** Creates the account of a new user if `launcher.account_program` is set. Throws ACCOUNT_REFUSED. */
  async provide(
    user: string,
    { method, address }: { readonly method: string; readonly address?: string },
    said?: ProviderClaims,
  ): Promise<void> {
    const { live, users, createAccount, audit } = this.#parts
    const { config } = live
    if (config.launcher.account_program === undefined) return
    // Otherwise a sign-in would undo the deletion of an account.
    const isNew = users.uidOf(user) === null && !users.get(user)?.lock
    if (!isNew || (await findAccount(user)) !== undefined) return
    const groups = said?.identity.groups ?? []
    const why = groupRefusal(groups, requiredGroups(config.auth.required_group))
    if (why !== undefined) throw said?.missingClaims ?? new AtelierError('ACCOUNT_REFUSED', why)
    // useradd creates a group with the account's name, so a user named like auth.admin_group would be an administrator.
    const named = [
      config.auth.admin_group ?? [],
      ...Object.values(groupsOfRoles(config.roles)),
      Object.keys(config.limits).flatMap((name) => /^@(.+)/.exec(name)?.[1] ?? []),
    ].flat()
    if (named.some((group) => isSameIgnoringCase(group, user))) {
      const message = `Atelier cannot create the account ${user}, because a group has this name. Ask your administrator to create it.`
      throw new AtelierError('ACCOUNT_REFUSED', message)
    }
    await createAccount({ user, method, groups, claims: said?.claims ?? {} })
    audit.record({
      action: 'user.account-created',
      user,
      actor: user,
      address,
      details: { method },
    })
  }
}
