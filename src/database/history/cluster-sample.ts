/** The values of a sample, each an average over its interval. */
export const SAMPLE_FIGURES = [
  'sessionsStarting',
  'sessionsActive',
  'sessionsIdle',
  'sessionsLost',
  'sessionsStopping',
  'jobsPending',
  'jobsRunning',
  'jobsSuspended',
  'jobsLost',
  'users',
  'nodes',
  'sessionCpuPercent',
  'sessionMemoryBytes',
  'jobCpuPercent',
  'jobMemoryBytes',
] as const

export type SampleFigure = (typeof SAMPLE_FIGURES)[number]

/** Averages of the cluster for an interval that began at `at`. */
export type ClusterSample = { readonly at: Date } & Readonly<Record<SampleFigure, number>>

/**
 * A rule for merging old samples: after `afterDays`, samples of `seconds` become samples of `into`
 * seconds.
 */
export interface Thinning {
  readonly seconds: number
  readonly into: number
  readonly afterDays: number
}

/** The interval of a new sample, in seconds. */
export const SAMPLE_SECONDS = 60

/** One minute for two days, then 15 minutes for two weeks, then one hour. */
export const THINNINGS: readonly Thinning[] = [
  { seconds: SAMPLE_SECONDS, into: 900, afterDays: 2 },
  { seconds: 900, into: 3600, afterDays: 14 },
]

/**
 * Stores samples of the cluster. Every method throws DATABASE_UNAVAILABLE if the database does not
 * respond.
 */
export interface SampleStore {
  /**
   * Writes the sample of the current interval, by the database's clock, unless another node has
   * done so. Returns true if this call wrote it.
   */
  take(seconds: number): Promise<boolean>
  /** Merges old samples. */
  thin(thinning: Thinning): Promise<void>
  /**
   * Returns averages over intervals of `step` seconds, oldest first. Intervals without samples are
   * omitted.
   */
  between(from: Date, to: Date, step: number): Promise<readonly ClusterSample[]>
  /** Deletes samples that are older than `days` days. */
  prune(days: number): Promise<void>
}
