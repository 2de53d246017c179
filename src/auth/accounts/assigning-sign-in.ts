import { createHash } from 'node:crypto'
import type { Audit } from '../../audit/audit-event.ts'
import type { LiveConfig } from '../../config/live-config.ts'
import { AtelierError } from '../../errors.ts'
import type { Assignment } from '../../launcher/service/accounts/assignment.ts'
import {
  type Account,
  type AccountSource,
  canonicalName,
  findAccount,
} from '../../system/accounts/accounts.ts'
import { type IdRange, isInRange } from '../../system/accounts/id-range.ts'
import type { KnownUsers } from '../users/known-users.ts'
import { REFUSALS } from '../users/user.ts'
import { type AssignedAccounts, type AssignmentStore, forUser } from './assigned-accounts.ts'
import {
  type FirstSignIn,
  type ProviderClaims,
  recordAccount,
  requireGroup,
} from './first-accounts.ts'
import { linuxName } from '../../system/accounts/linux-name.ts'

interface AssigningSignInDeps {
  readonly live: Pick<LiveConfig, 'config'>
  readonly range: IdRange
  readonly assigned: Pick<AssignedAccounts, 'assign' | 'assignGroups' | 'apply'>
  readonly store: Pick<AssignmentStore, 'list' | 'claim'>
  readonly users: Pick<KnownUsers, 'get' | 'uidOf' | 'readSome' | 'noteUse' | 'writeAll'>
  /** The name service, without the groups that a provider names. */
  readonly system: Pick<AccountSource, 'find' | 'groupsOf'>
  readonly audit: Audit
}

/** Decides which account a user gets at a sign-in, if `accounts.uids` is set. */
export class AssigningSignIn {
  readonly #deps: AssigningSignInDeps

  constructor(deps: AssigningSignInDeps) {
    this.#deps = deps
  }

  /** Returns the user for a name of the provider or proxy. Existing users and accounts keep their names. */
  async nameOf(sent: string): Promise<string> {
    const name = await canonicalName(sent)
    if (linuxName(name) === name || this.#deps.users.uidOf(name) !== null) return name
    return (await findAccount(name))?.name ?? linuxName(name)
  }

  /** Throws ACCOUNT_REFUSED if the account with this name is another person's. Changes nothing. */
  async requireOwn(user: string, signIn: FirstSignIn, said?: ProviderClaims): Promise<void> {
    const { range, store, users, system } = this.#deps
    await users.readSome([user])
    const [row] = await store.list({ name: user, isGroup: false })
    if (row !== undefined) {
      if (!mayClaim(row.assignment, ownerKey(user, signIn, said))) throw ofAnother()
      return
    }
    const account = await system.find(user)
    const isForeign = account !== undefined && !isInRange(account.uid, range)
    if (isForeign && !(await this.#mayUse(account))) throw notOurs(user)
  }

  /** Creates the account of a new user, and updates the groups of a known one. Throws ACCOUNT_REFUSED. */
  async provide(user: string, signIn: FirstSignIn, said?: ProviderClaims): Promise<void> {
    const { live, assigned, store, users, system, audit } = this.#deps
    const wanted = { name: user, isGroup: false }
    await this.requireOwn(user, signIn, said)
    if (users.get(user)?.lock) throw new AtelierError('ACCOUNT_REFUSED', REFUSALS.locked)
    const isNew = users.uidOf(user) === null
    if ((await store.list(wanted)).length === 0) {
      const account = await system.find(user)
      if (account !== undefined && (await this.#mayUse(account))) return
      // Otherwise a sign-in would undo the deletion of an account.
      if (account === undefined && !isNew) return
      requireGroup(live.config, said)
    }
    const explain = (error: unknown) => Promise.reject(forUser(user, error))
    const owner = ownerKey(user, signIn, said)
    const assignment = await assigned.assign(wanted, owner).catch(explain)
    if (!mayClaim(assignment, owner) || !(await store.claim(assignment, owner))) {
      throw ofAnother()
    }
    await assigned.assignGroups()
    // Only until the first sign-in has succeeded. Later, a missing home is a missing mount, which an empty home would hide.
    await assigned.apply(wanted, users.get(user)?.signedInAt == null).catch(explain)
    if (!isNew) return
    // Before the browser reaches another node, which may have another account with this name.
    users.noteUse(user, { uid: assignment.id })
    await users.writeAll()
    recordAccount(audit, user, signIn)
  }

  /** Returns whether a user may sign in to an account that has no assignment. */
  async #mayUse({ name, uid }: Account): Promise<boolean> {
    const { live, range, users, system } = this.#deps
    if (users.get(name)?.signedInAt != null) return true
    if (isInRange(uid, range)) return false
    const groups = (await system.groupsOf(name)) ?? []
    const names = new Set(['*', name, ...groups.map((group) => `@${group}`)])
    return live.config.accounts.existing.some((each) => names.has(each))
  }
}

/** Identifies a person by the subject at the provider, or else by the name that the proxy sends. */
function ownerKey(user: string, { sentName = user }: FirstSignIn, said?: ProviderClaims): string {
  const subject = said?.person?.subject
  const hash = createHash('sha256').update(subject ?? sentName.normalize('NFC'))
  return `${subject === undefined ? 'name' : 'subject'}:${hash.digest('base64url')}`
}

/** After a change between proxy and provider, only the name can decide, as it does for all other accounts. */
export function mayClaim({ owner }: Assignment, claimant: string): boolean {
  return owner === claimant || owner?.split(':')[0] !== claimant.split(':')[0]
}

function ofAnother(): AtelierError {
  return new AtelierError('ACCOUNT_REFUSED', REFUSALS['other-person'])
}

function notOurs(user: string): AtelierError {
  return new AtelierError(
    'ACCOUNT_REFUSED',
    `This server has an account ${user} that Atelier did not create. If it is yours, ask your administrator to add it to accounts.existing.`,
  )
}
