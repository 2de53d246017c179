import type { Account, AccountSource } from '../../system/accounts/accounts.ts'
import type { Identity } from './identity.ts'

/** How long to use the users in memory before reading the database again. */
const FRESH_MS = 10_000
/** A record may become visible this long after its time, because its transaction began earlier. */
const MARGIN_SECONDS = 60

/** Stores what the identity provider said about users. Every method throws DATABASE_UNAVAILABLE. */
export interface IdentityStore {
  save(identity: Identity): Promise<void>
  /** Returns the identities of the last `seconds`, or all of them without `seconds`. */
  list(seconds?: number): Promise<readonly Identity[]>
}

/**
 * Remembers what the identity provider said about each user at the last sign-in, on any node. Sessions, jobs and API
 * tokens need the groups when no browser is there. All of it stays in memory, for outages of the database.
 */
export class ProviderUsers {
  readonly #store: IdentityStore
  readonly #cache = new Map<string, Identity>()
  #readAt = -Infinity
  #reading: Promise<void> | undefined

  constructor({ store }: { readonly store: IdentityStore }) {
    this.#store = store
  }

  /** Stores an identity, so that every node knows it. Throws DATABASE_UNAVAILABLE. */
  async save(identity: Identity): Promise<void> {
    await this.#store.save(identity)
    this.#cache.set(identity.user, identity)
  }

  /** Returns the identity of a user. Throws DATABASE_UNAVAILABLE for an unknown user during an outage. */
  async find(user: string): Promise<Identity | undefined> {
    try {
      // An unknown user may have signed in at another node just now.
      const isFresh = performance.now() - this.#readAt < FRESH_MS && this.#cache.has(user)
      if (!isFresh) await this.refresh()
    } catch (error) {
      if (!this.#cache.has(user)) throw error
    }
    return this.#cache.get(user)
  }

  /** Returns all identities by their users. During an outage of the database, they are the last known ones. */
  async all(): Promise<ReadonlyMap<string, Identity>> {
    await this.refresh().catch(() => undefined)
    return this.#cache
  }

  /** Reads the identities that are new since the last time. Throws DATABASE_UNAVAILABLE. */
  async refresh(): Promise<void> {
    this.#reading ??= this.#read().finally(() => (this.#reading = undefined))
    await this.#reading
  }

  async #read(): Promise<void> {
    const now = performance.now()
    const since = (now - this.#readAt) / 1000 + MARGIN_SECONDS
    const found = await this.#store.list(Number.isFinite(since) ? since : undefined)
    for (const identity of found) this.#cache.set(identity.user, identity)
    this.#readAt = now
  }
}

/** The groups from the provider, for users whose accounts come from other sources. */
export function groupsFromClaims(users: ProviderUsers): AccountSource {
  return {
    find: async () => undefined,
    groupsOf: async (name) => (await users.find(name))?.groups,
    refresh: () => users.refresh(),
  }
}

/** The accounts of users for whom the provider sends a user id. */
export function accountsFromClaims(users: ProviderUsers): AccountSource {
  return {
    ...groupsFromClaims(users),
    async find(name) {
      const identity = await users.find(name)
      return identity && accountOf(identity)
    },
  }
}

/** Gives all users of the provider the same ids, for clusters in which a session sees only the home of its user. */
export function sharedAccounts(users: ProviderUsers, id: number): AccountSource {
  return {
    ...groupsFromClaims(users),
    async find(name) {
      const identity = await users.find(name)
      return identity && accountOf({ ...identity, uid: id, gid: id, home: null })
    },
  }
}

function accountOf({ user, uid, gid, home }: Identity): Account | undefined {
  if (uid === null) return undefined
  return { name: user, uid, gid: gid ?? uid, home: home ?? `/home/${user}`, shell: '/bin/bash' }
}
