import { readAt } from './read-write.ts'
import { fromBytes, type RecordFormat } from './records.ts'
import type { StoredFile } from './storage.ts'

/** Number of records to read at once. */
const BATCH = 4096

/** Reads a file of sorted records of equal size. */
export class RecordFile<T> {
  readonly #deps

  constructor(deps: { file: StoredFile; format: RecordFormat<T> }) {
    this.#deps = deps
  }

  /** Returns the number of complete records. */
  async count(): Promise<number> {
    const { size } = await this.#deps.file.stat()
    return Math.floor(size / this.#deps.format.size)
  }

  /** Reads up to `count` records, starting at `place`. */
  async read(place: number, count: number): Promise<T[]> {
    const { size } = this.#deps.format
    return fromBytes(this.#deps.format, await readAt(this.#deps.file, place * size, count * size))
  }

  /** Yields all records from `place` in batches. */
  async *from(place: number): AsyncGenerator<readonly T[]> {
    for (let next = place; ;) {
      const records = await this.read(next, BATCH)
      if (records.length === 0) return
      yield records
      next += records.length
    }
  }

  /**
   * Finds the last record for which `holds` is true, by binary search; -1 if there is none. `holds`
   * must be true for all records before that one.
   */
  async findLastIndex(holds: (record: T) => boolean): Promise<number> {
    let last = -1
    for (let none = await this.count(); none - last > 1;) {
      const middle = Math.floor((last + none) / 2)
      const [record] = await this.read(middle, 1)
      if (record !== undefined && holds(record)) last = middle
      else none = middle
    }
    return last
  }
}
