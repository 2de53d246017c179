import { gpuRoutes } from '../../api/nodes/gpus.ts'
import { gpuCluster } from '../../config/launcher-clusters.ts'
import type { Nodes } from '../../nodes/nodes.ts'
import { NoteGpus } from '../../nodes/note-gpus.ts'
import type { OpenedNode } from '../joined-cluster.ts'
import type { Shared } from '../shared-services.ts'
import type { Subject } from '../subject.ts'

type Parts = Shared<'sessionCache' | 'runningJobs' | 'launcher'> & { readonly nodes: Nodes }

/** The GPUs of servers. */
export function wireGpus(
  { node, live, nodeStore, joined }: OpenedNode,
  { sessionCache, runningJobs, launcher, nodes }: Parts,
): Subject {
  const cluster = gpuCluster(live.config)
  return {
    routes: (api) => gpuRoutes(api, { nodes, sessionCache, runningJobs }),
    tasks: [new NoteGpus({ node, cluster, launcher, store: nodeStore, nodes: joined.nodes })],
  }
}
