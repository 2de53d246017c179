import type { Api } from '../../../api/api.ts'
import { jobOutputRoutes } from '../../../api/jobs/job-output.ts'
import { launcherRoutes } from '../../../api/nodes/launcher.ts'
import { ClusterOutlook } from '../../../api/sessions/cluster-outlook.ts'
import { dataPaths } from '../../../config.ts'
import { closedCluster, defaultCluster } from '../../../config/launcher-clusters.ts'
import { ExternalClusters } from '../../../launcher/external-clusters.ts'
import { LauncherClient } from '../../../launcher/service/client.ts'
import { OutageLog } from '../../../log/repeated-errors.ts'
import { PublishNodes } from '../../../nodes/gossip-events.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { NodeControls } from '../../subject.ts'

interface LauncherDeps {
  /** Throws if no job may start as this account. */
  readonly beforeSubmit: (user: string) => Promise<void>
  /** Removes the secrets of a session from a text. */
  readonly scrub: (session: string, text: string) => string
  readonly hint: NodeControls['hint']
  readonly stopping: AbortSignal
}

/** This node's Launcher, its clusters, and the output of its jobs. */
export function wireLauncher(
  { live, joined, log }: OpenedNode,
  { beforeSubmit, scrub, hint, stopping }: LauncherDeps,
) {
  const { config } = live
  const { launcherSocket, launcherKey } = dataPaths(config)
  const launcher = new LauncherClient({
    beforeSubmit,
    socket: launcherSocket,
    keyFile: launcherKey,
    outages: new OutageLog({ log, service: 'the Launcher' }),
  })
  const externalClusters = new ExternalClusters({
    configured: { ...config.launcher, default_cluster: defaultCluster(config) },
    closed: closedCluster(config),
    launcher,
  })
  joined.news.on('changed', () => hint('tell-launcher'))
  return {
    launcher,
    externalClusters,
    outlook: new ClusterOutlook({ launcher, externalClusters }),
    routes(api: Api) {
      launcherRoutes(api, { launcher })
      jobOutputRoutes(api, { launcher, scrub, stopping })
    },
    tasks: [new PublishNodes({ membership: joined.membership, launcher })],
  }
}
