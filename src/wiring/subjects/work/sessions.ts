import type { Socket } from 'node:net'
import type { Api } from '../../../api/api.ts'
import { sessionChoiceRoutes } from '../../../api/sessions/cluster-choices.ts'
import type { ClusterOutlook } from '../../../api/sessions/cluster-outlook.ts'
import { limitRoutes } from '../../../api/sessions/limits.ts'
import type { SessionExtras } from '../../../api/sessions/session-json.ts'
import { sessionRoutes } from '../../../api/sessions/sessions.ts'
import type { Clients } from '../../../auth/clients.ts'
import { agentKey, sessionSecrets, SessionTokens } from '../../../auth/credentials.ts'
import { SealedText } from '../../../auth/sealed-text.ts'
import type { UserAccess } from '../../../auth/users/user-access.ts'
import { defaultCluster, nodeCluster } from '../../../config/launcher-clusters.ts'
import { runtimeStore } from '../../../database/stores/sessions/runtime-store.ts'
import type { Versions } from '../../../environments/versions.ts'
import type { Ides } from '../../../ides/ides.ts'
import type { Variables } from '../../../jobs/requests/job-variables.ts'
import type { SiteImages } from '../../../images/site-images.ts'
import type { ExternalClusters } from '../../../launcher/external-clusters.ts'
import { RowCopies } from '../../../launcher/row-copies.ts'
import type { LauncherClient } from '../../../launcher/service/client.ts'
import type { StartOutcomes } from '../../../nodes/health/start-outcomes.ts'
import type { KnownPeers } from '../../../nodes/peers/known-peers.ts'
import { SessionAgents } from '../../../sessions/external/session-agents.ts'
import { Activity } from '../../../sessions/idle/activity.ts'
import { IdleWatch } from '../../../sessions/idle/idle-watch.ts'
import { reconcilerOf, ReconcileSessions } from '../../../sessions/reconcile-sessions.ts'
import { Runtimes } from '../../../sessions/runtimes.ts'
import { SessionRuns } from '../../../sessions/session-runs.ts'
import { SessionReports } from '../../../sessions/session-reports.ts'
import { type Session } from '../../../sessions/session.ts'
import { isFinal } from '../../../placement/session-state.ts'
import { Sessions } from '../../../sessions/sessions.ts'
import { GiveUpSessions } from '../../../sessions/take-back/give-up-sessions.ts'
import { ReportUnsavedOutput } from '../../../sessions/unsaved-output.ts'
import { Usage } from '../../../sessions/usage.ts'
import { AppSharing } from '../../../sessions/web-apps/app-sharing.ts'
import { connectToApp, SessionPorts } from '../../../sessions/web-apps/session-ports.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { NodeControls } from '../../subject.ts'
import { homeOf, type HomesSubject } from '../files/homes.ts'
import type { LimitsSubject } from './limits.ts'
import type { PlacementSubject } from './placement.ts'
import type { WorkSubject } from './work.ts'

interface SessionsDeps {
  readonly work: WorkSubject
  readonly placement: PlacementSubject
  readonly limits: LimitsSubject
  readonly homes: HomesSubject
  readonly ides: Ides
  readonly versions: Versions
  readonly apps: ConstructorParameters<typeof Sessions>[0]['apps']
  readonly launcher: LauncherClient
  readonly images: SiteImages
  readonly externalClusters: ExternalClusters
  readonly outlook: ClusterOutlook
  readonly accounts: UserAccess
  readonly peers: KnownPeers
  readonly starts: StartOutcomes
  readonly variablesOf: (session: Session) => Promise<Variables>
  /** Returns the address of this node for the command `atelier` in sessions. */
  readonly address: () => string
  /** Returns the files of a version of a published app. */
  readonly packOf: (version: string) => AsyncIterable<Buffer>
  /** Closes the connections that this node forwards to a session. */
  readonly closeConnections: (id: string) => void
  readonly clientOf: Clients['clientOf']
  readonly hint: NodeControls['hint']
}

export type SessionsSubject = ReturnType<typeof wireSessions>

type Runs = ReturnType<typeof runServices>

/** Starting, listing and stopping sessions, and their reconciler. */
export function wireSessions(opened: OpenedNode, deps: SessionsDeps) {
  const { live, node, log } = opened
  const { ides, apps, versions, launcher, externalClusters, peers, starts, clientOf, hint } = deps
  const { sessionStore: store, sessionCache, checks } = deps.work
  const { sessionPlacement, gpuPool, maintenance } = deps.placement
  const { userLimits, profiles, grants } = deps.limits
  const runs = runServices(opened, deps)
  const { sessionRuns, activity, reports } = runs
  const removeState = (session: Session) => deps.homes.sessionBin.put(session)
  const sessions = new Sessions({
    store,
    apps,
    removeState,
    defaultCluster: defaultCluster(live.config),
    sessionCache,
    versions,
    grants,
    userLimits,
    externalClusters,
    ideOf: (name) => ides.get(name),
    gpus: gpuPool,
    images: deps.images,
    placement: sessionPlacement,
    maxKeepMs: () => live.config.sessions.keep_at_most_seconds * 1000,
    reconcile: (id) => hint('reconcile-sessions', id),
  })
  const extras: SessionExtras = {
    report: (session) => reports.of(session),
    keepUntilAtMost: () => sessions.keepUntilAtMost(),
    isReachable: (session) => isReachable(session, node, peers),
    maintenance,
    outlook: deps.outlook,
  }
  const stepLimits = () => ({
    startTimeout: live.config.sessions.start_timeout_seconds * 1000,
    stopTimeout: live.config.sessions.stop_timeout_seconds * 1000,
  })
  const reconciler = new ReconcileSessions({
    store,
    sessionCache,
    runs: sessionRuns,
    node,
    cluster: null,
    isOwn: (session) => session.node === node && !externalClusters.has(session.cluster),
    log,
    limits: stepLimits,
    starts,
    again: (id) => hint('reconcile-sessions', id),
  })
  actOnChanges(opened, deps, runs, sessions)
  return {
    ...runs,
    sessions,
    extras,
    removeState,
    stepLimits,
    reconciler,
    routes(api: Api) {
      sessionChoiceRoutes(api, {
        launcher,
        userLimits,
        profiles,
        externalClusters,
        gpuPool,
        images: deps.images,
      })
      limitRoutes(api, { userLimits, sessions })
      sessionRoutes(api, {
        sessions,
        extras,
        fileServers: deps.homes.fileServers,
        clientOf,
        launcher,
        userLimits,
        profiles,
        externalClusters,
        gpuPool,
        images: deps.images,
      })
    },
    tasks: [
      reconciler,
      new GiveUpSessions({ node, checks, store, sessionCache, log }),
      new ReportUnsavedOutput({ node, store, sessionCache, activity, runs: sessionRuns }),
    ],
  }
}

/** Creates what starts, reaches and observes the runs of sessions. */
function runServices(
  { live, node, clusterKey, database, joined, program }: OpenedNode,
  {
    work,
    limits,
    ides,
    versions,
    launcher,
    images,
    accounts,
    variablesOf,
    address,
    packOf,
  }: SessionsDeps,
) {
  const { config } = live
  const { sessionCache } = work
  const secretOf = sessionSecrets(clusterKey)
  const agentKeyOf = agentKey(clusterKey)
  const agents = new SessionAgents({ keyOf: agentKeyOf })
  const sessionTokens = new SessionTokens({
    clusterKey,
    sessionOf: (id) => sessionCache.get(id),
    isRevoked: (user, at) => accounts.isRevoked(user, at),
  })
  const activity = new Activity()
  const standard = defaultCluster(config)
  const own = nodeCluster(config)
  const usage = new Usage({ launcher, clusters: [...new Set([standard, own ?? standard])] })
  const sessionRuns = new SessionRuns({
    versions,
    launcher,
    images,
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
    runtimes: new Runtimes({ store: runtimeStore(database) }),
    packOf,
    variablesOf,
    cluster: clusterKey.fingerprint,
    nodeCluster: own,
  })
  const watch = new IdleWatch({
    activity,
    isLive: (id) => {
      const session = sessionCache.get(id)
      return session !== undefined && !isFinal(session.state)
    },
    limits: limits.userLimits,
    clockAhead: () => joined.lease.clockAheadMs,
  })
  const ports = new SessionPorts({ launcher, agents })
  return {
    secretOf,
    agentKeyOf,
    agents,
    sessionTokens,
    activity,
    usage,
    sessionRuns,
    watch,
    ports,
    connectApp: (session: Session, port: number): Promise<Socket> =>
      session.location?.kind === 'address'
        ? agents.connectToApp(ports, session, port)
        : connectToApp(ports, session, port),
    /** Removes the secrets of the session `id` from a text. */
    scrub: (id: string, text: string) => {
      const session = sessionCache.get(id)
      if (session === undefined) return text
      const secrets = [secretOf(session), sessionTokens.tokenOf(session)]
      return secrets.reduce((scrubbed, secret) => scrubbed.replaceAll(secret, '…'), text)
    },
    sharing: new AppSharing({
      // With one-time links there is only one user.
      allowed: () => (config.auth.method === 'link' ? 'nobody' : live.config.sessions.share_apps),
    }),
    reports: new SessionReports({ node, usage, activity, watch, sessionCache }),
  }
}

/** Follows changes of sessions and of the configuration: clears caches and triggers tasks. */
function actOnChanges(
  { live, node, joined }: OpenedNode,
  { work: { sessionCache }, externalClusters, closeConnections, hint }: SessionsDeps,
  { activity, watch, ports, reports, sessionTokens, sharing }: Runs,
  sessions: Sessions,
): void {
  const forget = (id: string) => {
    closeConnections(id)
    activity.forget(id)
    watch.forget(id)
    ports.forget(id)
    reports.forget(id)
    sessionTokens.ended(id)
  }
  sessionCache.on('removed', ({ id }) => forget(id))
  live.onChange(() => watch.restart())
  live.onChange(() => sessionCache.all().forEach((session) => sharing.check(session)))
  sessionCache.on('changed', (session, before) => {
    sharing.check(session)
    // Connections to the superseded job are no longer valid.
    if (before !== undefined && before.epoch !== session.epoch) forget(session.id)
    const isLost = session.state === 'Lost' && session.node !== node
    // Requests to a suspended session would wait, and take up the browser's connections.
    if (isLost || session.reasonCode === 'suspended') closeConnections(session.id)
    void sessions.withdraw(session).catch(() => undefined)
    if (isFinal(session.state)) forget(session.id)
    // The final measurement is available.
    if (isFinal(session.state) && session.node === node) hint('note-usage', session.id)
    if (session.node === node) {
      const isExternal = externalClusters.has(session.cluster)
      if (isExternal) hint(reconcilerOf(session.cluster))
      else hint(reconcilerOf(null), session.id)
    }
    joined.news.emit('changed')
  })
}

/**
 * False while the node that holds the session does not respond. A node that only missed a probe
 * still counts as reachable.
 */
function isReachable({ node, cluster }: Session, own: string, peers: KnownPeers): boolean {
  return node === own || cluster !== null || peers.get(node)?.failed === false
}
