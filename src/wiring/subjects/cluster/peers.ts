import { identifyClients } from '../../../auth/clients.ts'
import { ApiForwarder } from '../../../gateway/proxy/api-forwarder.ts'
import { PeerTargets } from '../../../gateway/proxy/targets.ts'
import { KnownPeers } from '../../../nodes/peers/known-peers.ts'
import { PeerLinks } from '../../../nodes/peers/peer-links.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { WorkSubject } from '../work/work.ts'

export type PeersSubject = ReturnType<typeof wirePeers>

/** The connections to other nodes, and which requests come from them. */
export function wirePeers(
  { live, node, files, hops, joined, log }: OpenedNode,
  { work }: { readonly work: WorkSubject },
) {
  const { membership, nodes, lease } = joined
  const clients = identifyClients(live.config, hops, () => live.config.auth.proxied_secret)
  const { clientOf } = clients
  const links = new PeerLinks({ membership, lease, log })
  const peers = new KnownPeers({ membership, nodes, sessions: work.sessionReader, links })
  const peerTargets = new PeerTargets({ hops, trust: files.peerTrust })
  return {
    clients,
    links,
    peers,
    /** The connections for all forwarded requests. */
    peerTargets,
    apiForwarder: new ApiForwarder({ log, node, hops, peers, peerTargets, clientOf }),
    tasks: [links],
  }
}
