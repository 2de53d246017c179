import type { Log } from '../../log.ts'
import type { KnownUsers } from './known-users.ts'
import type { UserChanges } from './user-administration.ts'
import { findObstacle, type User } from './user.ts'

/** Stores the kind of sign-in method. Every method throws DATABASE_UNAVAILABLE. */
export interface MethodStore {
  /** Returns whether the last node has started with an identity provider; undefined if none has recorded it. */
  hadProvider(): Promise<boolean | undefined>
  save(hasProvider: boolean): Promise<void>
  /** Sets `uncheckedSince` of these users, and notifies the other nodes. */
  markUnchecked(names: readonly string[]): Promise<readonly User[]>
}

interface FollowMethodDeps {
  readonly store: MethodStore
  readonly changes: Pick<UserChanges, 'revoke'>
  readonly users: Pick<KnownUsers, 'readAll' | 'all' | 'apply'>
  readonly hasProvider: boolean
  /** How long a confirmation by an identity provider lasts, in ms. */
  readonly claimsLast: number
  /** How long it lasts without a lasting refresh token, in ms. */
  readonly plainClaimsLast: number
  /** How long access lasts in doubt, in ms. */
  readonly doubtLasts: number
  readonly log: Log
}

/**
 * Reads all users, and keeps a change of the sign-in method from extending their access. Call it before the node accepts
 * requests. Throws DATABASE_UNAVAILABLE, and can then be repeated.
 */
export async function followMethod(deps: FollowMethodDeps): Promise<void> {
  const { store, changes, users, hasProvider, log, ...durations } = deps
  const hadProvider = await store.hadProvider()
  await users.readAll()
  if (hasProvider) {
    const unchecked = users.all().filter((user) => isOfEarlierMethod(user, hadProvider === false))
    if (unchecked.length > 0) {
      users.apply(await store.markUnchecked(unchecked.map(({ name }) => name)))
      const fields = { users: unchecked.length }
      log.warn(fields, 'users of the earlier sign-in method must sign in at the identity provider')
    }
  } else if (hadProvider === true) {
    // Without a provider, its refusals do not count, so these tokens would work again.
    const circumstances = { ...durations, uid: undefined, now: Date.now() }
    for (const user of users.all()) {
      if (findObstacle(user, circumstances) === undefined) continue
      users.apply([await changes.revoke(user.name)])
    }
  }
  if (hadProvider !== hasProvider) await store.save(hasProvider)
}

/** Without a change, only a password or a proxy shows it. Service accounts get their tokens by a link, with any method. */
function isOfEarlierMethod(user: User, hasChanged: boolean): boolean {
  const { person, uid, isInherited, signedInAt, signedInBy, confirmedAt, uncheckedSince } = user
  if (person !== null) return false
  if (hasChanged) return uid !== null || isInherited || signedInAt !== null
  return ['pam', 'proxied'].includes(signedInBy ?? '') && (confirmedAt ?? uncheckedSince) === null
}
