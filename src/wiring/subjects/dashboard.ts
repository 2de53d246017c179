import { dashboardRoutes } from '../../api/admin/dashboard.ts'
import type { Api } from '../../api/api.ts'
import { PostgresSampleStore } from '../../database/stores/monitoring/sample-store.ts'
import { PostgresRunningWorkStore } from '../../database/stores/sessions/running-work-store.ts'
import { TakeSample } from '../../database/take-sample.ts'
import type { Nodes } from '../../nodes/nodes.ts'
import { NoteUsage } from '../../sessions/usage.ts'
import type { OpenedNode } from '../joined-cluster.ts'
import type { Shared } from '../shared-services.ts'

type Parts = Shared<'sessionServices' | 'jobServices'> & { readonly nodes: Nodes }

/** The current use of the cluster, and its samples. */
export function wireDashboard(
  { node, database }: OpenedNode,
  { sessionServices, jobServices, nodes }: Parts,
) {
  const { sessionCache, usage, externalClusters } = sessionServices
  const { store, unfinished: runningJobs } = jobServices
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
      new NoteUsage({ node, sessionCache, usage, unfinished, jobs: () => store.unfinished(node) }),
      new TakeSample({ samples }),
    ],
  }
}
