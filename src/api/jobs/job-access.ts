import type { OutputFiles } from '../../jobs/output/output-files.ts'
import type { WorkbenchJob } from '../../jobs/workbench-job.ts'
import type { JobHolderDeps } from '../middleware.ts'

export interface JobOutputAccess extends Pick<JobHolderDeps, 'jobFor'> {
  /** Returns the files of a job on this node. */
  readonly jobFiles: (id: string) => OutputFiles
  /** True if the complete output of the job is stored; false while that is unknown. */
  readonly isJobComplete: (id: string) => Promise<boolean>
  /** Aborted when the node stops. */
  /** True if the job has moved to another node, which has its output. */
  readonly hasJobLeft?: (id: string) => Promise<boolean>
  readonly stopping: AbortSignal
}

/** Errors of every operation on job output. */
export const OUTPUT_ERRORS = [
  'JOB_NOT_FOUND',
  'OUTPUT_REMOVED',
  'SESSION_MOVED',
  'NODE_UNREACHABLE',
] as const

/** The job that a page or a downloaded file names. */
export type NamedJob = Pick<WorkbenchJob, 'id' | 'name'>
