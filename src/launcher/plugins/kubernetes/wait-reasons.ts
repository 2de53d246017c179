import { MARKS } from './labels.ts'
import { type ApiEvent, type ApiPod, quantity } from './objects.ts'

/** What the scheduler says about nodes, and what it means. */
const SHORTAGES: readonly (readonly [RegExp, string])[] = [
  [/Insufficient cpu/, 'processors'],
  [/Insufficient memory/, 'memory'],
  [/Insufficient \S*gpu/, 'GPUs'],
  [/Insufficient ephemeral-storage/, 'disk space'],
  [/Too many pods/, 'places for pods'],
]

/** Explains why a job waits; empty if it is just about to start. */
export function waitSentence(
  pod: ApiPod | undefined,
  event: Pick<ApiEvent, 'reason' | 'message'> | undefined,
): string {
  const { reason = '', message = '' } = event ?? {}
  if (pod === undefined) return reason === 'FailedCreate' ? refusalSentence(message) : ''
  if (reason === 'TriggeredScaleUp') return 'The job waits for a new node, which is starting.'
  const scheduled = pod.status.conditions.find(({ type }) => type === 'PodScheduled')
  if (scheduled?.status === 'False') return placeSentence(scheduled.message, pod)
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

/** Explains why Kubernetes does not create a pod. */
function refusalSentence(message: string): string {
  // Without the name of the pod, which is another one in each attempt.
  const why = message.replace(/^.*? is forbidden: /, '')
  const [, quota, ...amounts] =
    /^exceeded quota: (\S+), requested: (\S+), used: (\S*), limited: (\S+)/.exec(why) ?? []
  if (quota !== undefined) return quotaSentence(quota, amounts.map(amountsIn))
  if (/^failed quota: .*must specify/.test(why)) {
    const advice =
      'An administrator must set default_cpus and default_memory_mib, and the resources of sidecars.'
    return `The quota of the namespace refuses the pod of the job (${short(why)}). ${advice}`
  }
  return `Kubernetes refuses the pod of the job: ${short(why)}`
}

type Amounts = Readonly<Record<string, string>>

/** Parses a list such as `limits.cpu=2,pods=1`. */
function amountsIn(list: string): Amounts {
  return Object.fromEntries(list.split(',').map((pair) => pair.split('=')))
}

function quotaSentence(quota: string, [needed = {}, used = {}, most = {}]: readonly Amounts[]) {
  const names = Object.keys(needed)
  const tooMuch = names.find((name) => quantity(needed[name]) > quantity(most[name]))
  if (tooMuch !== undefined) {
    return `The job cannot start: it needs ${needed[tooMuch]} of ${tooMuch}, but the quota ${quota} of the namespace allows ${most[tooMuch]} in all.`
  }
  const details = names.map(
    (name) => `${name}: needs ${needed[name]}, ${used[name] ?? 0} of ${most[name]} in use`,
  )
  return `The job waits, because the quota of the namespace is used up (${details.join('; ')}).`
}

const IS_STARTING = ['', 'ContainerCreating', 'PodInitializing']

function placeSentence(message: string, { metadata }: ApiPod): string {
  const lacks = SHORTAGES.filter(([pattern]) => pattern.test(message)).map(([, what]) => what)
  if (metadata.labels[MARKS.volume] !== undefined && message.includes('pod affinity')) {
    return 'The job waits for your other sessions and jobs to end. They hold your volume on a node where it cannot run now.'
  }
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
export function short(message: string): string {
  const line = message.replaceAll(/\s+/g, ' ').trim()
  return line.length > 300 ? `${line.slice(0, 300)}…` : line
}
