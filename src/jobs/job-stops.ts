import { stoppedBy, type Stopper, stoppedWhileLost } from '../sessions/lost-sentences.ts'
import type { JobChanges } from './job-store.ts'
import { isFinalJob, type WorkbenchJob } from './workbench-job.ts'

/** Returns the changes that stop a job; undefined if it is already stopping or has ended. */
export function stopChanges(
  job: WorkbenchJob,
  force: boolean,
  by: Stopper,
): JobChanges | undefined {
  const { state, desired, submittedAt, isStoppedByLimit } = job
  if (isFinalJob(state)) return undefined
  const wanted = force || desired === 'killed' ? 'killed' : 'stopped'
  const endedAt = new Date()
  const stop = {
    desired: wanted,
    ...(by === 'owner' && desired === 'running' && { isStoppedByOwner: true as const }),
    // A job that a person has stopped gets no retry.
    ...(isStoppedByLimit && { isStoppedByLimit: false }),
  } as const
  if (state === 'Lost') {
    return { ...stop, state: 'Killed', reason: stoppedWhileLost(by), endedAt }
  }
  const reason = stoppedBy(by, 'Stopped')
  if (submittedAt === null) return { ...stop, state: 'Canceled', reason, endedAt }
  if (wanted !== desired) return { ...stop, reason }
  return isStoppedByLimit ? stop : undefined
}

/** Returns the changes that stop any job that waits for its node. */
export function cancelChanges(force: boolean, by: Stopper): JobChanges {
  return {
    desired: force ? 'killed' : 'stopped',
    ...(by === 'owner' && { isStoppedByOwner: true }),
    state: 'Canceled',
    reason: stoppedBy(by, 'Stopped'),
    endedAt: new Date(),
  }
}
