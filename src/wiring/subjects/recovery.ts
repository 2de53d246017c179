import type { Audit } from '../../audit/audit-event.ts'
import { clustersOfType } from '../../config/launcher-clusters.ts'
import type { ExternalClusters } from '../../launcher/external-clusters.ts'
import type { LauncherClient } from '../../launcher/service/client.ts'
import { CheckHealth } from '../../nodes/health/check-health.ts'
import { StartOutcomes } from '../../nodes/health/start-outcomes.ts'
import { DeadServers } from '../../nodes/recovery/dead-servers.ts'
import { FenceServers } from '../../nodes/recovery/fence-servers.ts'
import { isServerReachable } from '../../nodes/recovery/server-reachable.ts'
import type { OpenedNode } from '../joined-cluster.ts'
import type { PlacementSubject } from './placement.ts'
import type { WorkSubject } from './work.ts'

interface RecoveryDeps {
  readonly work: WorkSubject
  readonly placement: PlacementSubject
  readonly launcher: LauncherClient
  readonly externalClusters: ExternalClusters
  readonly audit: Audit
}

/** Unhealthy and dead servers. */
export function wireRecovery(
  { node, live, nodeStore, joined, log }: OpenedNode,
  { work, placement, launcher, externalClusters, audit }: RecoveryDeps,
) {
  const { sessionStore, sessionCache, jobStore, runningJobs } = work
  const { nodes, membership, lease } = joined
  const [cluster] = clustersOfType(live.config, 'local')
  const deadServers = new DeadServers({
    nodeStore,
    sessionStore,
    jobStore,
    sessionCache,
    unfinished: runningJobs,
    externalClusters,
  })
  return {
    deadServers,
    starts: new StartOutcomes({
      placement: placement.sessionPlacement,
      store: sessionStore,
      nodeStore,
      sessionCache,
      log,
    }),
    tasks: [
      new CheckHealth({ node, cluster, launcher, store: nodeStore, nodes, log }),
      new FenceServers({
        config: live.config,
        nodes,
        store: nodeStore,
        membership,
        lease,
        sessionCache,
        isServerReachable,
        deadServers,
        audit,
        log,
      }),
    ],
  }
}
