import { HOME_VIEW } from '../api/files/home-view.ts'
import type { PeerExamination } from '../api/nodes/peer-examination.ts'
import { peerRoutes } from '../api/nodes/peer.ts'
import { fingerprints } from '../config/fingerprints.ts'
import type { RunAs } from '../ides/environments/versions.ts'
import { addressesOf } from '../nodes/own-addresses.ts'
import { reach } from '../nodes/peers/peer-client.ts'
import { findAccount } from '../system/accounts/accounts.ts'
import type { OpenedNode } from './joined-cluster.ts'
import type { Shared } from './shared-services.ts'

/** Timeout for checks of a home directory, in ms. */
const HOME_MS = 20_000

type Parts = Shared<'sessionServices' | 'signInServices' | 'stopping'>

/** Creates the routes for other nodes. */
export function buildPeerRoutes(
  opened: OpenedNode,
  { sessionServices, signInServices, stopping }: Parts,
) {
  const { reports, usage, homes } = sessionServices
  const { isFromPeer } = signInServices
  const examination = buildExamination(opened, homes.runner({ name: 'doctor', limit: HOME_MS }))
  const gossip = opened.joined.membership
  return peerRoutes({ isFromPeer, reports, usage, addressesOf, examination, gossip, stopping })
}

/** Answers what other nodes ask on behalf of `atelier doctor`. */
function buildExamination(
  { live, version, clusterKey, joined, peerClient }: OpenedNode,
  runAs: RunAs,
): PeerExamination {
  const { membership } = joined
  const key = clusterKey.derive('configuration fingerprints')
  return {
    facts: () => ({ version, now: Date.now(), keys: fingerprints(live.config, key) }),
    heard() {
      const others = membership.members().filter(({ name }) => name !== membership.local.name)
      return Object.fromEntries(
        others.map(({ name }) => [name, membership.heardAgo(name) ?? null] as const),
      )
    },
    reach: (name, url) => reach(peerClient, name, url),
    async account(name) {
      const found = await findAccount(name)
      return found === undefined ? null : { uid: found.uid, gid: found.gid }
    },
    home: async (user, folder) =>
      (
        await runAs(user, HOME_VIEW, {
          ATELIER_LOOK_AT: folder,
          ATELIER_NODE_NAME: membership.local.name,
        })
      ).trim(),
  }
}
