import { constants } from 'node:os'
import { z } from 'zod'
import type { Account } from '../../../system/accounts/accounts.ts'
import {
  isFinalStatus,
  JOB_STATUSES,
  type JobStatus,
  type ResourceLimit,
} from '../../service/job.ts'
import { invalidRequest, PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import type { RequestOf, SubmittedJob } from '../../service/plugin-requests.ts'

/** The maximum size of a job's metadata, in bytes of JSON. */
const MAX_DETAIL_BYTES = 65_536

/**
 * The submitted fields of a job that later responses repeat. They exclude the environment and standard input, which may
 * contain secrets.
 */
const jobDetails = z.looseObject({
  exposedPorts: z
    .array(z.looseObject({ targetPort: z.int(), publishedPort: z.int().nullish() }))
    .optional(),
})

export type JobDetails = z.infer<typeof jobDetails>

/** Returns the details of a submitted job, without empty fields. Throws a PluginError if the metadata is too large. */
export function detailsOf(job: SubmittedJob): JobDetails {
  const { group, workingDirectory, command, exe, args, stdoutFile, stderrFile } = job
  const { exposedPorts, metadata, instanceId } = job
  const program = { group, workingDirectory, command, exe, args, stdoutFile, stderrFile }
  const all = { ...program, exposedPorts, metadata, instanceId }
  const details = Object.fromEntries(Object.entries(all).filter(([, value]) => isSet(value)))
  const { length } = Buffer.from(JSON.stringify(details.metadata ?? null))
  if (length <= MAX_DETAIL_BYTES) return jobDetails.parse(details)
  const message = `The job's metadata has ${length} bytes, but the maximum is ${MAX_DETAIL_BYTES}.`
  throw invalidRequest(message)
}

function isSet(value: unknown): boolean {
  const isEmpty = value === '' || value === null || value === undefined
  return !isEmpty && !(Array.isArray(value) && value.length === 0)
}

/** The record of a job on disk. */
export const jobRecord = z.object({
  id: z.string(),
  name: z.string(),
  user: z.string(),
  uid: z.int(),
  tags: z.array(z.string()),
  /** The limits from the submission. */
  resourceProfile: z.string(),
  resourceLimits: z.array(z.object({ type: z.string(), value: z.string() })),
  details: jobDetails,
  status: z.enum(JOB_STATUSES),
  statusMessage: z.string(),
  exitCode: z.int().nullable(),
  pid: z.int().nullable(),
  submissionTime: z.string(),
  lastUpdateTime: z.string(),
  /** Whether a client has requested SIGKILL, which explains an end without an exit code. */
  killRequested: z.boolean(),
  statusCode: z.string().nullish(),
  /** The name of the image in which a job of the local plugin runs. */
  image: z.string().optional(),
  /** The id of the job after which the TMPDIR of a local job is named. Default: its own. */
  temporaryOf: z.string().optional(),
  /** How many bytes at the beginning of each output the local plugin keeps, if a full disk has lowered that. */
  outputHeads: z.object({ stdout: z.int(), stderr: z.int() }).optional(),
  /** The processor time and the peak memory of a job that has ended, if a cgroup has recorded them. */
  cpuSeconds: z.number().optional(),
  peakMemoryBytes: z.number().optional(),
  /** When the plugin noticed the last change, in ms since 1970. After an outage, that is long after `lastUpdateTime`. */
  noticedAt: z.number().optional(),
})

/** The record of a job on disk. It contains neither environment nor standard input, because they may contain secrets. */
export type JobRecord = z.infer<typeof jobRecord>

/** Returns the record of a new job. Throws a PluginError if its details are too large. */
export function newRecord(id: string, submitted: SubmittedJob, account: Account): JobRecord {
  const now = new Date().toISOString()
  return {
    id,
    name: submitted.name,
    user: account.name,
    uid: account.uid,
    tags: submitted.tags,
    // The default of Posit's SDKs. It allows custom limits.
    resourceProfile: submitted.resourceProfile || 'custom',
    resourceLimits: submitted.resourceLimits,
    details: detailsOf(submitted),
    status: 'Pending',
    statusMessage: '',
    exitCode: null,
    pid: null,
    submissionTime: now,
    lastUpdateTime: now,
    killRequested: false,
  }
}

/** Returns whether clients have had `expiryMs` to learn that a job has ended. */
export function hasExpired(job: JobRecord, expiryMs: number): boolean {
  const knownSince = job.noticedAt ?? Date.parse(job.lastUpdateTime)
  return isFinalStatus(job.status) && Date.now() - knownSince >= expiryMs
}

/** The limits of a job; null means no limit. */
export interface Limits {
  /** The number of processors. Fractions are allowed. */
  readonly cpus: number | null
  readonly memoryBytes: number | null
  /** The number of processes and threads. */
  readonly processes: number | null
  /** The number of open files of each process. */
  readonly openFiles: number | null
  /** The nice value of its processes, 0 to 19. */
  readonly nice: number | null
}

export const NO_LIMITS: Limits = {
  cpus: null,
  memoryBytes: null,
  processes: null,
  openFiles: null,
  nice: null,
}

const SMALLEST = 0.01
const MIB = 1024 * 1024

const READERS: Readonly<Record<string, (type: string, value: string) => Partial<Limits>>> = {
  cpuCount: (type, value) => ({ cpus: positive(type, value) }),
  memory: (type, value) => ({ memoryBytes: Math.round(positive(type, value) * MIB) }),
  processes: (type, value) => ({ processes: whole(type, value, 1, 4_194_304) }),
  openFiles: (type, value) => ({ openFiles: whole(type, value, 1, 1_000_000_000) }),
  nice: (type, value) => ({ nice: whole(type, value, 0, 19) }),
}

/** The supported types of limits: Posit's, then our own. */
export const LIMIT_TYPES: readonly string[] = Object.keys(READERS)

/**
 * Parses the limits of a submission, in the units of Posit's Launcher: processors, and memory in MB, which means MiB.
 * Throws a PluginError for an unknown type or an invalid number, so that a job never runs without its limits.
 */
export function readLimits(limits: readonly ResourceLimit[]): Limits {
  return limits.reduce<Limits>((read, { type, value }) => {
    const reader = Object.hasOwn(READERS, type) ? READERS[type] : undefined
    if (reader === undefined)
      throw refused(`This Launcher cluster does not support the resource limit ${type}`)
    return { ...read, ...reader(type, value) }
  }, NO_LIMITS)
}

/** Returns the limits for each process of a job, in the format of the script that starts it. `data` is in KiB. */
export function processLimits({ memoryBytes, processes, openFiles, nice }: Limits): string[] {
  return [
    ...(memoryBytes === null ? [] : [`data ${Math.ceil(memoryBytes / 1024)}`]),
    ...(openFiles === null ? [] : [`nofile ${openFiles}`]),
    ...(processes === null ? [] : [`nproc ${processes}`]),
    ...(nice === null || nice === 0 ? [] : [`nice ${nice}`]),
  ]
}

function positive(type: string, value: string): number {
  const number = Number(value)
  if (/^\d+(\.\d+)?$/.test(value) && number >= SMALLEST && number < 1e9) return number
  throw refused(`The resource limit ${type} must be a number of at least ${SMALLEST}`)
}

function whole(type: string, value: string, least: number, most: number): number {
  const number = Number(value)
  if (/^\d{1,10}$/.test(value) && number >= least && number <= most) return number
  throw refused(`The resource limit ${type} must be a whole number from ${least} to ${most}`)
}

function refused(message: string): PluginError {
  return invalidRequest(`${message}.`)
}

export interface Ending {
  readonly status: JobStatus
  readonly statusMessage: string
  readonly exitCode: number | null
}

/** The exit code after SIGKILL. */
const KILLED = 128 + constants.signals.SIGKILL
/** The exit codes if the command could not start: an error of the OCI runtime, refused, or too slow. */
const NOT_STARTED = [1, 126, 128 + constants.signals.SIGALRM]

const RESTARTED = 'The server restarted while the job was running.'

/** Determines the result of a job after its leader has exited. */
export function decideEnding(facts: {
  /** The exit code that the leader recorded, if it could. */
  readonly exitCode: number | undefined
  readonly killRequested: boolean
  /** Whether the system has restarted since the job started. */
  readonly rebooted: boolean
  /** Whether the system or an administrator has sent SIGTERM to the whole job. */
  readonly isTerminated?: boolean
  /** Why the command could not start; empty if it did. */
  readonly trouble: string
  /** Whether the disk with the job's own files is full, so that its output may lack the reason. */
  readonly isDiskFull?: boolean
}): Ending {
  const { exitCode, killRequested, rebooted, trouble, isDiskFull } = facts
  if (killRequested && (exitCode === undefined || exitCode === KILLED)) {
    return { status: 'Killed', statusMessage: '', exitCode: KILLED }
  }
  if (facts.isTerminated) {
    const statusMessage = rebooted ? RESTARTED : 'The job was stopped from outside Atelier.'
    return { status: 'Killed', statusMessage, exitCode: null }
  }
  if (trouble !== '' && exitCode !== undefined && NOT_STARTED.includes(exitCode)) {
    return { status: 'Failed', statusMessage: trouble, exitCode: null }
  }
  if (exitCode !== undefined) {
    const hint = isDiskFull && exitCode !== 0 ? "The server's disk was full." : ''
    return { status: 'Finished', statusMessage: signalSentence(exitCode) || hint, exitCode }
  }
  const statusMessage = rebooted
    ? RESTARTED
    : 'The job was killed from outside Atelier, so its exit code is unknown.'
  return { status: 'Failed', statusMessage, exitCode: null }
}

/** Returns the message if the kernel killed a process because of the job's memory limit in bytes. */
export function memoryMessage(limit: number): string {
  const mib = Math.round(limit / 1024 / 1024)
  return `The job reached its memory limit of ${mib} MiB, and the system killed a process.`
}

/** The message if the kernel killed a process although the job was below its own memory limit. */
export const SERVER_MEMORY =
  'The server ran out of memory for sessions and jobs, and the system killed a process of this one.'

/** Returns the message if the kernel refused a new process because of the job's limit. */
export function processesMessage(limit: number): string {
  return `The job reached its limit of ${limit} processes and threads, and the system refused a new one.`
}

/** Returns the message for a program that a signal has ended; empty for all others. */
export function signalSentence(exitCode: number): string {
  const [name] =
    Object.entries(constants.signals).find(([, number]) => number === exitCode - 128) ?? []
  return name === undefined ? '' : `Ended by ${name}.`
}

/** The requesting user, or `*` for access to all jobs. */
interface Requester {
  readonly username: string
}

/** Returns whether the requesting user may see a job of `user`. */
export function maySee({ username }: Requester, user: string): boolean {
  return username === '*' || username === user
}

/** A request for one job, or with the id `*` for all jobs that its user may see. */
export interface JobRequest extends Requester {
  readonly jobId: string
}

export function jobNotFound(): PluginError {
  return new PluginError(PLUGIN_ERROR.jobNotFound, 'This job does not exist.')
}

export function wrongState(status: string, operation: string): PluginError {
  const message = `The job is ${status}, so ${operation} is not possible.`
  return new PluginError(PLUGIN_ERROR.invalidJobState, message)
}

/** Returns the job if it runs. Otherwise throws a PluginError. */
export function requireRunning<Job extends Pick<JobRecord, 'status'>>(job: Job): Job {
  if (job.status === 'Running') return job
  throw new PluginError(PLUGIN_ERROR.jobNotRunning, 'The job is not running.')
}

/**
 * Returns the user of a submitted job. Throws a PluginError if there is none, or if the requesting user may not submit
 * jobs for it.
 */
export function userOf({ username, job }: Pick<RequestOf<2>, 'username' | 'job'>): string {
  const user = job.user || (username === '*' ? '' : username)
  if (user === '') {
    throw invalidRequest('The job has no user.')
  }
  if (maySee({ username }, user)) return user
  throw invalidRequest(`${username} cannot start jobs for ${user}.`)
}

type Options = Pick<
  SubmittedJob,
  'container' | 'initContainers' | 'mounts' | 'placementConstraints' | 'queues' | 'config'
>

/** Refuses a job with options that a single machine does not support. Throws PluginError. */
export function refuseUnsupported(job: Options): void {
  const unsupported = [
    job.container ? 'a container' : '',
    job.initContainers.length > 0 ? 'init containers' : '',
    job.mounts.length > 0 ? 'mounts' : '',
    job.placementConstraints.length > 0 ? 'placement constraints' : '',
    job.queues.length > 0 ? 'queues' : '',
    job.config.length > 0 ? 'custom settings' : '',
  ].filter((what) => what !== '')
  if (unsupported.length === 0) return
  const message = `This Launcher cluster runs jobs as processes on this server. It does not support ${unsupported.join(', ')}.`
  throw new PluginError(PLUGIN_ERROR.notSupported, message)
}
