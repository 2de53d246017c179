import { jobRequest } from '../requests/job-request.ts'
import { type JobLinks, type JobRequest, linksOf, type WorkbenchJob } from '../workbench-job.ts'

/** What the Launcher job of a Workbench job carries of its row. Jobs outlive upgrades, so a new field must be optional. */
export interface JobCopy
  extends
    JobRequest,
    JobLinks,
    Pick<
      WorkbenchJob,
      | 'id'
      | 'user'
      | 'limits'
      | 'requestsLimits'
      | 'batch'
      | 'schedule'
      | 'session'
      | 'node'
      | 'epoch'
      | 'once'
      | 'textDigest'
      | 'imageDigest'
    > {
  /** In ms since 1970. */
  readonly createdAt: number
  readonly tick: number | null
}

export function jobKey({ id, epoch }: Pick<WorkbenchJob, 'id' | 'epoch'>): string {
  return `job.${id}.${epoch}`
}

/** Returns what is needed to write the row of a job again. */
export function copyOfJob(job: WorkbenchJob): JobCopy {
  const { id, user, limits, batch, schedule, session, node, epoch, once, textDigest } = job
  const times = { createdAt: job.createdAt.getTime(), tick: job.tick?.getTime() ?? null }
  const optional = {
    ...linksOf(job),
    ...(job.requestsLimits && { requestsLimits: job.requestsLimits }),
    ...(batch && { batch }),
    ...(once && { once }),
    ...(textDigest && { textDigest }),
    ...(job.imageDigest && { imageDigest: job.imageDigest }),
  }
  const origin = { schedule, session, node, epoch }
  return { ...jobRequest(job), id, user, limits, ...origin, ...times, ...optional }
}
