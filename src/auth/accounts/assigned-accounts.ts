import { isDeepStrictEqual } from 'node:util'
import type { LiveConfig } from '../../config/live-config.ts'
import { AtelierError } from '../../errors.ts'
import type {
  Assignment,
  NewName,
  ServerAccounts,
} from '../../launcher/service/accounts/assignment.ts'
import type { Log } from '../../log.ts'
import type { AccountSource } from '../../system/accounts/accounts.ts'
import type { Task } from '../../system/task.ts'
import { linuxName } from '../../system/accounts/linux-name.ts'

/** How often a node proposes an id that other nodes may take first. */
const MAX_PROPOSALS = 50

/** An assignment, with the groups that the identity provider has last sent for its user. */
export interface AssignmentRow {
  readonly assignment: Assignment
  readonly claimed: readonly string[]
}

/** Stores the ids that Atelier has given out. Every method throws DATABASE_UNAVAILABLE. */
export interface AssignmentStore {
  /** Returns the rows that have all of these values. */
  list(where?: Partial<NewName & { id: number }>): Promise<readonly AssignmentRow[]>
  /** Adds a row unless its id or its name is taken, and returns whether it did. */
  add(assignment: Assignment): Promise<boolean>
  retire(id: number): Promise<void>
  /** Replaces the owner unless that has changed meanwhile, and returns whether `owner` has the account now. */
  claim(assignment: Assignment, owner: string): Promise<boolean>
}

interface AssignedAccountsDeps {
  readonly live: Pick<LiveConfig, 'config'>
  readonly store: AssignmentStore
  readonly server: ServerAccounts
  readonly log: Log
}

/**
 * Assigns ids to accounts and groups, and lets this server's Launcher create them. As a task, it brings all assignments
 * to this server, and stores those again that the database has lost. Conflicts throw ACCOUNT_REFUSED.
 */
export class AssignedAccounts implements Task {
  readonly name = 'reconcile-accounts'
  readonly period = 10_000
  readonly #deps: AssignedAccountsDeps

  constructor(deps: AssignedAccountsDeps) {
    this.#deps = deps
  }

  /** Returns the assignment of a name, which may be new or belong to another owner. */
  async assign(wanted: NewName, owner: string | null): Promise<Assignment> {
    const { store, server } = this.#deps
    const stored = async () => (await store.list(wanted))[0]?.assignment
    for (let count = 0; count < MAX_PROPOSALS; count += 1) {
      const found = await stored()
      if (found !== undefined) return found
      // A sign-in at another node may have created the home just now.
      const proposed = await server.propose(wanted).catch(async (error: unknown) => {
        return (await stored()) ?? Promise.reject(error)
      })
      const isAdded = await store.add({ ...proposed, owner: proposed.owner ?? owner })
      // The server learns what has become of this id, and does not propose it again.
      if (!isAdded) await this.apply({ id: proposed.id })
    }
    throw new AtelierError('TOO_MANY_REQUESTS')
  }

  /** Brings the stored state of one assignment to this server. Returns false if there is none. */
  async apply(where: NewName | { id: number }, createsHome = false): Promise<boolean> {
    const { store, server } = this.#deps
    const [row] = await store.list(where)
    if (row === undefined) return false
    const groups = this.#groupsOf(row, await store.list({ isGroup: true }))
    await server.apply({ assignment: row.assignment, groups, createsHome })
    return true
  }

  /** Like `apply`, before something runs as a user. Without the database, the account stays as it is. */
  async prepare(name: string): Promise<boolean> {
    try {
      return await this.apply({ name, isGroup: false })
    } catch (error) {
      if (error instanceof AtelierError && error.code === 'DATABASE_UNAVAILABLE') return false
      throw forUser(name, error)
    }
  }

  /** Returns a source like `system` that also finds a user who has just signed in at another node. */
  completing(system: Required<Omit<AccountSource, 'refresh'>>): AccountSource {
    const afterCreation = async <T>(name: string, read: () => Promise<T | undefined>) =>
      (await read()) ?? ((await this.prepare(name).catch(unlessConflict)) ? read() : undefined)
    return {
      resolve: (name) => system.resolve(name),
      find: (name) => afterCreation(name, () => system.find(name)),
      groupsOf: (name) => afterCreation(name, () => system.groupsOf(name)),
      nonMembers: (group) => system.nonMembers(group),
    }
  }

  /** Gives an id to each group of `accounts.groups`, and logs conflicts. */
  async assignGroups(): Promise<void> {
    const { live, log } = this.#deps
    for (const group of live.config.accounts.groups) {
      await this.assign({ name: linuxName(group), isGroup: true }, null).catch((error: unknown) => {
        unlessConflict(error)
        log.warn({ group, err: error }, 'cannot create a group of accounts.groups')
      })
    }
  }

  async run(signal: AbortSignal): Promise<void> {
    const { store, server, log } = this.#deps
    const local = new Map((await server.list()).map((each) => [each.assignment.id, each]))
    await this.assignGroups()
    const rows = await store.list()
    await this.#takeBack(
      [...local.values()].map(({ assignment }) => assignment),
      rows,
    )
    const groups = rows.filter(({ assignment }) => assignment.isGroup)
    // Retired ids first, because a later account may need the name.
    for (const row of rows.toSorted((a, b) => retiredFirst(a.assignment, b.assignment))) {
      signal.throwIfAborted()
      const { id, name } = row.assignment
      const here = local.get(id)
      const wanted = this.#groupsOf(row, groups).map((group) => group.id)
      const possible = new Set(wanted.filter((group) => local.get(group)?.isApplied !== false))
      const actual = [here?.isApplied, here?.assignment, new Set(here?.groups)]
      if (isDeepStrictEqual(actual, [true, row.assignment, possible])) continue
      await this.apply({ id }).catch((error: unknown) => {
        unlessConflict(error)
        // userdel waits for the last process of an account. Its message has the name, which may be erased.
        if (name !== null) log.warn({ id, err: error }, 'cannot create an account or group')
      })
    }
  }

  async #takeBack(local: readonly Assignment[], rows: readonly AssignmentRow[]): Promise<void> {
    const { store } = this.#deps
    const stored = new Map(rows.map(({ assignment }) => [assignment.id, assignment]))
    for (const assignment of local.toSorted(retiredFirst)) {
      const row = stored.get(assignment.id)
      if (row === undefined) await store.add(assignment)
      else if (assignment.name === null && row.name !== null) await store.retire(row.id)
    }
  }

  #groupsOf({ claimed }: AssignmentRow, groups: readonly AssignmentRow[]): Assignment[] {
    const listed = this.#deps.live.config.accounts.groups.filter((each) => claimed.includes(each))
    const names = new Set<string | null>(listed.map(linuxName))
    return groups.map(({ assignment }) => assignment).filter(({ name }) => names.has(name))
  }
}

/** Returns a conflict in the words for the user that it stops, and other errors unchanged. */
export function forUser(user: string, error: unknown): unknown {
  if (!isConflict(error)) return error
  const message = `Atelier cannot set up your account ${user}. Send this to your administrator: ${error.message}`
  return new AtelierError('ACCOUNT_REFUSED', message)
}

function retiredFirst(a: Assignment, b: Assignment): number {
  return Number(b.name === null) - Number(a.name === null)
}

function isConflict(error: unknown): error is AtelierError {
  return error instanceof AtelierError && error.code === 'ACCOUNT_REFUSED'
}

function unlessConflict(error: unknown): undefined {
  if (!isConflict(error)) throw error
}
