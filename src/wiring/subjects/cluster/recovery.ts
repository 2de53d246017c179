import type { Audit } from '../../../audit/audit-event.ts'
import { clustersOfType } from '../../../config/launcher-clusters.ts'
import { listExternal } from '../../../launcher/external-clusters.ts'
import type { LauncherClient } from '../../../launcher/service/client.ts'
import { CheckHealth } from '../../../nodes/health/check-health.ts'
import { StartOutcomes } from '../../../nodes/health/start-outcomes.ts'
import { WatchAddress } from '../../../nodes/life-cycle/watch-address.ts'
import { interfaceAddresses, resolveHost } from '../../../nodes/own-addresses.ts'
import { addressUserFinder } from '../../../nodes/recovery/address-user.ts'
import { DeadServers } from '../../../nodes/recovery/dead-servers.ts'
import { FenceServers } from '../../../nodes/recovery/fence-servers.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { NodeControls } from '../../subject.ts'
import type { PlacementSubject } from '../work/placement.ts'
import type { WorkSubject } from '../work/work.ts'

interface RecoveryDeps {
  readonly work: WorkSubject
  readonly placement: PlacementSubject
  readonly launcher: LauncherClient
  readonly audit: Audit
  readonly exit: NodeControls['exit']
}

/** Unhealthy and dead servers. */
export function wireRecovery(
  opened: OpenedNode,
  { work, placement, launcher, audit, exit }: RecoveryDeps,
) {
  const { node, live, database, nodeStore, peerClient, joined, log } = opened
  const { sessionStore, sessionCache } = work
  const { nodes, membership, lease } = joined
  const [cluster] = clustersOfType(live.config, 'local')
  const deadServers = wireDeadServers(opened, work)
  const findAddressUser = addressUserFinder({ store: nodeStore, peerClient })
  const watchAddress = new WatchAddress({
    address: joined.address,
    config: live.config,
    interfaces: interfaceAddresses,
    resolve: resolveHost,
    restart(error) {
      // Statements from the old address would delay the exit until their timeout.
      database.reconnect()
      exit(error)
    },
  })
  // A read-only database could not store its problem.
  const ownProblem = () =>
    watchAddress.problem() ??
    (placement.writes.refusal === 'disk-full'
      ? "The disk of Atelier's database is full."
      : undefined)
  return {
    deadServers,
    findAddressUser,
    starts: new StartOutcomes({
      placement: placement.sessionPlacement,
      store: sessionStore,
      nodeStore,
      sessionCache,
      log,
    }),
    tasks: [
      watchAddress,
      new CheckHealth({ node, cluster, launcher, store: nodeStore, nodes, ownProblem, log }),
      new FenceServers({
        config: live.config,
        nodes,
        store: nodeStore,
        membership,
        lease,
        sessionCache,
        findAddressUser,
        deadServers,
        audit,
        log,
      }),
    ],
  }
}

/** A node needs this before it joins too, if its server replaces another one. */
export function wireDeadServers(
  { live, nodeStore }: Pick<OpenedNode, 'live' | 'nodeStore'>,
  { sessionStore, sessionCache, jobStore, runningJobs: unfinished }: WorkSubject,
): DeadServers {
  const externalClusters = listExternal(live.config.launcher.clusters)
  return new DeadServers({
    nodeStore,
    sessionStore,
    jobStore,
    sessionCache,
    unfinished,
    externalClusters,
  })
}
