import { Tally } from '../system/tally.ts'
import type { RunningJobs } from './running-jobs.ts'
import { isFinalJob, JOB_STATES } from './workbench-job.ts'

/**
 * Counts the Workbench jobs of the node `node` that have ended since the process started, by final
 * state.
 */
export class JobCounts {
  readonly ended = new Tally(JOB_STATES.filter(isFinalJob))

  constructor({ node, unfinished }: { node: string; unfinished: Pick<RunningJobs, 'on'> }) {
    unfinished.on('changed', (job) => {
      if (job.node === node && isFinalJob(job.state)) this.ended.add(job.state)
    })
  }
}
