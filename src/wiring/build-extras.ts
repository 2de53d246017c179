import type { JobExtras } from '../api/jobs/job-json.ts'
import { ClusterOutlook } from '../api/sessions/cluster-outlook.ts'
import type { SessionExtras } from '../api/sessions/session-json.ts'
import { isFinalJob } from '../jobs/workbench-job.ts'
import type { LauncherClusters } from '../launcher/service/launcher.ts'
import type { Maintenance } from '../nodes/maintenance/maintenance.ts'
import type { KnownPeers } from '../nodes/peers/known-peers.ts'
import type { Session } from '../sessions/session.ts'
import type { Sessions } from '../sessions/sessions.ts'
import type { SessionServices } from './build-sessions.ts'
import type { OpenedNode } from './joined-cluster.ts'

/** Creates what adds the values in memory to the API's answers about sessions and jobs. */
export function buildExtras(
  { node }: OpenedNode,
  parts: {
    readonly sessions: Sessions
    readonly sessionServices: SessionServices
    readonly maintenance: Maintenance
    readonly peers: KnownPeers
    readonly launcher: LauncherClusters
  },
): { readonly extras: SessionExtras; readonly jobExtras: JobExtras } {
  const { sessions, maintenance, peers, launcher } = parts
  const { reports, usage, externalClusters } = parts.sessionServices
  const outlook = new ClusterOutlook({ launcher, externalClusters })
  return {
    extras: {
      report: (session) => reports.of(session),
      keepUntilAtMost: () => sessions.keepUntilAtMost(),
      isReachable: (session) => isReachable(session, node, peers),
      maintenance,
      outlook,
    },
    jobExtras: {
      usage: (job) => {
        const used = job.node === node && !isFinalJob(job.state) ? usage.of(job) : undefined
        return { cpuPercent: used?.cpuPercent ?? null, memoryBytes: used?.residentBytes ?? null }
      },
      isReachable: (job) => job.node === node || peers.get(job.node)?.failed === false,
      maintenance,
      outlook,
    },
  }
}

/**
 * False while the node that holds the session does not respond. A node that only missed a probe
 * still counts as reachable.
 */
function isReachable({ node, cluster }: Session, own: string, peers: KnownPeers): boolean {
  return node === own || cluster !== null || peers.get(node)?.failed === false
}
