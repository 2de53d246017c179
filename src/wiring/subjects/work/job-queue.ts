import { PostgresGroupStore } from '../../../database/stores/jobs/group-store.ts'
import { AtelierError } from '../../../errors.ts'
import type { SiteImages } from '../../../images/site-images.ts'
import { Predecessors } from '../../../jobs/groups/predecessors.ts'
import { requireServer } from '../../../jobs/queue/job-room.ts'
import { ReadyLines } from '../../../jobs/queue/ready-lines.ts'
import { ServerLoad } from '../../../jobs/queue/server-load.ts'
import { StartJobs } from '../../../jobs/queue/start-jobs.ts'
import type { BusyJobs } from '../../../jobs/reconcile/busy-jobs.ts'
import type { JobSteps } from '../../../jobs/reconcile/job-steps.ts'
import type { JobRequest } from '../../../jobs/workbench-job.ts'
import type { ExternalClusters } from '../../../launcher/external-clusters.ts'
import { findOlderNode, GROUPS_LEVEL, isExpected } from '../../../nodes/cluster-node.ts'
import { isFinal } from '../../../placement/session-state.ts'
import type { Usage } from '../../../sessions/usage.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { LimitsSubject } from './limits.ts'
import type { PlacementSubject } from './placement.ts'
import type { WorkSubject } from './work.ts'

interface JobQueueDeps {
  readonly work: WorkSubject
  readonly placement: PlacementSubject
  readonly limits: LimitsSubject
  readonly images: SiteImages
  readonly externalClusters: ExternalClusters
  readonly usage: Usage
}

/** What decides when waiting jobs start: room on the servers, and the jobs before them. */
export function wireJobQueue(
  { live, node, database, joined, log }: OpenedNode,
  { work, placement, limits, images, externalClusters, usage }: JobQueueDeps,
) {
  const { nodes } = joined
  const { jobStore: store, runningJobs: unfinished, sessionCache, gate } = work
  const { gpuPool: gpus, openNodes } = placement
  const groups = new PostgresGroupStore({ database, variables: work.variables })
  const predecessors = new Predecessors({ groups, store, unfinished })
  const load = new ServerLoad({
    node,
    servers: () =>
      new Map(
        nodes
          .all()
          .flatMap((row) =>
            row.size && (isExpected(row) || row.name === node)
              ? [[row.name, row.size] as const]
              : [],
          ),
      ),
    reservePercent: () => live.config.jobs.session_reserve_percent,
    unfinished,
    sessions: () =>
      sessionCache
        .all()
        .filter(
          (session) => session.node === node && session.cluster === null && !isFinal(session.state),
        ),
    usage,
    externalClusters,
  })
  const takesJobs = () => {
    const { draining, demotedAt } = nodes.get(node) ?? {}
    return !draining && !demotedAt && openNodes().includes(node)
  }
  return {
    groups,
    predecessors,
    load,
    requireServer: (job: Pick<JobRequest, 'cluster' | 'options'>) => {
      if (!externalClusters.has(job.cluster)) requireServer(job, [...load.maxRequests().values()])
    },
    requireGroups: () => {
      const older = findOlderNode(nodes.all(), GROUPS_LEVEL)
      if (older === undefined) return
      const message = `Sweeps, steps and retries need all nodes to be upgraded, but ${older.name} has release ${older.version}.`
      throw new AtelierError('BAD_REQUEST', message)
    },
    starter: (steps: JobSteps, busy: BusyJobs) =>
      new StartJobs({
        node,
        store,
        unfinished,
        steps,
        busy,
        ready: new ReadyLines({
          node,
          unfinished,
          steps,
          predecessors,
          load,
          gpus,
          images,
          takesJobs,
        }),
        load,
        gate,
        gpus,
        limitsOf: (user) => limits.userLimits.of(user),
        log,
      }),
  }
}
