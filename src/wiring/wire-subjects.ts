import { formatAddress } from '../supervisor/address.ts'
import type { OpenedNode } from './joined-cluster.ts'
import { NodeServers } from './servers.ts'
import type { NodeControls, Subject } from './subject.ts'
import { wireAudit } from './subjects/access/audit.ts'
import { wireClient } from './subjects/access/client.ts'
import { wireCredentials } from './subjects/access/credentials.ts'
import { wireDashboard } from './subjects/reports/dashboard.ts'
import { wireDisks } from './subjects/files/disks.ts'
import { wireEvents } from './subjects/cluster/events.ts'
import { wireExternal } from './subjects/work/external.ts'
import { wireGateway } from './subjects/work/gateway.ts'
import { wireGpus } from './subjects/work/gpus.ts'
import { wireHints } from './subjects/cluster/hints.ts'
import { wireHistory } from './subjects/reports/history.ts'
import { wireHomes } from './subjects/files/homes.ts'
import { wireIdes } from './subjects/work/ides.ts'
import { wireIdleSessions } from './subjects/work/idle-sessions.ts'
import { wireImages } from './subjects/work/images.ts'
import { wireJobs } from './subjects/work/jobs.ts'
import { wireKerberos } from './subjects/access/kerberos.ts'
import { wireLauncher } from './subjects/cluster/launcher.ts'
import { wireLimits } from './subjects/work/limits.ts'
import { wireMail } from './subjects/reports/mail.ts'
import { wireMaintenance } from './subjects/cluster/maintenance.ts'
import { wireMetrics } from './subjects/reports/metrics.ts'
import { wireNodes } from './subjects/cluster/nodes.ts'
import { wireNotices } from './subjects/reports/notices.ts'
import { wirePeerRoutes } from './subjects/cluster/peer-routes.ts'
import { wirePeers } from './subjects/cluster/peers.ts'
import { wirePlacement } from './subjects/work/placement.ts'
import { wireProjects } from './subjects/files/projects.ts'
import { wirePublications } from './subjects/files/publications.ts'
import { wireRecovery } from './subjects/cluster/recovery.ts'
import { wireSchedules } from './subjects/work/schedules.ts'
import { wireSessionRuns } from './subjects/work/session-runs.ts'
import { wireSessions } from './subjects/work/sessions.ts'
import { wireSignIn } from './subjects/access/sign-in.ts'
import { wireTeams } from './subjects/files/teams.ts'
import { wireTokens } from './subjects/access/tokens.ts'
import { wireUsers } from './subjects/access/users.ts'
import { wireWebhooks } from './subjects/reports/webhooks.ts'
import { wireWork } from './subjects/work/work.ts'

export type Subjects = ReturnType<typeof wireSubjects>

/**
 * Gives each subject its dependencies, which come from the subjects above it. The few that point to a later subject are
 * functions, which run only after the start. A new subject needs a file in subjects/ and an entry in `all`.
 */
export function wireSubjects(opened: OpenedNode, controls: NodeControls) {
  const { live, files, log } = opened
  const { hint, taskRecords, stopping, exit } = controls

  const auditSubject = wireAudit(opened, hint)
  const { audit } = auditSubject
  const work = wireWork(opened)
  const peerSubject = wirePeers(opened, { work })
  const { clients, peers, links, apiForwarder } = peerSubject
  const { clientOf, isFromPeer } = clients
  const servers = new NodeServers({ live, log, files, clients })
  const { host } = live.config.server
  const address = () => formatAddress(host, servers.port)
  const launcherSubject = wireLauncher(opened, {
    async beforeSubmit(user): Promise<void> {
      await signIn.assigned?.prepare(user)
      await accounts.requireSameAccount(user)
    },
    scrub: (session, text): string => sessionSubject.scrub(session, text),
    hint,
    stopping,
  })
  const { launcher, externalClusters, outlook } = launcherSubject

  const kerberos = wireKerberos(opened)
  const { tickets } = kerberos
  const signIn = wireSignIn(opened, {
    clients,
    launcher,
    apiForwarder,
    tickets,
    audit,
    runInHome: (user, script): Promise<string> => homes.runner({ name: 'home' })(user, script),
    onUnbound: (user): void => void homes.fileServers.leave(user),
  })
  const { accounts, users } = signIn
  const tokens = wireTokens(opened, { accounts })
  const { apiTokens } = tokens
  const credentials = wireCredentials(opened, {
    work,
    signIn,
    clients,
    tickets,
    externalClusters,
    audit,
    address,
  })
  const { variablesOf } = credentials
  const limits = wireLimits(opened)
  const { userLimits } = limits
  const homes = wireHomes(opened, { work, launcher, externalClusters, accounts, audit, clientOf })
  const ideSubject = wireIdes(opened, { homes, externalClusters, userLimits })
  const { ides, apps, versions } = ideSubject

  const imageSubject = wireImages(opened, { work, launcher, hint })
  const { images } = imageSubject

  const placement = wirePlacement(opened, { work, launcher, images, externalClusters, userLimits })
  const { gpuPool, maintenance } = placement
  const recovery = wireRecovery(opened, { work, placement, launcher, audit, exit })
  const sessionSubject = wireSessions(opened, {
    work,
    placement,
    limits,
    homes,
    ides,
    versions,
    apps,
    launcher,
    images,
    externalClusters,
    outlook,
    accounts,
    peers,
    starts: recovery.starts,
    variablesOf,
    address,
    packOf: (version): AsyncIterable<Buffer> => publications.files.pack(version),
    closeConnections: (id): void => gateway.sessionProxy.closeSession(id),
    clientOf,
    hint,
  })
  const { sessions, extras, usage, removeState } = sessionSubject
  const external = wireExternal(opened, { work, sessionSubject, launcher, externalClusters, hint })
  const jobSubject = wireJobs(opened, {
    work,
    placement,
    limits,
    homes,
    ides,
    versions,
    launcher,
    images,
    externalClusters,
    outlook,
    usage,
    peers,
    variablesOf,
    accounts,
    address,
    reconcilers: [sessionSubject.reconciler, ...external.reconcilers],
    hint,
    stopping,
  })
  const { workbenchJobs, jobExtras } = jobSubject
  const scheduleSubject = wireSchedules(opened, {
    work,
    placement,
    limits,
    homes,
    ides,
    versions,
    workbenchJobs,
    jobExtras,
    requireGroups: jobSubject.requireGroups,
    launcher,
    images,
    externalClusters,
    accounts,
    audit,
    clientOf,
  })
  const webhooks = wireWebhooks(opened, { workbenchJobs, users })
  const mail = wireMail(opened, { work, homes, maintenance, users, audit, hint })
  const teamSubject = wireTeams(opened, { launcher, audit, hint })
  const noticeSubject = wireNotices(opened)
  const { notices } = noticeSubject
  const nodeSubject = wireNodes(opened, {
    work,
    placement,
    externalClusters,
    extras,
    deadServers: recovery.deadServers,
    findAddressUser: recovery.findAddressUser,
    audit,
    hint,
    exit,
  })
  const { nodes } = nodeSubject
  const dashboard = wireDashboard(opened, { work, usage, externalClusters, nodes })
  const history = wireHistory(opened, { work, removeState, samples: dashboard.samples })

  const publications = wirePublications(opened, {
    work,
    signIn,
    sessionSubject,
    homes,
    jobs: { workbenchJobs, ...jobSubject.stored },
    schedules: scheduleSubject.schedules,
    secrets: credentials.secrets,
    userLimits,
    outbox: mail.outbox,
    audit,
    clientOf,
    hint,
  })

  const gateway = wireGateway(opened, {
    publications,
    work,
    sessionSubject,
    signIn,
    peerSubject,
    ides,
    userLimits,
    apiTokens,
    audit,
    server: servers.server,
  })
  const { peerRouter, peerReports } = wirePeerRoutes(opened, {
    sessionSubject,
    homes,
    isFromPeer,
    stopping,
  })
  const metrics = wireMetrics(opened, {
    work,
    placement,
    externalClusters,
    ticks: scheduleSubject.ticks,
    webhookAttempts: webhooks.attempts,
    mailDelaySeconds: mail.delaySeconds,
    wrongSecrets: signIn.wrongSecrets,
    launcher,
    links,
    taskRecords,
    servers,
    sessionProxy: gateway.sessionProxy,
  })

  // The API document lists the routes in this order.
  const all: readonly Subject[] = [
    signIn,
    ideSubject,
    limits,
    sessionSubject,
    external,
    jobSubject,
    homes,
    teamSubject,
    scheduleSubject,
    publications,
    webhooks,
    mail,
    wireIdleSessions(opened, { work, sessionSubject, placement }),
    wireSessionRuns(opened, {
      work,
      sessionSubject,
      limits,
      gpuPool,
      launcher,
      images,
      externalClusters,
      accounts,
      clientOf,
      stopping,
    }),
    wireEvents(opened, { work, sessionSubject, jobExtras, ides, notices }),
    tokens,
    credentials,
    kerberos,
    work,
    wireClient(opened, { apiTokens }),
    launcherSubject,
    imageSubject,
    nodeSubject,
    peerSubject,
    recovery,
    wireMaintenance(opened, { work, sessions, maintenance, accounts }),
    wireHints(opened, { work, signIn, apiTokens }),
    wireGpus(opened, { work, launcher, nodes }),
    dashboard,
    wireDisks(opened, { homes, signIn, launcher, userLimits, outbox: mail.outbox }),
    history,
    noticeSubject,
    auditSubject,
    wireUsers(opened, {
      signIn,
      userLimits,
      apiTokens,
      sessions,
      workbenchJobs,
      runningJobs: work.runningJobs,
      launcher,
      schedules: scheduleSubject.schedules,
      pastUse: history.pastUse,
      teams: teamSubject.teams,
      audit,
      clientOf,
    }),
    wireProjects(opened, { homes }),
    metrics,
  ]
  return {
    all,
    audit,
    auditSpool: auditSubject.spool,
    work,
    peerSubject,
    servers,
    launcher,
    externalClusters,
    signIn,
    apiTokens,
    homes,
    placement,
    sessionSubject,
    jobSubject,
    notices,
    publications: publications.known,
    gateway,
    peerRouter,
    peerReports,
    metrics,
  }
}
