import type { Server } from 'node:http'
import { FailureLimit, RateLimit } from '../api/rate-limit.ts'
import { AppCodes } from '../auth/app-passes.ts'
import { AuditedAccess } from '../auth/audited-access.ts'
import { EpochFence } from '../auth/epoch-fence.ts'
import { SessionAccess } from '../auth/session-access.ts'
import { SshAccess } from '../auth/ssh-access.ts'
import { dataPaths } from '../config.ts'
import { PostgresUsedCodes } from '../database/stores/auth/used-app-codes.ts'
import { AtelierError } from '../errors.ts'
import { IdeFiles } from '../gateway/ide-files/ide-files.ts'
import { SessionProxy } from '../gateway/proxy/session-proxy.ts'
import { routingOf } from '../gateway/request-guard.ts'
import { WebApps } from '../gateway/web-apps.ts'
import { SharedFiles } from '../ides/static-files/shared-files.ts'
import type { OpenedNode } from './joined-cluster.ts'
import type { Shared } from './shared-services.ts'

type Parts = Shared<
  | 'sessions'
  | 'sessionServices'
  | 'signInServices'
  | 'apiTokens'
  | 'audit'
  | 'peers'
  | 'peerTargets'
> & { readonly server: Server }

/** Creates what serves sessions, their web apps and the static files of IDEs. Nothing is started. */
export function buildGateway(opened: OpenedNode, parts: Parts) {
  const { server, peers, peerTargets, sessionServices, signInServices } = parts
  const { access, fence, webApps } = buildWebApps(opened, parts)
  const sessionProxy = buildSessionProxy(opened, {
    server,
    peers,
    peerTargets,
    sessionServices,
    signInServices,
    access,
    fence,
    webApps,
    sshAccess: buildSshAccess(opened, parts),
  })
  const ideFiles = buildIdeFiles(opened, { sessionServices, signInServices, sessionProxy })
  return { sessionProxy, webApps, ideFiles }
}

/** Creates what gives web apps their own addresses, and the access check that it shares with the session proxy. */
function buildWebApps(
  { live, joined, clusterKey, database }: OpenedNode,
  {
    sessions,
    sessionServices,
    signInServices,
    audit,
  }: Shared<'sessions' | 'sessionServices' | 'signInServices' | 'audit'>,
): { readonly access: SessionAccess; readonly fence: EpochFence; readonly webApps: WebApps } {
  const { signIns, isSecure, clientOf, isFromPeer, appCookie } = signInServices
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
    audited: new AuditedAccess({ audit, clientOf, isFromPeer }),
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

function buildSshAccess(
  { live, clusterKey }: OpenedNode,
  parts: Shared<'apiTokens' | 'sessions' | 'sessionServices' | 'signInServices' | 'audit'>,
): SshAccess {
  const { accounts, signIns, clientOf, isFromPeer, wrongSecrets } = parts.signInServices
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
    apiTokens: parts.apiTokens,
    guard: (req, attempt) => failures.guard({ req, set: () => undefined }, attempt),
    sessions: { get: (id) => parts.sessions.lookUp(id) },
    userLimits: parts.sessionServices.userLimits,
    clusterKey,
    audit: parts.audit,
  })
  live.onChange(() => void access.applyLimits())
  return access
}

/** Creates the session proxy of a node without starting it. */
function buildSessionProxy(
  { live, log, node, hops }: OpenedNode,
  parts: Shared<'peers' | 'peerTargets' | 'sessionServices' | 'signInServices'> &
    ReturnType<typeof buildWebApps> & { readonly server: Server; readonly sshAccess: SshAccess },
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
      connect: parts.sessionServices.connectApp,
    },
  })
  parts.fence.on('superseded', (id) => proxy.closeSession(id))
  return proxy
}

/** Creates what serves the static files of IDEs, in front of both planes. */
function buildIdeFiles(
  { live, log, joined }: OpenedNode,
  parts: Shared<'sessionServices' | 'signInServices'> & { sessionProxy: SessionProxy },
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
