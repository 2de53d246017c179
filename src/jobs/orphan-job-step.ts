import { isFinalStatus, type Job } from '../launcher/service/job.ts'
import { isFinalJob, type WorkbenchJob } from './workbench-job.ts'

/**
 * Decides what happens to a Launcher job, given the row of its Workbench job. Read the row after the Launcher job. A job
 * stops only if its row has ended. `keptSince` is the time in ms before which rows of ended jobs are deleted.
 */
export function orphanJobStep(
  job: Pick<Job, 'status' | 'lastUpdateTime'>,
  row: Pick<WorkbenchJob, 'state' | 'submittedAt'> | undefined,
  keptSince: number,
): 'nothing' | 'take-back' | 'stop' {
  const hasEnded = isFinalStatus(job.status)
  if (row === undefined) {
    return hasEnded && Date.parse(job.lastUpdateTime) < keptSince ? 'nothing' : 'take-back'
  }
  if (isFinalJob(row.state)) return hasEnded ? 'nothing' : 'stop'
  // A node marks a row before it submits the job. So the row has lost this mark, and the job could run again.
  return row.submittedAt === null ? 'take-back' : 'nothing'
}
