import { formatCount } from '../../../../system/formats/format-count.ts'
import { INTERRUPTED_CODE, isFinalStatus, type JobTask } from '../../../service/job.ts'
import type { ListedJob, Runs } from '../batch-system.ts'
import type { FolderState } from './folder-state.ts'
import type { BatchRecord } from './record.ts'
import { type Findings, type JobState, type Verdict, decideVerdict } from './verdict.ts'

type Job = Parameters<typeof decideVerdict>[0] &
  Pick<BatchRecord, 'tasks'> & { readonly runs: Runs }
type System = Parameters<typeof decideVerdict>[2]

/** What one look has found out about a job with several runs. An array is listed once for each task. */
interface RunFindings extends Omit<Findings, 'listed'> {
  readonly listed: readonly ListedJob[]
}

/** Decides what happens to a job that is an array or may be requeued. Without its folder, nothing happens. */
export function verdictOfRuns(job: Job, findings: RunFindings, system: System): Verdict {
  const { listed, folder } = findings
  if (folder === undefined) return { do: 'nothing' }
  if (job.runs.tasks.length === 0)
    return ofRounds(job, { ...findings, listed: listed[0], folder }, system)
  const active = listed.filter(({ status }) => status === undefined || !isFinalStatus(status))
  const first = active.find(({ status }) => status === 'Running') ?? active[0] ?? listed[0]
  const ofAll = decideVerdict(job, { ...findings, listed: first }, system)
  // Until a task begins, the array waits, fails and is submitted again like any job.
  if (!folder.hasBegun && !('state' in ofAll)) return ofAll
  if (ofAll.do === 'follow') return ofAll
  const byIndex = new Map(listed.map((each) => [each.task, each]))
  const known = new Map(job.tasks?.map((task) => [task.index, task]))
  const tasks = job.runs.tasks.map((index) =>
    taskOf(job, { index, listed: byIndex.get(index), known: known.get(index), folder }, system),
  )
  if (!folder.hasBegun && 'state' in ofAll) return { ...ofAll, state: { ...ofAll.state, tasks } }
  const state = stateOfArray(tasks)
  const hasAllEnds = isFinalStatus(state.status) && ![...folder.tasks.values()].includes(undefined)
  const end = hasAllEnds && { endsAt: folder.aliveAt }
  return { do: 'change', state: { ...state, ...end, host: folder.host, tasks } }
}

/** Decides on one script. While it may get another round, its exit code does not end it. */
function ofRounds(
  job: Job,
  findings: Findings & { readonly folder: FolderState },
  system: System,
): Verdict {
  const { listed, folder } = findings
  if (listed === undefined || !folder.hasBegun) return decideVerdict(job, findings, system)
  const { status, requeues = 0, message = '' } = listed
  if (!job.runs.mayRequeue) return decideVerdict(job, findings, system)
  // The folder was read after the list, so the first round may just have begun.
  const isBack = requeues > 0 && status === 'Pending'
  const seen: ListedJob = isBack
    ? {
        ...listed,
        status: 'Suspended',
        message: `It waits for round ${requeues + 1}. ${message}`.trim(),
      }
    : {
        ...listed,
        status: status === 'Canceled' ? 'Killed' : status,
        message: requeues > 0 ? `Round ${requeues + 1}. ${message}`.trim() : message,
      }
  const exitCode = status === 'Finished' ? folder.exitCode : undefined
  return decideVerdict(job, { ...findings, listed: seen, folder: { ...folder, exitCode } }, system)
}

interface TaskFindings {
  readonly index: number
  readonly listed: ListedJob | undefined
  readonly known: JobTask | undefined
  readonly folder: FolderState
}

function taskOf(job: Job, { index, listed, known, folder }: TaskFindings, system: System): JobTask {
  // The batch system forgets why a task has ended.
  if (known !== undefined && isFinalStatus(known.state)) return known
  const hasBegun = folder.tasks.has(index)
  // A task that is canceled while it waits vanishes at once.
  if (listed === undefined && !hasBegun)
    return { index, state: 'Canceled', exitCode: null, reason: null }
  const own = {
    ...folder,
    attempt: undefined,
    hasBegun,
    exitCode: folder.tasks.get(index),
    cause: folder.taskCauses.get(index),
    aliveAt: undefined,
  }
  const verdict = ofRounds(job, { listed, folder: own, isAccountingLate: false }, system)
  // The batch system may still learn that a signal had a reason, such as the time limit.
  const isSettled = verdict.do === 'change' || (verdict.do === 'conclude' && listed === undefined)
  if (!isSettled)
    return { index, state: hasBegun ? 'Running' : 'Pending', exitCode: null, reason: null }
  const { status, statusCode, exitCode = null, message } = verdict.state
  if (exitCode === 0 && statusCode === INTERRUPTED_CODE)
    return { index, state: 'Killed', exitCode: null, reason: message || null }
  return { index, state: status, exitCode, reason: message || null }
}

/** Combines the tasks. Like `sbatch --wait`, an array has the highest exit code of its tasks. */
function stateOfArray(tasks: readonly JobTask[]): JobState {
  const count = (...states: readonly string[]) =>
    tasks.filter(({ state }) => states.includes(state)).length
  const all = formatCount(tasks.length, 'task')
  const ended = tasks.filter(({ state }) => isFinalStatus(state)).length
  const bad = ended - tasks.filter(({ exitCode }) => exitCode === 0).length
  if (ended < tasks.length) {
    const failures = bad > 0 ? ` (${bad} without success)` : ''
    const message = `Of ${all}: ${ended} ended${failures}, ${count('Running')} running, ${count('Pending', 'Suspended')} waiting.`
    return { status: 'Running', message }
  }
  if (bad === 0) return { status: 'Finished', exitCode: 0 }
  const message = `${bad} of ${all} did not succeed.`
  const exitCode = Math.max(
    ...tasks.map((task) => (task.state === 'Finished' && task.exitCode) || 0),
  )
  if (exitCode > 0) return { status: 'Finished', exitCode, message }
  return { status: count('Failed') > 0 ? 'Failed' : 'Killed', message }
}
