import { nanoid } from 'nanoid'
import type { Audit } from '../audit/audit-event.ts'
import { asAtelierError, AtelierError } from '../errors.ts'
import { linuxName } from '../system/accounts/linux-name.ts'
import type { AssigningSignIn } from './accounts/assigning-sign-in.ts'
import type { FirstAccounts } from './accounts/first-accounts.ts'
import type { Identity } from './openid/identity.ts'
import type { ProviderUsers } from './openid/users.ts'
import type { SignIns } from './sign-ins.ts'
import type { KnownUsers } from './users/known-users.ts'
import type { FirstRefresh, ProviderStore } from './users/provider-store.ts'
import type { UserAccess } from './users/user-access.ts'
import { OPERATOR } from './users/operator.ts'
import { BY_OPERATOR, type ProviderPerson, REFUSALS, userFor } from './users/user.ts'

/** How a browser has proven who its user is. */
export interface Arrival {
  /** `link`, or the configured method. */
  readonly method: string
  readonly address: string
  /** Whether the browser uses TLS. */
  readonly secure: boolean
  /** True if a command on the server acts for the user, who has not signed in. */
  readonly isByOperator?: boolean
}

/** What an identity provider has confirmed. */
export interface ProviderProof {
  readonly identity: Identity
  readonly person: ProviderPerson
  /** With it, Atelier can ask the provider again while the user is away. */
  readonly refresh?: FirstRefresh | undefined
  /** The id for the new sign-in, if the caller must know it. */
  readonly signIn?: string
  /** All claims or attributes, for the program that creates accounts. */
  readonly claims?: Readonly<Record<string, unknown>>
  /** Says why claims may be missing. It replaces a refusal that they could have prevented. */
  readonly missingClaims?: AtelierError | undefined
}

interface ArrivalDeps {
  readonly signIns: Pick<SignIns, 'begin' | 'signOutEverywhere'>
  readonly access: Pick<UserAccess, 'judge' | 'signedIn'>
  readonly users: Pick<KnownUsers, 'apply' | 'get'>
  readonly provider: Pick<ProviderStore, 'usersOf' | 'confirm' | 'unbind'>
  readonly claims: Pick<ProviderUsers, 'save'>
  /** Throws ACCOUNT_REFUSED with what the administrator must do if a user of the provider has no account. */
  readonly requireAccount: (user: string) => Promise<void>
  readonly firstAccounts: Pick<FirstAccounts, 'provide'> &
    Partial<Pick<AssigningSignIn, 'requireOwn'>>
  /** Returns whether these groups of the provider admit a user only to read, so that the user needs no account. */
  readonly onlyReads?: (groups: readonly string[]) => boolean
  /** Returns whether Atelier has created this account. Missing without `accounts.uids`. */
  readonly isAssigned?: ((name: string) => Promise<boolean>) | undefined
  /** Returns the user for a name of the provider or proxy, which may differ from that of the account. */
  readonly nameOf: (sent: string) => Promise<string>
  readonly audit: Audit
}

/**
 * Signs in the users of all methods, after they have proven who they are. A sign-in returns the Set-Cookie header, and
 * throws ACCOUNT_REFUSED and NAME_SERVICE_UNAVAILABLE.
 */
export class Arrivals {
  readonly #deps: ArrivalDeps

  constructor(deps: ArrivalDeps) {
    this.#deps = deps
  }

  /** Returns whether the user with this name of a provider or proxy has signed in before, without asking the name service. */
  hasSignedInBefore(sent: string): boolean {
    const names = [sent, sent.toLowerCase(), linuxName(sent)]
    return names.some((name) => this.#deps.users.get(name)?.signedInAt != null)
  }

  /** Signs in the user of a password, a proxy or a link. */
  async asAccount(name: string, arrival: Arrival): Promise<string> {
    // PAM and links already have the account's own name.
    const isProxied = arrival.method === 'proxied'
    const user = isProxied ? await this.#deps.nameOf(name) : name
    return this.#recorded(user, arrival, undefined, async () => {
      if (user === OPERATOR && arrival.method !== 'link') throw new AtelierError('ACCOUNT_REFUSED')
      if (isProxied) await this.#deps.firstAccounts.provide(user, { ...arrival, sentName: name })
      return this.#begin(user, arrival)
    })
  }

  /** Signs in the user of an identity provider, and stores the claims. Also throws DATABASE_UNAVAILABLE. */
  async fromProvider(given: ProviderProof, arrival: Arrival): Promise<string> {
    const { person } = given
    const sent = { ...given.identity, user: await this.#deps.nameOf(given.identity.user) }
    const owned = await this.#deps.provider.usersOf(person)
    const keepsAccount = owned[0] && (await this.#deps.isAssigned?.(owned[0].name))
    const found = userFor(sent.user, owned, keepsAccount)
    const identity = { ...sent, user: 'name' in found ? found.name : sent.user }
    return this.#recorded(identity.user, arrival, person, async () => {
      if ('refusal' in found) throw new AtelierError('ACCOUNT_REFUSED', found.refusal)
      return this.#bind({ ...given, identity }, arrival)
    })
  }

  /**
   * Records that a password, a link or a provider's answer was refused before it proved a user. Ignores outages. The
   * name that the client has `typed` is recorded only if it is a known user, because it may be a password.
   */
  refused(error: unknown, { method, address }: Arrival, typed = ''): void {
    if (!(error instanceof AtelierError) || error.status >= 500) return
    const { users, audit } = this.#deps
    const user = (users.get(typed) ?? users.get(typed.toLowerCase()))?.name
    audit.record({
      action: 'sign-in.refused',
      user,
      address,
      details: { method, reason: error.message },
    })
  }

  async #recorded(
    user: string,
    { method, address, isByOperator }: Arrival,
    person: ProviderPerson | undefined,
    signIn: () => Promise<string>,
  ): Promise<string> {
    const { audit } = this.#deps
    const actor = isByOperator ? OPERATOR : user
    const event = { user, actor, address, details: { method, ...person } }
    try {
      const cookie = await signIn()
      audit.record({ ...event, action: 'sign-in.accepted' })
      return cookie
    } catch (error) {
      const details = { ...event.details, reason: asAtelierError(error).message }
      audit.record({ ...event, action: 'sign-in.refused', details })
      throw error
    }
  }

  async #bind(proof: ProviderProof, arrival: Arrival): Promise<string> {
    const { provider, users, claims, signIns, requireAccount } = this.#deps
    const { user } = proof.identity
    // These two first, so that the claims of another person never replace those of the name's owner.
    await this.#deps.firstAccounts.requireOwn?.(user, arrival, proof)
    const bound = await provider.confirm(user, proof.person, proof.refresh)
    if (bound === undefined) throw new AtelierError('ACCOUNT_REFUSED', REFUSALS['other-person'])
    try {
      if (bound.isTakenOver) await signIns.signOutEverywhere(user)
      await claims.save(proof.identity)
      users.apply([bound.user])
      if (!this.#deps.onlyReads?.(proof.identity.groups)) {
        await this.#deps.firstAccounts.provide(user, arrival, proof)
        await requireAccount(user)
      }
      return await this.#begin(user, arrival, proof)
    } catch (error) {
      // A person without access must not keep the name from its owner.
      if (bound.isNew) await provider.unbind(user).catch(() => undefined)
      throw error
    }
  }

  async #begin(user: string, arrival: Arrival, proof?: ProviderProof): Promise<string> {
    const { method, secure, isByOperator } = arrival
    const { signIns, access } = this.#deps
    const standing = await access.judge(user, 'lookUpNow')
    if (!standing.admitted && !standing.mayRead) {
      const cause = standing.obstacle === undefined ? proof?.missingClaims : undefined
      throw cause ?? new AtelierError('ACCOUNT_REFUSED', standing.why)
    }
    access.signedIn(user, isByOperator ? undefined : method)
    return signIns.begin(user, secure, isByOperator ? BY_OPERATOR + nanoid() : proof?.signIn)
  }
}
