import type { Server } from 'node:http'
import type { Socket } from 'node:net'
import { controlApp } from '../api/app.ts'
import type { ControlParts } from '../api/control-parts.ts'
import { HOME_VIEW } from '../api/files/home-view.ts'
import { jobFor } from '../api/jobs/others-jobs.ts'
import type { PeerExamination } from '../api/nodes/peer-examination.ts'
import type { Notices } from '../notices/notices.ts'
import type { ApiTokens } from '../auth/api-tokens.ts'
import { AppCodes } from '../auth/app-passes.ts'
import { AuditedAccess } from '../auth/audited-access.ts'
import { AtelierError } from '../errors.ts'
import { EpochFence } from '../auth/epoch-fence.ts'
import { SessionAccess } from '../auth/session-access.ts'
import { Terms } from '../auth/terms.ts'
import { PostgresAcceptedTerms } from '../database/stores/auth/accepted-terms.ts'
import { PostgresUsedCodes } from '../database/stores/auth/used-app-codes.ts'
import { dataPaths } from '../config.ts'
import { fingerprints } from '../config/fingerprints.ts'
import { namedClusters } from '../config/launcher-clusters.ts'
import { IdeFiles } from '../gateway/ide-files/ide-files.ts'
import type { ApiForwarder } from '../gateway/proxy/api-forwarder.ts'
import type { PeerTargets } from '../gateway/proxy/targets.ts'
import { SessionProxy } from '../gateway/proxy/session-proxy.ts'
import { routingOf } from '../gateway/request-guard.ts'
import { WebApps } from '../gateway/web-apps.ts'
import type { Jobs } from '../jobs/jobs.ts'
import { isFinalJob } from '../jobs/workbench-job.ts'
import type { Launcher, LauncherClusters } from '../launcher/service/launcher.ts'
import { Nodes, NodeWatch } from '../nodes/nodes.ts'
import { addressesOf } from '../nodes/own-addresses.ts'
import type { KnownPeers } from '../nodes/peers/known-peers.ts'
import { PeerAssets } from '../nodes/peers/peer-assets.ts'
import { reach } from '../nodes/peers/peer-client.ts'
import { connectToApp } from '../sessions/web-apps/session-ports.ts'
import { IdeWatch } from '../ides/ide-watch.ts'
import { SharedFiles } from '../ides/static-files/shared-files.ts'
import type { RunAs } from '../ides/environments/versions.ts'
import type { Session } from '../sessions/session.ts'
import type { Sessions } from '../sessions/sessions.ts'
import { WebAppPorts } from '../sessions/web-apps/web-app-ports.ts'
import { findAccount } from '../system/accounts/accounts.ts'
import type { AuditServices } from './build-audit.ts'
import type { CredentialServices } from './build-credentials.ts'
import { homeOf } from './build-homes.ts'
import type { HistoryServices, JobServices, ScheduleServices } from './build-jobs.ts'
import type { MetricsServices } from './build-metrics.ts'
import type { PlacementServices, SessionServices } from './build-sessions.ts'
import type { SignInServices } from './build-sign-in.ts'
import type { TeamServices } from './build-teams.ts'
import type { OpenedNode } from './joined-cluster.ts'
import { FailureLimit, RateLimit } from '../api/rate-limit.ts'
import { SshAccess } from '../auth/ssh-access.ts'
import type { RecoveryServices } from './build-recovery.ts'
import { serverAnswers } from '../nodes/recovery/server-answers.ts'

interface PlaneParts {
  readonly auditServices: AuditServices
  readonly server: Server
  readonly apiTokens: ApiTokens
  readonly signInLinks: { redeem(token: string): Promise<string | undefined> }
  readonly launcher: Launcher & LauncherClusters
  readonly sessionServices: SessionServices
  readonly jobServices: JobServices
  readonly scheduleServices: ScheduleServices
  readonly placementServices: PlacementServices
  readonly signInServices: SignInServices
  readonly credentialServices: CredentialServices
  readonly teamServices: TeamServices
  readonly history: HistoryServices
  readonly recoveryServices: Pick<RecoveryServices, 'deadServers'>
  readonly notices: Notices
  readonly metrics: MetricsServices
  readonly sessions: Sessions
  readonly workbenchJobs: Jobs
  readonly peers: KnownPeers
  /** The connections to the other nodes, for all forwarded requests. */
  readonly peerTargets: PeerTargets
  /** Aborted when the node stops. */
  readonly stopping: AbortSignal
}

/** Creates what gives web apps their own addresses, and the access check that it shares with the session proxy. */
export function buildWebApps(
  { live, joined, clusterKey, database }: OpenedNode,
  {
    sessions,
    sessionServices,
    signInServices,
    auditServices,
  }: Pick<PlaneParts, 'sessions' | 'sessionServices' | 'signInServices' | 'auditServices'>,
): { readonly access: SessionAccess; readonly fence: EpochFence; readonly webApps: WebApps } {
  const { signIns, isSecure, clientOf, appCookie } = signInServices
  const fence = new EpochFence(async (id) => {
    // Without waiting, so that the balancer tries another node.
    if (database.isOut) throw new AtelierError('DATABASE_UNAVAILABLE')
    await sessionServices.reader.readOne(id)
    return sessionServices.sessionCache.get(id)
  })
  const access = new SessionAccess({
    signIns,
    isSecure,
    appCookie,
    fence,
    hintsNode: live.config.cluster.enabled && live.config.routing.mode === 'load-balancer',
    audited: new AuditedAccess({ ...signInServices, audit: auditServices.audit }),
    audience: sessionServices.sharing,
    sessions: { get: (id) => sessions.lookUp(id) },
  })
  const webApps = new WebApps({
    domain: () => live.config.routing.app_domain,
    publicUrl: () => routingOf(live.config, joined).publicUrl,
    clientOf,
    signIns,
    access,
    cookie: appCookie,
    codes: new AppCodes({ clusterKey, used: new PostgresUsedCodes({ database }) }),
  })
  return { access, fence, webApps }
}

export function buildSshAccess(
  { live, clusterKey }: OpenedNode,
  parts: Pick<
    PlaneParts,
    'apiTokens' | 'sessions' | 'sessionServices' | 'signInServices' | 'auditServices'
  >,
): SshAccess {
  const { signInServices } = parts
  const failures = new FailureLimit({
    limit: new RateLimit({ perMinute: () => live.config.api.sign_ins_per_minute }),
    clientOf: signInServices.clientOf,
    onFailure: () => signInServices.wrongSecrets.add('token'),
  })
  const access = new SshAccess({
    ...signInServices,
    apiTokens: parts.apiTokens,
    guard: (req, attempt) => failures.guard({ req, set: () => undefined }, attempt),
    sessions: { get: (id) => parts.sessions.lookUp(id) },
    userLimits: parts.sessionServices.userLimits,
    clusterKey,
    audit: parts.auditServices.audit,
  })
  live.onChange(() => void access.applyLimits())
  return access
}

/** Creates the session proxy of a node without starting it. */
export function buildSessionProxy(
  { live, log, node, hops }: OpenedNode,
  parts: Pick<
    PlaneParts,
    'server' | 'peers' | 'peerTargets' | 'sessionServices' | 'signInServices'
  > &
    ReturnType<typeof buildWebApps> & { readonly sshAccess: SshAccess },
): SessionProxy {
  const { server, peers, peerTargets, access, webApps } = parts
  const { clientOf } = parts.signInServices
  const { activity, ides, ports, secretOf, agentKeyOf } = parts.sessionServices
  const proxy = new SessionProxy({
    server,
    activity,
    clientOf,
    hops,
    peers,
    peerTargets,
    log,
    withheld: live.config.auth.proxied_header,
    access,
    sshAccess: parts.sshAccess,
    homeOf: (request) => webApps.homeOf(request),
    facts: { node, ides, secretOf, agentKeyOf },
    apps: {
      find: (session, port) => ports.find(session, port),
      connect: appConnector(parts.sessionServices),
    },
  })
  parts.fence.on('superseded', (id) => proxy.closeSession(id))
  return proxy
}

/** Creates what serves the static files of IDEs, in front of both planes. */
export function buildIdeFiles(
  { live, log, joined }: OpenedNode,
  parts: Pick<PlaneParts, 'sessionServices' | 'signInServices'> & { sessionProxy: SessionProxy },
): IdeFiles {
  const { membership, nodes } = joined
  return new IdeFiles({
    shared: new SharedFiles({ directory: dataPaths(live.config).ides, log }),
    signIns: parts.signInServices.signIns,
    sessions: parts.sessionServices.sessionCache,
    proxy: parts.sessionProxy,
    allNodesServe() {
      const members = [membership.local, ...membership.members()]
      const serving = new Set(
        members.flatMap(({ name, meta }) => (meta.servesIdeFiles ? [name] : [])),
      )
      return nodes.all().every(({ name, leased }) => !leased || serving.has(name))
    },
  })
}

function appConnector({ ports, agents }: Pick<SessionServices, 'ports' | 'agents'>) {
  return (session: Session, port: number): Promise<Socket> =>
    session.location?.kind === 'address'
      ? agents.connectToApp(ports, session, port)
      : connectToApp(ports, session, port)
}

/**
 * Creates the pages and the API of a node. They use `apiForwarder` for requests that only another
 * node can answer.
 */
export function buildControlPlane(
  opened: OpenedNode,
  parts: PlaneParts,
  apiForwarder: ApiForwarder,
): ReturnType<typeof controlApp> {
  const { launcher, stopping } = parts
  const { audit } = parts.auditServices
  const common = { ...opened, launcher, stopping, apiForwarder, audit }
  return controlApp({
    signIn: signInGroup(common, parts),
    sessions: sessionsGroup(common, parts),
    jobs: jobsGroup(common, parts),
    cluster: clusterGroup(common, parts),
    credentials: { ...common, ...parts.signInServices, ...parts.credentialServices },
    teams: parts.teamServices,
    users: {
      ...parts,
      ...parts.signInServices,
      ...parts.scheduleServices,
      runningJobs: parts.jobServices.unfinished,
      homes: {
        clusters: Object.fromEntries(namedClusters(opened.live.config)),
        homeOf: async (user) => (await findAccount(user))?.home,
        offersOf: async (user, cluster) => (await launcher.as(user).clusterInfo(cluster))['offers'],
      },
      pastUse: parts.history.pastUse,
    },
    admin: {
      ...parts.history,
      externalClusters: parts.sessionServices.externalClusters,
      notices: parts.notices,
      auditStore: parts.auditServices.store,
    },
  })
}

/** What every subject of the API can use. */
type CommonParts = OpenedNode &
  Pick<PlaneParts, 'launcher' | 'stopping'> &
  Pick<AuditServices, 'audit'> & { readonly apiForwarder: ApiForwarder }

function signInGroup(
  common: CommonParts,
  { signInServices, apiTokens, signInLinks, sessionServices, credentialServices }: PlaneParts,
): ControlParts['signIn'] {
  const { live, node, joined } = common
  return {
    ...common,
    ...signInServices,
    allPagesHaveKeys: () =>
      joined.membership
        .members()
        .every(({ state, meta }) => state === 'failed' || meta.givesPageKeys),
    apiTokens,
    signInLinks,
    sessionTokens: sessionServices.sessionTokens,
    tickets: credentialServices.tickets,
    host: node,
    homeOf,
    terms: new Terms({ live, store: new PostgresAcceptedTerms(common) }),
    limits: {
      requests: () => live.config.api.requests_per_minute,
      signIns: () => live.config.api.sign_ins_per_minute,
    },
  }
}

function sessionsGroup(
  common: CommonParts,
  { sessionServices, placementServices, sessions, peers }: PlaneParts,
): ControlParts['sessions'] {
  const { live, node } = common
  const { ides, ports, reports, sessionCache, secretOf, sessionTokens } = sessionServices
  return {
    ...common,
    ...sessionServices,
    sessions,
    gpuPool: placementServices.gpuPool,
    ports: new WebAppPorts({ ports, connect: appConnector(sessionServices) }),
    ideWatch: new IdeWatch({ ides }),
    appDomain: () => live.config.routing.app_domain,
    extras: {
      report: (session) => reports.of(session),
      keepUntilAtMost: () => sessions.keepUntilAtMost(),
      isReachable: (session) => isReachable(session, node, peers),
      maintenance: placementServices.maintenance,
    },
    scrub: (id, text) => {
      const session = sessionCache.get(id)
      if (session === undefined) return text
      const secrets = [secretOf(session), sessionTokens.tokenOf(session)]
      return secrets.reduce((scrubbed, secret) => scrubbed.replaceAll(secret, '…'), text)
    },
  }
}

function jobsGroup(
  common: CommonParts,
  {
    jobServices,
    scheduleServices,
    workbenchJobs,
    sessionServices,
    placementServices,
    peers,
  }: PlaneParts,
): ControlParts['jobs'] {
  const { live, node } = common
  const { usage } = sessionServices
  return {
    ...common,
    ...scheduleServices,
    workbenchJobs,
    jobFor: (asking, id) => jobFor(workbenchJobs, asking, id),
    stopTask: (id, task) => common.launcher.stopTask(id, task),
    jobsShared: live.config.jobs.shared,
    jobTexts: jobServices.texts,
    jobFiles: jobServices.filesOf,
    homeOf,
    fileServers: sessionServices.fileServers,
    isJobComplete: (id) => isComplete(id, jobServices),
    hasJobLeft: async (id) => {
      if (live.config.jobs.shared) return false
      const job = jobServices.unfinished.get(id) ?? (await jobServices.store.get(id))
      return job !== undefined && job.node !== node
    },
    runningJobs: jobServices.unfinished,
    jobCommands: jobServices.commands,
    jobExtras: {
      usage: (job) => {
        const used = job.node === node && !isFinalJob(job.state) ? usage.of(job) : undefined
        return { cpuPercent: used?.cpuPercent ?? null, memoryBytes: used?.residentBytes ?? null }
      },
      isReachable: (job) => job.node === node || peers.get(job.node)?.failed === false,
      maintenance: placementServices.maintenance,
    },
  }
}

function clusterGroup(
  common: CommonParts,
  { placementServices, recoveryServices, metrics, sessionServices, jobServices, peers }: PlaneParts,
): ControlParts['cluster'] {
  const { node, nodeStore, joined, peerClient } = common
  const { membership, news } = joined
  const { sessionCache, externalClusters, runAs } = sessionServices
  const nodes = new Nodes({
    store: nodeStore,
    membership,
    sessionCache,
    jobs: jobServices.unfinished,
    externalClusters,
    deadServers: recoveryServices.deadServers,
    serverAnswers,
  })
  return {
    ...common,
    ...placementServices,
    ...metrics.parts,
    nodes,
    nodeNews: news,
    nodeWatch: new NodeWatch({ nodes, news }),
    addressesOf,
    peerAssets: new PeerAssets({ others: () => peers.others(node), client: peerClient }),
    examination: buildExamination(common, runAs),
    gossip: common.joined.membership,
  }
}

/**
 * False while the node that holds the session does not respond. A node that only missed a probe
 * still counts as reachable.
 */
function isReachable({ node, cluster }: Session, own: string, peers: KnownPeers): boolean {
  return node === own || cluster !== null || peers.get(node)?.failed === false
}

/**
 * True once the job has ended and its complete output is stored here; false while that is unknown.
 */
async function isComplete(
  id: string,
  { unfinished, store, outputs }: JobServices,
): Promise<boolean> {
  if (unfinished.get(id) !== undefined || outputs.isFollowing(id)) return false
  const job = await store.get(id).catch(() => undefined)
  return job !== undefined && isFinalJob(job.state) && !outputs.isFollowing(id)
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
