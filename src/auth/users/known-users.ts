import { isDeepStrictEqual } from 'node:util'
import type { Log } from '../../log.ts'
import { HintedReader } from '../../system/hinted-reader.ts'
import { hasEnded, type User, type UserLock } from './user.ts'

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

/** Stores a lock that the database has lost. Returns undefined if another node has been faster. Throws DATABASE_UNAVAILABLE. */
type LockAgain = (name: string, lock: UserLock) => Promise<User | undefined>

/**
 * Keeps all users in memory, so that requests need no database. If the database does not answer, a name is bound on this
 * node at once and stored later. If a failover loses a lock, the node stores it again.
 */
export class KnownUsers extends HintedReader {
  readonly #deps
  readonly #users = new Map<string, User>()
  readonly #unwritten = new Map<string, NameUse>()

  constructor(deps: {
    readonly store: UserStore
    /** Called for each version of a user that is new on this node. */
    readonly onChange: (user: User, before: User | undefined) => void
    readonly lockAgain: LockAgain
    readonly log: Log
  }) {
    super({ log: deps.log, what: 'users' })
    this.#deps = deps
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
      if (before === undefined || before.version < user.version) this.#replace(before, user)
    }
  }

  async readAll(): Promise<void> {
    await this.#read(this.all())
  }

  async readSome(names: readonly string[]): Promise<void> {
    await this.#read(
      names.flatMap((name) => this.#users.get(name) ?? []),
      names,
    )
  }

  /** Stores those locks again that the database has lost. Call it after `readAll`. Throws DATABASE_UNAVAILABLE. */
  async restoreLocks(users: readonly Pick<User, 'name' | 'lock'>[]): Promise<void> {
    for (const user of users) {
      const lock = lostLock(user, this.#users.get(user.name))
      if (lock) this.apply(await this.#lockAgain(user.name, lock))
    }
  }

  /** After a failover, rows may be missing, have lower versions than the `known` ones, or use the same for another change. */
  async #read(known: readonly User[], names?: readonly string[]): Promise<void> {
    const stored = new Map((await this.#deps.store.list(names)).map((user) => [user.name, user]))
    const isCurrent = (user: User) => this.#users.get(user.name) === user
    for (const user of known) {
      const lock = isCurrent(user) && lostLock(user, stored.get(user.name))
      const [locked] = lock ? await this.#lockAgain(user.name, lock) : []
      if (locked) stored.set(user.name, locked)
    }
    for (const before of known.filter(isCurrent)) {
      const user = stored.get(before.name)
      if (user === undefined) this.#users.delete(before.name)
      else if (!isDeepStrictEqual(user, before)) this.#replace(before, user)
    }
    this.apply([...stored.values()])
  }

  /** A row that would lift a lost lock is read again instead. */
  #replace(before: User | undefined, user: User): void {
    if (lostLock(before, user)) return this.changed(user.name)
    this.#users.set(user.name, user)
    this.#deps.onChange(user, before)
  }

  /** Returns the user's row afterwards. */
  async #lockAgain(name: string, lock: UserLock): Promise<readonly User[]> {
    const user = await this.#deps.lockAgain(name, lock)
    return user === undefined ? this.#deps.store.list([name]) : [user]
  }

  async #write(name: string): Promise<void> {
    const use = this.#unwritten.get(name)
    if (use === undefined) return
    this.apply([await this.#deps.store.noteUse(name, use)])
    if (this.#unwritten.get(name) === use) this.#unwritten.delete(name)
  }
}

/** Returns the lock of `known` if the database neither has it nor has seen it lifted. */
function lostLock(
  known: Pick<User, 'lock'> | undefined,
  stored: User | undefined,
): UserLock | undefined {
  if (!known?.lock || stored?.lock) return undefined
  return hasEnded(known.lock, stored) ? undefined : known.lock
}
