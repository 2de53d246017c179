export const RUN_OUTCOMES = ['running', 'succeeded', 'failed', 'skipped'] as const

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

/** Returns the newest run that has a result. The schedule is failing if that run has a problem. */
export function decidingRun(lastRuns: readonly ScheduleRun[] = []): ScheduleRun | undefined {
  return lastRuns.find(({ outcome }) => outcome !== 'running')
}

/** Returns how many of the runs with a result have succeeded, such as "7 of 10". */
export function successCount(lastRuns: readonly ScheduleRun[]): string {
  const ended = lastRuns.filter(({ outcome }) => outcome !== 'running')
  return `${ended.filter(({ problem }) => problem === null).length} of ${ended.length}`
}
