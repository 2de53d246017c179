/** The statuses of a job, as in Posit's Launcher plugin API. The last four are final. */
export const JOB_STATUSES = [
  'Pending',
  'Running',
  'Suspended',
  'Finished',
  'Failed',
  'Killed',
  'Canceled',
] as const

export type JobStatus = (typeof JOB_STATUSES)[number]

/** Returns whether a job never leaves this status. */
export function isFinalStatus(status: JobStatus): boolean {
  return (
    status === 'Finished' || status === 'Failed' || status === 'Killed' || status === 'Canceled'
  )
}

/** A resource limit in the format of Posit's Launcher: `cpuCount` in processors, `memory` in MB. The value is a string. */
export interface ResourceLimit {
  readonly type: string
  readonly value: string
}

/** The type of the resource limit with the number of GPUs, in Posit's protocol. */
export const GPU_LIMIT = 'nvidiaGpuCount'

/** Returns the limits that are left for cgroups and processes. */
export function withoutGpus(limits: readonly ResourceLimit[]): ResourceLimit[] {
  return limits.filter(({ type }) => type !== GPU_LIMIT)
}

/** The user who acts: the name of an account, or `*`, which has access to everything. */
export type User = string

/** Optional fields of a job in the format of Posit's Launcher. Plugins ignore what they do not support. */
interface JobChoices {
  readonly group?: string | undefined
  readonly queues?: readonly string[] | undefined
  /** A shell command, instead of `exe`. */
  readonly command?: string | undefined
  readonly stdin?: string | undefined
  readonly stdoutFile?: string | undefined
  readonly stderrFile?: string | undefined
  readonly container?: object | undefined
  readonly initContainers?: readonly object[] | undefined
  readonly placementConstraints?: readonly object[] | undefined
  readonly exposedPorts?: readonly object[] | undefined
  readonly mounts?: readonly object[] | undefined
  readonly config?: readonly object[] | undefined
  readonly metadata?: object | undefined
  /** The name of the resource profile that defines the limits. */
  readonly resourceProfile?: string | undefined
  readonly resourceLimits?: readonly ResourceLimit[] | undefined
}

/**
 * The tag of a job that runs a program of Atelier on another host. There the plugin replaces the word `NODE_PROGRAM` with the
 * path of Node, and `INSTALLATION` at the start of a word with the directory of Atelier.
 */
export const AGENT_TAG = 'agent'
export const NODE_PROGRAM = '{node}'
export const INSTALLATION = '{atelier}'

/** The prefix of the tag that names the IDE of a session on another host. */
export const IDE_TAG = 'ide:'

/** The paths of the program Node and of Atelier's directory on the hosts of a Launcher cluster. */
export interface AtelierPaths {
  readonly node: string
  readonly installation: string
}

/** Returns Atelier's directory, given the path of its command line program. */
export function installationOf(script: string): string {
  return script.replace(/\/dist\/src\/[^/]+$/, '')
}

/** Replaces `NODE_PROGRAM` and `INSTALLATION` in a job with the tag `AGENT_TAG`, for plugins that do not know them. */
export function withAtelierPaths(spec: JobSpec, { node, installation }: AtelierPaths): JobSpec {
  if (!spec.tags.includes(AGENT_TAG)) return spec
  const placed = (word: string) => {
    if (word === NODE_PROGRAM) return node
    return word.startsWith(`${INSTALLATION}/`)
      ? installation + word.slice(INSTALLATION.length)
      : word
  }
  return { ...spec, exe: placed(spec.exe), args: spec.args.map(placed) }
}

/** The tag of a user's helper, which serves files and needs few resources. */
export const HELPER_TAG = 'helper'

/** The tag of a short job with which users find and delete files. On this server, it also starts if the disk is full. */
export const FULL_DISK_TAG = 'atelier-on-full-disk'

/** A job to submit. The Launcher runs `exe` with `args`, without a shell. */
export interface JobSpec extends JobChoices {
  readonly user: string
  /** The Launcher cluster; without it, the default one. */
  readonly cluster?: string | undefined
  readonly name: string
  /** Empty if there is a command, or if the container has its own. */
  readonly exe: string
  readonly args: readonly string[]
  readonly environment: Readonly<Record<string, string>>
  readonly workingDirectory: string
  readonly tags: readonly string[]
}

/** The `statusCode` of a job that its cluster ends or has ended at its time limit. */
export const TIME_LIMIT_CODE = 'TimeLimit'

/** The `statusCode` of a job that its cluster has ended for one with a higher priority. */
export const PREEMPTED_CODE = 'Preempted'

/** The `statusCode` of a job that got a request to stop, or of which the system has killed a process. */
export const INTERRUPTED_CODE = 'Interrupted'

/** The `statusCode` of a job that has ended with an orderly shutdown of its server. */
export const SHUTDOWN_CODE = 'Shutdown'

/** The `statusCode` of a job that its cluster ends or has ended, because an administrator drains its host. */
export const DRAINED_CODE = 'Drained'

/** The `statusCode` of a job that was running when its server crashed or lost power. */
export const SERVER_FAILED_CODE = 'ServerFailed'

/** The `statusCode` of a running job that may still end with NOT_STARTED_CODE. */
export const PREPARING_CODE = 'Preparing'

/** The `statusCode` of a job that has failed before any code of its user ran, including the startup files of the shell. */
export const NOT_STARTED_CODE = 'NotStarted'

export interface JobTask {
  readonly index: number
  readonly state: JobStatus
  readonly exitCode: number | null
  /** Why it is in this state, as a sentence. */
  readonly reason: string | null
}

/** Optional fields that a plugin may report: those of the submission, and the code of the status. */
interface JobDetails extends Omit<JobChoices, 'stdin'> {
  readonly statusCode?: string
  readonly workingDirectory?: string
  readonly exe?: string
  readonly args?: readonly string[]
  readonly instanceId?: string
  /** Atelier's extension: why a Pending job waits, in a sentence. */
  readonly waitsFor?: string
  /** Atelier's extension: when a Pending job is expected to start, in ISO 8601. */
  readonly expectedStart?: string
  /** Atelier's extension: when a running job reaches its time limit, in ISO 8601. */
  readonly endsAt?: string
  /** Atelier's extension: the id that the cluster's own commands know, such as Slurm's job id. */
  readonly clusterJobId?: string
  /** Atelier's extension: the tasks of a job array. */
  readonly tasks?: readonly JobTask[]
  /** Atelier's extension: the processor time of all processes of a job that has ended. */
  readonly cpuSeconds?: number
  /** Atelier's extension: the peak memory of a job that has ended, if the kernel has recorded it. */
  readonly peakMemoryBytes?: number
}

/** A job as the Launcher reports it, always without environment and standard input. */
export interface Job extends JobDetails {
  readonly id: string
  readonly cluster: string
  readonly name: string
  readonly user: string
  readonly status: JobStatus
  /** The reason for the status, if there is one. */
  readonly statusMessage: string
  /** Set after the job has exited or a signal has ended it (128 + signal). */
  readonly exitCode: number | null
  readonly pid: number | null
  readonly host: string
  readonly tags: readonly string[]
  readonly submissionTime: string
  readonly lastUpdateTime: string
}

/** The name of a job outside launcher/, where "job" means only what users submit. */
export type Run = Job

/** The fields of a job without those of its submission. Thousands of ended jobs with their scripts would not fit into one answer. */
export const STATE_FIELDS: readonly (keyof Job)[] = [
  'cluster',
  'name',
  'user',
  'status',
  'statusMessage',
  'exitCode',
  'pid',
  'host',
  'tags',
  'submissionTime',
  'lastUpdateTime',
  'statusCode',
  'clusterJobId',
]

/** Returns the cluster's id of a job as a change of its row, or no change if the row has it. */
export function newClusterJobId(
  row: Pick<Job, 'clusterJobId'>,
  { clusterJobId }: Pick<Job, 'clusterJobId'>,
): Pick<Job, 'clusterJobId'> {
  return clusterJobId === undefined || clusterJobId === row.clusterJobId ? {} : { clusterJobId }
}

export interface JobQuery extends JobFilter {
  /** Only jobs of this user. */
  readonly user?: User | undefined
  /** A Launcher cluster, `*` for all, or the default one if it is missing. */
  readonly cluster?: string | undefined
  /** Return only these fields of each job, and its id. An empty list means all fields. */
  readonly fields?: readonly string[] | undefined
}

/** The operations that control a job. stop sends SIGTERM, kill sends SIGKILL, and cancel applies to Pending jobs. */
export const JOB_OPERATIONS = ['suspend', 'resume', 'stop', 'kill', 'cancel'] as const

export type JobOperation = (typeof JOB_OPERATIONS)[number]

export interface JobNetwork {
  readonly host: string
  readonly ipAddresses: readonly string[]
  /** The unix socket on `host` where the job listens, if it has one. */
  readonly socket: string | null
}

/** A TCP port on which a running job listens on its host's loopback interface. */
export interface JobPort {
  readonly port: number
  /** The address to connect to. Other addresses of the host are not reported. */
  readonly address: '127.0.0.1' | '::1'
  /** The name of the listening process, in printable ASCII. */
  readonly process: string
  /** A name for people, with the script and its folder. Other plugins may send none. */
  readonly title?: string | undefined
  /** Identifies the listening socket. Another socket never gets the same value, even on the same port. */
  readonly listener: string
}

export interface JobOutput {
  readonly type: 'stdout' | 'stderr' | 'mixed'
  readonly output: string
  /** Set if the next piece follows at once. */
  readonly hasMore?: true
}

/** Which memory was full: that of a job's own limit, or that of the server or of all jobs together. */
export const MEMORY_CAUSES = ['limit', 'server'] as const

/** How many processes of a job the kernel has killed for lack of memory. */
export interface MemoryKills {
  readonly count: number
  readonly cause: (typeof MEMORY_CAUSES)[number]
}

export const MAX_WORKING_PROGRAMS = 5

/** The current resource usage of a job: CPU in percent of one core, memory in bytes. */
export interface JobUsage {
  readonly id: string
  readonly cpuPercent: number
  readonly cpuSeconds: number
  readonly residentBytes: number
  readonly virtualBytes?: number
  /** The memory without any file cache, which the kernel can drop; missing if unknown. */
  readonly heldBytes?: number | undefined
  /** The most memory that one of its current processes has ever held; missing if unknown. */
  readonly peakBytes?: number | undefined
  /** Missing unless the kernel is known to have killed one of its processes for lack of memory. */
  readonly memoryKills?: MemoryKills | undefined
  /** The number of the job's terminals in which a program other than a shell, editor or pager is running; null if unknown. */
  readonly terminalPrograms: number | null
  /** The names of programs that may be working, in terminals or in the background; missing if unknown. */
  readonly workingPrograms?: readonly string[] | undefined
  /** How busy its GPUs are, in percent of one; null if unknown. Missing unless its plugin has assigned GPUs to it. */
  readonly gpuPercent?: number | null | undefined
}

/** A filter for jobs. Missing or empty conditions match all jobs. */
export interface JobFilter {
  /** Jobs must have all of these tags. */
  readonly tags?: readonly string[] | undefined
  /** Jobs must have one of these statuses. */
  readonly statuses?: readonly string[] | undefined
  /** The earliest and latest submission time, in ISO 8601. */
  readonly startTime?: string | null | undefined
  readonly endTime?: string | null | undefined
}

/** Returns whether a job matches the filter. A job without a submission time matches any time. */
export function matchesJobFilter(
  job: {
    readonly tags: readonly string[]
    readonly status: string
    readonly submissionTime: string
  },
  { tags = [], statuses = [], startTime, endTime }: JobFilter,
): boolean {
  return (
    tags.every((tag) => job.tags.includes(tag)) &&
    (statuses.length === 0 || statuses.includes(job.status)) &&
    !(startTime && milliseconds(job.submissionTime) < milliseconds(startTime)) &&
    !(endTime && milliseconds(job.submissionTime) > milliseconds(endTime))
  )
}

/** Converts a time of the protocol to ms since 1970. Returns NaN if it is invalid. */
export function milliseconds(moment: string): number {
  const isComplete = /(Z|[+-]\d\d:?\d\d)$/i.test(moment) || !moment.includes('T')
  return Date.parse(isComplete ? moment : `${moment}Z`)
}

/** A job with this variable, empty, asks for a port that other accounts cannot reach. The Launcher fills it in if it can. */
export const PRIVATE_PORT_VARIABLE = 'ATELIER_PRIVATE_PORT'

/** Returns a job with its id and these fields, or with all fields if the list is empty. */
export function onlyFields(job: object, fields: readonly string[] = []): object {
  if (fields.length === 0) return job
  return Object.fromEntries(
    Object.entries(job).filter(([name]) => name === 'id' || fields.includes(name)),
  )
}
