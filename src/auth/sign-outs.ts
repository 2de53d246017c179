import { setTimeout as delay } from 'node:timers/promises'
import type { SignIn } from './credentials.ts'

/** The end of one sign-in, or of all sign-ins of a user before a certain time. */
export interface SignOut {
  /** The id of the sign-in, or a new id for the end of all sign-ins. */
  readonly id: string
  readonly user: string
  /** In ms since 1970; null for a single sign-in. */
  readonly before: number | null
  /** When the affected cookies expire anyway, in ms since 1970. After that, the record is useless. */
  readonly expiresAt: number
}

/** Stores sign-outs. Every method throws DATABASE_UNAVAILABLE if the database does not answer. */
export interface SignOutStore {
  /** Stores a sign-out once, notifies the other nodes, and deletes expired records. */
  insert(signOut: SignOut): Promise<void>
  find(id: string): Promise<SignOut | undefined>
  /** Returns the sign-outs of the last `seconds` that have not expired, or all of them without `seconds`. */
  list(seconds?: number): Promise<readonly SignOut[]>
}

const RETRY_MS = 1000
/** How far back the periodic check reads. This is much longer than any delay of a hint or a statement. */
const RECENT_SECONDS = 600
/** The maximum difference between the clocks of nodes. */
const CLOCKS_MS = 60_000

/**
 * Keeps the sign-outs of all nodes in memory, so that verifying a cookie needs no database. It reads all of them at the
 * start, single ones after each hint, and recent ones periodically in case a hint was lost. If the database does not
 * answer, a sign-out applies on this node at once and is stored later.
 */
export class SignOuts {
  readonly #deps
  readonly #now: () => number
  readonly #stopping = new AbortController()
  /** Ends of single sign-ins, by id. */
  readonly #single = new Map<string, SignOut>()
  /** Ends of all sign-ins of a user, the latest for each user. */
  readonly #everywhere = new Map<string, SignOut & { readonly before: number }>()
  readonly #unwritten = new Map<string, SignOut>()
  readonly #unread = new Set<string>()
  #pendingRead: 'all' | 'recent' | undefined
  #working: Promise<void> | undefined

  constructor(deps: {
    readonly store: SignOutStore
    /** Called once for each sign-out that is new on this node. */
    readonly onSignedOut: (signOut: SignOut) => void
    /** Returns the time in ms since 1970. */
    readonly now?: () => number
  }) {
    this.#deps = deps
    this.#now = deps.now ?? Date.now
  }

  /** Returns whether the user ended this sign-in, as far as this node knows. */
  has({ id, user, at }: Pick<SignIn, 'id' | 'user' | 'at'>): boolean {
    if (this.#single.has(id)) return true
    const all = this.#everywhere.get(user)
    return all !== undefined && at < all.before
  }

  /** Returns the earliest valid start for a new sign-in: now, or after the user's last sign-out everywhere. */
  beginOf(user: string): number {
    return Math.max(this.#now(), this.#everywhere.get(user)?.before ?? 0)
  }

  /** Ends one sign-in. Throws DATABASE_UNAVAILABLE if only this node knows it yet. */
  async signOut({ id, user, end }: Pick<SignIn, 'id' | 'user' | 'end'>): Promise<void> {
    await this.#add({ id, user, before: null, expiresAt: end })
  }

  /**
   * Ends all sign-ins of a user that have started before now. `lifetime` is the maximum duration of a sign-in in ms.
   * Throws DATABASE_UNAVAILABLE if only this node knows it yet.
   */
  async signOutEverywhere(user: string, id: string, lifetime: number): Promise<void> {
    // Adds a margin, because another node's clock may be ahead.
    const before = this.beginOf(user) + CLOCKS_MS
    await this.#add({ id, user, before, expiresAt: before + lifetime })
  }

  changed(id: string): void {
    this.#unread.add(id)
    this.#work()
  }

  resync(): void {
    this.#pendingRead = 'all'
    this.#work()
  }

  /** Reads recent sign-outs soon, in case a hint was lost although the connection seemed to work. */
  refresh(): void {
    this.#pendingRead ??= 'recent'
    this.#work()
  }

  /** Reads all sign-outs now. Throws DATABASE_UNAVAILABLE. */
  async readAll(): Promise<void> {
    for (const signOut of await this.#deps.store.list()) this.#apply(signOut)
  }

  /** Stops reading and writing, and resolves when current operations have ended. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#working
  }

  async #add(signOut: SignOut): Promise<void> {
    this.#apply(signOut)
    this.#unwritten.set(signOut.id, signOut)
    try {
      await this.#write(signOut)
    } catch (error) {
      this.#work()
      throw error
    }
  }

  async #write(signOut: SignOut): Promise<void> {
    await this.#deps.store.insert(signOut)
    this.#unwritten.delete(signOut.id)
  }

  #work(): void {
    this.#working ??= this.#workUntilQuiet()
  }

  async #workUntilQuiet(): Promise<void> {
    const { signal } = this.#stopping
    while (this.#hasWork() && !signal.aborted) {
      try {
        await this.#catchUp()
      } catch {
        // Other components report that the database is unavailable. This one only tries again.
        await delay(RETRY_MS, undefined, { signal }).catch(() => undefined)
      }
    }
    // Must happen synchronously after the check above; otherwise new work could be missed.
    this.#working = undefined
  }

  #hasWork(): boolean {
    return this.#unwritten.size > 0 || this.#unread.size > 0 || this.#pendingRead !== undefined
  }

  async #catchUp(): Promise<void> {
    for (const signOut of this.#unwritten.values()) await this.#write(signOut)
    for (const id of this.#unread) {
      const found = await this.#deps.store.find(id)
      this.#unread.delete(id)
      if (found !== undefined) this.#apply(found)
    }
    const wanted = this.#pendingRead
    if (wanted === undefined) return
    this.#pendingRead = undefined
    try {
      const found = await this.#deps.store.list(wanted === 'all' ? undefined : RECENT_SECONDS)
      for (const signOut of found) this.#apply(signOut)
    } catch (error) {
      this.#pendingRead = wanted
      throw error
    }
    this.#forgetOld()
  }

  #apply(signOut: SignOut): void {
    const { id, user, before } = signOut
    if (before === null) {
      if (this.#single.has(id)) return
      this.#single.set(id, signOut)
    } else {
      if ((this.#everywhere.get(user)?.before ?? 0) >= before) return
      this.#everywhere.set(user, { ...signOut, before })
    }
    this.#deps.onSignedOut(signOut)
  }

  #forgetOld(): void {
    const limit = this.#now() - CLOCKS_MS
    for (const known of [this.#single, this.#everywhere]) {
      for (const [key, { expiresAt }] of known) if (expiresAt < limit) known.delete(key)
    }
  }
}
