import type { Log } from '../../log.ts'
import { HintedReader } from '../../system/hinted-reader.ts'
import type { User } from './user.ts'

/** The use of a name by the account with this uid. */
export interface NameUse {
  /** Null if the sign-in method has no accounts to tell apart. */
  readonly uid: number | null
  /** The method, if the use is a sign-in. */
  readonly signedInBy?: string | undefined
}

/** Stores the owners of user names. Every method throws DATABASE_UNAVAILABLE, and notifies the other nodes of changes. */
export interface UserStore {
  /** Returns the users with these names, or all users. */
  list(names?: readonly string[]): Promise<readonly User[]>
  /** Records the use of a name. The first uid stays. */
  noteUse(name: string, use: NameUse): Promise<User>
}

/**
 * Keeps all users in memory, so that requests need no database. If the database does not answer, a name is bound on this
 * node at once and stored later.
 */
export class KnownUsers extends HintedReader {
  readonly #store: UserStore
  readonly #onChange: (user: User, before: User | undefined) => void
  readonly #users = new Map<string, User>()
  readonly #unwritten = new Map<string, NameUse>()

  constructor(parts: {
    readonly store: UserStore
    /** Called for each version of a user that is new on this node. */
    readonly onChange: (user: User, before: User | undefined) => void
    readonly log: Log
  }) {
    super({ log: parts.log, what: 'users' })
    this.#store = parts.store
    this.#onChange = parts.onChange
  }

  get(name: string): User | undefined {
    return this.#users.get(name)
  }

  all(): readonly User[] {
    return [...this.#users.values()]
  }

  /** Returns the uid to which a name is bound, even if only this node knows it yet. */
  uidOf(name: string): number | null {
    return this.#users.get(name)?.uid ?? this.#unwritten.get(name)?.uid ?? null
  }

  /** Records the use of a name without waiting for the database. */
  noteUse(name: string, use: NameUse): void {
    const earlier = this.#unwritten.get(name)
    this.#unwritten.set(name, { ...earlier, ...use, uid: earlier?.uid ?? use.uid })
    this.#write(name).catch(() => undefined)
  }

  /** Stores what could not be stored before. Throws DATABASE_UNAVAILABLE. */
  async writeAll(): Promise<void> {
    for (const name of this.#unwritten.keys()) await this.#write(name)
  }

  /** Takes over rows that are newer than those in memory. */
  apply(users: readonly User[]): void {
    for (const user of users) {
      const before = this.#users.get(user.name)
      if (before !== undefined && before.version >= user.version) continue
      this.#users.set(user.name, user)
      this.#onChange(user, before)
    }
  }

  async readAll(): Promise<void> {
    // After a restore of the database, its rows have lower versions than those in memory, or are missing.
    const before = new Map(this.#users)
    const users = await this.#store.list()
    const stored = new Map(users.map(({ name, version }) => [name, version]))
    for (const [name, user] of before) {
      const wentBack = (stored.get(name) ?? 0) < user.version
      if (wentBack && this.#users.get(name) === user) this.#users.delete(name)
    }
    this.apply(users)
  }

  async readSome(names: readonly string[]): Promise<void> {
    this.apply(await this.#store.list(names))
  }

  async #write(name: string): Promise<void> {
    const use = this.#unwritten.get(name)
    if (use === undefined) return
    this.apply([await this.#store.noteUse(name, use)])
    if (this.#unwritten.get(name) === use) this.#unwritten.delete(name)
  }
}
