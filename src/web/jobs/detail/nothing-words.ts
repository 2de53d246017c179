import { isFinalJob } from '../../../jobs/workbench-job.ts'
import type { JobView } from '../../api/job-view.ts'
import { formatDay } from '../../format/format-moment.ts'
import { formatCount } from '../../../system/formats/format-count.ts'

const DAY_MS = 86_400_000

/** Explains why a job has no output. */
export function nothingWords({ state, startedAt }: Pick<JobView, 'state' | 'startedAt'>): string {
  if (isFinalJob(state)) {
    return startedAt === null ? 'No output: the job never started.' : 'The job printed nothing.'
  }
  if (state === 'Pending') return 'The job has not started yet. Its output appears here.'
  return 'No output yet. It appears here as the job prints it.'
}

/** Says when the output was removed, and how many days after the end of the job. */
export function removedWords(removedAt: string, endedAt: string | null): string {
  const days =
    endedAt === null ? 0 : Math.round((Date.parse(removedAt) - Date.parse(endedAt)) / DAY_MS)
  const after = days < 1 ? '' : `, ${formatCount(days, 'day')} after the job ended`
  return `The output was removed on ${formatDay(removedAt)}${after}.`
}
