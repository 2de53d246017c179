import type { SampleJson, SeriesJson } from '../../api/admin/dashboard-json.ts'

const MINUTE_MS = 60_000
const HOUR_MS = 60 * MINUTE_MS
const DAY_MS = 24 * HOUR_MS

/** The time spans of charts, with their steps in seconds. */
export const SPANS = {
  hour: { ms: HOUR_MS, step: 60, words: 'the last hour' },
  day: { ms: DAY_MS, step: 600, words: 'the last day' },
  week: { ms: 7 * DAY_MS, step: 3600, words: 'the last week' },
  month: { ms: 30 * DAY_MS, step: 4 * 3600, words: 'the last 30 days' },
} as const

export type SpanName = keyof typeof SPANS

/** A line of a chart: its label, and its value in a sample. */
export interface Line {
  readonly label: string
  readonly color: string
  readonly of: (sample: SampleJson) => number
}

/** A chart: values by time, in one unit. */
export interface ChartShape {
  readonly title: string
  readonly lines: readonly Line[]
  readonly format: (value: number) => string
  /** Decides on the steps of its axis. */
  readonly unit: 'count' | 'processors' | 'bytes'
}

/** The values of all lines at one time; null means unknown. */
interface ChartPoint {
  readonly ms: number
  readonly values: readonly (number | null)[]
}

/** Builds the points of a chart. Empty points mark gaps, so that no line is drawn across them. */
export function chartPoints(series: SeriesJson, lines: readonly Line[]): readonly ChartPoint[] {
  const points: ChartPoint[] = []
  const stepMs = series.step * 1000
  for (const sample of series.items) {
    const ms = Date.parse(sample.at)
    const last = points.at(-1)?.ms
    if (last !== undefined && ms - last > stepMs * 1.5) {
      points.push({ ms: last + stepMs, values: lines.map(() => null) })
    }
    points.push({ ms, values: lines.map((line) => line.of(sample)) })
  }
  return points
}

/** Describes a chart: the latest value, the peak with its time, and the average of each line. */
export function chartWords(
  points: readonly ChartPoint[],
  { lines, format }: Pick<ChartShape, 'lines' | 'format'>,
  moment: (ms: number) => string,
): string {
  return lines
    .map(({ label }, index) => {
      const known = points.flatMap(({ ms, values }) => {
        const value = values[index]
        return value === undefined || value === null ? [] : [{ ms, value }]
      })
      const last = known.at(-1)
      if (last === undefined) return `${label}: no data.`
      const most = known.reduce((a, b) => (b.value > a.value ? b : a))
      if (most.value === 0) return `${label}: none.`
      const mean = known.reduce((sum, { value }) => sum + value, 0) / known.length
      return `${label}: ${format(last.value)} now, peak ${format(most.value)} (${moment(most.ms)}), average ${format(mean)}.`
    })
    .join(' ')
}

/** The highest value of a stacked chart. */
export function highest(points: readonly ChartPoint[]): number {
  const sums = points.map(({ values }) =>
    values.reduce<number>((sum, each) => sum + (each ?? 0), 0),
  )
  return Math.max(0, ...sums)
}

/** Returns the lines to draw, with their indexes: all that are ever above 0, or else the first one. */
export function drawnLines(
  points: readonly ChartPoint[],
  lines: readonly Line[],
): readonly (Line & { readonly index: number })[] {
  const placed = lines.map((line, index) => ({ ...line, index }))
  const drawn = placed.filter(({ index }) => points.some(({ values }) => (values[index] ?? 0) > 0))
  return drawn.length > 0 ? drawn : placed.slice(0, 1)
}
