import { diskReadings } from '../files/disks/disk-readings.ts'
import { diskStore } from '../database/stores/files/disk-store.ts'
import type { Member } from '../../cluster/index.ts'
import { Projects } from '../api/projects/projects.ts'
import type { IsRevoked } from '../auth/api-token.ts'
import { agentKey, SessionTokens, sessionSecrets } from '../auth/credentials.ts'
import { SealedText } from '../auth/sealed-text.ts'
import { RowCopies } from '../launcher/row-copies.ts'
import { gpuWork, heldJob } from '../jobs/held-job.ts'
import type { RunningJobs } from '../jobs/running-jobs.ts'
import { clustersOfType, defaultCluster } from '../config/launcher-clusters.ts'
import { ExternalClusters } from '../launcher/external-clusters.ts'
import type { Launcher, LauncherClusters } from '../launcher/service/launcher.ts'
import { Maintenance } from '../nodes/maintenance/maintenance.ts'
import type { Needs } from '../nodes/node-checks.ts'
import { FallbackNode, isPeerReady } from '../nodes/peers/peer-client.ts'
import { SessionAgents } from '../sessions/external/session-agents.ts'
import { AppSharing } from '../sessions/web-apps/app-sharing.ts'
import { Activity } from '../sessions/idle/activity.ts'
import { GpuPool } from '../sessions/gpu-pool.ts'
import { Grants, Profiles } from '../sessions/grants.ts'
import { configuredIdes } from '../ides/ides.ts'
import { versionPlaces, Versions } from '../ides/environments/versions.ts'
import { BusySigns } from '../sessions/idle/idle-sessions.ts'
import { IdleWatch } from '../sessions/idle/idle-watch.ts'
import { Limits } from '../sessions/limits.ts'
import { configuredPlacement } from '../sessions/placement-program.ts'
import { Placement, takesSessions } from '../sessions/placement.ts'
import { stateRemover } from '../sessions/remove-state.ts'
import { SessionCache, SessionCacheSync } from '../sessions/session-cache.ts'
import { SessionJobs } from '../sessions/session-jobs.ts'
import { SessionPorts } from '../sessions/web-apps/session-ports.ts'
import { SessionReports } from '../sessions/session-reports.ts'
import type { SessionStore } from '../sessions/session-store.ts'
import { isFinal, type Session } from '../sessions/session.ts'
import { Usage } from '../sessions/usage.ts'
import { groupsOf } from '../system/accounts/accounts.ts'
import { buildHomes, homeOf } from './build-homes.ts'
import type { OpenedNode } from './joined-cluster.ts'
import { SSH_ONLY_APP } from '../ides/ssh/ssh-only.ts'
import { AtelierError } from '../errors.ts'
import { standingOf } from '../nodes/health/node-health.ts'
import { hasRoomToMove } from '../nodes/maintenance/room-to-move.ts'

/** Maximum duration of an installation of ipykernel, in ms. */
const INSTALL_MS = 300_000
/** Maximum duration of a search for projects in a home directory, in ms. */
const PROJECTS_MS = 15_000
/** Longer than the limits inside the scripts about disks, in ms. */
const DISK_MS = 25_000

/** Timeout for checks of a home directory, in ms. */
const HOME_MS = 20_000
/** How long a version that a helper has found can be chosen without a new search, in ms. */
const HELPER_CHOICE_MS = 3_600_000

/** The services that manage sessions, their IDEs and their jobs. Nothing is started. */
export type SessionServices = ReturnType<typeof buildSessions>

export function buildSessions(
  opened: OpenedNode,
  parts: {
    readonly store: SessionStore
    readonly launcher: Launcher & LauncherClusters
    /** Returns the address of this node for the command `atelier` in sessions. */
    readonly address: () => string
    readonly requireSameAccount: (user: string) => Promise<void>
    readonly isRevoked: IsRevoked
    readonly setupOf: (session: Session) => Promise<string | undefined>
  },
) {
  const { live, node, clusterKey, program, log } = opened
  const { store, launcher, address, isRevoked } = parts
  const { config } = live
  const ides = configuredIdes(config, log)
  const secretOf = sessionSecrets(clusterKey)
  const agentKeyOf = agentKey(clusterKey)
  const agents = new SessionAgents({ keyOf: agentKeyOf })
  const sessionCache = new SessionCache()
  sessionCache.setMaxListeners(0)
  const sessionTokens = new SessionTokens({
    clusterKey,
    sessionOf: (id) => sessionCache.get(id),
    isRevoked,
  })
  const activity = new Activity()
  const usage = new Usage({ launcher })
  const externalClusters = new ExternalClusters({
    configured: { ...config.launcher, default_cluster: defaultCluster(config) },
    launcher,
  })
  const homes = buildHomes(opened, { ...parts, externalClusters })
  const { runner } = homes
  const versions = new Versions({
    places: versionPlaces(config),
    runAs: runner({ name: 'versions' }),
    glance: runner({ name: 'versions', need: 'glance' }),
    install: runner({ name: 'ipykernel', limit: INSTALL_MS, partial: true }),
    ...(homes.usesHelpers && { choiceMs: HELPER_CHOICE_MS }),
    read: (output) => ides.readVersions(output, externalClusters.standard),
    log,
  })
  const limits = new Limits({ configured: () => live.config, groupsOf })
  const profiles = new Profiles({ configured: () => live.config.profiles, limits })
  const grants = new Grants({ limits, profiles })
  const jobs = new SessionJobs({
    versions,
    launcher,
    ideOf: (name, cluster) => ides.get(name, cluster),
    secretOf,
    agentKeyOf,
    access: {
      program,
      address,
      publicUrl: () => live.config.routing.public_url,
      tokenOf: (session) => sessionTokens.tokenOf(session),
    },
    copies: new RowCopies({ seal: new SealedText({ clusterKey, purpose: 'copies of sessions' }) }),
    homeOf,
    setupOf: parts.setupOf,
    cluster: clusterKey.fingerprint,
  })
  const watch = new IdleWatch({
    activity,
    isLive: (id) => {
      const session = sessionCache.get(id)
      return session !== undefined && !isFinal(session.state)
    },
    limits,
    clockAhead: () => opened.joined.lease.clockAheadMs,
  })
  return {
    store,
    ides,
    apps: () => new Map(Object.entries({ ...SSH_ONLY_APP, ...live.config.apps })),
    defaultCluster: defaultCluster(config),
    secretOf,
    agentKeyOf,
    agents,
    sessionTokens,
    sessionCache,
    activity,
    usage,
    versions,
    disks: diskReadings({
      store: diskStore(opened.database),
      runAs: runner({ name: 'disk-use', limit: DISK_MS, partial: true, need: 'glance' }),
      program: () => live.config.disks.quota_program,
      teamsDirectory: config.teams.directory,
      helpers: homes.usesHelpers ? homes.fileServers : undefined,
      log,
    }),
    measureAs: runner({ name: 'largest', limit: DISK_MS, partial: true }),
    projects: new Projects({
      runAs: runner({ name: 'projects', limit: PROJECTS_MS, partial: true, need: 'glance' }),
      homeOf,
      teamsDirectory: config.teams.directory,
      log,
    }),
    homes,
    fileServers: homes.fileServers,
    runAs: runner({ name: 'doctor', limit: HOME_MS }),
    removeState: stateRemover({
      ideOf: (name) => ides.get(name),
      runAs: runner({ name: 'clean-up' }),
      log,
    }),
    userLimits: limits,
    profiles,
    grants,
    jobs,
    externalClusters,
    watch,
    ports: new SessionPorts({ launcher, agents }),
    sharing: new AppSharing({
      // With one-time links there is only one user.
      allowed: () => (config.auth.method === 'link' ? 'nobody' : live.config.sessions.share_apps),
    }),
    reader: new SessionCacheSync({ store, sessionCache, log }),
    signs: new BusySigns({ usage, jobs }),
    reports: new SessionReports({ node, usage, activity, watch, sessionCache }),
  }
}

/**
 * Services that choose nodes: readiness checks, the fallback node, and placement of sessions and
 * jobs.
 */
export interface PlacementServices {
  /** The database and the Launcher. */
  readonly connected: Needs
  /** These, and what the server needs to start work. */
  readonly ready: Needs
  readonly fallbackNode: FallbackNode
  readonly placement: Placement
  /** For jobs, which count in addition to the sessions. */
  readonly jobPlacement: Placement
  readonly gpuPool: GpuPool
  readonly maintenance: Maintenance
}

/** Creates the services that choose nodes. */
export function buildPlacement(
  { node, live, database, joined, peerClient, log }: OpenedNode,
  parts: {
    readonly launcher: Pick<Launcher, 'list'>
    readonly sessionCache: Pick<SessionCache, 'all'>
    readonly unfinished: Pick<RunningJobs, 'all'>
    readonly externalClusters: Pick<ExternalClusters, 'isShared'>
    /** The readers of what the API answers from memory. */
    readonly readers: readonly { readAll(): Promise<void> }[]
  },
): PlacementServices {
  const { launcher, sessionCache, unfinished, externalClusters, readers } = parts
  const { membership } = joined
  const connected = {
    database: async () => void (await database.query('select 1')),
    launcher: async () => void (await launcher.list(['none'])),
  }
  const ready = {
    ...connected,
    starts: async () => {
      if (!maintenance.canStart()) throw new AtelierError('NO_NODE')
    },
  }
  // Work on external clusters uses none of a node's resources.
  const sessions = () => sessionCache.all().filter(({ cluster }) => cluster === null)
  const jobs = () => unfinished.all().filter(({ cluster }) => !externalClusters.isShared(cluster))
  const isReady = (member: Member) => isPeerReady(member, node, peerClient)
  const catchUp = () => Promise.all(readers.map((reader) => reader.readAll()))
  const local = clustersOfType(live.config, 'local').slice(0, 1)
  const gpuPool: GpuPool = new GpuPool({
    nodes: () => joined.nodes.all(),
    open: () =>
      membership
        .members()
        .filter((member) => takesSessions(member) && maintenance.canStart(member))
        .map(({ name }) => name),
    work: () => gpuWork(sessions(), jobs()),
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
  const placing = {
    ...configuredPlacement(live.config),
    members: () => membership.members(),
    lastResorts: (mayWait: boolean) => maintenance.lastResorts(mayWait),
    standing: (name: string) => standingOf(joined.nodes.get(name), joined.nodes.now()),
    gpus: gpuPool,
    answers: isReady,
    log,
  }
  return {
    connected,
    ready,
    gpuPool,
    maintenance,
    fallbackNode: new FallbackNode({ needs: ready, membership, isReady, catchUp, log }),
    placement: new Placement({ ...placing, sessions }),
    jobPlacement: new Placement({
      ...placing,
      sessions: () => [...sessions(), ...jobs().map(heldJob)],
    }),
  }
}
