import type { JobRecord } from '../kit/job-record.ts'
import { JOB_ID_VARIABLE } from '../kit/processes.ts'
import type { Choices } from './choices.ts'
import { labelsOf, MARKS } from './labels.ts'
import type { KubernetesConfig, PodSettings } from './plugin-config.ts'
import { CONTAINER, patched } from './pod-patch.ts'
import { INPUT_KEY, podProgram, type ProgramParts } from './pod-program.ts'

/** What the objects of a job are made of. */
export interface JobParts extends ProgramParts {
  readonly record: JobRecord
  readonly choices: Choices
  readonly config: Pick<KubernetesConfig, 'queues' | 'gpu_types' | 'stop_seconds' | 'programs'>
  /** The name of the Launcher cluster. */
  readonly cluster: string
  /** When Kubernetes itself removes the job, in seconds after its end. */
  readonly expirySeconds: number
}

/** Returns the metadata of an object that Kubernetes removes together with the job. */
function ownedBy(parts: Pick<JobParts, 'record' | 'cluster'>, uid: string) {
  const { id: name } = parts.record
  const owner = { apiVersion: 'batch/v1', kind: 'Job', name, uid }
  return { name, labels: labelsOf(parts), ownerReferences: [owner] }
}

/**
 * Returns the Job. It has no pod until `parallelism` becomes 1, so that its Secret exists before its pod, and a submission
 * that breaks off runs nothing.
 */
export function jobManifest(parts: JobParts): object {
  const { id, name, user, uid, tags, details, submissionTime, ...others } = parts.record
  const { resourceProfile, resourceLimits } = others
  const limits = { resourceProfile, resourceLimits, memoryMib: parts.choices.memoryMib }
  const record = { name, user, uid, tags, details, submissionTime, ...limits }
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: {
      name: id,
      labels: labelsOf(parts),
      annotations: { [MARKS.record]: JSON.stringify(record) },
    },
    spec: {
      parallelism: 0,
      completions: 1,
      backoffLimit: 0,
      // Kubernetes 1.29 and newer then do not replace a deleted pod. Older versions ignore this.
      podReplacementPolicy: 'Failed',
      ttlSecondsAfterFinished: parts.expirySeconds,
      template: patched(podTemplate(parts), parts.settings.patch ?? {}),
    },
  }
}

function podTemplate(parts: JobParts) {
  const { record, submitted, account, choices, settings, config } = parts
  const queue = choices.queue === null ? undefined : config.queues[choices.queue]
  const gpu = choices.gpuType === null ? undefined : config.gpu_types[choices.gpuType]
  const isAccount = settings.run_as !== 'image'
  const { command, annotations, volumes, volumeMounts, initContainers } = podProgram(parts)
  return {
    metadata: {
      labels: labelsOf(parts),
      annotations: {
        // Autoscalers would otherwise end sessions to save a node.
        'cluster-autoscaler.kubernetes.io/safe-to-evict': 'false',
        'karpenter.sh/do-not-disrupt': 'true',
        ...annotations,
      },
    },
    spec: {
      restartPolicy: 'Never',
      enableServiceLinks: false,
      automountServiceAccountToken: settings.service_account !== undefined,
      // Otherwise the program would be process 1, which ignores SIGTERM by default.
      shareProcessNamespace: true,
      terminationGracePeriodSeconds: config.stop_seconds,
      ...(choices.seconds !== null && { activeDeadlineSeconds: choices.seconds }),
      ...(settings.service_account && { serviceAccountName: settings.service_account }),
      imagePullSecrets: (settings.pull_secrets ?? []).map((name) => ({ name })),
      nodeSelector: { ...settings.node_selector, ...queue?.node_selector, ...gpu?.node_selector },
      tolerations: [...STAYS, ...(settings.tolerations ?? []), ...(queue?.tolerations ?? [])],
      ...(isAccount && {
        securityContext: {
          runAsNonRoot: true,
          runAsUser: account.uid,
          runAsGroup: account.gid,
          supplementalGroups: parts.groups.map(({ gid }) => gid),
          seccompProfile: { type: 'RuntimeDefault' },
        },
      }),
      volumes,
      initContainers,
      containers: [
        {
          name: CONTAINER,
          image: choices.image,
          command,
          workingDir: submitted.workingDirectory || account.home,
          env: environmentOf(parts).map(({ name }) => ({
            name,
            valueFrom: {
              secretKeyRef: {
                name: record.id,
                key: `${VARIABLE_KEY}${name}`,
                // The Secret may come from another node, whose submission has other variables.
                optional: name !== JOB_ID_VARIABLE,
              },
            },
          })),
          resources: resourcesOf(choices, settings, gpu?.resource ?? queue?.gpu_resource),
          ...(isAccount && {
            securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
          }),
          volumeMounts,
        },
      ],
    },
  }
}

/**
 * Keeps the pod on a node that does not respond. The program may still run there, and Kubernetes would start it a second
 * time.
 */
const STAYS = ['not-ready', 'unreachable'].map((state) => ({
  key: `node.kubernetes.io/${state}`,
  operator: 'Exists',
  effect: 'NoExecute',
}))

function resourcesOf(choices: Choices, settings: PodSettings, gpuResource = 'nvidia.com/gpu') {
  const { cpus, memoryMib, gpus } = choices
  const { cpu_request_ratio: cpuRatio = 1, memory_request_ratio: memoryRatio = 1 } = settings
  const gpu = gpus > 0 && { [gpuResource]: String(gpus) }
  const amounts = (cpu: number, memory: number) => ({
    ...(cpus !== null && { cpu: `${Math.ceil(cpus * cpu * 1000)}m` }),
    ...(memoryMib !== null && { memory: `${Math.ceil(memoryMib * memory)}Mi` }),
    ...gpu,
  })
  return { limits: amounts(1, 1), requests: amounts(cpuRatio, memoryRatio) }
}

const VARIABLE_KEY = 'variable-'

function environmentOf({ submitted, account, record }: JobParts) {
  const { home, name, shell } = account
  const login = { HOME: home, USER: name, LOGNAME: name, SHELL: shell }
  const own = submitted.environment.map((each): [string, string] => [each.name, each.value])
  // The last one also makes sure that every container needs the Secret.
  const all = { ...login, ...Object.fromEntries(own), [JOB_ID_VARIABLE]: record.id }
  return Object.entries(all).map(([variable, value]) => ({ name: variable, value }))
}

/**
 * Returns the Secret with the environment and the standard input of a job. It is also the permit to run: it is deleted when
 * the program has started, so that a pod which replaces the first one cannot start. It must not be immutable, because nodes
 * keep a copy of immutable Secrets after their deletion.
 */
export function secretManifest(parts: JobParts, uid: string): object {
  const values = environmentOf(parts).map(({ name, value }) => [`${VARIABLE_KEY}${name}`, value])
  const { stdin } = parts.submitted
  const all = [...values, ...(stdin === '' ? [] : [[INPUT_KEY, stdin]])]
  const encoded = all.map(([key, value = '']) => [key, Buffer.from(value).toString('base64')])
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: ownedBy(parts, uid),
    type: 'Opaque',
    data: Object.fromEntries(encoded),
  }
}

/** Returns the Service by which the nodes of Atelier reach a pod on these ports. */
export function serviceManifest(parts: JobParts, uid: string, ports: readonly number[]): object {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: ownedBy(parts, uid),
    spec: {
      selector: { [MARKS.id]: parts.record.id },
      // Kubernetes calls a pod not ready if it does not hear from the node, but its session still answers.
      publishNotReadyAddresses: true,
      ports: ports.map((port) => ({
        name: `port-${port}`,
        protocol: 'TCP',
        port,
        targetPort: port,
      })),
    },
  }
}
