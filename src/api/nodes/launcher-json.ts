import { z } from 'zod'
import { JOB_STATUSES, type Job } from '../../launcher/service/job.ts'
import { numberOrNull, optionalText, textList, textOrNull } from '../response-fields.ts'
import type { DeepReadonly } from '../deep-readonly.ts'

/** A Launcher job in the API: its identity and state, without the submitted request. */
export const jobResponse = z
  .object({
    id: z.string().describe('Includes the Launcher cluster, unless that is the default one.'),
    cluster: z.string(),
    clusterJobId: optionalText.describe("The cluster's own id, such as Slurm's job id."),
    name: z.string(),
    user: z.string(),
    status: z
      .enum(JOB_STATUSES)
      .describe('Failed: it could not be started. Finished: it ended, with any exit code.'),
    statusMessage: z.string().describe('The reason for the status, if known.'),
    exitCode: numberOrNull,
    pid: numberOrNull,
    host: z.string(),
    queues: textList,
    tags: textList,
    submissionTime: z.string().describe('The time that the plugin reports; empty if none.'),
    lastUpdateTime: z.string(),
  })
  .meta({ id: 'LauncherJob', description: 'A job of the Launcher on the node that responds.' })

/** Launcher jobs, and the clusters that did not respond. */
export const jobsResponse = z.object({
  items: z.array(jobResponse),
  unavailable: textList.describe('Launcher clusters that did not respond; their jobs are missing.'),
})

export const launcherResponse = z
  .object({
    status: z
      .enum(['Green', 'Yellow', 'Red'])
      .describe('Green: all Launcher clusters are available. Yellow: some are. Red: none is.'),
    uptimeSeconds: z.number(),
    clusters: z.array(
      z.object({
        name: z.string(),
        isDefault: z.boolean().describe('True for the cluster that runs sessions.'),
        state: z.enum(['Available', 'Restarting', 'Unavailable']),
        problem: textOrNull.describe('Why the cluster is not available.'),
        version: textOrNull.describe('Version of the plugin API that the plugin implements.'),
        restarts: z.number(),
      }),
    ),
  })
  .meta({ id: 'Launcher', description: 'The Launcher on the node that responds.' })

const limit = z.object({
  type: z.string(),
  value: z.string(),
  defaultValue: z.string(),
  maxValue: z.string(),
})
const named = z.array(z.looseObject({ name: z.string() }))

export const launcherClusterResponse = z
  .looseObject({
    supportsContainers: z.boolean(),
    queues: textList,
    defaultQueue: z.string(),
    images: textList,
    defaultImage: z.string(),
    allowUnknownImages: z.boolean(),
    resourceLimits: z.array(limit),
    placementConstraints: named,
    config: named,
    resourceProfiles: named,
  })
  .meta({
    id: 'LauncherCluster',
    description: 'The capabilities of a Launcher cluster, according to its plugin.',
  })

export function jobJson(job: Job): DeepReadonly<z.input<typeof jobResponse>> {
  const { id, cluster, name, user, status, statusMessage, exitCode, pid, host, tags } = job
  const { queues = [], submissionTime, lastUpdateTime } = job
  const times = { submissionTime, lastUpdateTime }
  return {
    id,
    cluster,
    ...(job.clusterJobId !== undefined && { clusterJobId: job.clusterJobId }),
    name,
    user,
    status,
    statusMessage,
    exitCode,
    pid,
    host,
    queues,
    tags,
    ...times,
  }
}
