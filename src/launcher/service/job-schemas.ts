import { z } from 'zod'
import { jobTask, MAX_TASKS } from '../job-array.ts'
import {
  type Job,
  JOB_STATUSES,
  type JobPort,
  MAX_WORKING_PROGRAMS,
  MEMORY_CAUSES,
  milliseconds,
} from './job.ts'

/** Reads a missing value and null as `standard`. */
const missingAs = <S extends z.ZodType, T>(schema: S, standard: T) =>
  schema.nullish().transform((value) => value ?? standard)

/** Text that may be missing or null, which means empty. Go omits empty strings. */
export const text = missingAs(z.string(), '')

/** A number that may be missing, which differs from 0. */
const number = missingAs(z.number(), null)

/** A number that is 0 if it is missing. */
export const amount = missingAs(z.number(), 0)

/** A boolean that is false if it is missing. */
export const flag = missingAs(z.boolean(), false)

/** A list that is empty if it is missing or null. Go writes empty lists as null. */
export const list = <S extends z.ZodType>(item: S) =>
  z
    .array(item)
    .nullish()
    .transform((value) => value ?? [])

/** A time in ISO 8601. Without a time zone it is in UTC, as in C++ plugins. */
export const time = z
  .string()
  .refine((value) => !Number.isNaN(milliseconds(value)), 'is not a valid time')

/** A node of a load-balanced Launcher, in a request. An available node has the status Online. */
export const loadBalancerNode = z.object({
  host: z.string(),
  ipv4: text,
  port: z.union([z.string(), z.int().transform(String)]),
  lastSeen: text,
  status: text,
})

export type LoadBalancerNode = z.infer<typeof loadBalancerNode>

const int = missingAs(z.int(), null)

export const environmentVariable = z.object({ name: z.string(), value: text })

/** A resource limit of a job or of a Launcher cluster, with its default and maximum. */
const resourceLimit = z.object({
  type: z.string(),
  value: text,
  defaultValue: text,
  maxValue: text,
})

/** A placement constraint. A Launcher cluster lists one for each possible value. */
const placementConstraint = z.object({
  name: z.string(),
  value: text,
  defaultValue: text,
})

/** A setting specific to the plugin. `valueType` is string, int, float or enum. */
const jobConfig = z.object({ name: z.string(), valueType: text, value: text })

const container = z.object({
  image: text,
  runAsUserId: int,
  runAsGroupId: int,
  supplementalGroupIds: list(z.int()),
})

const mount = z.looseObject({
  mountPath: z.string(),
  name: text,
  readOnly: flag,
  /** `source` depends on `type`, for example `{ path }` for a host. */
  mountSource: z.looseObject({ type: z.string(), source: z.json().nullish() }).nullish(),
})

const exposedPort = z.object({
  targetPort: z.int().min(0).max(65_535),
  publishedPort: int,
  protocol: text.transform((value) => value || 'TCP'),
})

const initContainer = z.object({
  name: text,
  image: text,
  command: text,
  exe: text,
  args: list(z.string()),
  mounts: list(mount),
  environment: list(environmentVariable),
})

const metadata = z.record(z.string(), z.json()).nullish()

/** The fields that submitted and reported jobs have in common. */
export const sharedJobFields = {
  group: text,
  queues: list(z.string()),
  workingDirectory: text,
  command: text,
  exe: text,
  args: list(z.string()),
  stdoutFile: text,
  stderrFile: text,
  container: container.nullish(),
  initContainers: list(initContainer),
  placementConstraints: list(placementConstraint),
  exposedPorts: list(exposedPort),
  mounts: list(mount),
  config: list(jobConfig),
  resourceLimits: list(resourceLimit),
  metadata,
  resourceProfile: text,
  instanceId: text,
}

export const jobPort = z.object({
  port: z.int().min(1).max(65_535),
  address: z.enum(['127.0.0.1', '::1']),
  process: z.string(),
  title: z.string().optional(),
  listener: z.string().min(1),
}) satisfies z.ZodType<JobPort>

/**
 * A job in a plugin's response, converted to our own `Job`. It omits empty values, and the environment and standard
 * input, which may contain secrets. A job without a status is Pending.
 */
export const reportedJob = z
  .object({
    ...sharedJobFields,
    id: z.string().min(1),
    cluster: text,
    name: text,
    user: text,
    status: z
      .enum(['', ...JOB_STATUSES])
      .nullish()
      .transform((status) => status || 'Pending'),
    statusMessage: text,
    statusCode: text,
    exitCode: number,
    pid: number,
    host: text,
    tags: list(z.string()),
    submissionTime: text,
    lastUpdateTime: text,
    waitsFor: text,
    expectedStart: text,
    endsAt: text,
    clusterJobId: text,
    tasks: z.array(jobTask).max(MAX_TASKS).catch([]),
    cpuSeconds: z.number().min(0).max(1e12).optional().catch(undefined),
    peakMemoryBytes: z.int().min(0).optional().catch(undefined),
  })
  .transform((reported): Job => {
    const { id, cluster, name, user, status, statusMessage, exitCode, pid, host, tags } = reported
    const { submissionTime, lastUpdateTime } = reported
    const always = { id, cluster, name, user, status, statusMessage, exitCode, pid, host, tags }
    return { ...withoutEmpty(reported), ...always, submissionTime, lastUpdateTime }
  })

function withoutEmpty<T extends object>(fields: T): { [K in keyof T]?: NonNullable<T[K]> } {
  const isSet = ([, value]: [string, unknown]) =>
    value !== null &&
    value !== undefined &&
    value !== '' &&
    !(Array.isArray(value) && !value.length)
  // The remaining fields keep their types.
  return Object.fromEntries(Object.entries(fields).filter(isSet)) as {
    [K in keyof T]?: NonNullable<T[K]>
  }
}

const resourceProfile = z.object({
  name: z.string(),
  displayName: text,
  limits: list(resourceLimit),
  queue: text,
  placementConstraints: list(placementConstraint),
})

/** The features of a Launcher cluster for a user, with any additional fields of its plugin. */
export const clusterInfo = z.looseObject({
  supportsContainers: flag,
  supportsInitContainers: flag,
  containersUseHostNetwork: flag,
  config: list(jobConfig),
  placementConstraints: list(placementConstraint),
  queues: list(z.string()),
  defaultQueue: text,
  resourceLimits: list(resourceLimit),
  images: list(z.string()),
  defaultImage: text,
  allowUnknownImages: flag,
  resourceProfiles: list(resourceProfile),
  /** The types of limits that the cluster accepts but cannot enforce for a whole job. */
  unenforcedLimits: z.array(z.string()).optional().catch(undefined),
})

export type ClusterInfo = z.output<typeof clusterInfo>

export const memoryKills = z.object({ count: z.int().positive(), cause: z.enum(MEMORY_CAUSES) })

/** Atelier's extensions of a measurement, which JobUsage describes. An invalid one counts as missing. */
export const usageDetails = {
  heldBytes: z.int().min(0).optional().catch(undefined),
  peakBytes: z.int().min(0).optional().catch(undefined),
  memoryKills: memoryKills.optional().catch(undefined),
  workingPrograms: z
    .array(z.string().regex(/^[\x20-\x7e]{0,64}$/))
    .max(MAX_WORKING_PROGRAMS)
    .optional()
    .catch(undefined),
}
