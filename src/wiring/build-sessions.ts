import type { Socket } from 'node:net'
import type { IsRevoked } from '../auth/api-token.ts'
import { agentKey, sessionSecrets, SessionTokens } from '../auth/credentials.ts'
import { SealedText } from '../auth/sealed-text.ts'
import { RowCopies } from '../launcher/row-copies.ts'
import { closedCluster, defaultCluster, nodeCluster } from '../config/launcher-clusters.ts'
import { ExternalClusters } from '../launcher/external-clusters.ts'
import type { Launcher, LauncherClusters } from '../launcher/service/launcher.ts'
import { SessionAgents } from '../sessions/external/session-agents.ts'
import { AppSharing } from '../sessions/web-apps/app-sharing.ts'
import { Activity } from '../sessions/idle/activity.ts'
import { Grants, Profiles } from '../sessions/grants.ts'
import { configuredIdes } from '../ides/ides.ts'
import { versionPlaces, Versions } from '../ides/environments/versions.ts'
import { BusySigns } from '../sessions/idle/idle-sessions.ts'
import { IdleWatch } from '../sessions/idle/idle-watch.ts'
import { Limits } from '../sessions/limits.ts'
import { stateRemover } from '../sessions/remove-state.ts'
import { SessionCache, SessionCacheSync } from '../sessions/session-cache.ts'
import { runtimeStore } from '../database/stores/sessions/runtime-store.ts'
import { Runtimes } from '../sessions/runtimes.ts'
import { SessionJobs } from '../sessions/session-jobs.ts'
import { connectToApp, SessionPorts } from '../sessions/web-apps/session-ports.ts'
import { SessionReports } from '../sessions/session-reports.ts'
import type { SessionStore } from '../sessions/session-store.ts'
import { isFinal, type Session } from '../sessions/session.ts'
import { Usage } from '../sessions/usage.ts'
import { groupsOf } from '../system/accounts/accounts.ts'
import { buildHomes, homeOf } from './build-homes.ts'
import type { OpenedNode } from './joined-cluster.ts'
import { SSH_ONLY_APP } from '../ides/ssh/ssh-only.ts'
import type { Variables } from '../jobs/job-variables.ts'

/** Maximum duration of an installation of ipykernel, in ms. */
const INSTALL_MS = 300_000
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
    readonly variablesOf: (session: Session) => Promise<Variables>
  },
) {
  const { live, node, clusterKey, program, log } = opened
  const { store, launcher, address, isRevoked, requireSameAccount } = parts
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
  const standard = defaultCluster(config)
  const own = nodeCluster(config)
  const usage = new Usage({ launcher, clusters: [...new Set([standard, own ?? standard])] })
  const externalClusters = new ExternalClusters({
    configured: { ...config.launcher, default_cluster: standard },
    closed: closedCluster(config),
    launcher,
  })
  const homes = buildHomes(opened, { launcher, requireSameAccount, externalClusters })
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
    runtimes: new Runtimes({ store: runtimeStore(opened.database) }),
    variablesOf: parts.variablesOf,
    cluster: clusterKey.fingerprint,
    nodeCluster: own,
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
  const ports = new SessionPorts({ launcher, agents })
  return {
    store,
    ides,
    apps: () => new Map(Object.entries({ ...SSH_ONLY_APP, ...live.config.apps })),
    defaultCluster: standard,
    secretOf,
    agentKeyOf,
    agents,
    sessionTokens,
    sessionCache,
    activity,
    usage,
    versions,
    homes,
    fileServers: homes.fileServers,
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
    reader: new SessionCacheSync({ store, sessionCache, log }),
    signs: new BusySigns({ usage, jobs }),
    reports: new SessionReports({ node, usage, activity, watch, sessionCache }),
  }
}
