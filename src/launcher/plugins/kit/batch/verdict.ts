import { isFinalStatus, type JobTask } from '../../../service/job.ts'
import type { BatchSystem, ListedJob, Status } from '../batch-system.ts'
import { signalSentence } from '../job-record.ts'
import { NO_PERMIT } from '../start/batch-script.ts'
import { stateAfter } from './end-causes.ts'
import { CANCELED, type FolderState } from './folder-state.ts'
import { type BatchRecord, LOST } from './record.ts'

export interface JobState extends Pick<
  ListedJob,
  'message' | 'exitCode' | 'host' | 'startsAt' | 'endsAt' | 'timeLimitSeconds'
> {
  readonly status: Status
  readonly statusCode?: string | undefined
  readonly cpuSeconds?: number | undefined
  readonly peakMemoryBytes?: number | undefined
  readonly tasks?: readonly JobTask[]
}

/**
 * What follows from one look for a job. `conclude` and `resubmit` count only if a second look confirms them, at least `after` ms
 * later. `follow` means that another attempt has replaced the one in the record.
 */
export type Verdict =
  | { readonly do: 'nothing' }
  | { readonly do: 'change'; readonly state: JobState }
  | { readonly do: 'follow'; readonly batchId: string; readonly attempt: string }
  | { readonly do: 'conclude'; readonly state: JobState; readonly after: number }
  | { readonly do: 'resubmit'; readonly attempt: string; readonly after: number }

/** What one look has found out about a job. */
export interface Findings {
  /** What the queue says, or the final state in the accounting. */
  readonly listed: ListedJob | undefined
  /** Undefined if the folder was not read or does not respond. */
  readonly folder: FolderState | undefined
  /** Whether the accounting may still learn how a job has ended that is not listed. */
  readonly isAccountingLate: boolean
}

type Job = Pick<BatchRecord, 'batchId' | 'attempt' | 'status' | 'isOwn' | 'killRequested'> &
  Partial<Pick<BatchRecord, 'endsAt'>>
type System = Pick<BatchSystem, 'name' | 'losesJobs'>

/** After this time, in ms, any Launcher submits a lost job again. Before, only the one that submitted it does so. */
const ANYONE_AFTER = 30_000
/** How long the batch system may take to say why a signal has ended a program, in ms. */
const REASON_WITHIN = 120_000

const NOTHING: Verdict = { do: 'nothing' }
const KILLED: JobState = { status: 'Killed', exitCode: 137 }

/**
 * Returns whether the folder may know more about a job than the batch system. A controller that was killed restarts with an
 * older state: it may start jobs again that have begun, cancel them, or not know that they have ended.
 */
export function needsFolder(job: Job, listed: ListedJob | undefined): boolean {
  if (listed === undefined) return true
  if (listed.status === 'Pending') return job.status !== 'Pending'
  return listed.status !== undefined && isFinalStatus(listed.status)
}

/** Decides what happens to a job that has not ended. */
export function decideVerdict(job: Job, findings: Findings, system: System): Verdict {
  const verdict = plainVerdict(job, findings, system)
  if (verdict.do !== 'change' && verdict.do !== 'conclude') return verdict
  const { state } = verdict
  const { listed, folder } = findings
  const host = state.host || listed?.host || folder?.host
  // Another Launcher may have killed the job for its user.
  const isWanted = job.killRequested || folder?.isKilled === true
  const isKilled = isWanted && (state.status === 'Killed' || state.exitCode === KILLED.exitCode)
  const totals = isFinalStatus(state.status) && {
    endsAt: state.endsAt || folder?.aliveAt,
    // A round that was killed has not stored its figures.
    cpuSeconds: folder?.exitCode === undefined ? undefined : folder.cpuSeconds,
    peakMemoryBytes: folder?.exitCode === undefined ? undefined : folder.peakMemoryBytes,
  }
  return { ...verdict, state: { ...(isKilled ? KILLED : state), host, ...totals } }
}

function plainVerdict(job: Job, findings: Findings, system: System): Verdict {
  const { listed, folder } = findings
  if (folder === undefined) {
    return listed === undefined || mayLackPermit(listed) ? NOTHING : asListed(listed)
  }
  const { attempt, batchId } = folder
  if (attempt === CANCELED) return { do: 'change', state: { status: 'Canceled' } }
  const isReplaced = attempt !== undefined && attempt !== job.attempt
  if (batchId !== undefined && (isReplaced || batchId !== job.batchId)) {
    return { do: 'follow', batchId, attempt: attempt ?? job.attempt }
  }
  // The other attempt is on its way to the batch system, unless its Launcher was killed.
  if (isReplaced) return { do: 'resubmit', attempt, after: ANYONE_AFTER }
  if (listed === undefined)
    return ofVanished(job, withTimeLimit(job, folder), findings.isAccountingLate, system)
  return ofListed(job, folder, listed, system)
}

function ofListed(job: Job, folder: FolderState, listed: ListedJob, system: System): Verdict {
  const { exitCode, hasBegun } = folder
  const { status, interruption, host } = listed
  if (exitCode !== undefined) {
    // A program may exit with 0 at its time limit, while the batch system still cleans up.
    if (listed.statusCode !== undefined && status === 'Running') return asListed(listed)
    if (status === undefined || !isFinalStatus(status))
      return ownEnd(exitCode, folder, true, system)
    const knowsMore = exitCode !== listed.exitCode || (exitCode === 0 && folder.cause !== undefined)
    const isOwn = status === 'Finished' ? knowsMore : hasEndedBefore(exitCode, folder, listed)
    return isOwn ? ownEnd(exitCode, folder, false, system) : asListed(listed)
  }
  if (interruption === 'node-failure' && isStillWanted(job, folder)) return resubmission(job)
  if (!mayLackPermit(listed)) return asListed(listed)
  // The batch system has started the same job twice.
  if (hasBegun) return { do: 'change', state: noResult(system) }
  return {
    do: 'change',
    state: { status: 'Failed', message: noFolderSentence(host ?? 'its node') },
  }
}

/** Returns whether a program had ended on its own when the batch system gave up its job. */
function hasEndedBefore(exitCode: number, folder: FolderState, listed: ListedJob): boolean {
  const { cause, aliveAt = Number.NaN } = folder
  const { status, interruption, endsAt = Number.NaN } = listed
  if (interruption === undefined || exitCode > 128) return false
  if (cause !== undefined) return cause === 'stop'
  // The scripts of some plugins note no cause. A success must then precede the removal.
  return !(exitCode === 0 && status === 'Killed' && aliveAt >= endsAt)
}

/** Returns the message for a job whose node does not see the job's folder. */
export function noFolderSentence(host: string): string {
  return `The job could not start, because ${host} cannot write to the job's folder in your home directory. Compute nodes need the same home directories as this server.`
}

/** Some batch systems end a job at its time limit just as they remove one. */
function withTimeLimit({ endsAt }: Job, folder: FolderState): FolderState {
  const isAtLimit = Number(folder.aliveAt) >= Date.parse(endsAt ?? '')
  return folder.cause === 'removal' && isAtLimit ? { ...folder, cause: 'time-limit' } : folder
}

function ofVanished(job: Job, folder: FolderState, isLate: boolean, system: System): Verdict {
  if (folder.exitCode !== undefined) return ownEnd(folder.exitCode, folder, isLate, system)
  if (job.killRequested || folder.isKilled || folder.isStopped) {
    return { do: 'conclude', state: { status: 'Killed' }, after: 0 }
  }
  if (folder.attempt === undefined) {
    return { do: 'conclude', state: noResult(system), after: isLate ? REASON_WITHIN : 0 }
  }
  if (system.losesJobs === true || job.batchId === LOST) return resubmission(job)
  const message = `The job was removed from ${system.name} before it began.`
  return { do: 'conclude', state: { status: 'Canceled', message }, after: 0 }
}

/** Returns the end of a job as its script has noted it. After a signal, a batch system that is late may give a reason. */
function ownEnd(
  exitCode: number,
  { cause }: FolderState,
  isLate: boolean,
  { name }: System,
): Verdict {
  const state: JobState = cause
    ? stateAfter(cause, exitCode, name)
    : { status: 'Finished', message: signalSentence(exitCode), exitCode }
  if (isLate && (exitCode > 128 || state.status !== 'Finished'))
    return { do: 'conclude', state, after: REASON_WITHIN }
  return { do: 'change', state }
}

function asListed({ status, ...listed }: ListedJob): Verdict {
  const { message, statusCode, exitCode, host, startsAt, endsAt, timeLimitSeconds } = listed
  if (status === undefined) return NOTHING
  const times = { startsAt, endsAt, timeLimitSeconds }
  return { do: 'change', state: { status, message, statusCode, exitCode, host, ...times } }
}

function isStillWanted({ killRequested }: Job, folder: FolderState): boolean {
  return folder.attempt !== undefined && !killRequested && !folder.isKilled && !folder.isStopped
}

function resubmission({ attempt, isOwn }: Job): Verdict {
  return { do: 'resubmit', attempt, after: isOwn ? 0 : ANYONE_AFTER }
}

/** Returns whether a job may have had no permit. The program could have the same exit code. */
function mayLackPermit({ status, exitCode }: ListedJob): boolean {
  return status === 'Finished' && exitCode === NO_PERMIT
}

function noResult({ name }: System): JobState {
  const message = `${name} does not list the job any more, so its result is unknown.`
  return { status: 'Failed', message }
}
