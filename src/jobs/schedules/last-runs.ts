export const RUN_OUTCOMES = ['running', 'succeeded', 'failed', 'skipped'] as const

export const FILE_MISSING = 'Its file is missing, so its next run will fail.'

/** How many runs a schedule shows. */
export const LAST_RUNS = 10

/** A job of a schedule, or a time at which it started none. */
export interface ScheduleRun {
  /** ISO 8601. */
  readonly at: string
  readonly job: string | null
  readonly outcome: (typeof RUN_OUTCOMES)[number]
  /** Why it failed or was skipped, without any output. */
  readonly problem: string | null
}

/** Returns the run whose problem is that of the schedule: the newest with a result, but a skipped run hides no failed job. */
export function decidingRun(lastRuns: readonly ScheduleRun[] = []): ScheduleRun | undefined {
  const ended = lastRuns.filter(({ outcome }) => outcome !== 'running')
  const lastJob = ended.find(({ job }) => job !== null)
  return lastJob?.outcome === 'failed' ? lastJob : ended[0]
}

/** Returns how many of the runs with a result have succeeded, such as "7 of 10". */
export function successCount(lastRuns: readonly ScheduleRun[]): string {
  const ended = lastRuns.filter(({ outcome }) => outcome !== 'running')
  return `${ended.filter(({ problem }) => problem === null).length} of ${ended.length}`
}
