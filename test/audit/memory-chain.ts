import { type AuditEntry, type WaitingEntry, waitingEntry } from '../../src/audit/audit-entry.ts'
import type { AuditEvent } from '../../src/audit/audit-event.ts'
import type { AuditStore } from '../../src/audit/audit-store.ts'
import { chained, type ChainKey } from '../../src/audit/chain.ts'

export const KEY: ChainKey = { fingerprint: 'ours', secret: Buffer.alloc(32, 1) }
export const OTHER_KEY: ChainKey = { fingerprint: 'theirs', secret: Buffer.alloc(32, 2) }
/** The key of an attacker, who can read the fingerprint in the database but not the secret. */
export const FORGED_KEY: ChainKey = { ...OTHER_KEY, fingerprint: KEY.fingerprint }
export const NOW = new Date('2026-03-10T12:00:00Z')

export const signIn = (user: string): AuditEvent => ({ action: 'sign-in.accepted', user })
export const pruned = (through: number): AuditEvent => ({
  action: 'audit.pruned',
  details: { through },
})

/** The tables of the audit log in memory. Tests change `entries` as the owner of the database could. */
export class MemoryChain implements Omit<AuditStore, 'list'> {
  entries: AuditEntry[] = []
  inbox: WaitingEntry[] = []
  #reads = 0

  /** Continues the chain as another node does. Without `node`, the event has come through the inbox. */
  add(event: AuditEvent, { key = KEY, node = 'n2' as string | null, now = NOW } = {}): this {
    const last = this.entries.at(-1)
    this.entries.push(...chained([waitingEntry(event, node, now)], { last, key, now }))
    return this
  }

  /** Deletes the entries with these numbers. */
  remove(...numbers: readonly number[]): this {
    this.entries = this.entries.filter(({ number }) => !numbers.includes(number))
    return this
  }

  /** Changes the entry with this number, and keeps its hash. */
  change(number: number, changes: Partial<AuditEntry>): this {
    this.entries = this.entries.map((each) =>
      each.number === number ? { ...each, ...changes } : each,
    )
    return this
  }

  async end(wanted: Parameters<AuditStore['end']>[0]) {
    // An endless loop of promises would block the whole test process.
    if (++this.#reads > 50) throw new Error('the node does not finish')
    const { entries, inbox } = this
    return {
      last: entries.at(-1),
      inbox,
      found: entries.filter(
        ({ id, number }) => wanted.ids.includes(id) || number === wanted.number,
      ),
      pruned: entries.findLast(({ action }) => action === 'audit.pruned'),
    }
  }

  async append(added: readonly AuditEntry[]): Promise<boolean> {
    if (added[0]?.number !== (this.entries.at(-1)?.number ?? 0) + 1) return false
    this.entries.push(...added)
    this.inbox = this.inbox.filter(({ id }) => !added.some((entry) => entry.id === id))
    return true
  }

  async lastBefore(time: Date): Promise<AuditEntry | undefined> {
    return this.entries.findLast(({ storedAt }) => new Date(storedAt) < time)
  }

  async prune(through: number): Promise<void> {
    this.entries = this.entries.filter(({ number }) => number > through)
  }
}
