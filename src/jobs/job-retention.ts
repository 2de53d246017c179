import type { Config } from '../config.ts'

export interface OverdueOutput {
  readonly id: string
  readonly version: number
}

/**
 * Finds jobs and output that have exceeded their retention time. Every method throws
 * DATABASE_UNAVAILABLE.
 */
export interface JobRetention {
  /**
   * Returns a batch of jobs that ended more than `days` days ago and still have output, on one node
   * or, with null, on all.
   */
  overdueOutputs(days: number, node: string | null): Promise<readonly OverdueOutput[]>
  /**
   * Deletes the rows of a batch of jobs that ended more than `days` days ago. Returns their number.
   */
  removeRows(days: number): Promise<number>
  /** Deletes the submitted texts that no job names. */
  removeTexts(): Promise<void>
  /** Returns the size of the stored outputs of a user's ended jobs, without the jobs in `except`. */
  storedBytes(user: string, except: readonly string[]): Promise<number>
  /** Returns which of these jobs exist. */
  existingIds(ids: readonly string[]): Promise<ReadonlySet<string>>
}

export const RETENTION_BATCH = 200

/** Retention times of jobs and their output, in days. */
export interface KeptDays {
  readonly output: number
  readonly history: number
}

/** Returns the configured retention times. */
export function keptDays(config: Pick<Config, 'jobs'>): KeptDays {
  return { output: config.jobs.output_days, history: config.jobs.history_days }
}
