import { z } from 'zod'
import { tryJson } from '../../../system/fallbacks.ts'
import {
  DRAINED_CODE,
  INTERRUPTED_CODE,
  JOB_STATUSES,
  type JobStatus,
  PREEMPTED_CODE,
  TIME_LIMIT_CODE,
} from '../../service/job.ts'
import { signalSentence, memoryMessage } from '../kit/job-record.ts'
import { MARKS } from './labels.ts'
import type { ApiEvent, ApiJob, ApiPod, ContainerStatus } from './objects.ts'
import { CONTAINER } from './pod-patch.ts'
import { short, waitSentence } from './wait-reasons.ts'

const jobState = z.object({
  status: z.enum(JOB_STATUSES),
  statusMessage: z.string(),
  statusCode: z.string().optional(),
  exitCode: z.int().nullable(),
  host: z.string(),
  /** When the state began; empty if Kubernetes does not say. */
  since: z.string(),
  /** When its time limit ends the job. */
  endsAt: z.string().optional(),
})
export type JobState = z.output<typeof jobState>

/** A pod, and whether Kubernetes has removed it. Then it is as it was last seen. */
export interface SeenPod {
  readonly pod: ApiPod
  readonly isGone: boolean
  /** Whether an earlier report said that its program has started. The last one may not. */
  readonly hasStarted?: boolean
}

interface Seen {
  readonly job: ApiJob
  readonly pods: readonly SeenPod[]
  /** The last event about the job or its pod. */
  readonly event: ApiEvent | undefined
  readonly memoryMib: number | null
}

/** Returns the pod whose program has started, which can only be one. */
export function startedPod(pods: readonly SeenPod[]): SeenPod | undefined {
  const started = pods.filter(({ pod, hasStarted }) => {
    const state = containerOf(pod)?.state
    return hasStarted || state?.running || state?.terminated
  })
  return started.toSorted((a, b) => (created(a) < created(b) ? -1 : 1))[0]
}

/** Returns whether the program of a pod has ended while nothing deletes the pod. */
export function hasEndedItself({ pod, isGone }: SeenPod): boolean {
  const isDeleted = isGone || pod.metadata.deletionTimestamp != null
  return !isDeleted && containerOf(pod)?.state.terminated != null
}

/** Returns the pods that nothing has deleted yet. */
export function remainingPods(pods: ReadonlyMap<string, SeenPod>): readonly ApiPod[] {
  const remaining = [...pods.values()].filter(({ isGone }) => !isGone).map(({ pod }) => pod)
  return remaining.filter(({ metadata }) => !metadata.deletionTimestamp)
}

/** Returns the init container whose failure has ended a pod. Sidecars come first in the list, and end with the pod. */
export function failedInitContainer({ status }: ApiPod): ContainerStatus | undefined {
  if (status.phase !== 'Failed') return undefined
  return status.initContainerStatuses.findLast(({ state }) => state.terminated?.exitCode)
}

/** Converts what is known about a job. Without an answer from Kubernetes, nothing is new, and so the state stays the same. */
export function toJobState(seen: Seen): JobState {
  const { job, pods } = seen
  const result = resultOf(job)
  if (result !== undefined) return result
  const pod =
    startedPod(pods) ??
    pods.filter(({ isGone }) => !isGone).toSorted((a, b) => (created(a) < created(b) ? 1 : -1))[0]
  if (pod !== undefined) {
    return podEnd(pod, seen) ?? podState(pod.pod, seen.event)
  }
  const failure = job.status.conditions.find(
    ({ type, status }) => type === 'Failed' && status === 'True',
  )
  if (failure === undefined) return pending(waitSentence(undefined, seen.event))
  return { ...ended('Failed', 'The pod of the job was deleted before it started.'), host: '' }
}

/** Returns the result that a Launcher has stored, if the job has ended. */
function resultOf({ metadata }: ApiJob): JobState | undefined {
  const stored = metadata.annotations[MARKS.result]
  if (stored === undefined) return undefined
  const { data } = jobState.safeParse(tryJson(stored))
  return data ?? { ...ended('Failed', 'The result of the job is unreadable.'), host: '' }
}

/** The result if the pod of a running job was removed while the plugin did not watch it. */
export const POD_MISSING: JobState = {
  ...ended('Killed', 'The pod of the job was deleted in Kubernetes, so its result is unknown.'),
  host: '',
}

function created({ pod }: SeenPod): string {
  return pod.metadata.creationTimestamp
}

function containerOf({ status }: ApiPod): ContainerStatus | undefined {
  return status.containerStatuses.find(({ name }) => name === CONTAINER)
}

const KILLED = 137
const STOPPED = 143
/** The exit code of the start script if it refuses a job. */
const REFUSED = 126
/** The reasons of containers whose program could not start. */
const NOT_STARTED = ['StartError', 'ContainerCannotRun', 'CreateContainerError']
/** The reasons of containers whose end the node did not see, and whose exit code it has made up. */
const VANISHED = ['Unknown', 'ContainerStatusUnknown']
/** The reasons of pods that their node has ended: for lack of resources, for a critical pod, or to shut down. */
const ENDED_BY_NODE = ['Evicted', 'Preempting', 'Terminated']

function podEnd({ pod, isGone }: SeenPod, { memoryMib, event }: Seen): JobState | undefined {
  const { metadata, spec, status } = pod
  const { terminated, running } = containerOf(pod)?.state ?? {}
  // If an evicted program exits with 0, its pod may be Succeeded, and only the event shows the eviction.
  const isEvicted = event?.reason === 'Evicted' && event.involvedObject.name === metadata.name
  const eviction = isEvicted ? event : undefined
  const end = (state: JobStatus, message: string, exitCode: number | null = null) => ({
    ...ended(state, message, exitCode),
    host: spec.nodeName,
    since: terminated?.finishedAt || (eviction?.metadata.creationTimestamp ?? ''),
  })
  const interrupted = (message: string, exitCode: number) => ({
    ...end('Finished', message, exitCode),
    statusCode: INTERRUPTED_CODE,
  })
  if (!terminated && !isGone && (running || status.phase !== 'Failed')) return undefined
  const ending = metadata.annotations[MARKS.ending]
  if (ending === 'kill') return end('Killed', '', KILLED)
  if (terminated && NOT_STARTED.includes(terminated.reason)) {
    return end('Failed', `The program cannot start: ${short(terminated.message)}`)
  }
  if (terminated?.exitCode === REFUSED && terminated.message !== '') {
    return end('Failed', short(terminated.message))
  }
  if (ending === 'stop') {
    const exitCode = terminated?.exitCode ?? STOPPED
    return interrupted(signalSentence(exitCode), exitCode)
  }
  if (status.reason === 'DeadlineExceeded') {
    const message = 'Kubernetes stopped the job, because it reached its time limit.'
    return { ...end('Killed', message), statusCode: TIME_LIMIT_CODE }
  }
  // These come before OOMKilled, which a container also reports if it has outlived a killed process.
  const byNode = nodeRemovalOf(pod) ?? eviction?.message
  if (byNode !== undefined) {
    return end('Killed', `The node ${spec.nodeName} removed the job: ${short(byNode)}`)
  }
  if (isGone || metadata.deletionTimestamp)
    return { ...end('Killed', removalSentence(pod)), ...removalCode(pod) }
  if (terminated?.reason === 'OOMKilled') {
    return interrupted(memorySentence(memoryMib, terminated.exitCode), terminated.exitCode)
  }
  if (terminated && VANISHED.includes(terminated.reason)) {
    return end('Failed', `The node ${spec.nodeName} has lost the job. It may have restarted.`)
  }
  if (terminated) return end('Finished', signalSentence(terminated.exitCode), terminated.exitCode)
  const failed = failedInitContainer(pod)
  if (failed !== undefined) return end('Failed', initSentence(failed))
  const reason = short(status.message || status.reason || 'it gives no reason.')
  return end('Failed', `The node ${spec.nodeName} did not start the job: ${reason}`)
}

/** Returns why the node has ended a pod, if it has. A pod whose program then exits with 0 may keep only the condition. */
function nodeRemovalOf({ status }: ApiPod): string | undefined {
  if (ENDED_BY_NODE.includes(status.reason)) return status.message
  return status.conditions.find(({ reason }) => reason === 'TerminationByKubelet')?.message
}

function memorySentence(memoryMib: number | null, exitCode: number): string {
  const cause =
    memoryMib === null
      ? 'The node ran out of memory, and the system killed a process of the job.'
      : memoryMessage(memoryMib * 1024 * 1024)
  return exitCode === KILLED
    ? `${cause} On most clusters, that ends all processes of the pod.`
    : cause
}

function initSentence({ name, state }: ContainerStatus): string {
  const { exitCode = 1, reason = '', message = '' } = state.terminated ?? {}
  const how = reason === 'OOMKilled' ? 'ran out of memory' : `failed with exit code ${exitCode}`
  // Programs say last why they fail.
  const said = short(message.trim().split('\n').slice(-2).join(' '))
  return `The init container ${name} ${how}${said === '' ? '. See the output.' : `: ${said}`}`
}

const REMOVALS: Readonly<Record<string, string>> = {
  PreemptionByScheduler: 'Kubernetes stopped the job to make room for one with a higher priority.',
  DeletionByTaintManager: 'Kubernetes stopped the job, because its node was taken out of service.',
  EvictionByEvictionAPI: 'An administrator has drained the node of the job.',
  DeletionByPodGC: 'The node of the job was removed from the cluster.',
}

function disruptionOf({ status }: ApiPod): string {
  return status.conditions.find(({ type }) => type === 'DisruptionTarget')?.reason ?? ''
}

function removalSentence(pod: ApiPod): string {
  return REMOVALS[disruptionOf(pod)] ?? 'The pod of the job was deleted in Kubernetes.'
}

const REMOVAL_CODES: Readonly<Record<string, string>> = {
  PreemptionByScheduler: PREEMPTED_CODE,
  EvictionByEvictionAPI: DRAINED_CODE,
}

function removalCode(pod: ApiPod): Pick<JobState, 'statusCode'> {
  const statusCode = REMOVAL_CODES[disruptionOf(pod)]
  return statusCode === undefined ? {} : { statusCode }
}

function podState(pod: ApiPod, event: Seen['event']): JobState {
  const { running } = containerOf(pod)?.state ?? {}
  if (!running) return { ...pending(waitSentence(pod, event)), host: pod.spec.nodeName }
  const is = (wanted: string) => pod.status.conditions.find(({ type }) => type === wanted)?.status
  // Kubernetes changes only this condition if it does not hear from the node. The program may still run.
  const isLost = is('Ready') === 'False' && is('ContainersReady') === 'True'
  const host = pod.spec.nodeName
  const { deletionTimestamp, annotations } = pod.metadata
  const isEnding = deletionTimestamp && !annotations[MARKS.ending]
  const statusMessage = isLost
    ? `The node ${host} does not respond. The job may still run there.`
    : isEnding
      ? `${removalSentence(pod)} Its program is shutting down.`
      : (annotations[MARKS.warning] ?? '')
  const state = { status: 'Running' as const, statusMessage, exitCode: null, host }
  return { ...state, since: running.startedAt, ...limitOf(pod), ...(isEnding && removalCode(pod)) }
}

function limitOf({ metadata, spec, status }: ApiPod): Pick<JobState, 'endsAt'> {
  const { activeDeadlineSeconds: seconds } = spec
  // To stop a pod, we change its limit.
  if (!seconds || !status.startTime || metadata.annotations[MARKS.ending]) return {}
  return { endsAt: new Date(Date.parse(status.startTime) + seconds * 1000).toISOString() }
}

function pending(statusMessage: string): JobState {
  return { status: 'Pending', statusMessage, exitCode: null, host: '', since: '' }
}

function ended(status: JobStatus, statusMessage: string, exitCode: number | null = null) {
  return { status, statusMessage, exitCode, since: '' }
}
