import { jobOutcome } from '../../jobs/job-outcome.ts'
import { isFinalJob } from '../../jobs/workbench-job.ts'
import type { JobView } from '../api/job-view.ts'
import { formatElapsed } from '../../system/formats/format-duration.ts'
import { ranMs } from '../jobs/job-words.ts'
import type { News } from './browser-notifications.ts'

export interface JobNews extends News {
  /** False for a failure. */
  readonly isGood: boolean
}

// An unknown job is worth a notification if it ended within this time.
const FRESH_MS = 60_000

/**
 * Compares two versions of a job and returns the notification to show: the job ended, was lost or came back. Null if there is
 * none. `time` is the server's time in ms.
 */
export function detectJobNews(
  before: JobView | undefined,
  now: JobView,
  time: number,
): JobNews | null {
  if (before === undefined) {
    const isFresh = now.endedAt !== null && time - Date.parse(now.endedAt) < FRESH_MS
    if (!isFresh || !isFinalJob(now.state)) return null
  }
  if (before?.state === now.state) return null
  const { name } = now
  const url = `/jobs/${now.id}`
  if (isFinalJob(now.state)) {
    // The user who stopped the job knows that it ended.
    if (now.desired !== 'running') return null
    const ran = ranMs(now, Date.parse(now.endedAt ?? now.stateAt))
    const took = ran === null ? '' : `It ran for ${formatElapsed(ran)}.`
    const outcome = jobOutcome(now)
    const isGood = outcome === 'Finished'
    const title = `${name} ${VERBS[outcome] ?? 'has ended'}`
    return { title, body: [now.reason, took].filter(Boolean).join(' '), url, isGood }
  }
  if (now.state === 'Lost') {
    const body = `Server ${now.node} cannot be reached. The job is never run twice.`
    return { title: `${name} is lost`, body, url, isGood: false }
  }
  if (before?.state === 'Lost') {
    return { title: `${name} is back`, body: 'The server responds again.', url, isGood: true }
  }
  return null
}

const VERBS: Readonly<Record<string, string>> = {
  Finished: 'has finished',
  Failed: 'failed',
  Killed: 'was killed',
  Canceled: 'was canceled',
}
