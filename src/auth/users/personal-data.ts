import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Audit } from '../../audit/audit-event.ts'
import type { ChainKey } from '../../audit/chain.ts'
import { entriesAbout, erasedEntry, type PersonalEntries } from '../../audit/personal-entries.ts'
import { searchEntries } from '../../audit/search-entries.ts'
import { AtelierError } from '../../errors.ts'
import type { SignIns } from '../sign-ins.ts'
import type { KnownUsers } from './known-users.ts'
import type { Administrator, UserChanges } from './user-administration.ts'
import { ERASED } from './user.ts'

/** How often and how long an erasure waits until the audit log has stored the waiting entries. */
const WAITS = { times: 100, ms: 50 }

/** How often an erasure checks whether another one of the same user has ended. */
const ERASURE_POLL_MS = 200

/** Reads the rows of a user, without secrets. Throws DATABASE_UNAVAILABLE. */
export interface PersonalRows {
  /** Yields each kind of record with its rows, in batches. */
  recordsOf(name: string): Iterable<readonly [string, AsyncIterable<readonly object[]>]>
}

interface PersonalDataDeps {
  readonly rows: PersonalRows
  readonly entries: PersonalEntries
  readonly store: Pick<UserChanges, 'revoke'> & {
    /** Marks an erasure as running; false if another one is. Throws USER_NOT_FOUND, also for an erased user. */
    beginErasure(name: string): Promise<boolean>
    endErasure(name: string): Promise<void>
    /** Deletes the rows of a user, and keeps the figures of runs under `pseudonym`. Throws like `beginErasure`, and is like `release` otherwise. */
    erase(name: string, pseudonym: string): ReturnType<UserChanges['release']>
  }
  readonly users: Pick<KnownUsers, 'apply'>
  readonly signIns: Pick<SignIns, 'signOutEverywhere'>
  readonly key: ChainKey
  readonly audit: Audit
}

/** Exports and erases what Atelier stores about a person. Every method throws DATABASE_UNAVAILABLE. */
export class PersonalData {
  readonly #deps: PersonalDataDeps

  constructor(deps: PersonalDataDeps) {
    this.#deps = deps
  }

  /** Writes one JSON object, piece by piece, with a list for each kind of record. */
  async *exportUser(name: string): AsyncGenerator<string> {
    const kinds = [...this.#deps.rows.recordsOf(name), ['audit', this.#entriesOf(name)] as const]
    yield `{"name":${JSON.stringify(name)}`
    for (const [kind, batches] of kinds) {
      yield `,\n"${kind}":[`
      let separator = ''
      for await (const rows of batches) {
        if (rows.length === 0) continue
        yield separator + rows.map((row) => `\n${JSON.stringify(row)}`).join()
        separator = ','
      }
      yield ']'
    }
    yield '}\n'
  }

  /** Erases a user, and returns the pseudonym. Waits for a running erasure first. Throws USER_NOT_FOUND and USER_HAS_WORK. */
  async eraseUser(name: string, by: Administrator): Promise<string> {
    const { store } = this.#deps
    // An erasure also rewrites the audit log, which takes several transactions. So it first marks the user's row.
    while (!(await store.beginErasure(name))) await sleep(ERASURE_POLL_MS)
    try {
      return await this.#erase(name, by)
    } finally {
      await store.endErasure(name)
    }
  }

  /** The user's row goes last, so a failed call can be repeated. */
  async #erase(name: string, by: Administrator): Promise<string> {
    const { store, users, signIns, audit } = this.#deps
    const pseudonym = ERASED + randomBytes(5).toString('hex')
    // First, because both write entries with the name.
    await signIns.signOutEverywhere(name)
    await store.revoke(name)
    audit.record({ action: 'user.erased', user: pseudonym, ...by })
    await this.#untilStored(pseudonym)
    await this.#eraseEntries(name, pseudonym)
    const user = await store.erase(name, pseudonym)
    if (user === undefined) throw new AtelierError('USER_HAS_WORK')
    users.apply([user])
    // Other nodes may have stored entries meanwhile.
    await this.#eraseEntries(name, pseudonym)
    return pseudonym
  }

  async #eraseEntries(name: string, pseudonym: string): Promise<void> {
    const { entries, key } = this.#deps
    for await (const about of entriesAbout(entries, name)) {
      const how = { name: about.name, pseudonym, key }
      const erased = about.entries.map((entry) => erasedEntry(entry, how))
      await entries.erase(erased.filter((entry, index) => entry !== about.entries[index]))
    }
  }

  /** Leaves out the details of entries that are about other users. */
  async *#entriesOf(user: string): AsyncGenerator<readonly object[]> {
    for await (const { name, entries } of entriesAbout(this.#deps.entries, user)) {
      yield entries
        .filter((entry) => entry.user === name || entry.actor === name)
        .map(({ number, at, action, actor, address, details, ...entry }) => ({
          number,
          at,
          action,
          actor,
          ...((actor ?? name) === name && { address }),
          ...(entry.user === name && { details }),
        }))
    }
  }

  async #untilStored(pseudonym: string): Promise<void> {
    for (let tries = 0; tries < WAITS.times; tries += 1) {
      const { entries } = await searchEntries(this.#deps.entries, { user: pseudonym }, { limit: 1 })
      if (entries.length > 0) return
      await sleep(WAITS.ms)
    }
    const message = 'The audit log is still storing earlier entries. Try again in a minute.'
    throw new AtelierError('DATABASE_UNAVAILABLE', message)
  }
}
