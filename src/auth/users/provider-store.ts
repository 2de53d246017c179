import type { ProviderPerson, User } from './user.ts'

/** A refresh token for the database. */
export interface StoredRefresh {
  readonly sealed: string
  /** In how many seconds the token expires; null if the provider does not say it. */
  readonly endsIn: number | null
}

/** The refresh token of a new sign-in. */
export interface FirstRefresh extends StoredRefresh {
  /** The sign-in with whose end at the provider the token ends; null for an offline token. */
  readonly signIn: string | null
}

/** A user whose claims this node must renew. */
export interface DueRenewal {
  readonly name: string
  readonly alias: string | null
  readonly subject: string
  readonly sealed: string
  /** Whether the end that the provider has announced for the token has come. */
  readonly hasRunOut: boolean
  /**
   * Whether an earlier attempt has no stored answer. The provider may then have replaced the token. False after a
   * back-channel logout, which explains a refusal better.
   */
  readonly mayBeUsed: boolean
}

/**
 * Why a refresh token does not work any more. `denied` ends the user's access, `expired` says nothing about the user, and
 * with `doubted` the user may have left.
 */
export type TokenEnd = 'denied' | 'doubted' | 'expired'

/** A recorded sign-in at the provider. */
export interface Confirmation {
  readonly user: User
  /** Whether the name was not bound to this person before. */
  readonly isNew: boolean
  /** Whether the name had another or an unchecked owner, whose credentials have now ended. Its sign-ins must end too. */
  readonly isTakenOver: boolean
}

/**
 * Stores who users are at the identity provider, and when it confirmed them. Every method throws DATABASE_UNAVAILABLE, and
 * notifies the other nodes of changes. A result of a renewal is ignored if the user has another token by then.
 */
export interface ProviderStore {
  usersOf(person: ProviderPerson): Promise<readonly User[]>
  /** Records a sign-in at the provider. Undefined if the name belongs to another person. */
  confirm(
    name: string,
    person: ProviderPerson,
    refresh: FirstRefresh | undefined,
  ): Promise<Confirmation | undefined>
  /** Takes back the binding of a name to a person who got no access. */
  unbind(name: string): Promise<User | undefined>
  /** Reserves at most `most` users of this issuer whose last renewal was tried more than `seconds` ago. */
  due(issuer: string, seconds: number, most: number): Promise<readonly DueRenewal[]>
  /** Stores the next refresh token. `isConfirmed` says whether the provider has also sent the user's claims. */
  renewed(due: DueRenewal, next: StoredRefresh, isConfirmed: boolean): Promise<User | undefined>
  /** Records that an attempt has failed without using the token. */
  unused(due: DueRenewal): Promise<void>
  /** Deletes a token that does not work any more. */
  ended(due: DueRenewal, why: TokenEnd): Promise<User | undefined>
  /** Deletes the token that ends with this sign-in, if there is one. */
  dropRefresh(signIn: string): Promise<void>
  /** Makes the user's next renewal due after a back-channel logout: now, or when the running one has ended. */
  renewSoon(name: string): Promise<void>
}
