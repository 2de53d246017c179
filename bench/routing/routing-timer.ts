import { randomBytes } from 'node:crypto'
import { IncomingMessage } from 'node:http'
import { Socket } from 'node:net'
import { AppCookie } from '../../src/auth/app-passes.ts'
import { AuditedAccess } from '../../src/auth/audited-access.ts'
import { identifyClient } from '../../src/auth/clients.ts'
import { ClusterKey } from '../../src/auth/cluster-key.ts'
import { AppSharing } from '../../src/sessions/web-apps/app-sharing.ts'
import { agentKey, sessionSecrets } from '../../src/auth/credentials.ts'
import { benchSignIns } from '../bench-sign-ins.ts'
import { SessionAccess } from '../../src/auth/session-access.ts'
import { Ides } from '../../src/ides/ides.ts'
import { createLog } from '../../src/log.ts'
import { peersOf } from '../contenders/bench-node.ts'
import { SealedHops } from '../../src/nodes/peers/sealed-hops.ts'
import type { SessionFacts } from '../../src/gateway/proxy/target.ts'
import { parseRoute, type RouteDeps, resolveTarget } from '../../src/gateway/proxy/route.ts'
import { PeerTargets, SessionTargets } from '../../src/gateway/proxy/targets.ts'
import { SessionCache } from '../../src/sessions/session-cache.ts'
import { NO_APPS, NO_SSH, sessionsFor } from '../contenders/bench-sessions.ts'

const OWNER = { user: 'ada', node: 'bench' }
const REPEATS = 50_000

/** Measures routing decisions, which the data plane makes before it forwards a request. */
export class RoutingTimer {
  readonly #requests: readonly IncomingMessage[]
  readonly #deps: RouteDeps

  private constructor(deps: RouteDeps, requests: readonly IncomingMessage[]) {
    this.#deps = deps
    this.#requests = requests
  }

  /** Creates a timer with this number of sessions. The requests go to ten of them, spread evenly. */
  static async with(sessions: number): Promise<RoutingTimer> {
    const clusterKey = new ClusterKey(randomBytes(32))
    const signIns = benchSignIns(clusterKey, OWNER.user)
    const log = createLog('silent', 'bench')
    const ides = new Ides({ directory: '/nonexistent', rserver: '/nonexistent', log })
    const sessionCache = new SessionCache()
    const rows = sessionsFor(OWNER, {}, sessions)
    sessionCache.apply(rows)
    const secretOf = sessionSecrets(clusterKey)
    const facts: SessionFacts = {
      node: OWNER.node,
      ides,
      secretOf,
      agentKeyOf: agentKey(clusterKey),
    }
    const [pair = ''] = (await signIns.begin(OWNER.user, false)).split(';')
    const asked = rows.filter((_row, index) => index % (sessions / 10) === 0)
    const requests = asked.map(({ id }) => requestFor(`/s/${id}/api/contents?type=file`, pair))
    const hops = new SealedHops({ key: clusterKey.derive('peer hops'), node: OWNER.node })
    const access = new SessionAccess({
      signIns,
      isSecure: () => false,
      sessions: sessionCache,
      appCookie: new AppCookie({ clusterKey }),
      audience: new AppSharing({ allowed: () => 'nobody' }),
      audited: new AuditedAccess({
        audit: { record: () => undefined },
        clientOf: (request) => identifyClient(request, hops.open(request)),
        isFromPeer: (request) => hops.open(request) !== undefined,
      }),
    })
    const targets = new SessionTargets({ facts, apps: NO_APPS })
    const peerTargets = new PeerTargets({ hops })
    const activity = { used: () => undefined }
    const peers = peersOf()
    const parts = { access, facts, hops, peers, apps: NO_APPS, targets, peerTargets, activity }
    return new RoutingTimer({ ...parts, sshAccess: NO_SSH }, requests)
  }

  /** Returns the average time of a decision. */
  async nanoseconds(): Promise<number> {
    const start = process.hrtime.bigint()
    for (let index = 0; index < REPEATS; index++) {
      const request = this.#requests[index % this.#requests.length]
      if (request === undefined) throw new Error('no request')
      const route = parseRoute(request.url ?? '')
      if (route.kind === 'redirect') throw new Error('no session')
      await resolveTarget(request, 'request', route, this.#deps)
    }
    return Number(process.hrtime.bigint() - start) / REPEATS
  }
}

function requestFor(url: string, cookie: string): IncomingMessage {
  const request = new IncomingMessage(new Socket())
  request.method = 'GET'
  request.url = url
  Object.assign(request.headers, { host: '127.0.0.1', cookie: `_xsrf=2|abc; ${cookie}` })
  return request
}
