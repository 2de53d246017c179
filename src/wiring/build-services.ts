import { setMaxListeners } from 'node:events'
import { Notices } from '../notices/notices.ts'
import { ApiTokens } from '../auth/api-tokens.ts'
import { dataPaths } from '../config.ts'
import { PostgresApiTokens } from '../database/stores/auth/api-tokens.ts'
import { PostgresNotices } from '../database/stores/notices/notices.ts'
import { PostgresSessionStore } from '../database/stores/sessions/session-store.ts'
import { SignInLinks } from '../database/stores/auth/sign-in-links.ts'
import { ApiForwarder } from '../gateway/proxy/api-forwarder.ts'
import { PeerTargets } from '../gateway/proxy/targets.ts'
import { SubmittedScripts } from '../jobs/submitted-scripts.ts'
import { Jobs } from '../jobs/jobs.ts'
import { LauncherClient } from '../launcher/service/client.ts'
import { browserRedirects, entranceOf } from '../gateway/request-guard.ts'
import { AnswerTimes } from '../monitoring/metrics/traffic-metrics.ts'
import { KnownPeers } from '../nodes/peers/known-peers.ts'
import { PeerLinks } from '../nodes/peers/peer-links.ts'
import { PeerReports } from '../nodes/peers/peer-reports.ts'
import { Sessions } from '../sessions/sessions.ts'
import { addressOf } from '../supervisor/address.ts'
import { OutageLog } from '../log/repeated-errors.ts'
import { buildAudit } from './build-audit.ts'
import { buildCredentials, type CredentialServices, runOf } from './build-credentials.ts'
import { buildHistory, buildJobs, buildSchedules } from './build-jobs.ts'
import { buildMetrics } from './build-metrics.ts'
import {
  buildControlPlane,
  buildIdeFiles,
  buildSessionProxy,
  buildSshAccess,
  buildWebApps,
} from './build-planes.ts'
import { buildPlacement, buildSessions } from './build-sessions.ts'
import { buildSignIn } from './build-sign-in.ts'
import { actOnChanges, buildTasks } from './build-tasks.ts'
import { buildTeams } from './build-teams.ts'
import type { OpenedNode } from './joined-cluster.ts'
import { NodeServers } from './servers.ts'
import type { TaskDriver } from '../system/task.ts'
import { entranceNotices } from '../nodes/maintenance/entrance-notice.ts'
import { buildRecovery } from './build-recovery.ts'

/** The services of a node. Nothing is started. */
export type NodeServices = ReturnType<typeof buildServices>

/** Creates the services of a node and connects them. */
export function buildServices(opened: OpenedNode) {
  const { live, files, log, node, database, joined, peerClient, hops } = opened
  const { config } = live
  const { membership, nodes } = joined
  const { launcherSocket, launcherKey } = dataPaths(config)
  const stopping = new AbortController()
  setMaxListeners(0, stopping.signal)
  const superseded = new AbortController()
  const reconcileJobs = () => tasks.hint('reconcile-jobs')

  const auditServices = buildAudit(opened, (task) => tasks.hint(task))
  const signInServices = buildSignIn({
    ...opened,
    audit: auditServices.audit,
    createAccount: (user) => launcher.createAccount(user),
  })
  const requireSameAccount = (user: string) => signInServices.accounts.requireSameAccount(user)
  const isRevoked = (user: string, at: Date) => signInServices.accounts.isRevoked(user, at)
  const launcher: LauncherClient = new LauncherClient({
    beforeSubmit: requireSameAccount,
    socket: launcherSocket,
    keyFile: launcherKey,
    outages: new OutageLog({ log, service: 'the Launcher' }),
  })
  const address = (): string => addressOf(config.server.host, servers.port)
  const setupOf = (work: Parameters<typeof runOf>[0]): Promise<string | undefined> =>
    credentialServices.credentials.setupOf(runOf(work))
  const sessionServices = buildSessions(opened, {
    store: new PostgresSessionStore({
      database,
      capacity: () => ({
        site: live.config.sessions.site_limit ?? null,
        node: live.config.sessions.node_limit ?? null,
      }),
    }),
    launcher,
    requireSameAccount,
    isRevoked,
    address,
    setupOf,
  })
  const { ides, userLimits, watch } = sessionServices
  live.onChange(() => watch.restart())
  const jobServices = buildJobs(opened, { ...sessionServices, launcher, setupOf })
  const credentialServices: CredentialServices = buildCredentials(opened, {
    ...signInServices,
    ...sessionServices,
    unfinished: jobServices.unfinished,
    audit: auditServices.audit,
    address,
  })
  const history = buildHistory(database)
  const notices = new Notices({
    store: new PostgresNotices({ database }),
    automatic: () => entranceNotices(entranceOf(config, nodes)),
    log,
  })
  const apiTokens = new ApiTokens({ store: new PostgresApiTokens({ database }), isRevoked })
  const signInLinks = new SignInLinks({ database })
  const placementServices = buildPlacement(opened, {
    unfinished: jobServices.unfinished,
    sessionCache: sessionServices.sessionCache,
    externalClusters: sessionServices.externalClusters,
    readers: [sessionServices.reader, jobServices.reader],
    launcher,
  })
  const { placement, jobPlacement } = placementServices
  const sessions = new Sessions({
    ...sessionServices,
    ideOf: (name) => ides.get(name),
    placement,
    keepAtMost: () => live.config.sessions.keep_at_most_seconds * 1000,
    reconcile: (id) => tasks.hint('reconcile-sessions', id),
  })
  const workbenchJobs = new Jobs({
    ...jobServices,
    defaultCluster: sessionServices.externalClusters.standard,
    grants: sessionServices.grants,
    placement: jobPlacement,
    webhookHosts: () => live.config.jobs.webhook_hosts,
    scripts: new SubmittedScripts({
      texts: jobServices.texts,
      userFiles: sessionServices.fileServers,
      userLimits,
      profiles: sessionServices.profiles,
      clusters: config.launcher.clusters,
    }),
    reconcile: reconcileJobs,
  })
  const scheduleServices = buildSchedules(opened, {
    homes: sessionServices.homes,
    ides: sessionServices.ides,
    versions: sessionServices.versions,
    workbenchJobs,
    jobServices,
    jobPlacement,
    maintenance: placementServices.maintenance,
    userLimits,
    accounts: signInServices.accounts,
  })
  const shared = {
    auditServices,
    launcher,
    sessionServices,
    jobServices,
    scheduleServices,
    placementServices,
    recoveryServices: buildRecovery(opened, {
      sessionServices,
      jobServices,
      launcher,
      placement,
      audit: auditServices.audit,
    }),
    signInServices,
    credentialServices,
    teamServices: buildTeams(opened, {
      launcher,
      audit: auditServices.audit,
      reconcile: (team): void => tasks.hint('reconcile-teams', team),
    }),
    history,
    notices,
    links: new PeerLinks({ membership, lease: joined.lease, log }),
  }
  const tasks: TaskDriver = buildTasks(opened, {
    ...shared,
    apiTokens,
    sessions,
    superseded: (error) => superseded.abort(error),
  })

  const servers = new NodeServers({ live, log, files, clients: signInServices })
  const { server } = servers
  const peers = new KnownPeers({
    membership,
    nodes,
    sessions: sessionServices.reader,
    links: shared.links,
  })
  const peerTargets = new PeerTargets({ hops, trust: files.peerTrust })
  const peerReports = new PeerReports({
    membership,
    client: peerClient,
    reports: sessionServices.reports,
  })
  const { access, fence, webApps } = buildWebApps(opened, { ...shared, sessions })
  const sessionProxy = buildSessionProxy(opened, {
    ...shared,
    server,
    peers,
    peerTargets,
    access,
    fence,
    webApps,
    sshAccess: buildSshAccess(opened, { ...shared, sessions, apiTokens }),
  })
  const { clientOf } = signInServices
  const apiForwarder = new ApiForwarder({
    log,
    node,
    hops,
    peers,
    peerTargets,
    clientOf,
  })
  const answerTimes = new AnswerTimes()
  const metrics = buildMetrics(opened, {
    ...shared,
    tasks,
    traffic: () => ({ answers: answerTimes.all(), webSockets: sessionProxy.webSockets }),
    certificates: () => ({ server: servers.certificate?.pair.cert, peer: files.peerTls?.cert }),
  })
  const control = buildControlPlane(
    opened,
    {
      ...shared,
      server,
      peers,
      peerTargets,
      apiTokens,
      signInLinks,
      metrics,
      sessions,
      workbenchJobs,
      stopping: stopping.signal,
    },
    apiForwarder,
  )

  actOnChanges(opened, { ...shared, sessions, sessionProxy, tasks })
  servers.measureAnswers(answerTimes)
  const answer = control.callback()
  const ideFiles = buildIdeFiles(opened, { ...shared, sessionProxy })
  servers.connect(
    ideFiles.before((request, response) => void answer(request, response)),
    ideFiles,
    browserRedirects(config, joined),
    webApps,
  )
  return {
    ...shared,
    apiTokens,
    signInLinks,
    tasks,
    servers,
    peerTargets,
    peerReports,
    sessionProxy,
    apiForwarder,
    metrics,
    /** Abort it when the node stops. */
    stopping,
    /** Aborted with the reason when another process has taken over this node. */
    superseded: superseded.signal,
  }
}
