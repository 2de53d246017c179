import { AtelierError } from '../../errors.ts'
import { isRespelled } from '../../system/accounts/linux-name.ts'
import { ownCommand } from '../../system/own-command.ts'

/**
 * The beginning of a link's token and of a sign-in's id, if a command on the server acts for another user. Random
 * tokens and ids have no dot, and a hash or signature covers both, so a client can neither add nor remove it.
 */
export const BY_OPERATOR = 'root.'

/** The uid of a name whose account was missing when the name had to be bound. It matches no account. */
export const NO_ACCOUNT = -1

/** A person at an identity provider. Unlike the name, this never passes to another person. */
export interface ProviderPerson {
  readonly issuer: string
  readonly subject: string
}

export interface UserLock {
  readonly at: Date
  readonly by: string
  readonly reason: string | null
}

/** The owner of a user name. Sign-ins, tokens, schedules, shared apps and history all refer to the name. */
export interface User {
  readonly name: string
  /** Null until the name is used. */
  readonly uid: number | null
  /** True for a name from releases 0.1.0-early.1 and 0.1.0-early.2, which lack this record, until it is bound. */
  readonly isInherited: boolean
  readonly signedInAt: Date | null
  /** The method of the last sign-in. */
  readonly signedInBy: string | null
  readonly lock: UserLock | null
  /** The start of the last lock that was lifted; missing if there was none. */
  readonly endedLock?: Date
  /** When all tokens of the user were last revoked, also those of sessions. */
  readonly revokedAt: Date | null
  readonly person: ProviderPerson | null
  /** Another name at the identity provider, with which `person` signs in to this user. */
  readonly alias: string | null
  /** Since when the user of an earlier sign-in method has to sign in at the identity provider. */
  readonly uncheckedSince: Date | null
  /** When the identity provider last confirmed the user; null if it never did. */
  readonly confirmedAt: Date | null
  /** Since when the provider refuses to confirm the user. */
  readonly deniedAt: Date | null
  /** Since when Atelier cannot tell whether the user has left the provider; missing without such a doubt. */
  readonly doubtedAt?: Date
  /** Whether Atelier has a refresh token that outlives the user's session at the provider, or one that does not. */
  readonly renewal: 'offline' | 'session' | null
  /** Until when a confirmation from before an upgrade lasts at least. */
  readonly confirmationGraceUntil?: Date
  /** When the earlier owner of this name last used it; missing unless the home may still be that person's. */
  readonly formerUsedAt?: Date
  /** The subject of the tokens that Atelier signs for this person. */
  readonly publicId?: string
  /** True for the empty row that an erased user leaves for a while. */
  readonly isErased?: true
  readonly version: number
}

/** Why Atelier refuses a user, apart from the rules for accounts. */
export const OBSTACLES = ['locked', 'other-account', 'denied', 'expired'] as const

export type Obstacle = (typeof OBSTACLES)[number]

/** What holds at this moment. */
export interface Circumstances {
  /** The uid of the account that has this name now; undefined if there is none. */
  readonly uid: number | undefined
  /** How long a confirmation by the identity provider lasts, in ms; undefined if users do not sign in at one. */
  readonly claimsLast: number | undefined
  /** How long a confirmation lasts if Atelier has no lasting refresh token, in ms. */
  readonly plainClaimsLast: number
  /** How long access lasts in doubt, in ms. */
  readonly doubtLasts: number
  readonly now: number
}

/** Returns why the user has no access, or undefined if only the rules for accounts decide. */
export function findObstacle(user: User, circumstances: Circumstances): Obstacle | undefined {
  const { uid, claimsLast, now } = circumstances
  if (user.lock !== null) return 'locked'
  if (user.uid !== null && uid !== undefined && uid !== user.uid) return 'other-account'
  if (claimsLast !== undefined && user.deniedAt !== null) return 'denied'
  const end = claimsEnd(user, circumstances)
  return end !== null && end.getTime() <= now ? 'expired' : undefined
}

/** Returns when the user's access ends unless the identity provider confirms the user again; null if it does not end. */
export function claimsEnd(
  user: User,
  { claimsLast, plainClaimsLast, doubtLasts }: Omit<Circumstances, 'uid' | 'now'>,
): Date | null {
  const since = user.confirmedAt ?? user.uncheckedSince
  if (since === null || claimsLast === undefined) return null
  const doubtEnd = (user.doubtedAt?.getTime() ?? Infinity) + doubtLasts
  // Without such a token, Atelier would not notice that the provider has disabled the user.
  const plainEnd =
    user.confirmedAt === null || user.renewal === 'offline'
      ? Infinity
      : Math.max(since.getTime() + plainClaimsLast, user.confirmationGraceUntil?.getTime() ?? 0)
  return new Date(Math.min(since.getTime() + claimsLast, plainEnd, doubtEnd))
}

/** Returns whether a token of this user that was issued at this time is revoked. */
export function isRevoked(user: User | undefined, issuedAt: Date): boolean {
  return user?.revokedAt != null && issuedAt <= user.revokedAt
}

/** After this time in ms without a confirmation, renewals count as failing. */
export const OVERDUE_MS = 3_600_000

/** Returns whether Atelier can keep the user's claims valid for as long as the user is away. */
export function isRenewed({ renewal, confirmedAt }: User, now: number): boolean {
  return renewal === 'offline' && now - Number(confirmedAt) < OVERDUE_MS
}

const ASK = 'Ask your administrator to decide on the page Users whether you are the same person.'

/** The sentences that refused users read. */
export const REFUSALS: Readonly<Record<Obstacle | 'other-person' | 'former-home', string>> = {
  locked: 'An administrator has locked this user.',
  'other-account': `This user name belongs to an earlier account with another uid. ${ASK}`,
  'other-person': `This user name belongs to another identity at the identity provider. ${ASK}`,
  'former-home':
    'The home directory of this user name still has the files of an earlier user. Ask your administrator to move it away, and to create a new one.',
  denied: 'The identity provider has ended the access of this user. Sign in again.',
  expired: 'The identity provider has not confirmed this user for too long. Sign in again.',
}

/**
 * Returns the user for a person whom the provider calls `sent`, or why there is none. `owned` are the users that are bound
 * to this person. Earlier releases may have bound several. With `keepsAccount`, the account cannot be renamed.
 */
export function userFor(
  sent: string,
  owned: readonly User[],
  keepsAccount = false,
): { readonly name: string } | { readonly refusal: string } {
  const own =
    owned.find(({ name, alias }) => [name, alias].includes(sent)) ??
    owned.find((user) => isCalled(user, sent))
  if (owned.some((user) => user !== own && user.lock !== null)) return { refusal: REFUSALS.locked }
  const [earlier] = owned
  if (own !== undefined || earlier === undefined) return { name: own?.name ?? sent }
  const command = ownCommand(
    `user rename ${earlier.name} ${sent}${keepsAccount ? ' --keep-account' : ''}`,
  )
  return {
    refusal: `Your identity provider now calls you ${sent}, but your work here belongs to the user ${earlier.name}. Ask your administrator to run: ${command}`,
  }
}

/** Returns whether the provider, which has confirmed the person, still uses the user's name or alias, in any letter case. */
export function isCalled({ name, alias }: Pick<User, 'name' | 'alias'>, sent: string): boolean {
  return isRespelled(sent, name) || (alias !== null && isRespelled(sent, alias))
}

/** Returns the name of the user whose alias `sent` is, or else `sent`. */
export function withoutAlias(sent: string, users: readonly User[]): string {
  return users.find(({ alias }) => alias === sent)?.name ?? sent
}

/** The beginning of the pseudonyms of erased users. No account can have it. */
export const ERASED = ':erased-'

const FORMER = ':former-'

/** Returns a free name for the data of an earlier owner of `name`. No account can have it. */
export function formerName(name: string, isTaken: (name: string) => boolean): string {
  let count = 1
  while (isTaken(`${name}${FORMER}${count}`)) count += 1
  return `${name}${FORMER}${count}`
}

/** Returns whether a name is from `formerName`. */
export function isFormerName(name: string): boolean {
  return name.includes(FORMER)
}

/** Returns a text that changes with each lock, unlock and other end of the user's credentials. */
export function accessVersionOf(user: Pick<User, 'revokedAt'> | undefined): string {
  return String(user?.revokedAt?.getTime() ?? 0)
}

/** True if the database has seen this lock lifted, or a later one. */
export function hasEnded(
  lock: UserLock,
  stored: { readonly endedLock?: Date | null } | undefined,
): boolean {
  return stored?.endedLock != null && stored.endedLock >= lock.at
}

/** Throws STATE_CHANGED if the access of a user has changed since an administrator saw the version `seen`. */
export function requireAccessVersion(
  user: Pick<User, 'revokedAt'> | undefined,
  seen: string | undefined,
): void {
  if (seen === undefined || seen === accessVersionOf(user)) return
  const message =
    'The access of this user was changed after you saw it, so nothing was done. Check the user and try again.'
  throw new AtelierError('STATE_CHANGED', message)
}
