import type { Run } from '../../launcher/service/job.ts'
import type { WorkbenchJob } from '../workbench-job.ts'

// The local plugin has no time limits, so the node stops such jobs. The limit is a tag of the run and not read from the row,
// because a job that began under 0.5.0 had none, and an upgrade must not end it.
const TIME_LIMIT = 'time-limit:'

export function timeLimitTag(seconds: number): string {
  return `${TIME_LIMIT}${seconds}`
}

/** Returns the time limit in seconds that the node enforces, if the job has reached it. */
export function reachedTimeLimit(
  { startedAt }: Pick<WorkbenchJob, 'startedAt'>,
  { tags }: Pick<Run, 'tags'>,
  now: number,
): number | undefined {
  const tag = tags.find((name) => name.startsWith(TIME_LIMIT))
  if (tag === undefined || startedAt === null) return undefined
  const seconds = Number(tag.slice(TIME_LIMIT.length))
  return now - startedAt.getTime() >= seconds * 1000 ? seconds : undefined
}
