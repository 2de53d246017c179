import { z } from 'zod'
import {
  environmentVariable,
  flag,
  list,
  type LoadBalancerNode,
  loadBalancerNode,
  sharedJobFields,
  text,
  time,
} from './job-schemas.ts'
import {
  JOB_OPERATIONS,
  type JobFilter,
  type JobOperation,
  type JobSpec,
  milliseconds,
  type User,
} from './job.ts'
import { type OutputForm, outputTypeIn } from './output-form.ts'
import type { PluginRequest } from './plugin-connection.ts'
import { apiVersion, OUTPUT_TYPES, type OutputType, REQUEST } from './protocol.ts'

const by = (user: User) => ({ username: user, requestUsername: user })

/** A job in a request: the requesting user, the id in the plugin, and the id outside the Launcher cluster. */
export interface RequestedJob {
  readonly user: User
  readonly id: string
  readonly qualifiedId: string
}

const ofJob = ({ user, id, qualifiedId }: RequestedJob) => ({
  ...by(user),
  jobId: id,
  encodedJobId: qualifiedId,
})

const ofAll = (user: User) => ofJob({ user, id: '*', qualifiedId: '*' })

/** A job to submit, with the id by which the Launcher finds its own jobs again. */
export interface OwnJobSpec extends JobSpec {
  readonly instanceId?: string | undefined
}

/**
 * Submits a job as its own user. Empty fields are omitted, because a plugin may treat an empty command as a real one
 * beside an exe.
 */
export function submitRequest({ environment, ...spec }: OwnJobSpec): PluginRequest {
  const variables = Object.entries(environment).map(([name, value]) => ({ name, value }))
  const isSet = ([, value]: [string, unknown]) => value !== undefined && value !== ''
  const job = Object.fromEntries(Object.entries(spec).filter(isSet))
  return {
    messageType: REQUEST.submit,
    ...by(spec.user),
    job: { name: '', ...job, environment: variables },
  }
}

export function getRequest(job: RequestedJob): PluginRequest {
  return { messageType: REQUEST.get, ...ofJob(job) }
}

/** Requests the jobs that match a filter, with only `fields` if the list is not empty. */
export function listRequest(
  user: User,
  { tags = [], statuses = [], startTime, endTime }: JobFilter,
  fields: readonly string[] = [],
): PluginRequest {
  return {
    messageType: REQUEST.get,
    ...ofAll(user),
    ...(tags.length > 0 && { tags }),
    ...(statuses.length > 0 && { statuses }),
    ...(startTime && { startTime: inUtc(startTime) }),
    ...(endTime && { endTime: inUtc(endTime) }),
    ...(fields.length > 0 && { fields }),
  }
}

/** Requests the status of every job, now and after each change. */
export function statusRequest(): PluginRequest {
  return { messageType: REQUEST.status, ...ofAll('*'), cancel: false }
}

/** Controls a job, or one task of an array. */
export function controlRequest(
  job: RequestedJob,
  operation: JobOperation,
  task?: number,
): PluginRequest {
  const index = JOB_OPERATIONS.indexOf(operation)
  return {
    messageType: REQUEST.control,
    ...ofJob(job),
    operation: index,
    ...(task !== undefined && { task }),
  }
}

/** Requests a job's output. With `tailBytes`, plugins that support it send only the end of the output so far. */
export function outputRequest(
  job: RequestedJob,
  wanted: {
    type?: OutputType
    tailBytes?: number
    discard?: true | undefined
    joins?: true
    form?: OutputForm
  } = {},
): PluginRequest {
  const { type = 'both', tailBytes, discard, joins, form = 'numbers' } = wanted
  const outputType = outputTypeIn(form, type)
  const fields = { messageType: REQUEST.output, ...ofJob(job), cancel: false, outputType }
  return tailBytes === undefined
    ? { ...fields, acknowledged: 0, ...(joins && { joins }) }
    : { ...fields, tailBytes, ...(discard && { discard }) }
}

/** Requests the resource usage of a running job, every few seconds. */
export function usageRequest(job: RequestedJob): PluginRequest {
  return { messageType: REQUEST.usage, ...ofJob(job), cancel: false }
}

export function networkRequest(job: RequestedJob): PluginRequest {
  return { messageType: REQUEST.network, ...ofJob(job) }
}

/** Requests the addresses of a running job and, if the plugin supports it, the ports that it serves. */
export function portsRequest(job: RequestedJob): PluginRequest {
  return { ...networkRequest(job), ports: true }
}

export function clusterInfoRequest(user: User): PluginRequest {
  return { messageType: REQUEST.clusterInfo, ...by(user) }
}

/** Informs the plugin about the Launchers behind the same load balancer. */
export function nodesRequest(nodes: readonly LoadBalancerNode[]): PluginRequest {
  return { messageType: REQUEST.loadBalancerNodes, ...by('*'), nodes }
}

export function reloadRequest(): PluginRequest {
  return { messageType: REQUEST.configReload, ...by('*') }
}

/** Converts a time to UTC, because some plugins need an explicit time zone. */
function inUtc(time: string): string {
  return new Date(milliseconds(time)).toISOString()
}

/** A submitted job: a shell `command`, an `exe`, or the default command of its container. */
export const submittedJob = z
  .looseObject({
    ...sharedJobFields,
    user: text,
    name: text,
    cluster: text,
    stdin: text,
    environment: list(environmentVariable),
    tags: list(z.string()),
  })
  .refine(({ command, exe }) => command === '' || exe === '', 'has both a command and an exe')

/** A submitted job, as a plugin reads it. */
export type SubmittedJob = z.infer<typeof submittedJob>

const base = { requestId: z.int().nonnegative() }
const userFields = { ...base, username: z.string(), requestUsername: text }
const jobFields = { ...userFields, jobId: z.string(), encodedJobId: text }
const streamFields = { ...jobFields, cancel: flag }

/** All requests to a plugin, with the fields of Posit's launcher-go-sdk, internal/protocol. */
export const request = z.discriminatedUnion('messageType', [
  z.object({ messageType: z.literal(REQUEST.heartbeat), ...base }),
  z.object({ messageType: z.literal(REQUEST.bootstrap), ...base, version: apiVersion }),
  z.object({ messageType: z.literal(REQUEST.submit), ...userFields, job: submittedJob }),
  z.object({
    messageType: z.literal(REQUEST.get),
    ...jobFields,
    /** Jobs must have all of these tags. */
    tags: list(z.string()),
    /** Jobs must have one of these statuses, if there are any. */
    statuses: list(z.string()),
    startTime: time.nullish(),
    endTime: time.nullish(),
    /** Return only these fields of each job, and its id. An empty list means all fields. */
    fields: list(z.string()),
  }),
  z.object({ messageType: z.literal(REQUEST.status), ...streamFields }),
  z.object({
    messageType: z.literal(REQUEST.control),
    ...jobFields,
    /** An index into JOB_OPERATIONS. */
    operation: z
      .int()
      .min(0)
      .max(JOB_OPERATIONS.length - 1),
    /** Atelier's extension: the index of the only task to stop. */
    task: z.int().min(0).optional(),
  }),
  z.object({
    messageType: z.literal(REQUEST.output),
    ...streamFields,
    /** An index into OUTPUT_TYPES. */
    outputType: z
      .int()
      .min(0)
      .max(OUTPUT_TYPES.length - 1)
      .nullish()
      .transform((value) => value ?? OUTPUT_TYPES.indexOf('both')),
    /** Atelier's extension: send only the last bytes of the current output. Other plugins send everything. */
    tailBytes: z.int().positive().optional(),
    /** Only for our own plugins: a node has stored this output, so the plugin may delete its copy. */
    discard: z.boolean().optional(),
    /** Only for our own plugins: responses may have `parts`; see joined-output.ts. */
    joins: z.boolean().optional(),
    /**
     * Atelier's extension: the number of responses read so far. 0 opens the stream. A plugin that responds with
     * `acknowledge` gets further acknowledgements and adapts its speed.
     */
    acknowledged: z.int().nonnegative().optional(),
  }),
  z.object({ messageType: z.literal(REQUEST.usage), ...streamFields }),
  z.object({
    messageType: z.literal(REQUEST.network),
    ...jobFields,
    /** Atelier's extension: also return the ports that the job serves. Other plugins return none. */
    ports: flag,
  }),
  z.object({ messageType: z.literal(REQUEST.clusterInfo), ...userFields }),
  z.object({
    messageType: z.literal(REQUEST.loadBalancerNodes),
    ...base,
    username: text,
    requestUsername: text,
    nodes: list(loadBalancerNode),
  }),
  z.object({
    messageType: z.literal(REQUEST.configReload),
    ...base,
    username: text,
    requestUsername: text,
  }),
])

/** A request as a plugin reads it. */
export type Request = z.infer<typeof request>

export type RequestOf<Type extends Request['messageType']> = Extract<Request, { messageType: Type }>

const CLUSTER_SEPARATOR = ':'

/** A job's Launcher cluster, and its id in that cluster. */
interface JobPlace {
  readonly cluster: string
  readonly id: string
}

/**
 * Returns the id of a job outside its Launcher cluster: `cluster:id`, or the plain id in the default cluster. Names of
 * clusters contain no colon.
 */
export function qualifiedId({ cluster, id }: JobPlace, standard: string): string {
  return cluster === standard && !id.includes(CLUSTER_SEPARATOR)
    ? id
    : `${cluster}${CLUSTER_SEPARATOR}${id}`
}

/** Splits a job's id into cluster and id, without checking whether the job exists. */
export function splitJobId(qualified: string, standard: string): JobPlace {
  const end = qualified.indexOf(CLUSTER_SEPARATOR)
  if (end < 0) return { cluster: standard, id: qualified }
  return { cluster: qualified.slice(0, end), id: qualified.slice(end + 1) }
}

/** The tag of a job whose output must keep the bytes that are not UTF-8; see `toExactText`. */
export const EXACT_OUTPUT_TAG = 'exact-output'

const KEEP_OUTPUT = 'keep-output:'

/** Returns the tag that keeps the first `bytes` of each output stream of a job. Without it, only the end is kept. */
export function keepOutputTag(bytes: number): string {
  return `${KEEP_OUTPUT}${bytes}`
}

const MEMORY_REQUEST = 'memory-request:'

/** Returns the tag with the memory that the queue has counted for a job. */
export function memoryRequestTag(bytes: number): string {
  return `${MEMORY_REQUEST}${bytes}`
}

/** Returns the bytes of `memoryRequestTag`; undefined without that tag. */
export function requestedMemory(tags: readonly string[]): number | undefined {
  const tag = tags.find((name) => name.startsWith(MEMORY_REQUEST))
  return tag === undefined ? undefined : Number(tag.slice(MEMORY_REQUEST.length))
}

/** Returns whether a Launcher job runs a Workbench job. Only their output is kept. */
export function isWorkbenchJob({ tags }: { readonly tags: readonly string[] }): boolean {
  return keptOutput(tags) > 0
}

/** Returns how many bytes from the beginning of each stream are kept for a job with these tags. */
export function keptOutput(tags: readonly string[]): number {
  const bytes = Number(
    tags.find((tag) => tag.startsWith(KEEP_OUTPUT))?.slice(KEEP_OUTPUT.length) ?? 0,
  )
  return Number.isSafeInteger(bytes) && bytes > 0 ? bytes : 0
}
