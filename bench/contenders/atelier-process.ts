// Runs the data plane of a node in a separate process, built as in node.ts, with existing sessions.
import { randomBytes } from 'node:crypto'
import { AppCookie } from '../../src/auth/app-passes.ts'
import { AuditedAccess } from '../../src/auth/audited-access.ts'
import { ClusterKey } from '../../src/auth/cluster-key.ts'
import { AppSharing } from '../../src/sessions/web-apps/app-sharing.ts'
import { agentKey, sessionSecrets } from '../../src/auth/credentials.ts'
import { benchSignIns } from '../bench-sign-ins.ts'
import { SessionAccess } from '../../src/auth/session-access.ts'
import { identifyClient } from '../../src/auth/clients.ts'
import { createHttpServer } from '../../src/gateway/http-server.ts'
import { listen } from '../../src/gateway/listen.ts'
import { browserAddress, connectPlanes } from '../../src/gateway/request-guard.ts'
import { Ides } from '../../src/ides/ides.ts'
import { createLog } from '../../src/log.ts'
import { SealedHops } from '../../src/nodes/peers/sealed-hops.ts'
import { PeerTargets } from '../../src/gateway/proxy/targets.ts'
import { SessionProxy } from '../../src/gateway/proxy/session-proxy.ts'
import { Activity } from '../../src/sessions/idle/activity.ts'
import { SessionCache } from '../../src/sessions/session-cache.ts'
import { type BenchNode, peersOf } from './bench-node.ts'
import { type Locations, NO_APPS, NO_SSH, sessionsFor } from './bench-sessions.ts'

const USER = 'ada'
const [, , places = '{}', others = '0', place = '{}'] = process.argv
const { node = 'bench', key, holder, ports, holders } = JSON.parse(place) as BenchNode

const log = createLog('info', 'node')
const clusterKey = new ClusterKey(key === undefined ? randomBytes(32) : Buffer.from(key, 'hex'))
const signIns = benchSignIns(clusterKey, USER)
const ides = new Ides({ directory: '/nonexistent', rserver: '/nonexistent', log })
const sessionCache = new SessionCache()
const activity = new Activity()
const server = createHttpServer()
const hops = new SealedHops({ key: clusterKey.derive('peer hops'), node })
const sessionProxy = new SessionProxy({
  server,
  activity,
  clientOf: (request) => identifyClient(request, hops.open(request)),
  log,
  apps: NO_APPS,
  sshAccess: NO_SSH,
  access: new SessionAccess({
    signIns,
    isSecure: () => false,
    hintsNode: ports !== undefined,
    sessions: sessionCache,
    appCookie: new AppCookie({ clusterKey }),
    audience: new AppSharing({ allowed: () => 'nobody' }),
    audited: new AuditedAccess({
      audit: { record: () => undefined },
      clientOf: (request) => identifyClient(request, hops.open(request)),
      isFromPeer: (request) => hops.open(request) !== undefined,
    }),
  }),
  facts: { node, ides, secretOf: sessionSecrets(clusterKey), agentKeyOf: agentKey(clusterKey) },
  hops,
  peerTargets: new PeerTargets({ hops }),
  peers: peersOf(holder, ports),
})
const owner = { user: USER, node: holder?.name ?? node }
const sessions = sessionsFor(owner, JSON.parse(places) as Locations, Number(others))
sessionCache.apply(sessions.map((each) => ({ ...each, node: holders?.[each.id] ?? each.node })))
await sessionProxy.start()
const routing = { mode: 'load-balancer', isPublicNode: false, ownUrl: '' } as const
connectPlanes(
  server,
  ({ url }, response) => {
    response.statusCode = url === '/health' ? 200 : 404
    response.end()
  },
  sessionProxy,
  { redirectOf: (request) => browserAddress(request, routing) },
)
const { port } = await listen(server, '127.0.0.1', ports?.[node] ?? 0)
const [pair] = (await signIns.begin(USER, false)).split(';')
process.send?.({ port, cookie: pair })
process.once('disconnect', () => process.exit())
// Exit normally, because Node.js writes a profile only then.
process.once('SIGTERM', () => process.exit())
