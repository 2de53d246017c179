import { z } from 'zod'
import { SAMPLE_FIGURES, type ClusterSample } from '../../database/history/cluster-sample.ts'
import { WORK_KINDS } from '../../database/history/history-entry.ts'
import type { RunningTotals, RunningWork } from '../../database/history/running-work.ts'
import { numberOrNull, textOrNull, time } from '../response-fields.ts'
import type { DeepReadonly } from '../deep-readonly.ts'
import { gpuResponse } from '../nodes/gpus.ts'
import { nodeResponse } from '../nodes/node-json.ts'
import { keptActiveResponse } from '../sessions/session-json.ts'

const totals = {
  sessions: z.int().describe('Sessions that have not ended.'),
  jobs: z.int().describe('Jobs that were submitted to a Launcher and have not ended.'),
  waiting: z.int().describe('Jobs that are waiting.'),
  cpuPercent: z.number().describe('Total processor use, in percent of one processor.'),
  memoryBytes: z.number(),
}

/** Current sessions, jobs and nodes of the cluster. */
export const dashboardResponse = z
  .object({
    at: time,
    totals: z.object({
      users: z.int().describe('Users with at least one session or job that has not ended.'),
      ...totals,
    }),
    users: z
      .array(z.object({ user: z.string(), ...totals }))
      .describe('At most 500 users, highest processor use first.'),
    memoryHolders: z
      .array(z.object({ user: z.string(), ...totals }))
      .describe('The five users with the most memory, highest first.'),
    nodes: z.array(nodeResponse),
    capacity: z
      .array(
        z.object({
          node: z.string(),
          processors: z.int(),
          memoryBytes: z.number(),
          usedCpuPercent: z.number(),
          usedMemoryBytes: z.number(),
        }),
      )
      .describe(
        'What the server of each online node has, and what sessions and jobs use there. Empty if the default Launcher cluster is external, and no work runs on the nodes.',
      ),
    gpus: z.array(gpuResponse).describe('The GPUs that the online nodes assign.'),
    gpuProblems: z.array(
      z.object({
        node: z.string(),
        readProblem: textOrNull.describe('Why the node cannot read its GPUs.'),
        denyProblem: textOrNull.describe('Why its kernel cannot deny them.'),
      }),
    ),
  })
  .meta({ id: 'Dashboard', description: 'Current sessions, jobs and nodes of the cluster.' })

/** A session or job that has not ended, of any user. */
export const runningResponse = z
  .object({
    kind: z.enum(WORK_KINDS),
    id: z.string(),
    user: z.string(),
    name: textOrNull,
    what: z.string().describe('The IDE of a session, or the kind of a job.'),
    state: z.string(),
    node: z.string(),
    createdAt: time,
    startedAt: time.nullable().describe('When the session became ready or the job started.'),
    cpuPercent: numberOrNull.describe('Percent of one processor; null if unknown.'),
    memoryBytes: numberOrNull.describe('Null if unknown.'),
    keptActive: keptActiveResponse.optional(),
    run: z.int().optional().describe('Increases each time a session is started again.'),
  })
  .meta({ id: 'LivingWork', description: 'A session or job that has not ended, of any user.' })

const figures = Object.fromEntries(SAMPLE_FIGURES.map((figure) => [figure, z.number()]))

/** Cluster usage over time, for charts. */
export const seriesResponse = z
  .object({
    from: time,
    to: time,
    step: z.int().describe('Length of each interval in seconds.'),
    items: z
      .array(z.looseObject({ at: time.describe('Start of the interval.'), ...figures }))
      .describe('Averages per interval, oldest first. Intervals without samples are omitted.'),
  })
  .meta({ id: 'DashboardSeries', description: 'Cluster usage over time, for charts.' })

export type DashboardJson = DeepReadonly<z.input<typeof dashboardResponse>>

export type RunningJson = DeepReadonly<z.input<typeof runningResponse>>

/** One interval of a series in the API. */
export type SampleJson = Omit<ClusterSample, 'at'> & { readonly at: string }

export type SeriesJson = Omit<DeepReadonly<z.input<typeof seriesResponse>>, 'items'> & {
  readonly items: readonly SampleJson[]
}

/** Converts a session or job to `runningResponse`. */
export function runningJson(work: RunningWork): RunningJson {
  const { createdAt, startedAt, keptActive, run, ...reported } = work
  return {
    ...reported,
    ...(keptActive && { keptActive }),
    ...(run !== null && { run }),
    createdAt: createdAt.toISOString(),
    startedAt: startedAt?.toISOString() ?? null,
  }
}

/** Rounds the processor use of totals for the API. */
export function totalsJson<T extends RunningTotals>(found: T): T {
  return { ...found, cpuPercent: Math.round(found.cpuPercent * 10) / 10 }
}
