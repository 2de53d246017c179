import { constants } from 'node:os'
import type { JobStatus } from '../../service/job.ts'
import type { SeenJob } from './listing.ts'
import { waitSentence } from './wait-reasons.ts'
import { signalSentence } from '../kit/job-record.ts'

/** Our own states for a job that Slurm has forgotten: it has left no exit code, or has never begun. */
export const NO_RESULT = 'NO_RESULT'
export const NEVER_BEGUN = 'NEVER_BEGUN'
/** Our own state for a job whose node does not see the job's folder. */
export const NO_FOLDER = 'NO_FOLDER'

/** Returns the state of a job whose program has left this exit code. */
export function storedState(exitCode: number): Pick<SeenJob, 'state' | 'exitCode'> {
  return { state: exitCode === 0 ? 'COMPLETED' : 'FAILED', exitCode }
}

/** The state of a job for the Launcher. */
interface JobState {
  readonly status: JobStatus
  readonly statusMessage: string
  readonly exitCode: number | null
}

/** What changes while a job has the same status. Each is null if it is unknown. */
interface Outlook {
  /** Why the job waits. */
  readonly waitsFor: string | null
  /** When the job is expected to start, in ISO 8601. */
  readonly expectedStart: string | null
  /** When the job reaches its time limit, in ISO 8601. */
  readonly endsAt: string | null
}

/** Returns the outlook of a job with this state. */
export function outlookOf({ startsAt, endsAt }: SeenJob, state: JobState): Outlook {
  const { status, statusMessage } = state
  const isPending = status === 'Pending'
  const isRunning = status === 'Running' || status === 'Suspended'
  return {
    waitsFor: isPending && statusMessage !== '' ? statusMessage : null,
    expectedStart: isPending ? isoTime(startsAt) : null,
    endsAt: isRunning ? isoTime(endsAt) : null,
  }
}

function isoTime(time: number): string | null {
  return Number.isNaN(time) ? null : new Date(time).toISOString()
}

const KILLED = 128 + constants.signals.SIGKILL
/** Slurm ends a job with the signal 53 if it cannot create the job's output file. */
const NO_OUTPUT = 128 + 53

/**
 * Converts the state of a job. If Slurm itself has ended the job, the message says why, and there is no exit code, because
 * it would say nothing about the program. Returns undefined for an unknown state, which changes nothing.
 */
export function jobState(
  seen: SeenJob,
  { killRequested }: { readonly killRequested: boolean },
): JobState | undefined {
  const { state, exitCode, host, hasStarted, reason } = seen
  switch (state) {
    case 'PENDING':
    case 'CONFIGURING':
    case 'REQUEUED':
    case 'REQUEUE_HOLD':
    case 'REQUEUE_FED':
    case 'RESV_DEL_HOLD':
    case 'SPECIAL_EXIT':
      return active('Pending', waitSentence(reason))
    case 'RUNNING':
    case 'COMPLETING':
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
      if (!hasStarted) return ended('Failed', `Slurm could not start the job (${reason}).`)
      if (reason === 'JobLaunchFailure' && exitCode === NO_OUTPUT)
        return ended('Failed', noFolder(host))
      return { status: 'Finished', statusMessage: signalSentence(exitCode), exitCode }
    case 'CANCELLED':
      if (!hasStarted) return ended('Canceled', '')
      if (killRequested) return { status: 'Killed', statusMessage: '', exitCode: KILLED }
      return ended('Killed', 'The job was cancelled in Slurm.')
    case 'TIMEOUT':
      return ended('Killed', 'Slurm stopped the job, because it reached its time limit.')
    case 'DEADLINE':
      return ended('Killed', 'Slurm stopped the job, because it missed its deadline.')
    case 'OUT_OF_MEMORY':
      return ended('Killed', 'Slurm stopped the job, because it reached its memory limit.')
    case 'PREEMPTED':
      return ended('Killed', 'Slurm stopped the job to make room for one with a higher priority.')
    case 'NODE_FAIL':
      return ended('Failed', `The node ${host} failed while the job was running.`)
    case 'BOOT_FAIL':
      return ended('Failed', 'Slurm could not start a node for the job.')
    case 'REVOKED':
      return ended('Canceled', 'Slurm has moved the job to another cluster of its federation.')
    case 'LAUNCH_FAILED':
    case 'RECONFIG_FAIL':
      return ended('Failed', `Slurm could not start the job on ${host || 'its node'}.`)
    case NO_FOLDER:
      return ended('Failed', noFolder(host))
    case NEVER_BEGUN:
      return ended('Failed', 'Slurm has lost the job before it began. Submit it again.')
    case NO_RESULT:
      return ended('Failed', 'Slurm does not list the job any more, so its result is unknown.')
    default:
      return undefined
  }
}

function noFolder(host: string): string {
  return `The job could not start, because ${host} cannot write to the job's folder in your home directory. Compute nodes need the same home directories as this server.`
}

function active(status: JobStatus, statusMessage = ''): JobState {
  return { status, statusMessage, exitCode: null }
}

function ended(status: JobStatus, statusMessage: string): JobState {
  return { status, statusMessage, exitCode: null }
}
