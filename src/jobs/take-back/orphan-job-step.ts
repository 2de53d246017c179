import { isFinalStatus, type Run, NOT_STARTED_CODE } from '../../launcher/service/job.ts'
import { isFinalJob, type WorkbenchJob } from '../workbench-job.ts'

/**
 * Decides what happens to a Launcher job, given the row of its Workbench job. Read the row after the Launcher job. A job
 * stops only if its row has ended. `keptSince` is the time in ms before which rows of ended jobs are deleted.
 */
export function orphanJobStep(
  job: Pick<Run, 'status' | 'lastUpdateTime' | 'statusCode'> & {
    readonly epoch?: number | undefined
  },
  row: Pick<WorkbenchJob, 'state' | 'submittedAt' | 'epoch'> | undefined,
  keptSince: number,
): 'nothing' | 'take-back' | 'stop' {
  // The job may have moved, and then its row belongs to the run on another node.
  if (job.statusCode === NOT_STARTED_CODE) return 'nothing'
  const hasEnded = isFinalStatus(job.status)
  if (row === undefined) {
    return hasEnded && Date.parse(job.lastUpdateTime) < keptSince ? 'nothing' : 'take-back'
  }
  if (isFinalJob(row.state)) return hasEnded ? 'nothing' : 'stop'
  // The row has lost the move to this node, and its former node would move it again.
  if (row.state === 'Pending' && row.epoch < (job.epoch ?? 0)) return 'take-back'
  // A node marks a row before it submits the job. So the row has lost this mark, and the job could run again.
  return row.submittedAt === null ? 'take-back' : 'nothing'
}
