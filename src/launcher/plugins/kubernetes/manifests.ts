import type { JobRecord } from '../kit/job-record.ts'
import { JOB_ID_VARIABLE } from '../kit/processes.ts'
import type { Choices } from './choices.ts'
import { gpuPlacement } from './gpus.ts'
import { volumePlacement } from './home-volume.ts'
import { isHelper, labelsOf, MARKS } from './labels.ts'
import type { ApiPod } from './objects.ts'
import type { KubernetesConfig, PodSettings } from './plugin-config.ts'
import { podMounts } from './pod-mounts.ts'
import { CONTAINER, patched, withInitDefaults } from './pod-patch.ts'
import { dollars, INPUT_KEY, isSession, podProgram, type ProgramDeps } from './pod-program.ts'
import { homeWarning } from './user-mounts.ts'

export interface JobDeps extends ProgramDeps {
  readonly record: JobRecord
  readonly choices: Choices
  readonly config: KubernetesConfig
  /** The name of the Launcher cluster. */
  readonly cluster: string
  /** Whether the namespace enforces the Pod Security standard `restricted`. */
  readonly isRestricted: boolean
  /** Whether the pods of other users have the same user id, so that the owner of a file proves nothing. */
  readonly sharesUid?: boolean
  /** The placement of the pod that a helper must join, because that pod holds the user's volume. */
  readonly beside?: Pick<ApiPod['spec'], 'nodeSelector' | 'tolerations'> | undefined
  /** When Kubernetes itself removes the job, in seconds after its end. */
  readonly expirySeconds: number
}

/** Returns the metadata of an object that Kubernetes removes together with the job. */
function ownedBy(deps: Pick<JobDeps, 'record' | 'cluster'>, uid: string) {
  const { id: name } = deps.record
  const owner = { apiVersion: 'batch/v1', kind: 'Job', name, uid }
  return { name, labels: labelsOf(deps), ownerReferences: [owner] }
}

/**
 * Returns the Job. It has no pod until `parallelism` becomes 1, so that its Secret exists before its pod, and a submission
 * that breaks off runs nothing.
 */
export function jobManifest(deps: JobDeps): object {
  const { id, name, user, uid, tags, details, submissionTime, ...others } = deps.record
  const { cpus, memoryMib } = deps.choices
  // With the defaults, so that users see what they have.
  const given = Object.entries({ cpuCount: cpus, memory: memoryMib })
    .filter(
      ([type, value]) =>
        value !== null && !others.resourceLimits.some((each) => each.type === type),
    )
    .map(([type, value]) => ({ type, value: String(value) }))
  const resourceLimits = [...others.resourceLimits, ...given]
  const limits = { resourceProfile: others.resourceProfile, resourceLimits, memoryMib }
  const record = { name, user, uid, tags, details, submissionTime, ...limits }
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: {
      name: id,
      labels: labelsOf(deps),
      annotations: { [MARKS.record]: JSON.stringify(record) },
    },
    spec: {
      parallelism: 0,
      completions: 1,
      backoffLimit: 0,
      // Kubernetes 1.29 and newer then do not replace a deleted pod. Older versions ignore this.
      podReplacementPolicy: 'Failed',
      ttlSecondsAfterFinished: deps.expirySeconds,
      template: withInitDefaults(patched(podTemplate(deps), deps.settings.patch ?? {})),
    },
  }
}

function podTemplate(deps: JobDeps) {
  const { record, account, choices, settings, config } = deps
  const queue = choices.queue === null ? undefined : config.queues[choices.queue]
  const gpu = gpuPlacement(choices, config)
  const volume = volumePlacement(deps)
  const mounts = podMounts(deps)
  const isAccount = settings.run_as !== 'image'
  const warning = homeWarning(settings, account)
  const forHelper = isHelper(record)
  const isConfined = isAccount || deps.isRestricted
  const { program, variables, annotations, volumes, volumeMounts, initContainers } =
    podProgram(deps)
  return {
    metadata: {
      labels: {
        ...labelsOf(deps),
        ...volume?.labels,
        ...(forHelper && { [MARKS.helper]: 'true' }),
      },
      annotations: {
        // Autoscalers would otherwise end sessions to save a node. A helper loses nothing, and must not keep a node alive.
        'cluster-autoscaler.kubernetes.io/safe-to-evict': String(forHelper),
        'karpenter.sh/do-not-disrupt': String(!forHelper),
        ...(warning !== undefined && { [MARKS.warning]: warning }),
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
      tolerations: [...STAYS, ...[settings, queue, gpu].flatMap((each) => each?.tolerations ?? [])],
      ...(deps.beside && {
        nodeSelector: deps.beside.nodeSelector,
        tolerations: deps.beside.tolerations,
      }),
      ...(volume && { affinity: volume.affinity }),
      securityContext: {
        ...(isConfined && { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } }),
        ...(isAccount && {
          runAsUser: account.uid,
          runAsGroup: account.gid,
          supplementalGroups: deps.groups.map(({ gid }) => gid),
        }),
        ...mounts.securityContext,
      },
      volumes: [...mounts.volumes, ...volumes],
      initContainers: [...mounts.initContainers, ...initContainers],
      containers: [
        {
          name: CONTAINER,
          image: choices.image,
          ...program,
          // The start script changes to the job's directory. Kubernetes would create a missing one, which would hide that the
          // home of a session is missing.
          workingDir: isSession(record) ? '/' : account.home,
          env: [...variables, ...siteVariables(deps), ...secretVariables(deps)],
          resources: resourcesOf(choices, settings, gpu?.resource),
          ...(isConfined && {
            securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
          }),
          volumeMounts: [...mounts.volumeMounts, ...volumeMounts],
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

function resourcesOf(choices: Choices, settings: PodSettings, gpuResource: string | undefined) {
  const { cpus, memoryMib, gpus } = choices
  const { cpu_request_ratio: cpuRatio = 1, memory_request_ratio: memoryRatio = 1 } = settings
  const gpu = gpuResource !== undefined && { [gpuResource]: String(gpus) }
  const disk = settings.disk_mib !== undefined && { 'ephemeral-storage': `${settings.disk_mib}Mi` }
  const amounts = (cpu: number, memory: number) => ({
    ...(cpus !== null && { cpu: `${Math.ceil(cpus * cpu * 1000)}m` }),
    ...(memoryMib !== null && { memory: `${Math.ceil(memoryMib * memory)}Mi` }),
    ...gpu,
    ...disk,
  })
  return { limits: amounts(1, 1), requests: amounts(cpuRatio, memoryRatio) }
}

/** Returns the administrator's variables, except for those that the job sets itself. */
function siteVariables(deps: JobDeps) {
  const own = new Set(environmentOf(deps).map(({ name }) => name))
  return Object.entries(deps.settings.variables ?? {})
    .filter(([name]) => !own.has(name))
    .map(([name, value]) =>
      typeof value === 'string'
        ? { name, value: dollars(value) }
        : { name, valueFrom: { secretKeyRef: { name: value.secret, key: value.key } } },
    )
}

const VARIABLE_KEY = 'variable-'

/** Returns the variables of the container that come from the job's Secret. */
function secretVariables(deps: JobDeps) {
  return environmentOf(deps).map(({ name }) => ({
    name,
    valueFrom: {
      secretKeyRef: {
        name: deps.record.id,
        key: `${VARIABLE_KEY}${name}`,
        // The Secret may come from another node, whose submission has other variables.
        optional: name !== JOB_ID_VARIABLE,
      },
    },
  }))
}

function environmentOf({ submitted, account, record, sharesUid }: JobDeps) {
  const { home, name, shell } = account
  const login = {
    HOME: home,
    USER: name,
    LOGNAME: name,
    SHELL: shell,
    ...(sharesUid && { ATELIER_SHARED_UID: 'yes' }),
  }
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
export function secretManifest(deps: JobDeps, uid: string): object {
  const values = environmentOf(deps).map(({ name, value }) => [`${VARIABLE_KEY}${name}`, value])
  const { stdin } = deps.submitted
  const all = [...values, ...(stdin === '' ? [] : [[INPUT_KEY, stdin]])]
  const encoded = all.map(([key, value = '']) => [key, Buffer.from(value).toString('base64')])
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: ownedBy(deps, uid),
    type: 'Opaque',
    data: Object.fromEntries(encoded),
  }
}

/** Returns the Service by which the nodes of Atelier reach a pod on these ports. */
export function serviceManifest(deps: JobDeps, uid: string, ports: readonly number[]): object {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: ownedBy(deps, uid),
    spec: {
      selector: { [MARKS.id]: deps.record.id },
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
