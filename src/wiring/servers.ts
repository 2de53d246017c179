import type { SendHandle } from 'node:child_process'
import type { IncomingMessage, RequestListener, Server, ServerResponse } from 'node:http'
import type { LiveConfig } from '../config/live-config.ts'
import { ConnectionLimits, StalledBodies } from '../gateway/client-limits.ts'
import { closeServer, handleOf, listen, listenOnHandle } from '../gateway/listen.ts'
import { createHttpServer, createPeerServer, createSecureServer } from '../gateway/http-server.ts'
import {
  type AppRequests,
  connectPlanes,
  type DataPlane,
  measureResponses,
  NodeRequestGuard,
  type RequestGuardDeps,
} from '../gateway/request-guard.ts'
import type { InheritedSocket } from '../gateway/inherited-socket.ts'
import type { Log } from '../log.ts'
import type { ResponseTimes } from '../monitoring/metrics/traffic-metrics.ts'
import type { NodeFiles } from './files.ts'
import { LiveCertificate } from '../gateway/live-certificate.ts'
import { redirectToHttps, toHttps } from '../gateway/redirects.ts'

/**
 * HSTS applies to all ports of a host, so it is safe only if the host has no explicit port, that
 * is, on the default HTTPS port.
 */
const WHOLE_HOST = /^[^:]+$|\]$/

/**
 * The servers of a node: one for browsers and, if configured, one that redirects to HTTPS and one
 * for other nodes with TLS.
 */
export class NodeServers {
  /** The server for browsers. */
  readonly server: Server
  /** The certificate for browsers, if this node uses TLS. */
  readonly certificate: LiveCertificate | undefined
  readonly #live: LiveConfig
  readonly #log: Log
  readonly #clients: RequestGuardDeps['clients']
  readonly #limits: ConnectionLimits
  readonly #bodies: StalledBodies
  readonly #redirect: Server | undefined
  readonly #peer: { readonly server: Server; readonly port: number } | undefined
  #port: number | undefined

  constructor(deps: {
    readonly live: LiveConfig
    readonly log: Log
    readonly files: Pick<NodeFiles, 'certificate' | 'peerTls'>
    readonly clients: RequestGuardDeps['clients']
  }) {
    const { live, log, clients } = deps
    const { certificate: pair, peerTls } = deps.files
    const { config } = live
    const { request_timeout_seconds: seconds, redirect_port: redirectPort } = config.server
    const { certificate_file, key_file } = config.server
    const headMs = seconds * 1000
    this.#live = live
    this.#log = log
    this.#clients = clients
    this.#limits = new ConnectionLimits({
      isTrusted: clients.isTrusted,
      allowed: () => ({
        all: live.config.server.connections,
        perClient: live.config.server.connections_per_client,
      }),
      log,
    })
    this.#bodies = new StalledBodies({ maxMs: headMs })
    if (pair === undefined || certificate_file === undefined || key_file === undefined) {
      this.server = createHttpServer({ headMs })
    } else {
      const server = createSecureServer(pair, { headMs })
      const certificate = new LiveCertificate({ files: { certificate_file, key_file }, pair, log })
      certificate.onChange(({ cert, key }) => server.setSecureContext({ cert, key }))
      live.onReload(() => certificate.check({ requested: true }))
      this.server = server
      this.certificate = certificate
    }
    this.#redirect = redirectPort === undefined ? undefined : createHttpServer({ headMs })
    this.#peer = peerTls && { server: createPeerServer(peerTls), port: peerTls.port }
    this.#limits.watch(this.server)
    if (this.#redirect) this.#limits.watch(this.#redirect)
  }

  /**
   * Connects the servers to the planes. `elsewhere` returns the URL if another node should serve a
   * browser. `apps` recognizes requests for web apps.
   */
  connect(
    control: RequestListener,
    dataPlane: DataPlane,
    elsewhere: (request: IncomingMessage) => string | undefined,
    apps?: AppRequests,
  ): void {
    const { certificate } = this
    const byHttps = (request: IncomingMessage) => certificate && this.#toHttps(request, certificate)
    const guard = new NodeRequestGuard({
      limits: this.#limits,
      bodies: this.#bodies,
      clients: this.#clients,
      toHttps: certificate && byHttps,
      elsewhere,
    })
    connectPlanes(this.server, certificate ? strict(control) : control, dataPlane, guard, apps)
    if (this.#redirect) redirectToHttps(this.#redirect, { toHttps: byHttps, control, guard })
    if (this.#peer) connectPlanes(this.#peer.server, control, dataPlane)
  }

  /** Measures the responses to browsers and other nodes. */
  measureResponses(times: Pick<ResponseTimes, 'add'>): void {
    measureResponses(this.server, times)
    if (this.#peer) measureResponses(this.#peer.server, times)
  }

  /**
   * Listens, on inherited sockets if there are any, and returns the port. Throws PortTakenError.
   */
  async listen(
    inherited: Promise<object> | undefined,
    { redirect, peer }: Readonly<Partial<Record<'redirect' | 'peer', InheritedSocket | undefined>>>,
  ): Promise<number> {
    const { host, port, redirect_port: redirectPort } = this.#live.config.server
    const address = inherited
      ? await listenOnHandle(this.server, await inherited)
      : await listen(this.server, host, port)
    this.#port = address.port
    if (port !== 0 && port !== address.port) {
      this.#log.warn(
        { port: address.port, 'server.port': port },
        'The socket from systemd uses a different port than server.port. Browsers reach only the port from systemd. Set the same port in atelier.socket and in the configuration. Then run: systemctl daemon-reload; systemctl restart atelier.socket',
      )
    }
    if (this.#redirect && redirect) await listenOnHandle(this.#redirect, redirect)
    else if (this.#redirect) {
      await listen(this.#redirect, host, redirectPort ?? 0, 'server.redirect_port')
    }
    if (this.#peer && peer) await listenOnHandle(this.#peer.server, peer)
    else if (this.#peer) await listen(this.#peer.server, host, this.#peer.port, 'peer.port')
    this.certificate?.start()
    this.#bodies.start()
    return address.port
  }

  /** The port at which this node listens, or will listen. */
  get port(): number {
    return this.#port ?? this.#live.config.server.port
  }

  /** The handle of the listening socket, for a process that will hold it open. */
  get handle(): SendHandle | undefined {
    return handleOf(this.server)
  }

  /** Stops accepting connections, waits up to `grace` ms for requests in progress, and closes. */
  async close(grace: number): Promise<void> {
    const all = [this.server, this.#redirect, this.#peer?.server]
    const servers = all.filter((server) => server !== undefined)
    await Promise.all(servers.map((server) => closeServer(server, grace)))
    this.certificate?.stop()
    this.#bodies.stop()
  }

  #toHttps(request: IncomingMessage, { pair }: LiveCertificate): string | undefined {
    const { public_url: publicUrl, app_domain: appDomain } = this.#live.config.routing
    return toHttps(request, { publicUrl, appDomain, port: this.port, certificate: pair })
  }
}

/**
 * Makes browsers use HTTPS only for a day (HSTS, RFC 6797), if the server uses the default port:
 * the rule applies to all ports of a host.
 */
function strict(control: RequestListener): RequestListener {
  return (request: IncomingMessage, response: ServerResponse) => {
    if ('encrypted' in request.socket && WHOLE_HOST.test(request.headers.host ?? '')) {
      response.setHeader('strict-transport-security', 'max-age=86400')
    }
    control(request, response)
  }
}
