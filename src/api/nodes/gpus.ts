import { z } from 'zod'
import { WORK_KINDS } from '../../database/history/history-entry.ts'
import { reportedGpu } from '../../launcher/gpu-report.ts'
import type { NodeRow } from '../../nodes/cluster-node.ts'
import type { Nodes } from '../../nodes/nodes.ts'
import { type Session } from '../../sessions/session.ts'
import { isFinal } from '../../placement/session-state.ts'
import type { Api } from '../api.ts'
import type { DeepReadonly } from '../deep-readonly.ts'

export const gpuResponse = reportedGpu
  .extend({
    node: z.string(),
    free: z.boolean(),
    holder: z
      .object({
        kind: z.enum(WORK_KINDS),
        id: z.string(),
        user: z.string(),
        name: z.string().nullable(),
      })
      .nullable()
      .describe('Null if it is free, or while its session or job is starting or ending.'),
  })
  .meta({ id: 'Gpu', description: 'A GPU of a node, with the session or job that has it.' })

export type GpuJson = DeepReadonly<z.input<typeof gpuResponse>>

type Work = Pick<Session, 'id' | 'user' | 'name' | 'node' | 'jobId'>

/** The sessions and jobs that may hold GPUs. */
export interface GpuHolders {
  readonly sessionCache: { all(): readonly (Work & Pick<Session, 'state'>)[] }
  readonly runningJobs: { all(): readonly Work[] }
}

/** Returns the GPUs of the online nodes with their holders: all, or only those of one user. */
export function gpusJson(
  nodes: readonly Pick<NodeRow, 'name' | 'leased' | 'gpus'>[],
  { sessionCache, runningJobs }: GpuHolders,
  user?: string,
): GpuJson[] {
  const sessions = sessionCache.all().filter(({ state }) => !isFinal(state))
  const work = { session: sessions, job: runningJobs.all() }
  const holderOf = (node: string, jobId: string) =>
    WORK_KINDS.flatMap((kind) =>
      work[kind]
        // The Launcher puts the name of the cluster before an id, except in the default cluster.
        .filter((each) => each.node === node && each.jobId?.endsWith(jobId))
        .map((each) => ({ kind, id: each.id, user: each.user, name: each.name })),
    )[0] ?? null
  const all = nodes.flatMap(({ name: node, leased, gpus }) =>
    (leased ? (gpus?.devices ?? []) : []).map(({ jobId, ...gpu }) => ({
      ...gpu,
      node,
      free: jobId === null && gpu.fault === undefined,
      holder: jobId === null ? null : holderOf(node, jobId),
    })),
  )
  return all.filter(({ holder }) => user === undefined || holder?.user === user)
}

const listGpus = {
  id: 'listGpus',
  method: 'get',
  path: '/gpus',
  summary: 'List the GPUs that your sessions and jobs hold on the nodes',
  responses: {
    200: {
      description: 'The GPUs, measured some seconds ago.',
      body: z.object({ items: z.array(gpuResponse) }),
    },
  },
} as const

/** `GET /gpus`. The dashboard has the GPUs of all users. */
export function gpuRoutes(api: Api, deps: GpuHolders & { nodes: Pick<Nodes, 'listNodes'> }): void {
  api.add('read', listGpus, async ({ user }) => {
    return { status: 200, body: { items: gpusJson(await deps.nodes.listNodes(), deps, user) } }
  })
}
