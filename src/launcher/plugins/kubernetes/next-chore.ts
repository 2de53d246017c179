import { isFinalStatus } from '../../service/job.ts'
import { remainingPods, startedPod } from './job-state.ts'
import { type KnownJob, podWithVolume } from './job-table.ts'
import { keepsAll } from './kept-output.ts'
import { isHelper, MARKS } from './labels.ts'
import type { ApiPod } from './objects.ts'
import { isSession } from './pod-program.ts'

/** What a job needs from one of the Launchers, in the order of its life. */
export type Chore =
  /** Takes back the permit to start, and stores that the job has started or how it has ended. */
  | 'store-state'
  /** The job has started once, but its pod is unknown. */
  | 'find-pod'
  /** Ends a helper that holds the user's volume on another node than that of the user's work. */
  | 'make-way'
  /** Stops sidecars, deletes the Service, and stores the end of the output. */
  | 'close'
  | 'remove-pods'

/** What decides about a chore beside the job itself. */
interface Circumstances {
  /** Whether a client has read the whole output from this Launcher. */
  readonly isDelivered: boolean
  /** Returns the pod of a session or job of this user that holds the user's volume. */
  readonly volumeHolder: (user: string) => ApiPod | undefined
}

/** Returns the next chore of a job; undefined if it has none now. */
export function nextChore(known: KnownJob, circumstances: Circumstances): Chore | undefined {
  const { job, state, record } = known
  const { annotations } = job.metadata
  if (!isFinalStatus(state.status)) {
    const hasStarted = startedPod([...known.pods.values()]) !== undefined
    if (hasStarted !== Boolean(annotations[MARKS.started])) {
      return hasStarted ? 'store-state' : 'find-pod'
    }
    const own = isHelper(record) ? podWithVolume(known) : undefined
    const other = own && circumstances.volumeHolder(record.user)
    return other && other.spec.nodeName !== own.spec.nodeName ? 'make-way' : undefined
  }
  if (!annotations[MARKS.result]) return 'store-state'
  if (!annotations[MARKS.output]) return 'close'
  // Of a session's output, only the end is ever needed.
  const isOutputSafe = keepsAll(job) || isSession(record) || circumstances.isDelivered
  return isOutputSafe && remainingPods(known.pods).length > 0 ? 'remove-pods' : undefined
}
