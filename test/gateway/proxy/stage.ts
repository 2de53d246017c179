import {
  createServer,
  type IncomingMessage,
  request as httpRequest,
  type RequestListener,
  type Server,
  type ServerResponse,
} from 'node:http'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { type AddressInfo, connect, type Server as NetServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createSecureContext } from 'node:tls'
import type { Duplex } from 'node:stream'
import { AtelierError } from '../../../src/errors.ts'
import type { Ide, IdePages } from '../../../src/ides/ide.ts'
import type { Log } from '../../../src/log.ts'
import type { SessionAccess } from '../../../src/auth/session-access.ts'
import { identifyClient } from '../../../src/auth/clients.ts'
import { createHttpServer, createPeerServer } from '../../../src/gateway/http-server.ts'
import { isSessionTraffic } from '../../../src/gateway/request-guard.ts'
import type { PeerTls } from '../../../src/nodes/peers/peer-tls.ts'
import type { Peers, WaitTimes } from '../../../src/nodes/peers/known-peers.ts'
import { SealedHops } from '../../../src/nodes/peers/sealed-hops.ts'
import { ApiForwarder } from '../../../src/gateway/proxy/api-forwarder.ts'
import type { Apps } from '../../../src/gateway/proxy/target.ts'
import { PeerTargets } from '../../../src/gateway/proxy/targets.ts'
import { SessionProxy } from '../../../src/gateway/proxy/session-proxy.ts'
import type { UpgradeTimes } from '../../../src/gateway/proxy/upgrade.ts'
import type { Session } from '../../../src/sessions/session.ts'
import { until as untilTrue, WAIT_LIMIT_MS } from '../../fixtures/until.ts'

/** The part of a tap test that the fixtures need. */
export interface Teardown {
  teardown(fn: () => unknown): void
}

/** A response as the client received it. */
interface Seen {
  readonly status: number
  readonly headers: IncomingMessage['headers']
  readonly rawHeaders: readonly string[]
  readonly body: Buffer
}

/** Waits until the condition is true. If it never is, throws an error that contains `what`. */
export async function until(what: string, condition: () => unknown): Promise<void> {
  await untilTrue(condition, WAIT_LIMIT_MS, what)
}

/** Starts a fake IDE: a server on a Unix socket, by default of HTTP, that keeps track of its connections. */
export async function upstream<S extends NetServer = Server>(
  t: Teardown,
  server: S = createServer() as unknown as S,
) {
  const directory = mkdtempSync(join(tmpdir(), 'proxy-'))
  const path = join(directory, 'ide.sock')
  const sockets = new Set<Socket>()
  server.on('connection', (socket) => {
    sockets.add(socket)
    socket.once('close', () => sockets.delete(socket))
  })
  server.listen(path)
  await once(server, 'listening')
  t.teardown(() => {
    for (const socket of sockets) socket.destroy()
    server.close()
    rmSync(directory, { recursive: true, force: true })
  })
  return { server, path, sockets }
}

/** Starts a fake IDE that echoes bodies. Its header x-seen contains the headers that it received. */
export async function echo(t: Teardown) {
  const ide = await upstream(t)
  const hits: string[] = []
  ide.server.on('request', (request: IncomingMessage, response: ServerResponse) => {
    hits.push(`${request.method} ${request.url}`)
    response.setHeader('x-seen', JSON.stringify(request.headers))
    request.pipe(response)
  })
  return { ...ide, hits }
}

/** Returns the request headers that an echoing IDE received. */
export function seenBy(headers: IncomingMessage['headers']): Record<string, string> {
  return JSON.parse(String(headers['x-seen'])) as Record<string, string>
}

/** Returns a session whose IDE listens on a Unix socket. `changes` overrides its fields. */
export function session(id: string, path: string, changes: Partial<Session> = {}): Session {
  const now = new Date()
  return {
    id,
    user: 'ada',
    name: null,
    ide: 'vscode',
    python: null,
    r: null,
    profile: null,
    cluster: null,
    options: null,
    folder: null,
    limits: null,
    desired: 'running',
    state: 'Active',
    reason: null,
    logTail: null,
    node: 'here',
    epoch: 1,
    version: 1,
    jobId: null,
    location: { kind: 'socket', path },
    createdAt: now,
    startedAt: now,
    stateAt: now,
    lastUsedAt: now,
    lastBusyAt: null,
    keepUntil: null,
    reasonCode: null,
    stopReason: null,
    stopCode: null,
    ...changes,
  }
}

/** The shared key with which test nodes seal hops. */
export const HOP_KEY = Buffer.alloc(32, 'k')

/** The key of the agents of all sessions. */
export const AGENT_KEY = Buffer.alloc(32, 'a')

const NO_APPS: Apps = {
  find: () => Promise.reject(new AtelierError('PORT_NOT_SERVED')),
  connect: () => Promise.reject(new AtelierError('PORT_NOT_SERVED')),
}

/** Starts a session proxy on a real port. Only the IDE jupyterlab keeps its prefix and needs a token. */
export async function stage(
  t: Teardown,
  deps: {
    sessions: readonly Session[]
    upgradeTimes?: UpgradeTimes
    waitTimes?: WaitTimes
    lingerMs?: number
    apps?: Apps
    /** By default, everybody but the user eve gets in. */
    access?: SessionAccess
    pages?: IdePages
    /** The name of the node. */
    node?: string
    peers?: Peers
    peerTls?: PeerTls
    port?: number
    /** Makes the server accept only TLS connections from other nodes. */
    tls?: PeerTls
    /** Handles requests that are not for the session proxy. */
    control?: (apiForwarder: ApiForwarder, hops: SealedHops) => RequestListener
  },
) {
  const sessions = new Map(deps.sessions.map((each) => [each.id, each]))
  const admitted: [id: string, kind: string][] = []
  const activity: string[] = []
  /** The sessions whose use has renewed the sign-in. */
  const signInUses: string[] = []
  /** The callbacks that close connections when the sign-in ends. */
  const followed = new Set<() => void>()
  /** The Set-Cookie headers of the next responses. */
  const renewals: (string | undefined)[] = []
  const logged: [level: string, fields: unknown][] = []
  const write = (level: string) => (fields: unknown) => void logged.push([level, fields])
  const server = deps.tls
    ? createPeerServer(deps.tls)
    : createHttpServer({ lingerMs: deps.lingerMs ?? WAIT_LIMIT_MS })
  const node = deps.node ?? 'here'
  const hops = new SealedHops({ key: HOP_KEY, node })
  const ide = (name: string): Ide => ({
    keepsPrefix: name !== 'vscode',
    command: () => Promise.reject(new Error('not here')),
    ...(deps.pages && { pages: deps.pages }),
    ...(name === 'vscode' && { cookies: /^ide-/ }),
    headers: (secret): Record<string, string> =>
      name === 'vscode' ? {} : { Authorization: `token ${secret}` },
    ready: () => Promise.resolve(true),
    busy: () => Promise.resolve(false),
    isUse: ({ path }) => !path.startsWith('/poll'),
    isUseFrame: ({ start }) => start.toString() !== 'by itself',
  })
  const peers = deps.peers ?? { get: () => undefined, refresh: async () => undefined }
  const trust = deps.peerTls && createSecureContext({ ...deps.peerTls })
  const peerTargets = new PeerTargets({ hops, trust })
  const log = {
    debug: write('debug'),
    info: write('info'),
    warn: write('warn'),
    error: write('error'),
  } as unknown as Log
  const shared = {
    peers,
    peerTargets,
    hops,
    log,
    clientOf: (request: IncomingMessage) => identifyClient(request, hops.open(request)),
    ...(deps.waitTimes ? { waitTimes: deps.waitTimes } : undefined),
  }
  const apiForwarder = new ApiForwarder({ ...shared, node })
  const admit: SessionAccess['admit'] = (request, id, kind) => {
    admitted.push([id, kind])
    const found = sessions.get(id)
    const isOwner = request.headers['x-test-user'] !== 'eve'
    return found && isOwner
      ? Promise.resolve({
          session: found,
          used: () => void signInUses.push(id),
          follow: (end: () => void) => {
            followed.add(end)
            return () => void followed.delete(end)
          },
          renewal: () => Promise.resolve(renewals.shift()),
        })
      : Promise.reject(new AtelierError('SESSION_NOT_FOUND'))
  }
  const plane = new SessionProxy({
    ...shared,
    server,
    access: deps.access ?? {
      admit,
      admitToApp: (request, { id }, kind) => admit(request, id, kind),
      admitWithPass: () => Promise.reject(new AtelierError('SESSION_NOT_FOUND')),
    },
    sshAccess: { admit: () => Promise.reject(new Error('no SSH here')) },
    apps: deps.apps ?? NO_APPS,
    withheld: 'X-Remote-User',
    facts: {
      node,
      ides: { get: ide },
      secretOf: ({ id }) => `secret-of-${id}`,
      agentKeyOf: () => AGENT_KEY,
    },
    activity: { used: (id) => void activity.push(`used ${id}`) },
    ...(deps.upgradeTimes ? { upgradeTimes: deps.upgradeTimes } : undefined),
  })
  await plane.start()
  await apiForwarder.start()
  const control = deps.control?.(apiForwarder, hops)
  server.on('request', (request, response) => {
    if (control === undefined || isSessionTraffic(request.url)) plane.handle(request, response)
    else control(request, response)
  })
  server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    plane.upgrade(request, socket, head)
  })
  server.listen(deps.port ?? 0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  t.teardown(async () => {
    await plane.stop(0)
    server.closeAllConnections()
    server.close()
    await apiForwarder.stop()
    await peerTargets.destroy()
  })
  return {
    plane,
    server,
    port,
    sessions,
    admitted,
    activity,
    signInUses,
    followed,
    renewals,
    logged,
  }
}

/** Sends a request and reads the whole response. */
export async function ask(
  port: number,
  path: string,
  options: {
    method?: string
    headers?: Record<string, string | string[]>
    body?: Buffer | string
  } = {},
): Promise<Seen> {
  const request = httpRequest({
    port,
    host: '127.0.0.1',
    path,
    method: options.method ?? 'GET',
    headers: options.headers ?? {},
    agent: false,
  })
  request.end(options.body)
  const [response] = (await once(request, 'response')) as [IncomingMessage]
  const chunks: Buffer[] = []
  for await (const chunk of response) chunks.push(chunk as Buffer)
  const { statusCode = 0, headers, rawHeaders } = response
  return { status: statusCode, headers, rawHeaders, body: Buffer.concat(chunks) }
}

/** Sends raw bytes and reads until the server closes the connection or `enough` returns true. */
export async function raw(
  port: number,
  bytes: string,
  enough: (text: string) => boolean = () => false,
): Promise<string> {
  const socket = connect(port, '127.0.0.1')
  let text = ''
  socket.on('error', () => {})
  socket.on('data', (chunk) => {
    text += chunk.toString('latin1')
    if (enough(text)) socket.destroy()
  })
  socket.write(bytes, 'latin1')
  await once(socket, 'close')
  return text
}
