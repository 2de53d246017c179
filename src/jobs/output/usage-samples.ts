import type { JobUsage } from '../../launcher/service/job.ts'
import type { UsageRecord } from './records.ts'

/** Maximum number of samples per job. */
export const MAX_SAMPLES = 1000

/** A measurement with its time in ms since 1970. */
export type Measurement = Pick<
  JobUsage,
  'cpuPercent' | 'cpuSeconds' | 'residentBytes' | 'peakBytes'
> & {
  readonly at: number
}

/**
 * True if enough time has passed since the last sample. The interval grows so that the samples
 * cover the whole life of the job.
 */
export function isDue(kept: readonly UsageRecord[], at: number): boolean {
  const [first] = kept
  const last = kept.at(-1)
  if (first === undefined || last === undefined) return true
  return at - last.at >= (at - first.at) / MAX_SAMPLES
}

/**
 * Summary of the measurements since the last sample: the newest one, their number and the peak
 * memory.
 */
export interface Measured {
  readonly newest: Measurement
  readonly count: number
  readonly memoryBytes: number
}

export function withNext(before: Measured | undefined, newest: Measurement): Measured {
  return {
    newest,
    count: (before?.count ?? 0) + 1,
    memoryBytes: Math.max(before?.memoryBytes ?? 0, newest.residentBytes),
  }
}

export function toSample(
  { newest, count, memoryBytes }: Measured,
  before: UsageRecord | undefined,
): UsageRecord {
  const { at, cpuSeconds } = newest
  const elapsed = before === undefined ? 0 : (at - before.at) / 1000
  const used = cpuSeconds - (before?.cpuSeconds ?? 0)
  // The remaining processes may have used less in total than the processes at the previous sample.
  const isMean = count > 1 && elapsed > 0 && used >= 0
  const cpuPercent = isMean ? (100 * used) / elapsed : newest.cpuPercent
  return { at, cpuPercent, memoryBytes, cpuSeconds }
}

/** Merges pairs of samples: average processor use, peak memory. */
export function halve(samples: readonly UsageRecord[]): UsageRecord[] {
  const halved: UsageRecord[] = []
  for (let place = 0; place < samples.length; place += 2) {
    const [one, two] = [samples[place], samples[place + 1]]
    if (one === undefined) break
    halved.push(two === undefined ? one : joined(one, two))
  }
  return halved
}

/** Reduces the samples to at most `most`. */
export function thinned(samples: readonly UsageRecord[], most: number): readonly UsageRecord[] {
  let thin = samples
  while (thin.length > most) thin = halve(thin)
  return thin
}

function joined(one: UsageRecord, two: UsageRecord): UsageRecord {
  return {
    at: two.at,
    cpuPercent: (one.cpuPercent + two.cpuPercent) / 2,
    memoryBytes: Math.max(one.memoryBytes, two.memoryBytes),
    cpuSeconds: Math.max(one.cpuSeconds, two.cpuSeconds),
  }
}
