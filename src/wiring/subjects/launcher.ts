import { jobOutputRoutes } from '../../api/jobs/job-output.ts'
import { launcherRoutes } from '../../api/nodes/launcher.ts'
import { PublishNodes } from '../../nodes/gossip-events.ts'
import type { OpenedNode } from '../joined-cluster.ts'
import type { Shared } from '../shared-services.ts'
import type { Subject } from '../subject.ts'

/** This node's Launcher, and the output of its jobs. */
export function wireLauncher(
  { joined }: OpenedNode,
  { launcher, sessionServices, stopping }: Shared<'launcher' | 'sessionServices' | 'stopping'>,
): Subject {
  return {
    routes(api) {
      launcherRoutes(api, { launcher })
      jobOutputRoutes(api, { launcher, scrub: sessionServices.scrub, stopping })
    },
    tasks: [new PublishNodes({ membership: joined.membership, launcher })],
  }
}
