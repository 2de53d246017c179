import { availableParallelism } from 'node:os'
import type Router from '@koa/router'
import type { Api } from '../../../api/api.ts'
import { healthRoutes } from '../../../api/health.ts'
import { nodeEventRoutes } from '../../../api/nodes/node-events.ts'
import { nodeRoutes } from '../../../api/nodes/nodes.ts'
import type { SessionExtras } from '../../../api/sessions/session-json.ts'
import type { Audit } from '../../../audit/audit-event.ts'
import { entranceOf } from '../../../gateway/request-guard.ts'
import type { ExternalClusters } from '../../../launcher/external-clusters.ts'
import { LogRejections } from '../../../nodes/gossip-events.ts'
import { ForgetNodes } from '../../../nodes/life-cycle/forget-nodes.ts'
import { RetireNodes } from '../../../nodes/life-cycle/retire-nodes.ts'
import { LoseNodes, RenewLease } from '../../../nodes/node-lease.ts'
import { Nodes, NodeWatch } from '../../../nodes/nodes.ts'
import type { FindAddressUser } from '../../../nodes/recovery/address-user.ts'
import type { DeadServers } from '../../../nodes/recovery/dead-servers.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { NodeControls } from '../../subject.ts'
import type { PlacementSubject } from '../work/placement.ts'
import type { WorkSubject } from '../work/work.ts'

interface NodesDeps {
  readonly work: WorkSubject
  readonly placement: PlacementSubject
  readonly externalClusters: ExternalClusters
  readonly extras: SessionExtras
  readonly deadServers: DeadServers
  readonly findAddressUser: FindAddressUser
  readonly audit: Audit
  readonly hint: NodeControls['hint']
  readonly exit: NodeControls['exit']
}

/** The nodes of the cluster, their leases and their health routes. */
export function wireNodes(
  opened: OpenedNode,
  {
    work,
    placement,
    externalClusters,
    extras,
    deadServers,
    findAddressUser,
    audit,
    hint,
    exit,
  }: NodesDeps,
) {
  const { live, nodeStore, joined, log } = opened
  const { membership, lease, news } = joined
  const { sessionStore, sessionCache, runningJobs } = work
  const { ready, fallbackNode } = placement
  const entrance = () => entranceOf(live.config, joined.nodes)?.name
  const nodes = new Nodes({
    store: nodeStore,
    membership,
    sessionCache,
    jobs: runningJobs,
    externalClusters,
    deadServers,
    findAddressUser,
    entrance,
  })
  const nodeWatch = new NodeWatch({ nodes, news })
  actOnChanges(opened, hint)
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
        superseded: exit,
      }),
      // Metrics have the names of tasks as a label.
      { name: 'find-stand-in', period: 2000, run: () => fallbackNode.find() },
      new LoseNodes({
        membership,
        lease,
        nodes: joined.nodes,
        sessionCache,
        store: nodeStore,
        sessions: sessionStore,
        log,
      }),
      new RetireNodes({ nodes: joined.nodes, store: nodeStore, externalClusters, log }),
      new ForgetNodes({
        nodes: joined.nodes,
        store: nodeStore,
        lease,
        sessionCache,
        entrance,
        forgetAfterMs: () => live.config.cluster.forget_after_seconds * 1000,
        audit,
        log,
      }),
      new LogRejections({ membership, log }),
    ],
  }
}

/** Follows changes of nodes, and triggers tasks. */
function actOnChanges({ node, joined }: OpenedNode, hint: NodeControls['hint']): void {
  const { membership, nodes } = joined
  nodes.on('changed', () => {
    // An administrator has started or ended draining this node.
    if (nodes.get(node)?.draining !== membership.local.meta.draining) hint('renew-lease')
  })
  membership.on('fail', () => hint('lose-nodes'))
  // The node may have ended between a change and its hint.
  membership.on('fail', () => hint('read-locations'))
  membership.on('leave', () => nodes.resync())
}
