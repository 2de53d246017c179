import { INTERRUPTED_CODE, PREEMPTED_CODE, TIME_LIMIT_CODE } from '../../../service/job.ts'
import { signalSentence } from '../job-record.ts'

/** What can end a job from outside, as its script notes it (end-cause.sh). The words are stored, so never change one. */
export const END_CAUSES = [
  'stop',
  'memory',
  'removal',
  'time-limit',
  'preemption',
  'node-failure',
  'signal',
] as const

export type EndCause = (typeof END_CAUSES)[number]

/** Returns the final state of a job whose program has exited after this cause. `system` names the batch system. */
export function stateAfter(cause: EndCause, exitCode: number, system: string) {
  const killed = (message: string) => ({ status: 'Killed', message }) as const
  // A session may outlive a killed process, and its exit code after a stop says whether it has saved its work.
  const interrupted = (message: string) =>
    ({ status: 'Finished', statusCode: INTERRUPTED_CODE, exitCode, message }) as const
  switch (cause) {
    case 'stop':
      return interrupted(signalSentence(exitCode))
    case 'memory':
      return interrupted('The job reached its memory limit, and the system killed a process.')
    case 'removal':
      return killed(`The job was cancelled in ${system}.`)
    case 'time-limit':
      return {
        ...killed(`${system} stopped the job, because it reached its time limit.`),
        statusCode: TIME_LIMIT_CODE,
      }
    case 'preemption':
      return {
        ...killed(`${system} stopped the job to make room for one with a higher priority.`),
        statusCode: PREEMPTED_CODE,
      }
    case 'node-failure':
      return { status: 'Failed', message: 'A node failed while the job was running.' } as const
    case 'signal':
      return killed('The job was stopped from outside Atelier. Its node may have shut down.')
  }
}
