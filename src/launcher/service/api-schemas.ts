import { z } from 'zod'
import { type Job, JOB_STATUSES, type JobNetwork, type JobUsage } from './job.ts'
import { usageDetails } from './job-schemas.ts'
import type { SignInStep } from './launcher.ts'
import type { LauncherStatus } from './launcher-status.ts'
import type { JoinedOutput } from './joined-output.ts'

export const job = z.looseObject({
  id: z.string(),
  cluster: z.string(),
  name: z.string(),
  user: z.string(),
  status: z.enum(JOB_STATUSES),
  statusMessage: z.string(),
  exitCode: z.number().nullable(),
  pid: z.number().nullable(),
  host: z.string(),
  tags: z.array(z.string()),
  submissionTime: z.string(),
  lastUpdateTime: z.string(),
}) satisfies z.ZodType<Job>

export const jobNetwork = z.object({
  host: z.string(),
  ipAddresses: z.array(z.string()),
  socket: z.string().nullable(),
}) satisfies z.ZodType<JobNetwork>

/** A line of the output stream. */
export const jobOutput = z.object({
  type: z.enum(['stdout', 'stderr', 'mixed']),
  output: z.string(),
  parts: z.array(z.int()).optional(),
}) satisfies z.ZodType<JoinedOutput>

/** A line of the usage stream. */
export const jobUsage = z.object({
  id: z.string(),
  cpuPercent: z.number(),
  cpuSeconds: z.number(),
  residentBytes: z.number(),
  virtualBytes: z.number().default(0),
  terminalPrograms: z.number().nullable().default(null),
  gpuPercent: z.number().nullish(),
  ...usageDetails,
}) satisfies z.ZodType<JobUsage>

/** The response to a step of a sign-in that has not failed. */
export const signInStep = z.union([
  z.object({ user: z.string().min(1), ticket: z.base64().optional() }),
  z.object({
    conversation: z.string(),
    messages: z.array(z.object({ text: z.string(), isError: z.boolean() })),
    prompt: z.object({ text: z.string(), isSecret: z.boolean() }).nullable(),
    wasWrong: z.boolean(),
  }),
]) satisfies z.ZodType<SignInStep>

export const failure = z.object({ error: z.object({ code: z.string(), message: z.string() }) })

export const launcherStatus = z.object({
  status: z.enum(['Green', 'Yellow', 'Red']),
  uptimeSeconds: z.number(),
  clusters: z.array(
    z.object({
      name: z.string(),
      isDefault: z.boolean(),
      state: z.enum(['Available', 'Restarting', 'Unavailable']),
      problem: z.string().nullable(),
      version: z.string().nullable(),
      restarts: z.number(),
    }),
  ),
}) satisfies z.ZodType<LauncherStatus>

export const launcherMetrics = z.object({
  clusters: z.array(
    z.object({
      cluster: z.string(),
      restarts: z.number(),
      reports: z.number(),
      uptimeSeconds: z.number(),
      memoryBytes: z.number(),
      latency: z.object({ counts: z.array(z.number()), sumSeconds: z.number() }),
    }),
  ),
})

/** The response header that lists the Launcher clusters that did not answer, separated by commas. */
export const UNAVAILABLE_HEADER = 'Launcher-Unavailable'

/** The request header with the key. Logs never contain headers with this name. */
export const KEY_HEADER = 'authorization'

/** Returns the value of KEY_HEADER for this key. */
export function keyHeader(key: string): string {
  return `Bearer ${key}`
}

/** The request header with the user: an account, or `*` for the Launcher's own purposes. */
export const USER_HEADER = 'Launcher-User'
