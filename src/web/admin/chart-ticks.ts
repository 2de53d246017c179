import type { ChartShape } from './chart-points.ts'

const MAX_STEPS = 4
const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS

/** Returns round values from 0 to at least `most`. No step is smaller than the format of its unit can show. */
export function valueTicks(most: number, unit: ChartShape['unit']): readonly number[] {
  let step = { count: 1, processors: 0.5, bytes: 2 ** 20 }[unit]
  // Bytes double, and other steps are 1, 2, 5, 10, 20 and so on.
  while (step * MAX_STEPS < most) step *= unit !== 'bytes' && String(step).startsWith('2') ? 2.5 : 2
  const steps = Math.ceil(Math.max(most, 1) / step)
  return Array.from({ length: steps + 1 }, (_, index) => index * step)
}

/** Returns a few round times between `from` and `to`, in ms: quarters of an hour, hours or midnights of the browser. */
export function timeTicks(from: number, to: number): readonly number[] {
  const span = to - from
  const minutes = span <= HOUR_MS ? 15 : span <= DAY_MS ? 360 : span <= 7 * DAY_MS ? 2880 : 10_080
  const start = new Date(from)
  const ticks = new Set<number>()
  for (let passed = 0; ; passed += minutes) {
    const ms = new Date(start.getFullYear(), start.getMonth(), start.getDate(), 0, passed).getTime()
    if (ms > to) return [...ticks]
    if (ms >= from) ticks.add(ms)
  }
}
