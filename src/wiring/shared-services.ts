import { ApiTokens } from '../auth/api-tokens.ts'
import { Terms } from '../auth/terms.ts'
import { dataPaths } from '../config.ts'
import { PostgresAcceptedTerms } from '../database/stores/auth/accepted-terms.ts'
import { PostgresApiTokens } from '../database/stores/auth/api-tokens.ts'
import { SignInLinks } from '../database/stores/auth/sign-in-links.ts'
import { PostgresSessionStore } from '../database/stores/sessions/session-store.ts'
import { ApiForwarder } from '../gateway/proxy/api-forwarder.ts'
import { PeerTargets } from '../gateway/proxy/targets.ts'
import { Jobs } from '../jobs/jobs.ts'
import { SubmittedScripts } from '../jobs/submitted-scripts.ts'
import type { WorkbenchJob } from '../jobs/workbench-job.ts'
import { LauncherClient } from '../launcher/service/client.ts'
import { OutageLog } from '../log/repeated-errors.ts'
import { KnownPeers } from '../nodes/peers/known-peers.ts'
import { PeerLinks } from '../nodes/peers/peer-links.ts'
import type { Session } from '../sessions/session.ts'
import { Sessions } from '../sessions/sessions.ts'
import type { TaskDriver } from '../system/task.ts'
import { wireAudit } from './subjects/audit.ts'
import { wireCredentials } from './subjects/credentials.ts'
import { buildExtras } from './build-extras.ts'
import { buildJobs } from './build-jobs.ts'
import { buildPlacement } from './build-placement.ts'
import { buildSessions } from './build-sessions.ts'
import { buildSignIn } from './build-sign-in.ts'
import type { OpenedNode } from './joined-cluster.ts'
import type { Variables } from '../jobs/job-variables.ts'
import { secretStore } from '../database/stores/credentials/secret-store.ts'
import { PostgresMailStore } from '../database/stores/deliveries/mail-store.ts'
import { checkNotify } from '../jobs/mail/check-notify.ts'

/** The services that several subjects use. Nothing is started. */
export type SharedServices = ReturnType<typeof buildSharedServices>

/** The shared services with these names. */
export type Shared<Name extends keyof SharedServices> = Pick<SharedServices, Name>

interface NodeControls {
  readonly hint: TaskDriver['hint']
  /** Returns the address of this node on its own server, once it listens. */
  readonly address: () => string
  /** Aborted when the node stops. */
  readonly stopping: AbortSignal
  /** Called when another process has taken over this node. */
  readonly superseded: (error: Error) => void
}

/** Creates the services that several subjects use. A service of one subject belongs in that subject's file. */
export function buildSharedServices(
  opened: OpenedNode,
  { hint, address, stopping, superseded }: NodeControls,
) {
  const { live, files, log, node, database, clusterKey, joined, hops } = opened
  const { config } = live
  const { membership, nodes } = joined
  const { launcherSocket, launcherKey } = dataPaths(config)

  const auditSubject = wireAudit(opened, hint)
  const { audit } = auditSubject
  const launcher: LauncherClient = new LauncherClient({
    async beforeSubmit(user) {
      await assigned?.prepare(user)
      await requireSameAccount(user)
    },
    socket: launcherSocket,
    keyFile: launcherKey,
    outages: new OutageLog({ log, service: 'the Launcher' }),
  })
  const signInServices = buildSignIn({
    live,
    clusterKey,
    hops,
    database,
    log,
    audit,
    launcher,
    onUnbound: (user): void => void homes.fileServers.leave(user),
  })
  const { accounts, assigned, users, clientOf, isSecure } = signInServices
  const requireSameAccount = (user: string) => accounts.requireSameAccount(user)
  const isRevoked = (user: string, at: Date) => accounts.isRevoked(user, at)

  const variablesOf = (work: Session | WorkbenchJob): Promise<Variables> =>
    credentials.variablesOf(work)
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
    variablesOf,
  })
  const { sessionCache, externalClusters, ides, versions, usage, watch } = sessionServices
  const { userLimits, profiles, grants, homes } = sessionServices
  live.onChange(() => watch.restart())
  const jobServices = buildJobs(opened, {
    launcher,
    ides,
    versions,
    usage,
    externalClusters,
    variablesOf,
  })
  const { unfinished } = jobServices
  const credentials = wireCredentials(opened, {
    accounts,
    users,
    clientOf,
    isSecure,
    sessionCache,
    externalClusters,
    unfinished,
    variables: jobServices.variables,
    audit,
    address,
  })

  const placementServices = buildPlacement(opened, {
    unfinished,
    sessionCache,
    externalClusters,
    userLimits,
    readers: [sessionServices.reader, jobServices.reader],
    launcher,
  })
  const { placement, jobPlacement, gpuPool, maintenance } = placementServices
  const sessions = new Sessions({
    store: sessionServices.store,
    apps: sessionServices.apps,
    removeState: sessionServices.removeState,
    defaultCluster: sessionServices.defaultCluster,
    sessionCache,
    versions,
    grants,
    userLimits,
    externalClusters,
    ideOf: (name) => ides.get(name),
    gpus: gpuPool,
    placement,
    keepAtMost: () => live.config.sessions.keep_at_most_seconds * 1000,
    reconcile: (id) => hint('reconcile-sessions', id),
  })
  const workbenchJobs = new Jobs({
    store: jobServices.store,
    commands: jobServices.commands,
    clusters: jobServices.clusters,
    gate: jobServices.gate,
    unfinished,
    defaultCluster: externalClusters.standard,
    grants,
    placement: jobPlacement,
    webhookHosts: () => live.config.jobs.webhook_hosts,
    checkNotify: (user, request) =>
      checkNotify(
        {
          live,
          store: new PostgresMailStore({ database }),
          olderNodes: () => secretStore(database).olderNodes(),
        },
        user,
        request,
      ),
    scripts: new SubmittedScripts({
      texts: jobServices.texts,
      userFiles: sessionServices.fileServers,
      userLimits,
      profiles,
      clusters: config.launcher.clusters,
    }),
    reconcile: () => hint('reconcile-jobs'),
  })

  const links = new PeerLinks({ membership, lease: joined.lease, log })
  const peers = new KnownPeers({ membership, nodes, sessions: sessionServices.reader, links })
  const peerTargets = new PeerTargets({ hops, trust: files.peerTrust })
  const { extras, jobExtras } = buildExtras(opened, {
    sessions,
    sessionServices,
    maintenance,
    peers,
    launcher,
  })
  return {
    hint,
    stopping,
    superseded,
    launcher,
    audit,
    auditSubject,
    credentials,

    signInServices,
    accounts,
    clientOf,
    apiTokens: new ApiTokens({ store: new PostgresApiTokens({ database }), isRevoked }),
    signInLinks: new SignInLinks({ database }),
    terms: new Terms({ live, store: new PostgresAcceptedTerms({ database }) }),

    sessionServices,
    sessions,
    sessionCache,
    extras,
    homes,

    jobServices,
    workbenchJobs,
    runningJobs: unfinished,
    jobExtras,

    placementServices,
    gpuPool,
    links,
    peers,
    /** The connections to the other nodes, for all forwarded requests. */
    peerTargets,
    apiForwarder: new ApiForwarder({ log, node, hops, peers, peerTargets, clientOf }),
  }
}
