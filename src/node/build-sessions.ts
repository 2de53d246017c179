import type { Member } from '../../cluster/index.ts'
import { FileServers } from '../api/files/file-servers.ts'
import { Projects } from '../api/projects/projects.ts'
import type { SignInWays } from '../api/sign-in/sign-in-ways.ts'
import { accountCache } from '../auth/account-access.ts'
import { AppCookie } from '../auth/app-passes.ts'
import { identifyClients } from '../auth/clients.ts'
import { type ClusterKey } from '../auth/cluster-key.ts'
import {
  agentKey,
  configuredLifetimes,
  SignInCookie,
  SessionTokens,
  sessionSecrets,
} from '../auth/credentials.ts'
import { SignIns } from '../auth/sign-ins.ts'
import { SignOuts, type SignOutStore } from '../auth/sign-outs.ts'
import type { LiveConfig } from '../config/live-config.ts'
import { AtelierError } from '../errors.ts'
import { heldJob } from '../jobs/held-job.ts'
import type { RunningJobs } from '../jobs/running-jobs.ts'
import { ExternalClusters } from '../launcher/external-clusters.ts'
import type { Launcher, LauncherClusters } from '../launcher/service/launcher.ts'
import { ownCommand } from '../system/own-command.ts'
import { Tally } from '../system/tally.ts'
import type { Needs } from '../nodes/node-checks.ts'
import { FallbackNode, isPeerReady } from '../nodes/peers/peer-client.ts'
import type { SealedHops } from '../nodes/peers/sealed-hops.ts'
import { SessionAgents } from '../sessions/external/session-agents.ts'
import { AppSharing } from '../sessions/app-sharing.ts'
import { Activity } from '../sessions/activity.ts'
import { Grants, Profiles } from '../sessions/grants.ts'
import { configuredIdes } from '../sessions/ides/ides.ts'
import { versionPlaces, Versions } from '../sessions/ides/environments/versions.ts'
import { BusySigns } from '../sessions/idle-sessions.ts'
import { IdleWatch } from '../sessions/idle-watch.ts'
import { Limits } from '../sessions/limits.ts'
import { configuredPlacement } from '../sessions/placement-program.ts'
import { Placement } from '../sessions/placement.ts'
import { stateRemover } from '../sessions/remove-state.ts'
import { runAsBy } from '../sessions/run-as.ts'
import { SessionCache, SessionCacheSync } from '../sessions/session-cache.ts'
import { SessionJobs } from '../sessions/session-jobs.ts'
import { SessionPorts } from '../sessions/session-ports.ts'
import { SessionReports } from '../sessions/session-reports.ts'
import type { SessionStore } from '../sessions/session-store.ts'
import { isFinal } from '../sessions/session.ts'
import { Usage } from '../sessions/usage.ts'
import { findAccount, groupsOf } from '../system/accounts.ts'
import type { OpenedNode } from './joined-cluster.ts'

/** Maximum duration of a search for projects in a home directory, in ms. */
const PROJECTS_MS = 15_000

/** Timeout for checks of a home directory, in ms. */
const HOME_MS = 20_000

/** The services that manage sessions, their IDEs and their jobs. Nothing is started. */
export type SessionServices = ReturnType<typeof buildSessions>

/** Creates the services that manage sessions. */
export function buildSessions(
  { live, node, clusterKey, program, log }: OpenedNode,
  parts: {
    readonly store: SessionStore
    readonly launcher: Launcher & LauncherClusters
    /** Returns the address of this node for the command `atelier` in sessions. */
    readonly address: () => string
  },
) {
  const { store, launcher, address } = parts
  const { config } = live
  const ides = configuredIdes(config, log)
  const secretOf = sessionSecrets(clusterKey)
  const agentKeyOf = agentKey(clusterKey)
  const agents = new SessionAgents({ keyOf: agentKeyOf })
  const sessionCache = new SessionCache()
  sessionCache.setMaxListeners(0)
  const sessionTokens = new SessionTokens({ clusterKey, sessionOf: (id) => sessionCache.get(id) })
  const activity = new Activity()
  const usage = new Usage({ launcher })
  const versions = new Versions({
    places: versionPlaces(config),
    runAs: runAsBy({ launcher, homeOf }),
    read: (output) => ides.readVersions(output),
    log,
  })
  const limits = new Limits({ configured: () => live.config, groupsOf })
  const profiles = new Profiles({ configured: () => live.config.profiles, limits })
  const grants = new Grants({ limits, profiles })
  const jobs = new SessionJobs({
    versions,
    grants,
    launcher,
    ideOf: (name) => ides.get(name),
    secretOf,
    agentKeyOf,
    access: {
      program,
      address,
      publicUrl: () => live.config.routing.public_url,
      tokenOf: (session) => sessionTokens.tokenOf(session),
    },
    homeOf,
    cluster: clusterKey.fingerprint,
  })
  const watch = new IdleWatch({
    activity,
    isLive: (id) => {
      const session = sessionCache.get(id)
      return session !== undefined && !isFinal(session.state)
    },
    limits,
  })
  return {
    store,
    ides,
    secretOf,
    agentKeyOf,
    agents,
    sessionTokens,
    sessionCache,
    activity,
    usage,
    versions,
    projects: new Projects({
      runAs: runAsBy({ launcher, homeOf, name: 'projects', limit: PROJECTS_MS, partial: true }),
      homeOf,
      log,
    }),
    fileServers: new FileServers({ launcher, program }),
    runAs: runAsBy({ launcher, homeOf, name: 'doctor', limit: HOME_MS }),
    removeState: stateRemover({
      ideOf: (name) => ides.get(name),
      runAs: runAsBy({ launcher, homeOf, name: 'clean-up' }),
      log,
    }),
    userLimits: limits,
    profiles,
    grants,
    jobs,
    externalClusters: new ExternalClusters({
      configured: config.launcher,
      launcher,
    }),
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

/** Returns the home directory of a user. Throws BAD_REQUEST if this server has no such account. */
export async function homeOf(user: string): Promise<string> {
  const account = await findAccount(user)
  if (account === undefined)
    throw new AtelierError('BAD_REQUEST', `There is no account ${user} on this server.`)
  return account.home
}

/**
 * Services that choose nodes: readiness checks, the fallback node, and placement of sessions and
 * jobs.
 */
export interface PlacementServices {
  readonly ready: Needs
  readonly fallbackNode: FallbackNode
  readonly placement: Placement
  /** For jobs, which count in addition to the sessions. */
  readonly jobPlacement: Placement
}

/** Creates the services that choose nodes. */
export function buildPlacement(
  { node, live, database, joined, peerClient, log }: OpenedNode,
  parts: {
    readonly launcher: Pick<Launcher, 'list'>
    readonly sessionCache: Pick<SessionCache, 'all'>
    readonly unfinished: Pick<RunningJobs, 'all'>
    readonly externalClusters: Pick<ExternalClusters, 'has'>
  },
): PlacementServices {
  const { launcher, sessionCache, unfinished, externalClusters } = parts
  const { membership } = joined
  const ready = {
    database: async () => void (await database.query('select 1')),
    launcher: async () => void (await launcher.list(['none'])),
  }
  // Work on external clusters uses none of a node's resources.
  const sessions = () => sessionCache.all().filter(({ cluster }) => cluster === null)
  const jobs = () => unfinished.all().filter(({ cluster }) => !externalClusters.has(cluster))
  const isReady = (member: Member) => isPeerReady(member, node, peerClient)
  const placing = {
    ...configuredPlacement(live.config),
    members: () => membership.members(),
    answers: isReady,
    log,
  }
  return {
    ready,
    fallbackNode: new FallbackNode({ needs: ready, membership, isReady, log }),
    placement: new Placement({ ...placing, sessions }),
    jobPlacement: new Placement({
      ...placing,
      sessions: () => [...sessions(), ...jobs().map(heldJob)],
    }),
  }
}

/** The services that identify users and clients. Nothing is started. */
export type SignInServices = ReturnType<typeof buildSignIn>

/** Creates the services that identify users and clients. */
export function buildSignIn(parts: {
  readonly live: LiveConfig
  readonly clusterKey: ClusterKey
  readonly store: SignOutStore
  readonly hops: SealedHops
}) {
  const { live, clusterKey, store, hops } = parts
  const { config } = live
  const clients = identifyClients(config, hops)
  const lifetimes = configuredLifetimes(live)
  const accounts = accountCache(live)
  const signOuts = new SignOuts({
    store,
    onSignedOut: ({ user }) => signIns.closeSignedOut(user),
  })
  const cookie = new SignInCookie({ clusterKey })
  const { proxiedUser } = clients
  const signIns = new SignIns({
    cookie,
    signOuts,
    accounts,
    lifetimes,
    proxiedUser,
    // Pages of web apps can set cookies for the domain that they share with Atelier.
    onlySecure: (request) => config.routing.app_domain !== undefined && clients.isSecure(request),
  })
  return {
    ...clients,
    cookie,
    appCookie: new AppCookie({ clusterKey }),
    signIns,
    signOuts,
    accounts,
    lifetimes,
    wrongSecrets: new Tally(['sign-in', 'token']),
    ways: (): SignInWays => ({
      method: config.auth.method,
      signInUrl: live.config.auth.sign_in_url ?? null,
      signOutUrl: live.config.auth.sign_out_url ?? null,
      linkCommand: ownCommand('sign-in'),
    }),
  }
}
