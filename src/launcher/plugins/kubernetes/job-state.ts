import { z } from 'zod'
import { JOB_STATUSES, type JobStatus } from '../../service/job.ts'
import { signalSentence, memoryMessage } from '../kit/job-record.ts'
import { MARKS } from './labels.ts'
import type { ApiEvent, ApiJob, ApiPod, ContainerStatus } from './objects.ts'
import { CONTAINER } from './pod-patch.ts'

/** The state of a job for the Launcher. */
const jobState = z.object({
  status: z.enum(JOB_STATUSES),
  statusMessage: z.string(),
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

/** All that is known about a job. */
interface Seen {
  readonly job: ApiJob
  readonly pods: readonly SeenPod[]
  /** The last event about the job or its pod. */
  readonly event: Pick<ApiEvent, 'reason' | 'message'> | undefined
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

/** Converts what is known about a job. Without an answer from Kubernetes, nothing is new, and so the state stays the same. */
export function stateOf(seen: Seen): JobState {
  const { job, pods } = seen
  const result = resultOf(job)
  if (result !== undefined) return result
  const pod =
    startedPod(pods) ??
    pods.filter(({ isGone }) => !isGone).toSorted((a, b) => (created(a) < created(b) ? 1 : -1))[0]
  if (pod !== undefined) {
    return podEnd(pod, seen.memoryMib) ?? podState(pod.pod, seen.event)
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
  try {
    return jobState.parse(JSON.parse(stored))
  } catch {
    return { ...ended('Failed', 'The result of the job is unreadable.'), host: '' }
  }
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
/** The reasons of containers whose program could not start. */
const NOT_STARTED = ['StartError', 'ContainerCannotRun', 'CreateContainerError']

function podEnd({ pod, isGone }: SeenPod, memoryMib: number | null): JobState | undefined {
  const { metadata, spec, status } = pod
  const { terminated, running } = containerOf(pod)?.state ?? {}
  const end = (state: JobStatus, message: string, exitCode: number | null = null) => ({
    ...ended(state, message, exitCode),
    host: spec.nodeName,
    since: terminated?.finishedAt ?? '',
  })
  if (!terminated && !isGone && (running || status.phase !== 'Failed')) return undefined
  const ending = metadata.annotations[MARKS.ending]
  if (ending === 'kill') return end('Killed', '', KILLED)
  if (terminated && NOT_STARTED.includes(terminated.reason)) {
    return end('Failed', `The program cannot start: ${short(terminated.message)}`)
  }
  if (terminated && ending === 'stop') {
    return end('Finished', signalSentence(terminated.exitCode), terminated.exitCode)
  }
  if (ending === 'stop') return end('Finished', signalSentence(STOPPED), STOPPED)
  if (status.reason === 'DeadlineExceeded') {
    return end('Killed', 'Kubernetes stopped the job, because it reached its time limit.')
  }
  if (terminated?.reason === 'OOMKilled') {
    const message =
      memoryMib === null
        ? 'The node ran out of memory, and the system killed a process of the job.'
        : memoryMessage(memoryMib * 1024 * 1024)
    return end('Finished', message, terminated.exitCode)
  }
  if (status.reason === 'Evicted') {
    return end('Killed', `The node ${spec.nodeName} removed the job: ${short(status.message)}`)
  }
  if (isGone || metadata.deletionTimestamp) return end('Killed', removalSentence(pod))
  if (terminated) return end('Finished', signalSentence(terminated.exitCode), terminated.exitCode)
  const reason = short(status.message || status.reason || 'it gives no reason.')
  return end('Failed', `The node ${spec.nodeName} did not start the job: ${reason}`)
}

const REMOVALS: Readonly<Record<string, string>> = {
  PreemptionByScheduler: 'Kubernetes stopped the job to make room for one with a higher priority.',
  DeletionByTaintManager: 'Kubernetes stopped the job, because its node was taken out of service.',
  EvictionByEvictionAPI: 'An administrator has drained the node of the job.',
  DeletionByPodGC: 'The node of the job was removed from the cluster.',
}

function removalSentence({ status }: ApiPod): string {
  const disruption = status.conditions.find(({ type }) => type === 'DisruptionTarget')
  return REMOVALS[disruption?.reason ?? ''] ?? 'The pod of the job was deleted in Kubernetes.'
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
      : ''
  const state = { status: 'Running' as const, statusMessage, exitCode: null, host }
  return { ...state, since: running.startedAt, ...limitOf(pod) }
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

/** What the scheduler says about nodes, and what it means. */
const SHORTAGES: readonly (readonly [RegExp, string])[] = [
  [/Insufficient cpu/, 'processors'],
  [/Insufficient memory/, 'memory'],
  [/Insufficient \S*gpu/, 'GPUs'],
  [/Insufficient ephemeral-storage/, 'disk space'],
  [/Too many pods/, 'places for pods'],
]

/** Explains why a job waits; empty if it is just about to start. */
function waitSentence(pod: ApiPod | undefined, event: Seen['event']): string {
  const { reason = '', message = '' } = event ?? {}
  if (pod === undefined) {
    if (reason !== 'FailedCreate') return ''
    if (/exceeded quota/.test(message)) {
      return `The job waits, because the quota of the namespace is used up: ${short(message)}`
    }
    return `Kubernetes refuses the pod of the job: ${short(message)}`
  }
  if (reason === 'TriggeredScaleUp') return 'The job waits for a new node, which is starting.'
  const scheduled = pod.status.conditions.find(({ type }) => type === 'PodScheduled')
  if (scheduled?.status === 'False') return placeSentence(scheduled.message)
  const { initContainerStatuses, containerStatuses } = pod.status
  const waiting = [...initContainerStatuses, ...containerStatuses].find(
    ({ state }) => state.waiting && !IS_STARTING.includes(state.waiting.reason),
  )
  if (waiting?.state.waiting) return containerSentence(waiting.image, waiting.state.waiting)
  if (/^Failed(Mount|AttachVolume|Binding)$/.test(reason)) {
    return `The job waits for a volume: ${short(message)}`
  }
  if (reason === 'FailedCreatePodSandBox') {
    return `The node ${pod.spec.nodeName} cannot start the job: ${short(message)}`
  }
  if (reason === 'Pulling') return `The node ${pod.spec.nodeName} is downloading the image.`
  return ''
}

const IS_STARTING = ['', 'ContainerCreating', 'PodInitializing']

function placeSentence(message: string): string {
  const lacks = SHORTAGES.filter(([pattern]) => pattern.test(message)).map(([, what]) => what)
  if (lacks.length > 0) return `The job waits until a node has enough free ${lacks.join(' and ')}.`
  if (/persistentvolumeclaim/i.test(message)) return `The job waits for a volume: ${short(message)}`
  if (message.startsWith('0/0 nodes') || message.includes('no nodes available')) {
    return 'The job waits, because the cluster has no nodes.'
  }
  if (/affinity|selector|taint/.test(message)) {
    return `The job waits, because no node is allowed for it: ${short(message)}`
  }
  return `The job waits for a node: ${short(message)}`
}

function containerSentence(
  image: string,
  { reason, message }: { readonly reason: string; readonly message: string },
): string {
  if (/^(ErrImage|ImagePull|RegistryUnavailable|ImageInspect)/.test(reason)) {
    return `Kubernetes cannot pull the image ${image}: ${short(message)}`
  }
  if (reason === 'InvalidImageName') return `${image} is not the name of an image.`
  return `The container of the job cannot start (${reason}): ${short(message)}`
}

/** Cuts off long messages. */
function short(message: string): string {
  const line = message.replaceAll(/\s+/g, ' ').trim()
  return line.length > 300 ? `${line.slice(0, 300)}…` : line
}
