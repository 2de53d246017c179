import { z } from 'zod'
import { JOB_STATUSES } from '../service/job.ts'
import { RESPONSE } from '../service/protocol.ts'

// Stricter than our own Launcher, in order to find problems with other Launchers.

const time = z.iso.datetime({ offset: true, local: true })
const sequences = z
  .array(z.looseObject({ requestId: z.int().nonnegative(), seqId: z.int().nonnegative() }))
  .min(1)

const reportedJob = z.looseObject({
  id: z.string().min(1),
  status: z.enum(JOB_STATUSES),
  statusMessage: z.string().optional(),
  name: z.string().optional(),
  user: z.string().optional(),
  host: z.string().optional(),
  tags: z.array(z.string()).optional(),
  exitCode: z.int().optional(),
  pid: z.int().optional(),
  resourceProfile: z.string().optional(),
  submissionTime: time.optional(),
  lastUpdateTime: time.optional(),
})

export type ReportedJob = z.infer<typeof reportedJob>

export const jobsResponse = z.looseObject({
  messageType: z.literal(RESPONSE.jobs),
  jobs: z.array(reportedJob),
})

export const someFieldsResponse = z.looseObject({
  messageType: z.literal(RESPONSE.jobs),
  jobs: z.array(z.looseObject({ id: z.string().min(1) })),
})

export const statusResponse = z.looseObject({
  messageType: z.literal(RESPONSE.status),
  id: z.string().min(1),
  status: z.enum(JOB_STATUSES),
  sequences,
})

export const controlResponse = z.looseObject({
  messageType: z.literal(RESPONSE.control),
  operationComplete: z.boolean(),
  statusMessage: z.string().optional(),
})

/** A response with a piece of output. The last one does not need a type. */
export const outputResponse = z.looseObject({
  messageType: z.literal(RESPONSE.output),
  seqId: z.int().nonnegative(),
  output: z.string().default(''),
  outputType: z.enum(['stdout', 'stderr', 'mixed', '']).default(''),
  complete: z.boolean(),
})

/** A response with the resource usage of a job. Values of zero may be missing. */
export const usageResponse = z.looseObject({
  messageType: z.literal(RESPONSE.usage),
  cpuPercent: z.number().nonnegative().optional(),
  cpuTime: z.number().nonnegative().optional(),
  residentMemory: z.number().nonnegative().optional(),
  virtualMemory: z.number().nonnegative().optional(),
  complete: z.boolean(),
  sequences,
})

export const networkResponse = z.looseObject({
  messageType: z.literal(RESPONSE.network),
  host: z.string().min(1),
  ipAddresses: z.array(z.union([z.ipv4(), z.ipv6()])),
})

const limit = z.looseObject({ type: z.string().min(1) })

export const clusterInfoResponse = z.looseObject({
  messageType: z.literal(RESPONSE.clusterInfo),
  supportsContainers: z.boolean(),
  config: z.array(z.looseObject({ name: z.string().min(1) })),
  placementConstraints: z.array(z.looseObject({ name: z.string().min(1) })),
  queues: z.array(z.string()).optional(),
  defaultQueue: z.string().optional(),
  resourceLimits: z.array(limit),
  images: z.array(z.string()).optional(),
  defaultImage: z.string().optional(),
  allowUnknownImages: z.boolean(),
  resourceProfiles: z.array(
    z.looseObject({ name: z.string().min(1), limits: z.array(limit).optional() }),
  ),
})

/** The minimum number of buckets, up to 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 5, 10 and 30 s. */
const BUCKETS = 10

/** The metrics that a plugin reports without a request. */
export const metricsMessage = z.looseObject({
  requestId: z.literal(0),
  uptimeSeconds: z.number().nonnegative(),
  memoryUsageBytes: z.number().nonnegative().optional(),
  clusterInteractionLatencySample: z
    .looseObject({
      buckets: z.array(z.number().nonnegative()).min(BUCKETS),
      sum: z.number().nonnegative(),
    })
    .nullish(),
})
