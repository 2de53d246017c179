import { formatCount } from '../system/formats/format-count.ts'
import { durationWords } from '../system/formats/format-duration.ts'
import type { Run } from '../launcher/service/job.ts'

export function lostJobSentence(node: string): string {
  return `The server ${node} is lost. The job may still be running there. Its state is updated when the server returns.`
}

/** Explains the end of a job whose server was declared dead or fenced. */
export function deadServerSentence(node: string): string {
  return `The server ${node} has failed, so the result of the job is unknown. It does not run again automatically.`
}

/** Explains why a job waits on an unhealthy node while no other node accepts it. */
export function unhealthySentence(problem: string): string {
  return `Its server cannot start jobs. ${problem} This job starts when a server can.`
}

/** Explains why a user with this many running and waiting jobs cannot submit another. */
export function jobsLimitSentence(
  most: number,
  tasks = 1,
  group: 'array' | 'sweep' = 'array',
): string {
  if (most === 0) return 'Your administrator does not allow you any jobs.'
  if (tasks > 1) {
    return `You may have ${formatCount(most, 'job')} running or waiting, and each of these ${tasks} ${group === 'array' ? 'tasks' : 'rows'} counts as one. Use a smaller ${group}, or wait until other jobs have ended.`
  }
  const have = `You have ${formatCount(most, 'job')} running or waiting`
  return `${have}, which is your limit. Wait until a job has ended, or stop one.`
}

/**
 * Explains why a job waits although the Launcher is available: its user already runs the maximum
 * number of jobs.
 */
export function turnSentence(most: number): string {
  return `The limit of ${formatCount(most, 'running job')} is reached. This job starts when another one ends.`
}

/** Explains why a job waits that needs this many GPUs. */
export function gpuSentence(wanted: number): string {
  return `Waiting for ${formatCount(wanted, 'free GPU')}.`
}

export function timeLimitSentence(seconds: number): string {
  return `Stopped because it reached its time limit of ${durationWords(seconds)}.`
}

/** The reason of a job that the Launcher no longer knows. */
export const FORGOTTEN =
  'The Launcher no longer knows this job. It may have ended; the result is unknown.'

/** The warning of a job whose end is recorded before its whole output. */
export const INCOMPLETE_OUTPUT =
  'Its output was not completely stored when the job ended, so the end of it may be missing.'

/** The reason of a job that may or may not have started. */
export const NOT_KNOWN =
  'The Launcher does not know this job. The job was submitted too long ago to be submitted again, because it may already have run.'

/** The reason of a job whose server is draining while no other server accepts it. */
export const NO_SERVER = 'No server accepts new jobs at the moment. This job starts when one does.'

/** The reason of a job whose server is in maintenance while no other server accepts it. */
export const IN_MAINTENANCE = 'Its server is in maintenance. This job starts afterwards.'

/** The reason of a job that could still run at the deadline of its server. */
export const DOES_NOT_FIT =
  'Its time limit reaches into a maintenance of its server. This job starts afterwards.'

/** Explains to the owner how a job has ended; null if there is nothing to add. `lastError` is its last error line. */
export function endSentence(
  { status, exitCode, statusMessage }: Pick<Run, 'status' | 'exitCode' | 'statusMessage'>,
  lastError?: string,
): string | null {
  if (status === 'Finished' && exitCode === 0) return statusMessage === '' ? null : statusMessage
  // The reason why the job could not start, or how it ended.
  if (exitCode === null || isOutOfMemory(statusMessage)) {
    return statusMessage === '' ? `Final state: ${status.toLowerCase()}.` : statusMessage
  }
  const said = statusMessage === '' ? '' : ` (${statusMessage.replace(/\.$/, '')})`
  if (status === 'Killed' || exitCode === 137) return `It was killed${said}.`
  return `It ended with exit code ${exitCode}${said}${lastError === undefined ? '.' : `: ${lastError}`}`
}

/** Plugins of others report this only in their message. */
export function isOutOfMemory(statusMessage: string): boolean {
  return /memory limit|out.of.memory/i.test(statusMessage)
}

/** Removes the line of output from a sentence of `endSentence`, for readers who may not see the output. */
export function withoutOutput(reason: string | null): string | null {
  return reason?.replace(/^(It ended with exit code -?\d+).*: .*/s, '$1.') ?? null
}
