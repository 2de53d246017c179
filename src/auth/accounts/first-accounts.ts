import type { Audit } from '../../audit/audit-event.ts'
import type { LiveConfig } from '../../config/live-config.ts'
import { requiredGroups } from '../../config/tables/auth-table.ts'
import { groupsOfRoles } from '../../config/tables/roles-table.ts'
import { AtelierError } from '../../errors.ts'
import type { Launcher } from '../../launcher/service/launcher.ts'
import { findAccount } from '../../system/accounts/accounts.ts'
import { isSameIgnoringCase } from '../../system/accounts/name-service.ts'
import { groupRefusal } from '../account-access.ts'
import type { KnownUsers } from '../users/known-users.ts'

interface FirstAccountsDeps {
  readonly live: Pick<LiveConfig, 'config'>
  readonly users: Pick<KnownUsers, 'get' | 'uidOf'>
  readonly createAccount: Launcher['createAccount']
  readonly audit: Audit
}

/** A sign-in that may be a user's first. */
export interface FirstSignIn {
  readonly method: string
  readonly address?: string
  /** The name as a proxy has sent it. */
  readonly sentName?: string
}

/** What an identity provider has said about a user. */
export interface ProviderClaims {
  readonly person?: { readonly subject: string }
  readonly identity: { readonly groups: readonly string[] }
  readonly claims?: Readonly<Record<string, unknown>>
  /** Says why the groups may be missing. */
  readonly missingClaims?: AtelierError | undefined
}

/** Decides which users get an account from the site's program, and asks the Launcher to run it. */
export class FirstAccounts {
  readonly #deps: FirstAccountsDeps
  /** The accounts that are being created, so that two tabs of one user create one. */
  readonly #creating = new Map<string, Promise<void>>()

  constructor(deps: FirstAccountsDeps) {
    this.#deps = deps
  }

  /** Creates the account of a new user if `launcher.account_program` is set. Throws ACCOUNT_REFUSED. */
  async provide(user: string, signIn: FirstSignIn, said?: ProviderClaims): Promise<void> {
    const { live, users, createAccount, audit } = this.#deps
    const { config } = live
    if (config.launcher.account_program === undefined) return
    // Otherwise a sign-in would undo the deletion of an account.
    const isNew = users.uidOf(user) === null && !users.get(user)?.lock
    if (!isNew || (await findAccount(user)) !== undefined) return
    requireGroup(config, said)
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
    const groups = said?.identity.groups ?? []
    const creation =
      this.#creating.get(user) ??
      createAccount({ user, method: signIn.method, groups, claims: said?.claims ?? {} })
        .then(() => recordAccount(audit, user, signIn))
        .finally(() => this.#creating.delete(user))
    this.#creating.set(user, creation)
    await creation
  }
}

/** Throws ACCOUNT_REFUSED unless the provider's groups admit a user who has no account yet. */
export function requireGroup(
  { auth }: LiveConfig['config'],
  said: ProviderClaims | undefined,
): void {
  const why = groupRefusal(said?.identity.groups ?? [], requiredGroups(auth.required_group))
  if (why !== undefined) throw said?.missingClaims ?? new AtelierError('ACCOUNT_REFUSED', why)
}

export function recordAccount(audit: Audit, user: string, { method, address }: FirstSignIn): void {
  audit.record({ action: 'user.account-created', user, actor: user, address, details: { method } })
}
