import type { Log } from '../log.ts'
import type { Task } from '../system/task.ts'
import { waitingEntry } from './audit-entry.ts'
import { type AuditStore, prunedThrough } from './audit-store.ts'
import { chained, type ChainKey, isGenuine } from './chain.ts'

const DAY_MS = 86_400_000

interface PruneDeps {
  readonly node: string
  readonly key: ChainKey
  readonly store: Omit<AuditStore, 'list'>
  readonly log: Log
  /** Returns how many days entries are kept; 0 for ever. */
  readonly days: () => number
  readonly now?: () => Date
}

/**
 * Deletes expired entries, a whole day at a time. It first announces that in the chain, so that a
 * check can distinguish retention from a removed beginning. Any node can do it.
 */
export class PruneAudit implements Task {
  readonly name = 'prune-audit'
  readonly period = 3_600_000

  readonly #deps: PruneDeps

  constructor(deps: PruneDeps) {
    this.#deps = deps
  }

  async run(): Promise<void> {
    const { store, key, node, log } = this.#deps
    const [days, now] = [this.#deps.days(), this.#deps.now?.() ?? new Date()]
    if (days === 0) return
    const today = Math.floor(now.getTime() / DAY_MS)
    const expired = await store.lastBefore(new Date((today - days) * DAY_MS))
    if (expired === undefined) return
    const through = expired.number
    // Otherwise, a changed time would make the node delete recent entries in good faith.
    if (!isGenuine(expired, key)) {
      const reason = expired.key === key.fingerprint ? 'it was changed' : 'it has another key'
      return log.warn({ number: through, reason }, 'an expired audit entry is not deleted')
    }
    const { last, pruned } = await store.end({ ids: [], number: undefined })
    if (!(pruned && isGenuine(pruned, key) && prunedThrough(pruned) >= through)) {
      const entry = waitingEntry({ action: 'audit.pruned', details: { through, days } }, node, now)
      const entries = chained([entry], { last, key, now })
      if (!(await store.append(entries))) return this.run()
      for (const audit of entries) log.info({ audit }, 'audit')
    }
    await store.prune(through)
  }
}
