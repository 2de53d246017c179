import type { IncomingMessage, RequestListener, Server, ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import type { Membership } from '../../cluster/index.ts'
import { readSessionBearer } from '../auth/bearer.ts'
import { type Clients, forwardedHost } from '../auth/clients.ts'
import type { Config } from '../config.ts'
import { AtelierError } from '../errors.ts'
import type { NodeRow } from '../nodes/cluster-node.ts'
import type { KnownNodes } from '../nodes/known-nodes.ts'
import { OWN_NODE_HEADER } from '../nodes/peers/own-node-header.ts'
import { HOP_HEADER } from '../nodes/peers/sealed-hops.ts'
import { appOfHost } from '../sessions/web-apps/app-address.ts'
import type { ConnectionLimits, StalledBodies } from './client-limits.ts'
import { endWithError, hasBody, isForwarded, isResponding, onResponses } from './http-server.ts'
import { isFromHere, sendRedirect } from './redirects.ts'

/** Paths that every node serves itself. */
const OWN_PATHS = /^\/(?:(?:health|ready|metrics)(?:$|\?)|(?:peer|cluster|credentials)\/)/
/** Headers that show that a load balancer forwarded the request. It may have changed Host too. */
const FROM_BALANCERS = ['x-forwarded-for', 'x-forwarded-host', 'forwarded'] as const

/** Handles the traffic to sessions. */
export interface DataPlane {
  handle(request: IncomingMessage, response: ServerResponse): void
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void
}

/** True for session traffic, whose paths begin with /s/. */
export function isSessionTraffic(url: string | undefined): boolean {
  return url !== undefined && /^\/s(\/|$|\?)/.test(url)
}

/** True for the probe that nginx sends before each request. It must cost little, and must not count as a request. */
function isProbe({ method, url }: IncomingMessage): boolean {
  return method === 'HEAD' && url === '/health'
}

/** Checks requests before they reach a plane. */
interface RequestGuard {
  /** Checks a request, and returns the error if it is refused. */
  refusalOf?(request: IncomingMessage): AtelierError | undefined
  /** Returns the URL to which a browser is redirected if this node does not handle the request. */
  redirectOf?(request: IncomingMessage): string | undefined
}

/** Recognizes requests for web apps that do not begin with the path of their session. */
export interface AppRequests {
  /** Responds to a request, or changes its URL if a plane must handle it. Returns true if it responds. */
  handle(request: IncomingMessage, response: ServerResponse): boolean
  /** Changes the URL of an upgrade request for a web app. Returns the error if there is no such app. */
  refusalOf(request: IncomingMessage): AtelierError | undefined
}

/**
 * Connects one server to two planes: the control plane handles pages and API, the data plane
 * handles session traffic.
 */
export function connectPlanes(
  server: Server,
  control: RequestListener,
  dataPlane: DataPlane,
  guard: RequestGuard = {},
  apps?: AppRequests,
): void {
  server.on('request', (request, response) => {
    const refusal = guard.refusalOf?.(request)
    if (refusal !== undefined) return endWithError(request.socket, refusal)
    const elsewhere = guard.redirectOf?.(request)
    if (elsewhere !== undefined) sendRedirect(elsewhere, request, response)
    else if (apps?.handle(request, response) === true) return
    else if (isSessionTraffic(request.url)) dataPlane.handle(request, response)
    else if (isProbe(request)) response.end()
    else control(request, response)
  })
  server.on('upgrade', (request, socket, head) => {
    // Node no longer handles errors of an upgraded socket. Without a listener, a connection reset
    // would end the process.
    socket.on('error', () => socket.destroy())
    // An upgrade request while a response is in progress: browsers never do that, and a second
    // response is impossible.
    if (isResponding(request.socket)) return void socket.destroy()
    const refusal = guard.refusalOf?.(request)
    if (refusal !== undefined) return endWithError(socket, refusal)
    if (guard.redirectOf?.(request) !== undefined) {
      return endWithError(socket, new AtelierError('MISDIRECTED'))
    }
    const noApp = apps?.refusalOf(request)
    if (noApp !== undefined) return endWithError(socket, noApp)
    if (isSessionTraffic(request.url)) return dataPlane.upgrade(request, socket, head)
    endWithError(socket, new AtelierError('NOT_FOUND'))
  })
}

/** Records after how many ms a response began. */
export interface ResponseTimer {
  add(plane: 'control' | 'sessions', hop: 'here' | 'other-node', status: number, ms: number): void
}

/** Measures how long the responses of a server take to begin, by plane and by the node that answers. */
export function measureResponses(server: Server, times: ResponseTimer): void {
  onResponses(server, (response, status, ms) => {
    if (isProbe(response.req)) return
    const plane = isSessionTraffic(response.req.url) ? 'sessions' : 'control'
    times.add(plane, isForwarded(response) ? 'other-node' : 'here', status, ms)
  })
}

export interface RequestGuardDeps {
  readonly limits: ConnectionLimits
  readonly bodies: Pick<StalledBodies, 'watch'>
  readonly clients: Pick<Clients, 'clientOf' | 'isFromPeer' | 'isTrusted'>
  /**
   * Returns the HTTPS URL to which a plain HTTP request is redirected, if this node uses HTTPS.
   */
  readonly toHttps: ((request: IncomingMessage) => string | undefined) | undefined
  /** Returns the URL of another node or address that should handle the request. */
  readonly elsewhere: (request: IncomingMessage) => string | undefined
}

/** Applies the limits on connections, determines the requested host, and enforces HTTPS. */
export class NodeRequestGuard implements RequestGuard {
  readonly #deps: RequestGuardDeps

  constructor(deps: RequestGuardDeps) {
    this.#deps = deps
  }

  refusalOf(request: IncomingMessage): AtelierError | undefined {
    const { limits, bodies, clients, toHttps } = this.#deps
    const { headers, socket } = request
    const { remoteAddress = '' } = socket
    if (headers[HOP_HEADER] !== undefined) this.#noteNode(request, remoteAddress)
    else if (headers['x-forwarded-host'] !== undefined && clients.isTrusted(remoteAddress)) {
      // Some proxies replace the Host header. All later checks need the host that the browser
      // requested.
      headers.host = forwardedHost(headers) ?? headers.host
    }
    if (hasBody(request)) bodies.watch(request)
    const refusal = limits.refused.size === 0 ? undefined : limits.refusalOf(socket)
    if (refusal !== undefined || !this.#lacksTls(request)) return refusal
    return toHttps?.(request) === undefined ? new AtelierError('MISDIRECTED') : undefined
  }

  redirectOf(request: IncomingMessage): string | undefined {
    const { toHttps, elsewhere } = this.#deps
    return this.#lacksTls(request) ? toHttps?.(request) : elsewhere(request)
  }

  /** True for a request from the network without TLS, although this node supports TLS. */
  #lacksTls(request: IncomingMessage): boolean {
    const { toHttps, clients } = this.#deps
    const { headers, socket, url } = request
    if (toHttps === undefined || 'encrypted' in socket || isFromHere(socket)) return false
    // Exempt health checks of load balancers, and requests from nodes that have not restarted since
    // this node enabled TLS.
    if (url === '/health' || headers[HOP_HEADER] !== undefined) return false
    return clients.clientOf(request).scheme === 'http'
  }

  #noteNode(request: IncomingMessage, address: string): void {
    const { clients, limits } = this.#deps
    try {
      if (clients.isFromPeer(request)) limits.nodes.add(address)
    } catch {
      // The handler of the request refuses it.
    }
  }
}

/** The facts that decide which address browsers should use. */
export interface Routing {
  readonly mode: 'load-balancer' | 'single-node'
  /** Whether a node serves browsers at its own address; undefined for the default of the mode. */
  readonly direct?: boolean | undefined
  /**
   * The URL of the cluster for browsers. In single-node mode, the default is the URL of the node
   * that serves browsers, if known.
   */
  readonly publicUrl?: string | undefined
  /** True for the node that serves browsers in single-node mode. */
  readonly isPublicNode: boolean
  readonly ownUrl: string
}

/**
 * Returns the URL to which a browser is redirected; undefined if this node serves the request.
 * Never returns the requested host, which would cause a redirect loop.
 */
export function browserAddress(
  { url = '', headers }: Pick<IncomingMessage, 'url' | 'headers'>,
  routing: Routing,
): string | undefined {
  const { publicUrl } = routing
  const { authorization } = headers
  // Programs in a session know only their own node, and must not send their token elsewhere.
  if (authorization && readSessionBearer(authorization) !== undefined) return undefined
  // Later handlers verify whether the request really comes from another node.
  if (headers[HOP_HEADER] !== undefined || headers[OWN_NODE_HEADER] !== undefined) return undefined
  if (publicUrl === undefined || servesBrowsers(routing)) return undefined
  if (!url.startsWith('/') || OWN_PATHS.test(url)) return undefined
  const requested = hostOf(`http://${headers.host ?? ''}`, publicUrl)
  if (requested === undefined || requested === hostOf(publicUrl)) return undefined
  if (routing.mode === 'load-balancer') {
    if (FROM_BALANCERS.some((name) => headers[name] !== undefined)) return undefined
    if (hostOf(`http://${headers.host ?? ''}`, routing.ownUrl) !== hostOf(routing.ownUrl)) return
  }
  return new URL(publicUrl).origin + url
}

function servesBrowsers({ mode, direct, isPublicNode }: Routing): boolean {
  if (mode === 'single-node') return isPublicNode || direct === true
  return direct !== false
}

/** Returns host and port of a URL, without the default port. The scheme is taken from `like`. */
function hostOf(url: string, like = url): string | undefined {
  if (!URL.canParse(url)) return undefined
  const { protocol } = new URL(like)
  return new URL(url.replace(/^https?:/, protocol)).host
}

/** Returns `browserAddress` with the current routing. */
export function browserRedirects(
  config: Pick<Config, 'routing'>,
  cluster: Parameters<typeof resolveRouting>[1],
): (request: IncomingMessage) => string | undefined {
  const { app_domain: domain } = config.routing
  return (request) =>
    // Every node serves the own addresses of web apps.
    appOfHost(request.headers.host, domain) === undefined
      ? browserAddress(request, resolveRouting(config, cluster))
      : undefined
}

/** Determines the address for browsers from the configuration and the known nodes. */
export function resolveRouting(
  config: Pick<Config, 'routing'>,
  { membership, nodes }: { membership: Pick<Membership, 'local'>; nodes: Pick<KnownNodes, 'all'> },
): Routing {
  const { mode, direct, node, public_url } = config.routing
  const { name, url: ownUrl } = membership.local
  const publicNode = entranceOf(config, nodes)
  return {
    mode,
    direct,
    publicUrl: public_url ?? publicNode?.url,
    isPublicNode: mode === 'single-node' && (node ?? publicNode?.name) === name,
    ownUrl,
  }
}

/** Returns the only node that serves browsers; undefined behind a load balancer. */
export function entranceOf(
  { routing }: Pick<Config, 'routing'>,
  nodes: Pick<KnownNodes, 'all'>,
): NodeRow | undefined {
  const known = routing.mode === 'single-node' ? nodes.all() : []
  return known.find(({ name }) => name === (routing.node ?? firstNode(known)?.name))
}

/**
 * Returns the node that joined first. If several joined at the same time, the first by name is
 * used, so that all nodes agree.
 */
function firstNode(nodes: readonly NodeRow[]): NodeRow | undefined {
  return [...nodes].sort(
    (a, b) => a.joinedAt.getTime() - b.joinedAt.getTime() || (a.name < b.name ? -1 : 1),
  )[0]
}
