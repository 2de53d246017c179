import { gpuRoutes } from '../../../api/nodes/gpus.ts'
import { gpuCluster } from '../../../config/launcher-clusters.ts'
import type { LauncherClient } from '../../../launcher/service/client.ts'
import type { Nodes } from '../../../nodes/nodes.ts'
import { NoteGpus } from '../../../nodes/note-gpus.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { Subject } from '../../subject.ts'
import type { WorkSubject } from './work.ts'

interface GpusDeps {
  readonly work: WorkSubject
  readonly launcher: LauncherClient
  readonly nodes: Nodes
}

/** The GPUs of servers. */
export function wireGpus(
  { node, live, nodeStore, joined }: OpenedNode,
  { work, launcher, nodes }: GpusDeps,
): Subject {
  const { sessionCache, runningJobs } = work
  const cluster = gpuCluster(live.config)
  return {
    routes: (api) => gpuRoutes(api, { nodes, sessionCache, runningJobs }),
    tasks: [new NoteGpus({ node, cluster, launcher, store: nodeStore, nodes: joined.nodes })],
  }
}
