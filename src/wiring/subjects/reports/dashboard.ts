import { dashboardRoutes } from '../../../api/admin/dashboard.ts'
import type { Api } from '../../../api/api.ts'
import { PostgresSampleStore } from '../../../database/stores/monitoring/sample-store.ts'
import { PostgresRunningWorkStore } from '../../../database/stores/sessions/running-work-store.ts'
import { TakeSample } from '../../../database/take-sample.ts'
import type { ExternalClusters } from '../../../launcher/external-clusters.ts'
import type { Nodes } from '../../../nodes/nodes.ts'
import { NoteUsage, type Usage } from '../../../sessions/usage.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { WorkSubject } from '../work/work.ts'

interface DashboardDeps {
  readonly work: WorkSubject
  readonly usage: Usage
  readonly externalClusters: ExternalClusters
  readonly nodes: Nodes
}

/** The current use of the cluster, and its samples. */
export function wireDashboard(
  { node, database }: OpenedNode,
  { work, usage, externalClusters, nodes }: DashboardDeps,
) {
  const { sessionCache, jobStore, runningJobs } = work
  const unfinished = new PostgresRunningWorkStore({ database })
  const samples = new PostgresSampleStore({ database })
  return {
    samples,
    routes: (api: Api) =>
      dashboardRoutes(api, {
        unfinished,
        externalClusters,
        samples,
        nodes,
        sessionCache,
        runningJobs,
      }),
    tasks: [
      new NoteUsage({
        node,
        sessionCache,
        usage,
        unfinished,
        jobs: () => jobStore.unfinished(node),
      }),
      new TakeSample({ samples }),
    ],
  }
}
