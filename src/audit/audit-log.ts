import type { Log } from '../log.ts'
import type { Task } from '../system/task.ts'
import { type AuditEntry, type WaitingEntry, waitingEntry } from './audit-entry.ts'
import type { Audit, AuditEvent } from './audit-event.ts'
import { type AuditStore, type ChainEnd, prunedThrough } from './audit-store.ts'
import { chained, type ChainKey, isGenuine } from './chain.ts'
import { entryLimits } from './entry-limit.ts'
import type { Spool } from './spool.ts'

/** Maximum size of the entries that wait for the database on one node. */
export const WAITING_BYTES = 20 * 1024 * 1024

interface AuditLogDeps {
  readonly node: string
  readonly key: ChainKey
  readonly store: Pick<AuditStore, 'end' | 'append'>
  readonly spool: Spool
  readonly log: Log
  /** Asks for a run of this task. */
  readonly hint: () => void
  readonly now?: () => Date
  readonly waitingBytes?: number
}

/**
 * Takes the events of a node. As a task, it adds them and the entries of the inbox to the chain.
 * Nodes need no lock for that: only one of them can store the next number, and the others retry.
 */
export class AuditLog implements Audit, Task {
  readonly name = 'store-audit'
  readonly period = 2000

  readonly #deps: Required<AuditLogDeps>
  readonly #limits = entryLimits()
  #isDropping = false

  constructor(deps: AuditLogDeps) {
    this.#deps = { now: () => new Date(), waitingBytes: WAITING_BYTES, ...deps }
  }

  record(event: AuditEvent): void {
    const { spool, log, now, waitingBytes, hint } = this.#deps
    const entry = this.#toEntry(event)
    const limit = this.#limits.get(event.action)
    if (limit?.admits(entry.actor ?? entry.user, now().getTime()) === false) return
    const isFull = spool.bytes >= waitingBytes
    if (isFull && !this.#isDropping) {
      log.error('too many audit entries wait for the database; further ones are only logged')
      spool.add(this.#toEntry({ action: 'audit.overflow' }))
    }
    this.#isDropping = isFull
    if (isFull) return log.info({ audit: entry }, 'audit')
    spool.add(entry)
    hint()
  }

  /** Stores all waiting entries. After `signal` is aborted, it stops with the current batch. */
  async run(signal?: AbortSignal): Promise<void> {
    this.#recordOmitted(this.#deps.now().getTime())
    let isDone = false
    while (!isDone && !signal?.aborted) isDone = await this.#storeBatch()
  }

  /** Stores what a stopping node has left. If the database is away, its next start does that. */
  async stop(): Promise<void> {
    this.#recordOmitted(Infinity)
    let isDone = false
    while (!isDone && this.#deps.spool.bytes > 0) {
      isDone = await this.#storeBatch().catch(() => true)
    }
  }

  #recordOmitted(now: number): void {
    for (const limit of this.#limits.values()) {
      const summary = limit.summary(now)
      if (summary !== undefined) this.record(summary)
    }
  }

  /** Returns true if there was nothing to store. */
  async #storeBatch(): Promise<boolean> {
    const { store, spool, key, now, log } = this.#deps
    const batch = spool.oldest()
    const own = batch?.entries ?? []
    const end = await store.end({ ids: own.map(({ id }) => id), number: spool.lastSeen?.number })
    const cut = this.#findCut(end)
    if (cut !== undefined) {
      log.error(cut.details, 'entries at the end of the audit log are missing in the database')
      spool.add(cut)
    }
    spool.saw(end.last)
    // The database may have stored a batch whose confirmation this node never got.
    const stored = end.found.filter(({ id }) => own.some((entry) => entry.id === id))
    const fresh = own.filter(({ id }) => !stored.some((entry) => entry.id === id))
    const waiting = [...end.inbox, ...fresh].toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at))
    const entries = chained(waiting, { last: end.last, key, now: now() })
    if (entries.length > 0 && !(await store.append(entries))) return false
    for (const audit of [...stored, ...entries]) log.info({ audit }, 'audit')
    spool.saw(entries.at(-1) ?? end.last)
    if (batch !== undefined) spool.removeOldest()
    return batch === undefined && entries.length === 0 && cut === undefined
  }

  /** A chain without its end is still a valid chain, so only a node's memory reveals the cut. */
  #findCut({ found, pruned }: ChainEnd): WaitingEntry | undefined {
    const { spool, key } = this.#deps
    const seen = spool.lastSeen
    const isSeen = ({ hash }: AuditEntry) => hash === seen?.hash
    if (seen === undefined || found.some(isSeen)) return undefined
    if (pruned && isGenuine(pruned, key) && prunedThrough(pruned) >= seen.number) return undefined
    return this.#toEntry({ action: 'audit.cut', details: { ...seen } })
  }

  #toEntry(event: AuditEvent): WaitingEntry {
    return waitingEntry(event, this.#deps.node, this.#deps.now())
  }
}
