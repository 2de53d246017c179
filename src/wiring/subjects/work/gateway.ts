import type { Server } from 'node:http'
import { FailureLimit, RateLimit } from '../../../api/rate-limit.ts'
import type { Audit } from '../../../audit/audit-event.ts'
import type { ApiTokens } from '../../../auth/api-tokens.ts'
import { AppCodes, AppCookie } from '../../../auth/app-passes.ts'
import { AuditedAccess } from '../../../auth/audited-access.ts'
import { EpochFence } from '../../../auth/epoch-fence.ts'
import { SessionAccess } from '../../../auth/session-access.ts'
import { ViewPasses } from '../../../auth/view-passes.ts'
import { SshAccess } from '../../../auth/ssh-access.ts'
import { dataPaths } from '../../../config.ts'
import { PostgresUsedCodes } from '../../../database/stores/auth/used-app-codes.ts'
import { AtelierError } from '../../../errors.ts'
import { IdeFiles } from '../../../gateway/ide-files/ide-files.ts'
import { SessionProxy } from '../../../gateway/proxy/session-proxy.ts'
import { DocumentPasses } from '../../../gateway/publications/document-passes.ts'
import { Documents } from '../../../gateway/publications/documents.ts'
import { PublishedApps } from '../../../gateway/publications/published-apps.ts'
import { resolveRouting } from '../../../gateway/request-guard.ts'
import { WebApps } from '../../../gateway/web-apps.ts'
import type { Ides } from '../../../ides/ides.ts'
import { SharedFiles } from '../../../ides/static-files/shared-files.ts'
import type { Limits } from '../../../placement/limits.ts'
import { VisitorAccess } from '../../../publications/apps/visitor-access.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { PeersSubject } from '../cluster/peers.ts'
import type { PublicationsSubject } from '../files/publications.ts'
import type { SessionsSubject } from './sessions.ts'
import type { SignInSubject } from '../access/sign-in.ts'
import type { WorkSubject } from './work.ts'

interface GatewayDeps {
  readonly work: WorkSubject
  readonly sessionSubject: SessionsSubject
  readonly signIn: SignInSubject
  readonly peerSubject: PeersSubject
  readonly publications: PublicationsSubject
  readonly ides: Ides
  readonly userLimits: Limits
  readonly apiTokens: ApiTokens
  readonly audit: Audit
  /** The server for browsers. */
  readonly server: Server
}

/** Serving sessions, their web apps, publications and the static files of IDEs. These requests bypass the routes. */
export function wireGateway(opened: OpenedNode, deps: GatewayDeps) {
  const { access, fence, webApps, appSignIn } = webAppAccess(opened, deps)
  const visitors = new VisitorAccess({
    access: deps.publications.access,
    known: deps.publications.known,
    signIns: deps.signIn.signIns,
    cookie: appSignIn.cookie,
    sessions: { get: (id) => deps.sessionSubject.sessions.lookUp(id) },
    isSecure: deps.peerSubject.clients.isSecure,
    domain: appSignIn.domain,
  })
  const sessionProxy = createSessionProxy(opened, deps, { access, webApps, visitors })
  fence.on('superseded', (id) => sessionProxy.closeSession(id))
  deps.peerSubject.links.on('cut', (other) => sessionProxy.closeNode(other))
  const { known, waker, appSessions, visits, files } = deps.publications
  const onError = (err: unknown) => opened.log.error({ err }, 'a request to a publication failed')
  return {
    sessionProxy,
    apps: new PublishedApps({
      ...appSignIn,
      known,
      visitors,
      waker,
      appSessions,
      visits,
      proxy: sessionProxy,
      others: webApps,
      onError,
    }),
    documents: new Documents({
      ...appSignIn,
      access: deps.publications.access,
      files,
      visits,
      signIns: deps.signIn.signIns,
      passes: new DocumentPasses(opened),
      webDirectory: opened.webDirectory,
      onError,
    }),
    ideFiles: createIdeFiles(opened, deps, sessionProxy),
  }
}

/** Creates what gives web apps their own addresses, and the access check that it shares with the session proxy. */
function webAppAccess(
  { live, joined, clusterKey, database }: OpenedNode,
  { work, sessionSubject, signIn, peerSubject, audit }: GatewayDeps,
) {
  const { sessions, sharing } = sessionSubject
  const { signIns } = signIn
  const { isSecure, clientOf, isFromPeer } = peerSubject.clients
  const appCookie = new AppCookie({ clusterKey })
  const fence = new EpochFence(async (id) => {
    // Without waiting, so that the balancer tries another node.
    if (database.isOut) throw new AtelierError('DATABASE_UNAVAILABLE')
    await work.sessionReader.readOne(id)
    return work.sessionCache.get(id)
  })
  const access = new SessionAccess({
    signIns,
    isSecure,
    appCookie,
    views: {
      passes: new ViewPasses({ clusterKey }),
      addressOf: (request) => clientOf(request).address,
    },
    fence,
    hintsNode: live.config.cluster.enabled && live.config.routing.mode === 'load-balancer',
    audited: new AuditedAccess({ audit, clientOf, isFromPeer }),
    audience: sharing,
    sessions: { get: (id) => sessions.lookUp(id) },
  })
  const appSignIn = {
    domain: () => live.config.routing.app_domain,
    publicUrl: () => resolveRouting(live.config, joined).publicUrl,
    clientOf,
    cookie: appCookie,
    codes: new AppCodes({ clusterKey, used: new PostgresUsedCodes({ database }) }),
  }
  return { access, fence, appSignIn, webApps: new WebApps({ ...appSignIn, signIns, access }) }
}

function createSshAccess({ live, clusterKey }: OpenedNode, deps: GatewayDeps): SshAccess {
  const { apiTokens, userLimits, audit } = deps
  const { sessions } = deps.sessionSubject
  const { accounts, signIns, wrongSecrets } = deps.signIn
  const { clientOf, isFromPeer } = deps.peerSubject.clients
  const failures = new FailureLimit({
    limit: new RateLimit({ perMinute: () => live.config.api.sign_ins_per_minute }),
    clientOf,
    onFailure: () => wrongSecrets.add('token'),
  })
  const access = new SshAccess({
    accounts,
    signIns,
    clientOf,
    isFromPeer,
    apiTokens,
    guard: (req, attempt) => failures.guard({ req, set: () => undefined }, attempt),
    sessions: { get: (id) => sessions.lookUp(id) },
    userLimits,
    clusterKey,
    audit,
  })
  live.onChange(() => void access.applyLimits())
  return access
}

function createSessionProxy(
  opened: OpenedNode,
  deps: GatewayDeps,
  {
    access,
    webApps,
    visitors,
  }: { access: SessionAccess; webApps: WebApps; visitors: VisitorAccess },
): SessionProxy {
  const { live, log, node, hops } = opened
  const { server, ides } = deps
  const { peers, peerTargets, clients } = deps.peerSubject
  const { activity, ports, connectApp, secretOf, agentKeyOf } = deps.sessionSubject
  return new SessionProxy({
    server,
    activity,
    clientOf: clients.clientOf,
    hops,
    peers,
    peerTargets,
    log,
    withheld: live.config.auth.proxied_header,
    access,
    visitors,
    sshAccess: createSshAccess(opened, deps),
    homeOf: (request) => webApps.homeOf(request),
    facts: { node, ides, secretOf, agentKeyOf },
    apps: {
      find: (session, port) => ports.find(session, port),
      connect: connectApp,
    },
  })
}

/** Creates what serves the static files of IDEs, in front of both planes. */
function createIdeFiles(
  { live, log }: OpenedNode,
  { work, signIn }: GatewayDeps,
  proxy: SessionProxy,
): IdeFiles {
  return new IdeFiles({
    shared: new SharedFiles({ directory: dataPaths(live.config).ides, log }),
    signIns: signIn.signIns,
    sessions: work.sessionCache,
    proxy,
  })
}
