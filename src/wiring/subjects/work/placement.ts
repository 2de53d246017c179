import type { Member } from '../../../../cluster/index.ts'
import { clustersOfType, defaultCluster } from '../../../config/launcher-clusters.ts'
import { WriteWatch } from '../../../database/write-watch.ts'
import { AtelierError } from '../../../errors.ts'
import { foremostJobs, gpuWork, heldJob } from '../../../jobs/held-job.ts'
import type { SiteImages } from '../../../images/site-images.ts'
import type { ExternalClusters } from '../../../launcher/external-clusters.ts'
import type { LauncherClient } from '../../../launcher/service/client.ts'
import { placementHealth } from '../../../nodes/health/node-health.ts'
import { Maintenance } from '../../../nodes/maintenance/maintenance.ts'
import { hasRoomToMove } from '../../../nodes/maintenance/room-to-move.ts'
import type { Needs } from '../../../nodes/node-checks.ts'
import { FallbackNode, isPeerReady } from '../../../nodes/peers/peer-client.ts'
import { GpuPool } from '../../../placement/gpu-pool.ts'
import type { Limits } from '../../../placement/limits.ts'
import { configuredPlacement } from '../../../placement/placement-program.ts'
import { takesSessions } from '../../../placement/placement-strategies.ts'
import { Placement } from '../../../placement/placement.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { WorkSubject } from './work.ts'

interface PlacementDeps {
  readonly work: WorkSubject
  readonly launcher: LauncherClient
  readonly images: SiteImages
  readonly externalClusters: ExternalClusters
  readonly userLimits: Limits
}

export interface PlacementSubject {
  /** The database and the Launcher. */
  readonly connected: Needs
  /** These, a database that accepts writes, and what the server needs to start work. */
  readonly ready: Needs
  readonly writes: WriteWatch
  /** Returns the names of the nodes that take new work. */
  readonly openNodes: () => readonly string[]
  readonly fallbackNode: FallbackNode
  readonly sessionPlacement: Placement
  /** For jobs, which count in addition to the sessions. */
  readonly jobPlacement: Placement
  readonly gpuPool: GpuPool
  readonly maintenance: Maintenance
}

/** Choosing nodes: readiness checks, the fallback node, and placement of sessions and jobs. */
export function wirePlacement(
  { node, live, database, joined, peerClient, log }: OpenedNode,
  { work, launcher, images, externalClusters, userLimits }: PlacementDeps,
): PlacementSubject {
  const { sessionCache, runningJobs } = work
  const { membership } = joined
  const connected = {
    database: async () => void (await database.query('select 1')),
    launcher: async () => void (await launcher.list(['none'])),
  }
  const writes = new WriteWatch({ database, log })
  const ready = {
    database: () => writes.check(),
    launcher: connected.launcher,
    starts: async () => {
      if (!maintenance.canStart()) throw new AtelierError('NO_NODE')
    },
  }
  // Work on external clusters uses none of a node's resources.
  const sessions = () => sessionCache.all().filter(({ cluster }) => cluster === null)
  const jobs = () =>
    foremostJobs(runningJobs).filter(({ cluster }) => !externalClusters.isShared(cluster))
  const isReady = (member: Member) => isPeerReady(member, node, peerClient)
  // The API answers from what these readers keep in memory.
  const catchUp = () => Promise.all([work.sessionReader.readAll(), work.jobReader.readAll()])
  const local = clustersOfType(live.config, 'local').slice(0, 1)
  const openNodes = (): readonly string[] =>
    membership
      .members()
      .filter((member) => takesSessions(member) && maintenance.canStart(member))
      .map(({ name }) => name)
  const gpuPool: GpuPool = new GpuPool({
    nodes: () => joined.nodes.all(),
    open: openNodes,
    work: () => gpuWork(sessions(), jobs()),
    totalOf: async (user) => (await userLimits.of(user)).totalGpus,
    clusters: local[0] === defaultCluster(live.config) ? [...local, null] : local,
  })
  const maintenance: Maintenance = new Maintenance({
    nodes: joined.nodes,
    membership,
    externalClusters,
    hasRoom: (session, members) =>
      hasRoomToMove(session, members, {
        sessions,
        nodeLimit: live.config.sessions.node_limit,
        gpus: gpuPool,
      }),
  })
  const { strategy, program } = configuredPlacement(live.config)
  const placementOf = (counted: ConstructorParameters<typeof Placement>[0]['sessions']) =>
    new Placement({
      strategy,
      program,
      nodeLimit: () => live.config.sessions.node_limit,
      sessions: counted,
      members: () => membership.members(),
      lastResorts: (mayWait: boolean) => maintenance.lastResorts(mayWait),
      health: (name: string) => placementHealth(joined.nodes.get(name), joined.nodes.now()),
      gpus: gpuPool,
      images,
      isReachable: isReady,
      log,
    })
  return {
    connected,
    ready,
    writes,
    openNodes,
    gpuPool,
    maintenance,
    fallbackNode: new FallbackNode({ needs: ready, membership, isReady, catchUp, log }),
    sessionPlacement: placementOf(sessions),
    jobPlacement: placementOf(() => [...sessions(), ...jobs().map(heldJob)]),
  }
}
