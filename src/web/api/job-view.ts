import type { JobJson } from '../../api/jobs/job-json.ts'

/** A Workbench job as the API shows it; times are ISO 8601, of the server's clock. */
export type JobView = JobJson

export interface UsageSample {
  readonly at: string
  /** Percent of one processor. */
  readonly cpuPercent: number | null
  readonly memoryBytes: number | null
}
