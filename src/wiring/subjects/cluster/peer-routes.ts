import { HOME_VIEW } from '../../../api/files/home-view.ts'
import type { PeerExamination } from '../../../api/nodes/peer-examination.ts'
import { peerRoutes } from '../../../api/nodes/peer.ts'
import type { Clients } from '../../../auth/clients.ts'
import { fingerprints } from '../../../config/fingerprints.ts'
import type { RunAs } from '../../../environments/versions.ts'
import { resolveHost } from '../../../nodes/own-addresses.ts'
import { reach } from '../../../nodes/peers/peer-client.ts'
import { PeerReports } from '../../../nodes/peers/peer-reports.ts'
import { findAccount } from '../../../system/accounts/accounts.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { HomesSubject } from '../files/homes.ts'
import type { SessionsSubject } from '../work/sessions.ts'

/** Timeout for checks of a home directory, in ms. */
const HOME_MS = 20_000

interface PeerRoutesDeps {
  readonly sessionSubject: SessionsSubject
  readonly homes: HomesSubject
  readonly isFromPeer: Clients['isFromPeer']
  readonly stopping: AbortSignal
}

/** The routes for other nodes, and the reports that this node reads from theirs. */
export function wirePeerRoutes(
  opened: OpenedNode,
  { sessionSubject, homes, isFromPeer, stopping }: PeerRoutesDeps,
) {
  const { reports, usage } = sessionSubject
  const { membership } = opened.joined
  const examination = peerExamination(opened, homes.runner({ name: 'doctor', limit: HOME_MS }))
  return {
    peerRouter: peerRoutes({
      isFromPeer,
      reports,
      usage,
      addressesOf: resolveHost,
      examination,
      gossip: membership,
      stopping,
    }),
    peerReports: new PeerReports({ membership, client: opened.peerClient, reports }),
  }
}

/** Answers what other nodes ask on behalf of `atelier doctor`. */
function peerExamination(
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
