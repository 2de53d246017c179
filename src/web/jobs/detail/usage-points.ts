import type { UsageSample } from '../../api/job-view.ts'
import { formatElapsed } from '../../../system/formats/format-duration.ts'
import { formatBytes, formatPercent } from '../../../system/formats/format-usage.ts'

export interface UsagePoint {
  /** Milliseconds since the job was started. */
  readonly ms: number
  readonly cpuPercent: number | null
  readonly memoryBytes: number | null
}

/** Converts samples to points, ordered by the time since the job started. */
export function usagePoints(
  samples: readonly UsageSample[],
  startedAt: string,
): readonly UsagePoint[] {
  const start = Date.parse(startedAt)
  return samples
    .map(({ at, cpuPercent, memoryBytes }) => ({
      // The first sample may be slightly older than the start time that the Launcher reports.
      ms: Math.max(0, Date.parse(at) - start),
      cpuPercent,
      memoryBytes,
    }))
    .toSorted((a, b) => a.ms - b.ms)
}

/** Describes the CPU chart in a sentence; null without samples. */
export function cpuWords(points: readonly UsagePoint[], cpus: number | null): string | null {
  const values = points.map(({ cpuPercent }) => cpuPercent).filter((value) => value !== null)
  if (values.length === 0) return null
  const limit = cpus === null ? '' : ` of ${formatPercent(cpus * 100)}`
  return `CPU: ${spanWords(values, formatPercent)}${limit}, over ${lengthWords(points)}.`
}

/** Describes the memory chart in a sentence; null without samples. */
export function memoryWords(
  points: readonly UsagePoint[],
  memoryBytes: number | null,
): string | null {
  const values = points.map((point) => point.memoryBytes).filter((value) => value !== null)
  if (values.length === 0) return null
  const limit = memoryBytes === null ? '' : ` of ${formatBytes(memoryBytes)}`
  return `Memory: ${spanWords(values, formatBytes)}${limit}, over ${lengthWords(points)}.`
}

function spanWords(values: readonly number[], format: (value: number) => string): string {
  const mean = values.reduce((sum, value) => sum + value, 0) / values.length
  const last = values.at(-1) ?? 0
  return `latest ${format(last)}, average ${format(mean)}, peak ${format(Math.max(...values))}`
}

function lengthWords(points: readonly UsagePoint[]): string {
  return formatElapsed(points.at(-1)?.ms ?? 0)
}
