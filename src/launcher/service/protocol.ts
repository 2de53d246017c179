import { z } from 'zod'
import {
  amount,
  clusterInfo,
  flag,
  jobPort,
  list,
  reportedJob,
  text,
  usageDetails,
} from './job-schemas.ts'
import { JOB_STATUSES } from './job.ts'

/** The supported version of Posit's Launcher Plugin API. Plugins must have the same `major`. */
export const API_VERSION = { major: 3, minor: 7, patch: 0 } as const

export const apiVersion = z.object({ major: z.int(), minor: z.int(), patch: z.int() })

export type PluginVersion = z.output<typeof apiVersion>

/** The values of `messageType` in requests to a plugin. */
export const REQUEST = {
  heartbeat: 0,
  bootstrap: 1,
  submit: 2,
  get: 3,
  status: 4,
  control: 5,
  output: 6,
  usage: 7,
  network: 8,
  clusterInfo: 9,
  loadBalancerNodes: 201,
  configReload: 202,
} as const

/** The values of `messageType` in responses of a plugin. `metrics` has no request. */
export const RESPONSE = {
  error: -1,
  heartbeat: 0,
  bootstrap: 1,
  jobs: 2,
  status: 3,
  control: 4,
  output: 5,
  usage: 6,
  network: 7,
  clusterInfo: 8,
  loadBalancerNodes: 201,
  configReload: 202,
  metrics: 203,
} as const

/** The output streams of a job in requests. Responses use `mixed` for `both`. */
export const OUTPUT_TYPES = ['stdout', 'stderr', 'both'] as const

export type OutputType = (typeof OUTPUT_TYPES)[number]

/** The values of `errorType` in the response to a configuration reload. */
export const RELOAD_ERROR = { unknown: -1, none: 0, load: 1, validate: 2, save: 3 } as const

/** The upper bounds in seconds of a plugin's latency buckets. Buckets are not cumulative, and one more holds all above. */
export const LATENCY_BUCKETS = [0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 5, 10, 30] as const

const requestId = z.int().nonnegative()

/** The fields of every response. Responses for several requests have `sequences` instead of one request id. */
export const responseBase = z.looseObject({
  messageType: z.int(),
  requestId: requestId.nullish().transform((value) => value ?? 0),
  responseId: requestId.nullish(),
  sequences: z.array(z.object({ requestId, seqId: z.int().nonnegative().nullish() })).nullish(),
})

/** The response to a failed request. `errorCode` is one of PLUGIN_ERROR. */
export const errorResponse = z.object({ errorCode: z.int(), errorMessage: text })

/** The metrics that a plugin reports regularly. Latencies are counted in LATENCY_BUCKETS since the last report. */
export const metricsResponse = z.object({
  messageType: z.literal(RESPONSE.metrics),
  uptimeSeconds: amount,
  memoryUsageBytes: amount,
  clusterInteractionLatencySample: z
    .object({ buckets: list(z.number().nonnegative()), sum: z.number().nonnegative() })
    .nullish()
    .transform((sample) => sample ?? null),
})

/** The metrics that a plugin reports. */
export type PluginReport = z.output<typeof metricsResponse>

/** The responses of a plugin, by request. */
export const RESPONSES = {
  bootstrap: z.object({ messageType: z.literal(RESPONSE.bootstrap), version: apiVersion }),
  jobs: z.object({ messageType: z.literal(RESPONSE.jobs), jobs: list(reportedJob) }),
  status: z.object({
    messageType: z.literal(RESPONSE.status),
    id: z.string(),
    name: text,
    status: z.enum(JOB_STATUSES),
    statusCode: text,
    statusMessage: text,
  }),
  control: z.object({
    messageType: z.literal(RESPONSE.control),
    operationComplete: flag,
    statusMessage: text,
  }),
  output: z.object({
    messageType: z.literal(RESPONSE.output),
    seqId: amount,
    output: text,
    outputType: z.enum(['stdout', 'stderr', 'mixed']).catch('mixed'),
    complete: flag,
    /** Only from our own plugins; see joined-output.ts. */
    parts: z.array(z.int()).optional().catch(undefined),
    /** Atelier's extension: the plugin waits for acknowledgements. */
    acknowledge: flag,
  }),
  /** Memory is in MB. Go plugins omit values of zero. */
  usage: z.object({
    messageType: z.literal(RESPONSE.usage),
    cpuPercent: amount,
    cpuTime: amount,
    residentMemory: amount,
    virtualMemory: amount,
    /** Atelier's extension: the number of terminals with a running program. */
    terminalPrograms: z.int().min(0).nullish(),
    ...usageDetails,
    /** Atelier's extension; see JobUsage. */
    gpuPercent: z.number().min(0).max(1e6).nullish().catch(null),
    complete: flag,
  }),
  network: z.object({
    messageType: z.literal(RESPONSE.network),
    host: text,
    ipAddresses: list(z.string()),
    /** Contains `unix:` and a path if the job listens on a unix socket of `host`. */
    endpoints: list(z.string()),
    /** Atelier's extension: the ports on which the job listens, if the request asked for them. */
    ports: z.array(jobPort).nullish(),
  }),
  clusterInfo: clusterInfo.extend({ messageType: z.literal(RESPONSE.clusterInfo) }),
  loadBalancerNodes: z.object({ messageType: z.literal(RESPONSE.loadBalancerNodes) }),
  /** `errorType` is one of RELOAD_ERROR. */
  configReload: z.object({
    messageType: z.literal(RESPONSE.configReload),
    errorType: z.int().min(-1),
    errorMessage: text,
  }),
}
