interface Axis {
  readonly top: number
  readonly ticks: readonly number[]
}

const TIME_STEPS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 14_400, 43_200]
const DAY_S = 86_400
const MAX_TICKS = 5

/**
 * Builds the axis for values up to `most`, with round numbers of `base` 10 or 2. It includes the limit, unless the limit is
 * more than three times as high and would flatten the chart.
 */
export function valueAxis(most: number, limit: number | null, base: 2 | 10): Axis {
  if (limit !== null && most > limit / 3) {
    return { top: Math.max(most, limit) * 1.15, ticks: [0, limit / 2, limit] }
  }
  if (most <= 0) return { top: 1, ticks: [0] }
  const unit = base ** Math.floor(Math.log(most) / Math.log(base))
  const part = base === 2 ? unit / 2 : unit
  const top = Math.ceil(most / part) * part
  return { top, ticks: [0, top / 2, top] }
}

/** Builds the axis for a duration in ms, with a few round labels. */
export function timeAxis(ms: number): Axis {
  const seconds = ms / 1000
  const known = TIME_STEPS.find((step) => seconds / step < MAX_TICKS)
  const step = known ?? Math.ceil(seconds / MAX_TICKS / DAY_S) * DAY_S
  const count = Math.floor(seconds / step) + 1
  return { top: ms, ticks: Array.from({ length: count }, (_, n) => n * step * 1000) }
}
