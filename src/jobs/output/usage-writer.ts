import { constants } from 'node:fs'
import { ignoring } from '../../errors.ts'
import type { OutputFiles } from './output-files.ts'
import { writeAt } from './read-write.ts'
import { fromBytes, toBytes, USAGE_RECORD, type UsageRecord } from './records.ts'
import { onStorage, openStored } from './storage.ts'
import {
  halve,
  isDue,
  MAX_SAMPLES,
  toSample,
  withNext,
  type Measured,
  type Measurement,
} from './usage-samples.ts'

type UsageFiles = Pick<OutputFiles, 'directory' | 'usage'>

/** Total resource use of a job; null if never measured. */
export interface UsageTotals {
  readonly cpuSeconds: number | null
  readonly peakMemoryBytes: number | null
}

/**
 * Writes samples of a job's resource use. The interval grows with the age of the job, so that the
 * file stays small.
 */
export class UsageWriter {
  readonly #files: UsageFiles
  #kept: readonly UsageRecord[]
  #measured: Measured | undefined

  private constructor(files: UsageFiles, kept: readonly UsageRecord[]) {
    this.#files = files
    this.#kept = kept
  }

  /** Continues at the end of the file. Throws the errors of node:fs. */
  static async open(files: UsageFiles): Promise<UsageWriter> {
    return new UsageWriter(files, await readUsage(files))
  }

  get totals(): UsageTotals {
    const { newest, memoryBytes = 0 } = this.#measured ?? {}
    if (newest === undefined && this.#kept.length === 0) {
      return { cpuSeconds: null, peakMemoryBytes: null }
    }
    const seconds = this.#kept.map(({ cpuSeconds }) => cpuSeconds)
    return {
      cpuSeconds: Math.max(newest?.cpuSeconds ?? 0, ...seconds),
      peakMemoryBytes: Math.max(memoryBytes, ...this.#kept.map((sample) => sample.memoryBytes)),
    }
  }

  /** Processes a measurement, and writes a sample if one is due. Throws the errors of node:fs. */
  async take(measurement: Measurement): Promise<void> {
    // A process remembers its peak, so a new one must be from the time since the last measurement.
    const { peakBytes = 0, residentBytes } = measurement
    const isNewPeak = peakBytes > Math.max(residentBytes, this.totals.peakMemoryBytes ?? 0)
    const counted = isNewPeak ? { ...measurement, residentBytes: peakBytes } : measurement
    this.#measured = withNext(this.#measured, counted)
    if (isDue(this.#kept, measurement.at)) await this.flush()
  }

  /** Writes a sample of the measurements since the last one. Throws the errors of node:fs. */
  async flush(): Promise<void> {
    if (this.#measured === undefined) return
    const all = [...this.#kept, toSample(this.#measured, this.#kept.at(-1))]
    if (all.length <= MAX_SAMPLES) {
      await this.#append(all.slice(-1))
      this.#kept = all
    } else {
      const fewer = halve(all)
      await this.#replace(fewer)
      this.#kept = fewer
    }
    this.#measured = undefined
  }

  // Write at a fixed position, so that a partial record from a crash is overwritten.
  async #append(records: readonly UsageRecord[]): Promise<void> {
    await onStorage((fs) => fs.mkdir(this.#files.directory, { recursive: true, mode: 0o700 }))
    await writeRecords(this.#files.usage, records, this.#kept.length)
  }

  // Replace the file by renaming, so that readers always see a complete version, even after a
  // crash.
  async #replace(records: readonly UsageRecord[]): Promise<void> {
    const fresh = `${this.#files.usage}.new`
    await onStorage((fs) => fs.rm(fresh, { force: true }))
    await writeRecords(fresh, records, 0)
    await onStorage((fs) => fs.rename(fresh, this.#files.usage))
  }
}

/** Writes records after the first `kept` ones of a file. */
async function writeRecords(
  path: string,
  records: readonly UsageRecord[],
  kept: number,
): Promise<void> {
  const file = await openStored(path, constants.O_RDWR | constants.O_CREAT)
  try {
    await writeAt(file, kept * USAGE_RECORD.size, toBytes(USAGE_RECORD, records))
  } finally {
    await file.close()
  }
}

/** Reads the samples of a job; empty if there are none. Throws the errors of node:fs. */
export async function readUsage({ usage }: Pick<OutputFiles, 'usage'>): Promise<UsageRecord[]> {
  const bytes = await onStorage((fs) => fs.readFile(usage)).catch(ignoring('ENOENT'))
  return bytes === undefined ? [] : fromBytes(USAGE_RECORD, bytes)
}
