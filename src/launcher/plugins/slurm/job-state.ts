import { type JobStatus, PREEMPTED_CODE, TIME_LIMIT_CODE } from '../../service/job.ts'
import type { SeenJob } from './listing.ts'
import { notStartedSentence, waitSentence } from './wait-reasons.ts'
import { noFolderSentence } from '../kit/batch/verdict.ts'
import { type Ending, signalSentence } from '../kit/job-record.ts'

interface JobState extends Ending {
  readonly statusCode?: typeof TIME_LIMIT_CODE | typeof PREEMPTED_CODE
}

/** Slurm ends a job with the signal 53 if it cannot create the job's output file. */
const NO_OUTPUT = 128 + 53

/**
 * Converts the state of a job. If Slurm itself has ended the job, the message says why, and there is no exit code, because
 * it would say nothing about the program.
 */
export function jobState(seen: SeenJob): JobState {
  const { state, exitCode, host, hasStarted, reason } = seen
  switch (state) {
    case 'PENDING':
    case 'CONFIGURING':
    case 'POWER_UP_NODE':
    case 'EXPEDITING':
    case 'REQUEUED':
    case 'REQUEUE_HOLD':
    case 'REQUEUE_FED':
    case 'RESV_DEL_HOLD':
    case 'SPECIAL_EXIT':
      return active('Pending', waitSentence(reason))
    case 'COMPLETING':
      return {
        ...active('Running'),
        ...(reason === 'TimeLimit' && { statusCode: TIME_LIMIT_CODE }),
      }
    case 'RUNNING':
    case 'RESIZING':
    case 'SIGNALING':
    case 'STAGE_OUT':
      return active('Running')
    case 'SUSPENDED':
    case 'STOPPED':
      return active('Suspended')
    case 'COMPLETED':
      return { status: 'Finished', statusMessage: '', exitCode: 0 }
    case 'FAILED':
      if (!hasStarted) return ended('Failed', notStartedSentence(reason))
      if (reason === 'JobLaunchFailure' && exitCode === NO_OUTPUT)
        return ended('Failed', noFolderSentence(host))
      return { status: 'Finished', statusMessage: signalSentence(exitCode), exitCode }
    case 'CANCELLED':
      if (!hasStarted) return ended('Canceled', '')
      return ended('Killed', 'The job was cancelled in Slurm.')
    case 'TIMEOUT':
      return {
        ...ended('Killed', 'Slurm stopped the job, because it reached its time limit.'),
        statusCode: TIME_LIMIT_CODE,
      }
    case 'DEADLINE':
      return ended('Killed', 'Slurm stopped the job, because it missed its deadline.')
    case 'OUT_OF_MEMORY':
      return ended('Killed', 'Slurm stopped the job, because it reached its memory limit.')
    case 'PREEMPTED':
      return {
        ...ended('Killed', 'Slurm stopped the job to make room for one with a higher priority.'),
        statusCode: PREEMPTED_CODE,
      }
    case 'NODE_FAIL':
      return ended('Failed', `The node ${host} failed while the job was running.`)
    case 'BOOT_FAIL':
      return ended('Failed', 'Slurm could not start a node for the job.')
    case 'REVOKED':
      return ended('Canceled', 'Slurm has moved the job to another cluster of its federation.')
    case 'LAUNCH_FAILED':
    case 'RECONFIG_FAIL':
      return ended('Failed', `Slurm could not start the job on ${host || 'its node'}.`)
    default:
      return inUnknownState(seen)
  }
}

/** Converts a state that a newer Slurm has added. The job counts as active until Slurm records its end or forgets it. */
function inUnknownState({ state, hasStarted, isOver = false }: SeenJob): JobState {
  if (isOver) return ended('Failed', `Slurm ended the job in the state ${state}.`)
  return active(hasStarted ? 'Running' : 'Pending', `Slurm reports the state ${state}.`)
}

function active(status: JobStatus, statusMessage = ''): JobState {
  return { status, statusMessage, exitCode: null }
}

function ended(status: JobStatus, statusMessage: string): JobState {
  return { status, statusMessage, exitCode: null }
}
