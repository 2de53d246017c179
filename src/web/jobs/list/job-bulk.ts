import { isFinalJob } from '../../../jobs/workbench-job.ts'
import type { JobView } from '../../api/job-view.ts'
import type { BulkWords } from '../../list/bulk.ts'

export const JOB_ACTIONS = ['stop', 'force', 'again'] as const

export type JobAction = (typeof JOB_ACTIONS)[number]

const COMPUTING_PERCENT = 5

export const JOB_WORDS: Readonly<Record<JobAction, BulkWords>> = {
  stop: {
    button: 'Stop',
    doing: 'Stopping',
    done: 'stopping',
    outcome: 'Each job gets time to end. Output so far is kept. This cannot be undone.',
    isDangerous: true,
    isRed: false,
  },
  force: {
    button: 'Force stop',
    doing: 'Stopping',
    done: 'stopping',
    outcome: 'The jobs end now, without a chance to clean up. This cannot be undone.',
    isDangerous: true,
    isRed: true,
  },
  again: {
    button: 'Run again',
    doing: 'Running again',
    done: 'submitted again',
    outcome: 'Submits each job again as a new job, with the same arguments and environment.',
    isDangerous: false,
    isRed: false,
  },
}

/** True if the action applies to a job in this state; users can run only their own jobs again. */
export function isMeant(
  action: JobAction,
  { state, desired, user }: Pick<JobView, 'state' | 'desired' | 'user'>,
  me: string | undefined,
): boolean {
  switch (action) {
    case 'stop':
      return !isFinalJob(state) && desired === 'running'
    case 'force':
      return !isFinalJob(state) && desired !== 'killed'
    case 'again':
      return isFinalJob(state) && user === me
  }
}

/** Returns the percentage of a processor that a job uses now; null if it is not computing. */
export function computes({ state, cpuPercent }: JobView): number | null {
  return !isFinalJob(state) && cpuPercent !== null && cpuPercent >= COMPUTING_PERCENT
    ? cpuPercent
    : null
}
