import { availableParallelism } from 'node:os'
import type Router from '@koa/router'
import type { Api } from '../../api/api.ts'
import { healthRoutes } from '../../api/health.ts'
import { nodeEventRoutes } from '../../api/nodes/node-events.ts'
import { nodeRoutes } from '../../api/nodes/nodes.ts'
import { LogRejections } from '../../nodes/gossip-events.ts'
import { LoseNodes, RenewLease } from '../../nodes/node-lease.ts'
import { Nodes, NodeWatch } from '../../nodes/nodes.ts'
import type { DeadServers } from '../../nodes/recovery/dead-servers.ts'
import { serverAnswers } from '../../nodes/recovery/server-answers.ts'
import type { OpenedNode } from '../joined-cluster.ts'
import type { Shared } from '../shared-services.ts'

type Parts = Shared<
  'sessionServices' | 'placementServices' | 'runningJobs' | 'extras' | 'links' | 'superseded'
> & { readonly deadServers: DeadServers }

/** The nodes of the cluster, their leases and their health routes. */
export function wireNodes(
  { nodeStore, joined, log }: OpenedNode,
  {
    sessionServices,
    placementServices,
    runningJobs,
    extras,
    links,
    superseded,
    deadServers,
  }: Parts,
) {
  const { membership, lease, news } = joined
  const { store, sessionCache, externalClusters } = sessionServices
  const { ready, fallbackNode } = placementServices
  const nodes = new Nodes({
    store: nodeStore,
    membership,
    sessionCache,
    jobs: runningJobs,
    externalClusters,
    deadServers,
    serverAnswers,
  })
  const nodeWatch = new NodeWatch({ nodes, news })
  return {
    nodes,
    routes(api: Api) {
      nodeRoutes(api, { nodes, extras })
      nodeEventRoutes(api, { nodeWatch })
    },
    openRoutes: (router: Router) => healthRoutes(router, { ready, fallbackNode }),
    tasks: [
      new RenewLease({
        membership,
        lease,
        sessionCache,
        processors: availableParallelism(),
        superseded,
      }),
      // Metrics have the names of tasks as a label.
      { name: 'find-stand-in', period: 2000, activate: () => fallbackNode.find() },
      new LoseNodes({
        membership,
        lease,
        nodes: joined.nodes,
        sessionCache,
        store: nodeStore,
        sessions: store,
        log,
      }),
      new LogRejections({ membership, log }),
      links,
    ],
  }
}
