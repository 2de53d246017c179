import { median, spread } from './statistics.ts'

/** One measurement of one contender. Optional values are missing if they do not apply. */
export interface Sample {
  /** Requests, messages or transfers per second. */
  readonly perSecond: number
  readonly mebibytesPerSecond?: number
  readonly p50Ms?: number
  readonly p99Ms?: number
  /** CPU time of all processes of the contender per request, message or transfer. */
  readonly cpuMicroseconds?: number
  /** The part of `cpuMicroseconds` that session agents used. */
  readonly agentMicroseconds?: number
}

/** All measurements of one contender in one benchmark, one per round. */
export interface Series {
  readonly contender: string
  readonly samples: readonly Sample[]
}

/** The result of a benchmark: series to compare, and separate figures. */
export interface Result {
  readonly benchmark: string
  /** A short description of the benchmark. */
  readonly title: string
  /** The counted unit: `requests`, `messages` or `transfers`. */
  readonly unit: string
  readonly series: readonly Series[]
  readonly figures: readonly Figure[]
  readonly grids?: readonly Grid[]
  /** For a benchmark without series: the time of each round, divided by that of the earlier commit. */
  readonly timesOverEarlier?: readonly number[]
  /** For a benchmark whose targets stand beside its methods. */
  readonly verdicts?: readonly Verdict[]
}

/** A target for a figure, and whether it was met. Both are undefined if the run has left the figure out. */
export interface Verdict {
  readonly target: string
  readonly value: number | undefined
  readonly unit: string
  readonly holds: boolean | undefined
}

/** Figures of several contenders that are not rates, one row per contender. Missing figures are `undefined`. */
export interface Grid {
  readonly title: string
  readonly columns: readonly string[]
  readonly rows: readonly {
    readonly name: string
    readonly cells: readonly (Cell | undefined)[]
  }[]
}

/** A figure in a grid: one number, or the median and maximum of several. */
export type Cell = number | { readonly p50: number; readonly max: number }

/** A single figure that is not part of a series. */
export interface Figure {
  readonly name: string
  readonly value: number
  readonly unit: string
}

/** Returns the median of a metric over all rounds, or undefined if the metric was not measured. */
export function middle(series: Series, metric: keyof Sample): number | undefined {
  const values = valuesOf(series, metric)
  return values.length === 0 ? undefined : median(values)
}

/** Returns the spread of the throughput over all rounds. See `spread`. */
export function throughputSpread(series: Series): number {
  return spread(valuesOf(series, 'perSecond'))
}

/**
 * Returns the ratio of a metric of `one` to that of `other`, as the median of the ratios per round. A slow moment of
 * the machine affects both contenders of a round. Returns undefined if the metric was not measured for both.
 */
export function ratio(one: Series, other: Series, metric: keyof Sample): number | undefined {
  const ratios = roundRatios(one, other, metric)
  return ratios.length === 0 ? undefined : median(ratios)
}

/** Returns the ratio of a metric in each round that has measured it for both. */
export function roundRatios(one: Series, other: Series, metric: keyof Sample): readonly number[] {
  return one.samples.flatMap((sample, round) => {
    const [mine, theirs] = [sample[metric], other.samples[round]?.[metric]]
    return mine === undefined || theirs === undefined || theirs === 0 ? [] : [mine / theirs]
  })
}

/** Returns the series of a contender, or undefined if the contender was not measured. */
export function seriesOf(result: Result, contender: string): Series | undefined {
  return result.series.find((series) => series.contender === contender)
}

function valuesOf({ samples }: Series, metric: keyof Sample): readonly number[] {
  return samples.flatMap((sample) => sample[metric] ?? [])
}
