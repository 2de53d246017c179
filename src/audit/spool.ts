import { appendFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { systemCode } from '../errors.ts'
import type { Log } from '../log.ts'
import { tryOr } from '../system/fallbacks.ts'
import { type Anchor, type WaitingEntry, waitingSchema } from './audit-entry.ts'

const BATCH_ENTRIES = 500
const ANCHOR_FILE = 'last-seen.json'
const anchorSchema = z.object({ number: z.int(), hash: z.string() })

/** Entries that are stored together, and their file. */
export interface Batch {
  readonly file: string
  readonly entries: WaitingEntry[]
  bytes: number
}

/**
 * What a node keeps of the audit log on its own disk: the entries that are not in the database yet,
 * and the last entry that it has seen there. If the disk fails, both stay in memory.
 */
export class Spool {
  readonly #deps: { readonly directory: string; readonly log: Log }
  readonly #batches: Batch[] = []
  /** The batch that takes new entries. */
  #open: Batch | undefined
  #lastSeen: Anchor | undefined

  constructor(deps: { readonly directory: string; readonly log: Log }) {
    this.#deps = deps
  }

  /** The size of the waiting entries. */
  get bytes(): number {
    return this.#batches.reduce((sum, { bytes }) => sum + bytes, 0)
  }

  /** The last entry that this node has seen in the chain. */
  get lastSeen(): Anchor | undefined {
    return this.#lastSeen
  }

  /** Reads what the previous process has left. */
  load(): void {
    this.#onDisk((directory) => {
      const read = (file: string) => readFileSync(join(directory, file), 'utf8')
      for (const file of readdirSync(directory).toSorted()) {
        if (file === ANCHOR_FILE) [this.#lastSeen] = parsed(read(file), anchorSchema)
        if (!file.endsWith('.jsonl')) continue
        const text = read(file)
        const entries = text.split('\n').flatMap((line) => parsed(line, waitingSchema))
        this.#batches.push({ file, entries, bytes: Buffer.byteLength(text) })
      }
    })
  }

  /** Adds an entry. The write is synchronous, so that a kill right afterwards loses nothing. */
  add(entry: WaitingEntry): void {
    if (this.#open === undefined || this.#open.entries.length >= BATCH_ENTRIES) {
      this.#open = { file: `${Date.parse(entry.at)}-${entry.id}.jsonl`, entries: [], bytes: 0 }
      this.#batches.push(this.#open)
    }
    const batch = this.#open
    // The line end comes first, so that a line that a full disk has cut spoils no other.
    const line = `\n${JSON.stringify(entry)}`
    batch.entries.push(entry)
    batch.bytes += Buffer.byteLength(line)
    this.#onDisk((directory) => appendFileSync(join(directory, batch.file), line, { mode: 0o600 }))
  }

  /** Returns the oldest batch, which takes no more entries from now on. */
  oldest(): Batch | undefined {
    const [batch] = this.#batches
    if (batch === this.#open) this.#open = undefined
    return batch
  }

  /** Removes the oldest batch, after the database has stored it. */
  removeOldest(): void {
    const batch = this.#batches.shift()
    if (batch) this.#onDisk((directory) => rmSync(join(directory, batch.file), { force: true }))
  }

  /** Remembers the end of the chain. */
  saw(last: Anchor | undefined): void {
    if (last?.hash === this.#lastSeen?.hash) return
    this.#lastSeen = last && { number: last.number, hash: last.hash }
    // Overwrites in place with a fixed length, so that a kill never leaves an empty file.
    const text = JSON.stringify(this.#lastSeen ?? null).padEnd(128)
    this.#onDisk((directory) => {
      const file = join(directory, ANCHOR_FILE)
      try {
        writeFileSync(file, text, { flag: 'r+' })
      } catch (error) {
        if (systemCode(error) !== 'ENOENT') throw error
        writeFileSync(file, text, { mode: 0o600 })
      }
    })
  }

  #onDisk(use: (directory: string) => void): void {
    const { directory, log } = this.#deps
    try {
      use(directory)
    } catch (error) {
      log.warn(
        { reason: systemCode(error), directory },
        'cannot use the folder for the audit log, so a restart loses entries that wait for the database',
      )
    }
  }
}

/** Returns no value for text that a crash has cut. */
function parsed<T>(text: string, schema: z.ZodType<T>): readonly T[] {
  return tryOr(() => [schema.parse(JSON.parse(text))], [])
}
