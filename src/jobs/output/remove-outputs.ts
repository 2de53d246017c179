import { RETENTION_BATCH, type JobRetention, type KeptDays } from '../job-retention.ts'
import type { JobStore } from '../job-store.ts'
import type { OutputDirectories } from './output-directories.ts'
import type { Log } from '../../log.ts'
import type { Task } from '../../system/task.ts'

const DAY_MS = 24 * 60 * 60_000

interface RemoveOutputsDeps {
  /** The node whose disk contains the output; null for shared storage. */
  readonly node: string | null
  readonly retention: JobRetention
  readonly store: Pick<JobStore, 'update'>
  readonly directories: Pick<OutputDirectories, 'ids' | 'isOlder' | 'remove'>
  readonly days: () => KeptDays
  readonly log: Log
}

/**
 * Deletes the output and rows of jobs after their retention time. Several nodes can do it at once.
 */
export class RemoveOutputs implements Task {
  readonly name = 'remove-outputs'
  readonly period = 60 * 60_000

  readonly #deps: RemoveOutputsDeps

  constructor(deps: RemoveOutputsDeps) {
    this.#deps = deps
  }

  /** Runs once; repeated runs have no further effect. */
  async run(signal: AbortSignal): Promise<void> {
    const outputs = await this.#removeOutputs(signal)
    const rows = await this.#removeRows(signal)
    const unknown = await this.#removeUnknown(signal)
    await this.#deps.retention.removeTexts()
    if (outputs + rows + unknown === 0) return
    this.#deps.log.info({ outputs, rows, unknown }, 'deleted expired jobs and output')
  }

  async #removeOutputs(signal: AbortSignal): Promise<number> {
    let removed = 0
    while (!signal.aborted) {
      const overdue = await this.#deps.retention.overdueOutputs(
        this.#deps.days().output,
        this.#deps.node,
      )
      const before = removed
      for (const { id, version } of overdue) {
        if (!(await this.#removeDirectory(id))) continue
        const row = await this.#deps.store.update(id, version, { outputRemovedAt: new Date() })
        if (row !== undefined) removed++
      }
      if (overdue.length < RETENTION_BATCH || removed === before) break
    }
    return removed
  }

  async #removeRows(signal: AbortSignal): Promise<number> {
    let removed = 0
    while (!signal.aborted) {
      const batch = await this.#deps.retention.removeRows(this.#deps.days().history)
      removed += batch
      if (batch < RETENTION_BATCH) break
    }
    return removed
  }

  /** Keeps output without a row for as long as other output, because a restore or a node may bring the row back. */
  async #removeUnknown(signal: AbortSignal): Promise<number> {
    const keptFor = Math.max(1, this.#deps.days().output) * DAY_MS
    let removed = 0
    for await (const ids of this.#deps.directories.ids()) {
      if (signal.aborted) break
      const known = await this.#deps.retention.existingIds(ids)
      for (const id of ids) {
        if (known.has(id) || !(await this.#deps.directories.isOlder(id, keptFor))) continue
        if (await this.#removeDirectory(id)) removed++
      }
    }
    return removed
  }

  /**
   * Deletes a directory. A failure, for example on an unavailable file system, does not block
   * others.
   */
  async #removeDirectory(id: string): Promise<boolean> {
    try {
      await this.#deps.directories.remove(id)
      return true
    } catch (error) {
      this.#deps.log.warn({ err: error, job: id }, 'cannot delete the output of a job')
      return false
    }
  }
}
