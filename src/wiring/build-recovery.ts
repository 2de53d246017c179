import type { Audit } from '../audit/audit-event.ts'
import { clustersOfType } from '../config/launcher-clusters.ts'
import type { LauncherClusters } from '../launcher/service/launcher.ts'
import { CheckHealth } from '../nodes/health/check-health.ts'
import { StartOutcomes } from '../nodes/health/start-outcomes.ts'
import { DeadServers } from '../nodes/recovery/dead-servers.ts'
import { FenceServers } from '../nodes/recovery/fence-servers.ts'
import { serverAnswers } from '../nodes/recovery/server-answers.ts'
import type { Placement } from '../sessions/placement.ts'
import type { JobServices } from './build-jobs.ts'
import type { SessionServices } from './build-sessions.ts'
import type { OpenedNode } from './joined-cluster.ts'

/** The services and tasks that deal with unhealthy and dead servers. Nothing is started. */
export type RecoveryServices = ReturnType<typeof buildRecovery>

export function buildRecovery(
  { node, live, nodeStore, joined, log }: OpenedNode,
  parts: {
    readonly sessionServices: Pick<SessionServices, 'store' | 'sessionCache' | 'externalClusters'>
    readonly jobServices: Pick<JobServices, 'store' | 'unfinished'>
    readonly launcher: Pick<LauncherClusters, 'clusterInfo'>
    readonly placement: Placement
    readonly audit: Audit
  },
) {
  const { launcher, placement, audit } = parts
  const { store: sessionStore, sessionCache, externalClusters } = parts.sessionServices
  const { store: jobStore, unfinished } = parts.jobServices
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
