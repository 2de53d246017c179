import { isIP, type Socket } from 'node:net'
import type { SecureContext } from 'node:tls'
import { callbackify, promisify } from 'node:util'
import { buildConnector, Pool } from 'undici'
import { nodeUnreachable, type Peer } from '../../nodes/peers/known-peers.ts'
import { HOP_HEADER, parseRefusal, type SealedHops } from '../../nodes/peers/sealed-hops.ts'
import { returnAfterWrite } from '../../launcher/agent/large-pieces.ts'
import { connectToIde, connectToSsh, ideAddress } from '../../sessions/ide-connection.ts'
import type { Location, Session } from '../../sessions/session.ts'
import { notWebApp } from '../../sessions/web-apps/session-ports.ts'
import { setSendBuffer } from '../../system/linux/raw-sockets.ts'
import { AppHost } from './app-host.ts'
import { keepEarlyResponses } from './early-responses.ts'
import {
  forwardedRequestHeaders,
  forwardedResponseHeaders,
  requestHeaders,
  responseHeaders,
  type SessionHeaders,
  withUpgradedLinks,
} from './headers.ts'
import {
  type AppAddress,
  type Apps,
  HEADER_BYTES,
  type PeerTarget,
  type SessionFacts,
  type Target,
  upstreamError,
} from './target.ts'

/** Maximum number of connections to one IDE; further requests wait. */
const CONNECTIONS = 256
const CONNECT_TIMEOUT_MS = 10_000
/**
 * For the agent of a session whose host responds. Other programs may leave the agent little
 * processor time, for example while pods start. Requests then wait, as they do for a busy IDE.
 */
const BUSY_AGENT_MS = 60_000
/** Running nodes accept connections at once. Meanwhile, gossip detects unreachable ones. */
const PEER_CONNECT_TIMEOUT_MS = 3_000
/**
 * For nodes, and for IDEs that do not send a Keep-Alive header. It is shorter than the node's own
 * timeout, so that the node does not close a connection that is about to be used.
 */
const KEEP_ALIVE_MS = 30_000
/** For web apps: gunicorn closes idle connections after two seconds, and a POST that is sent just then fails. */
const APP_KEEP_ALIVE_MS = 1_000
/**
 * For unix sockets, whose buffers do not grow like those of TCP. With the default of 208 KiB, node and IDE wait for each
 * other after every third piece of an upload. The kernel takes the memory only while data waits.
 */
const SEND_BUFFER_BYTES = 512 * 1024
/** Names by which an app may refer to its own host in redirects. */
const LOOPBACK_NAMES = ['localhost', '127.0.0.1', '[::1]', '0.0.0.0']

export interface SessionTargetsDeps {
  readonly facts: SessionFacts
  readonly apps: Apps
  /** The name of a header that only other nodes may get. */
  readonly withheld?: string | undefined
}

/** Keeps the targets of sessions: their IDEs and web apps. Sessions never share connections. */
export class SessionTargets {
  readonly #deps: SessionTargetsDeps
  /** By session, then by path (empty for the IDE), or by port for an app at its own address. */
  readonly #targets = new Map<string, Map<string, Target>>()

  constructor(deps: SessionTargetsDeps) {
    this.#deps = deps
  }

  /** Returns the target of a session at `location`; a new one if the session has moved. */
  ofIde(session: Session, location: Location): Target {
    const address = location.kind === 'socket' ? location.path : `${location.host} ${location.port}`
    const place = `${session.epoch} ${address}`
    return this.#of(session.id, '', place, () => this.#createIde(session, location, place))
  }

  /** Returns the target of a session's SSH front, which gets these headers. It only takes upgrades. */
  ofSsh(session: Session, location: Location, headers: SessionHeaders['ide']): Target {
    const { facts, withheld } = this.#deps
    const at = ideAddress(session, location, (each) => facts.agentKeyOf(each))
    return {
      ...this.ofIde(session, location),
      ...rewriting({
        prefix: `/s/${session.id}`,
        keepsPrefix: false,
        ide: headers,
        withheld: withheld?.toLowerCase(),
        upstream: [],
      }),
      connect: forTunnel(async () => {
        const socket = await connectToSsh(at, CONNECT_TIMEOUT_MS, BUSY_AGENT_MS)
        if (at.kind === 'socket') setSendBuffer(socket, SEND_BUFFER_BYTES)
        return socket
      }),
    }
  }

  /** Returns the target of a published app for one visitor, whom these headers name. */
  ofPublished(session: Session, location: Location, headers: SessionHeaders['ide']): Target {
    return {
      ...this.ofIde(session, location),
      ...rewriting({
        prefix: '',
        keepsPrefix: false,
        ide: headers,
        upgradesLinks: true,
        withheld: this.#deps.withheld?.toLowerCase(),
        upstream: [],
      }),
    }
  }

  /**
   * Returns the target of a web app whose socket is `listener`; a new one if another program
   * listens now.
   */
  ofApp(session: Session, app: AppAddress, listener: string): Target {
    const place = `${session.epoch} ${listener}`
    const key = app.prefix || String(app.port)
    return this.#of(session.id, key, place, () => this.#createApp(session, app, place))
  }

  /** Closes all connections to the session's IDE and web apps immediately. */
  close(id: string): void {
    const targets = this.#targets.get(id)?.values() ?? []
    this.#targets.delete(id)
    for (const target of targets) void target.pool.destroy()
  }

  /** Closes all connections immediately. */
  async destroy(): Promise<void> {
    const targets = [...this.#targets.values()].flatMap((each) => [...each.values()])
    this.#targets.clear()
    await Promise.all(targets.map((target) => target.pool.destroy()))
  }

  #of(id: string, key: string, place: string, create: () => Target): Target {
    let targets = this.#targets.get(id)
    if (targets === undefined) this.#targets.set(id, (targets = new Map()))
    const known = targets.get(key)
    if (known !== undefined) {
      if (known.place === place) return known
      void known.pool.close()
    }
    const target = create()
    targets.set(key, target)
    return target
  }

  #createIde(session: Session, location: Location, place: string): Target {
    const { facts, withheld } = this.#deps
    const ide = facts.ides.get(session.ide)
    const headers = Object.entries(ide.headers(facts.secretOf(session)))
    const prefix = `/s/${session.id}`
    const at = ideAddress(session, location, (each) => facts.agentKeyOf(each))
    const connect = async () => {
      const socket = await connectToIde(at, CONNECT_TIMEOUT_MS, BUSY_AGENT_MS)
      if (at.kind === 'socket') setSendBuffer(socket, SEND_BUFFER_BYTES)
      return socket
    }
    return {
      sessionId: session.id,
      port: undefined,
      place,
      ...rewriting({
        prefix,
        keepsPrefix: ide.keepsPrefix,
        ide: Object.fromEntries(headers.map(([name, value]) => [name.toLowerCase(), value])),
        ...(ide.requestHeaders && {
          ofRequest: (url) => ide.requestHeaders?.({ prefix, url }) ?? {},
        }),
        withheld: withheld?.toLowerCase(),
        upstream: [],
      }),
      pool: pool('http://localhost', KEEP_ALIVE_MS, connectorOf(connect)),
      ...(at.kind === 'address' && { afterWrite: returnAfterWrite }),
      connect: forTunnel(connect),
      reachable: true,
    }
  }

  #createApp(session: Session, app: AppAddress, place: string): Target {
    const { port, prefix, keepsPrefix, hasOwnAddress } = app
    const { facts, apps, withheld } = this.#deps
    const connect = async () => {
      const socket = await apps.connect(session, port)
      if (socket.readableLength === 0) return socket
      socket.destroy()
      // Otherwise, undici would connect again and again without sending the request.
      throw notWebApp(port)
    }
    const local = `localhost:${port}`
    const connections = pool(`http://${local}`, APP_KEEP_ALIVE_MS, connectorOf(connect))
    const appHost = new AppHost(connections, local)
    return {
      sessionId: session.id,
      port,
      place,
      ...(hasOwnAddress && { prepare: (host: string) => appHost.probe(host) }),
      ...rewriting({
        prefix,
        keepsPrefix,
        ...(hasOwnAddress && {
          // Bokeh and others check the name only for WebSockets, from which no app builds URLs.
          hostOf: ({ host, upgrade }) => (upgrade === undefined ? appHost.headerFor(host) : local),
        }),
        upgradesLinks: true,
        // The app must not get the IDE's secret or cookies.
        ide: {},
        hiddenCookies: facts.ides.get(session.ide).cookies,
        withheld: withheld?.toLowerCase(),
        upstream: LOOPBACK_NAMES.map((host) => `${host}:${port}`),
      }),
      pool: connections,
      connect,
      reachable: true,
    }
  }
}

/**
 * Keeps one target for each other node. All traffic to a node shares its connections, whose number
 * is unlimited.
 */
export class PeerTargets {
  readonly #deps
  readonly #targets = new Map<string, PeerTarget>()

  /** `trust` has the certificate authorities for nodes with https URLs. */
  constructor(deps: { hops: SealedHops; trust?: SecureContext | undefined }) {
    this.#deps = deps
  }

  /** Returns the target of a node; a new one if its address has changed. */
  of(peer: Peer): PeerTarget {
    // Use new connections for a leaving node, because it may close an idle one just when a request
    // is written.
    const place = [peer.url, peer.leaving && 'leaving', peer.via].filter(Boolean).join(' ')
    const known = this.#targets.get(peer.name)
    if (known?.place === place) return known
    void known?.pool.close()
    const target = this.#create(peer, place)
    this.#targets.set(peer.name, target)
    return target
  }

  /** Closes all connections immediately. */
  async destroy(): Promise<void> {
    const targets = [...this.#targets.values()]
    this.#targets.clear()
    await Promise.all(targets.map((target) => target.pool.destroy()))
  }

  #create(peer: Peer, place: string): PeerTarget {
    const { name, url, via } = peer
    const { protocol, host, hostname: bracketed, port } = new URL(url)
    const hostname = bracketed.replace(/^\[(.*)\]$/, '$1')
    const build = buildConnector({
      ...(this.#deps.trust && { secureContext: this.#deps.trust }),
      timeout: PEER_CONNECT_TIMEOUT_MS,
    })
    // Check the certificate against the node's name; undici would use the browser's Host header.
    const servername = isIP(hostname) === 0 ? hostname : ''
    const connector: buildConnector.connector = (options, callback) =>
      build({ ...options, servername }, (error, socket) => {
        // This error tells the caller that nothing was sent.
        if (error) callback(nodeUnreachable(name, undefined, error), null)
        else callback(null, socket as Socket)
      })
    const connect = promisify<Socket>((callback) =>
      connector({ protocol, host, hostname, port }, (error, socket) =>
        callback(error, socket as Socket),
      ),
    )
    return {
      peer,
      sessionId: undefined,
      port: undefined,
      place,
      requestHeaders: (request, client, session) => {
        const headers = forwardedRequestHeaders(request.headers)
        headers[HOP_HEADER] = this.#deps.hops.seal(request, {
          session,
          to: via ?? name,
          client,
          ...(via !== undefined && { relay: true }),
        })
        return headers
      },
      responseHeaders: forwardedResponseHeaders,
      refusalOf: parseRefusal,
      pool: pool(url, KEEP_ALIVE_MS, connector, null),
      // Ignore errors until the caller adds its own listener; the socket is destroyed in that case.
      connect: async () => (await connect()).on('error', () => {}),
      reachable: true,
    }
  }
}

function rewriting(headers: SessionHeaders): Pick<Target, 'requestHeaders' | 'responseHeaders'> {
  return {
    requestHeaders: (request, client) => requestHeaders(request, client, headers),
    responseHeaders: (received, host, scheme) => {
      const out = responseHeaders(received, host, headers)
      return scheme === 'https' && headers.upgradesLinks === true ? withUpgradedLinks(out) : out
    },
  }
}

function forTunnel(connect: () => Promise<Socket>): Target['connect'] {
  return async () => {
    try {
      // Ignore errors until the caller adds its own listener; the socket is destroyed in that case.
      return (await connect()).on('error', () => {})
    } catch (error) {
      throw upstreamError(error)
    }
  }
}

function connectorOf(connect: () => Promise<Socket>): buildConnector.connector {
  return (_options, callback) => {
    callbackify(connect)((error, socket) => {
      if (error instanceof Error) callback(error, null)
      else callback(null, keepEarlyResponses(socket))
    })
  }
}

function pool(
  url: string,
  keepAliveTimeout: number,
  connect: buildConnector.connector,
  connections: number | null = CONNECTIONS,
): Pool {
  return new Pool(url, {
    connections,
    pipelining: 1,
    // A pool that expects HTTP/2 opens no further connection before the first one is established.
    allowH2: false,
    maxHeaderSize: HEADER_BYTES,
    headersTimeout: 0,
    bodyTimeout: 0,
    keepAliveTimeout,
    connect,
  })
}
