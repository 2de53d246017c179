import { AtelierError, type ErrorCode } from '../errors.ts'
import { isFinalStatus, type Job, type JobOperation, type JobStatus } from './service/job.ts'
import type { Launcher } from './service/launcher.ts'

/** How a running job ends: `stop` sends SIGTERM, and `kill` SIGKILL. */
export type Ending = Extract<JobOperation, 'stop' | 'kill'>

/** The number of operations after which a job whose status keeps changing is left to the caller's next attempt. */
const ATTEMPTS = 4

/**
 * Ends a job in any status. Plugins only cancel jobs that wait, and only signal jobs that run, so the operation depends
 * on the status, which may have changed since the caller saw it. Does nothing if the job has ended. Throws the
 * Launcher's errors.
 */
export async function endJob(
  launcher: Pick<Launcher, 'control' | 'get'>,
  job: Pick<Job, 'id' | 'status'>,
  ending: Ending,
): Promise<void> {
  let { status } = job
  let operation = operationFor(status, ending)
  for (let attempt = 1; !isFinalStatus(status); attempt++) {
    try {
      if (operation === 'resume') {
        await launcher.control(job.id, 'resume')
        operation = ending
      }
      return await launcher.control(job.id, operation)
    } catch (error) {
      const code = error instanceof AtelierError ? error.code : undefined
      if (code === 'NOT_FOUND') return
      if (attempt === ATTEMPTS || (code !== 'JOB_STATE' && code !== 'BAD_REQUEST')) throw error
      const now = await launcher.get(job.id)
      if (now === undefined) return
      const next: JobOperation | undefined =
        now.status === status
          ? alternativeTo(operation, status, code)
          : operationFor(now.status, ending)
      if (next === undefined) throw error
      status = now.status
      operation = next
    }
  }
}

function operationFor(status: JobStatus, ending: Ending): JobOperation {
  return status === 'Pending' ? 'cancel' : ending
}

/** Returns what to try after a plugin has refused the operation that fits the job's status. */
function alternativeTo(
  refused: JobOperation,
  status: JobStatus,
  code: ErrorCode,
): JobOperation | undefined {
  // Posit's protocol allows signals only while a job is Running.
  if (code === 'JOB_STATE') return status === 'Suspended' ? 'resume' : undefined
  // The plugin does not support the operation.
  return refused === 'kill' ? undefined : 'kill'
}
