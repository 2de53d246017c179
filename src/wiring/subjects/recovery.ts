import { clustersOfType } from '../../config/launcher-clusters.ts'
import { CheckHealth } from '../../nodes/health/check-health.ts'
import { StartOutcomes } from '../../nodes/health/start-outcomes.ts'
import { DeadServers } from '../../nodes/recovery/dead-servers.ts'
import { FenceServers } from '../../nodes/recovery/fence-servers.ts'
import { serverAnswers } from '../../nodes/recovery/server-answers.ts'
import type { OpenedNode } from '../joined-cluster.ts'
import type { Shared } from '../shared-services.ts'

type Parts = Shared<'sessionServices' | 'jobServices' | 'placementServices' | 'launcher' | 'audit'>

/** Unhealthy and dead servers. */
export function wireRecovery(
  { node, live, nodeStore, joined, log }: OpenedNode,
  { sessionServices, jobServices, placementServices, launcher, audit }: Parts,
) {
  const { placement } = placementServices
  const { store: sessionStore, sessionCache, externalClusters } = sessionServices
  const { store: jobStore, unfinished } = jobServices
  const { nodes, membership, lease } = joined
  const [cluster] = clustersOfType(live.config, 'local')
  const deadServers = new DeadServers({
    nodeStore,
    sessionStore,
    jobStore,
    sessionCache,
    unfinished,
    externalClusters,
  })
  return {
    deadServers,
    starts: new StartOutcomes({ placement, store: sessionStore, nodeStore, sessionCache, log }),
    tasks: [
      new CheckHealth({ node, cluster, launcher, store: nodeStore, nodes, log }),
      new FenceServers({
        config: live.config,
        nodes,
        store: nodeStore,
        membership,
        lease,
        sessionCache,
        serverAnswers,
        deadServers,
        audit,
        log,
      }),
    ],
  }
}
