import { isFinalJob } from '../../jobs/workbench-job.ts'
import type { JobView } from '../api/job-view.ts'
import { clusterWords, type OutlookView, waitWords } from '../resources/outlook-words.ts'

/** True if a stop was requested and the job has not ended yet. */
export function isStopping({ state, desired }: Pick<JobView, 'state' | 'desired'>): boolean {
  return !isFinalJob(state) && state !== 'Lost' && desired !== 'running'
}

/**
 * Explains the state of a job in a sentence; null if the state needs no explanation. `now` is the
 * server's time in ms.
 */
export function describeJobState(
  job: Pick<JobView, 'state' | 'desired' | 'reason' | 'reachable' | 'node'> & OutlookView,
  now: number,
): string | null {
  if (!isFinalJob(job.state) && !job.reachable && job.state !== 'Lost') {
    return `Server ${job.node} does not respond, so this may be out of date.`
  }
  const waits = isStopping(job) ? null : waitWords(job, now)
  if (waits !== null) return waits
  if (job.reason !== null) return job.reason
  switch (job.state) {
    case 'Pending':
      return isStopping(job) ? null : 'Waiting to start.'
    case 'Suspended':
      return 'The Launcher cluster has paused the job and will resume it.'
    case 'Lost':
      return `Server ${job.node} cannot be reached. The state is updated when the server is back.`
    default:
      return null
  }
}

/** Returns the path of the file or the name of the command that a job runs. */
export function whatOf({ script, command }: Pick<JobView, 'script' | 'command'>): string {
  return script ?? command ?? ''
}

/** Returns the Launcher cluster of a job, if it is not the default one, with its host or else its node. */
export function describeLocation(
  job: Pick<JobView, 'cluster' | 'clusterJobId' | 'host' | 'node'>,
): string {
  return [clusterWords(job), job.host ?? job.node].filter((part) => part !== null).join(' · ')
}

/** Returns how long a job has run, in ms; null if it never ran. `now` is the server's time in ms. */
export function ranMs(
  { startedAt, endedAt }: Pick<JobView, 'startedAt' | 'endedAt'>,
  now: number,
): number | null {
  if (startedAt === null) return null
  return Math.max(0, (endedAt === null ? now : Date.parse(endedAt)) - Date.parse(startedAt))
}
