import { z } from 'zod'
import { commandChoices, type AllowedCommands } from '../../jobs/requests/allowed-commands.ts'
import type { RunningJobs } from '../../jobs/running-jobs.ts'
import type { Api } from '../api.ts'
import {
  clusterResponse,
  type ClusterChoiceDeps,
  clustersFor,
} from '../sessions/cluster-choices.ts'

export interface JobChoiceDeps extends ClusterChoiceDeps {
  /** Returns the commands that are currently allowed. */
  readonly jobCommands: () => AllowedCommands
  readonly runningJobs: Pick<RunningJobs, 'running' | 'waiting'>
}

const used = z.object({
  used: z.int().describe('How many jobs you have.'),
  most: z.int().nullable().describe('Your limit; null for unlimited.'),
})

const choicesResponse = z
  .object({
    clusters: z.array(clusterResponse).describe('The Launcher clusters.'),
    commands: z
      .array(
        z.object({
          name: z.string().describe('The name to use in requests.'),
          title: z.string().describe('The name shown to users.'),
          arguments: z.boolean().describe('True if it accepts additional arguments.'),
        }),
      )
      .describe('The commands that administrators allow.'),
    limits: z.object({ running: used, waiting: used }).describe('Limits across all nodes.'),
  })
  .meta({ id: 'JobChoices', description: 'The options for submitting a job.' })

const getJobChoices = {
  id: 'getJobChoices',
  method: 'get',
  path: '/job-choices',
  summary: 'List the options for submitting a job, and your limits',
  errors: ['LAUNCHER_UNAVAILABLE'],
  responses: { 200: { description: 'The current options.', body: choicesResponse } },
} as const

/** `GET /job-choices`: Launcher clusters, commands and limits. */
export function jobChoiceRoutes(api: Api, deps: JobChoiceDeps): void {
  const { jobCommands, runningJobs, userLimits } = deps

  api.add('read', getJobChoices, async ({ user }) => {
    const [clusters, limits] = await Promise.all([
      clustersFor(user, 'jobs', deps),
      userLimits.of(user),
    ])
    return {
      status: 200,
      body: {
        clusters,
        commands: commandChoices(jobCommands()),
        limits: {
          running: { used: runningJobs.running(user), most: limits.jobs },
          waiting: { used: runningJobs.waiting(user), most: limits.jobsWaiting },
        },
      },
    }
  })
}
