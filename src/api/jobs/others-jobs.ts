import type { Jobs } from '../../jobs/jobs.ts'
import type { WorkbenchJob } from '../../jobs/workbench-job.ts'
import { amongAll, type Caller } from '../others.ts'

/**
 * Finds a job by id: the caller's own, or one of a user whom the caller reaches. Throws
 * JOB_NOT_FOUND.
 */
export async function jobFor(
  jobs: Pick<Jobs, 'getJob' | 'findJob'>,
  caller: Caller,
  id: string,
): Promise<WorkbenchJob> {
  return (await amongAll(caller, () => jobs.findJob(id))) ?? jobs.getJob(caller.user, id)
}
