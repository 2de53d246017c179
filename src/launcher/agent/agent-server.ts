import { once } from 'node:events'
import { createServer as createHttpServer, type Server as HttpServer } from 'node:http'
import { connect, type NetConnectOpts, type Socket } from 'node:net'
import { dirname } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { createServer, type Server, type TLSSocket } from 'node:tls'
import { systemCode } from '../../errors.ts'
import type { JobPort } from '../service/job.ts'
import { AGENT_TLS, type AgentDestination, parseDestination, OPENED } from './agent-protocol.ts'
import { readInto, writeJoined } from './large-pieces.ts'
import type { SessionProcesses } from './session-processes.ts'
import { connectToSshFront } from './ssh-socket.ts'

/** How long a handshake may take, in ms. It is long, because a busy host may leave the agent little processor time. */
const HANDSHAKE_MS = 60_000
/**
 * How many connections may be in their handshake: more than nodes open at once for the tabs of one session. Others can open
 * such connections too, but not complete them.
 */
const HANDSHAKES = 1024
const KEEP_ALIVE_MS = 30_000
/** How long to retry while the IDE's queue of new connections is full, in ms. */
const CONNECT_MS = 10_000
const FULL_PAUSE_MS = 20
/** How long a node waits for an IDE that has not listened yet, and how often the agent tries to connect, in ms. */
const FIRST_MS = 1_000
const FIRST_PAUSE_MS = 10
/** How often to retry if a web app restarts while we connect. */
const ATTEMPTS = 3
/** How long the last data of an IDE that has ended may take to reach the nodes, in ms. */
const LAST_DATA_MS = 2_000

interface AgentServerDeps {
  readonly key: Buffer
  readonly socket: string
  readonly processes: Pick<SessionProcesses, 'usage' | 'ports'>
}

/** Starts a server on the first free one of these ports. Throws if none is free. */
export async function startServer(
  deps: AgentServerDeps,
  ports: readonly number[],
): Promise<AgentServer> {
  const server = new AgentServer(deps)
  await server.listen(ports)
  return server
}

/** Connects nodes to the session on this host. */
class AgentServer {
  readonly #deps: AgentServerDeps
  readonly #server: Server
  readonly #questions: HttpServer
  readonly #destinations = new WeakMap<object, AgentDestination>()
  /** Connections in their handshake, by the address of the other end, oldest first. */
  readonly #pending = new Map<string, Socket>()
  readonly #open = new Set<Socket>()
  #hasListened = false

  constructor(deps: AgentServerDeps) {
    this.#deps = deps
    this.#questions = createHttpServer((request, response) => {
      this.#respond(request.url).then(
        (answer) => {
          response.statusCode = answer === undefined ? 404 : 200
          response.setHeader('content-type', 'application/json')
          response.end(JSON.stringify(answer ?? null))
        },
        () => response.destroy(),
      )
    })
    this.#server = createServer(
      {
        ...AGENT_TLS,
        pskCallback: (socket, identity) => this.#keyFor(socket, identity),
        handshakeTimeout: HANDSHAKE_MS,
        allowHalfOpen: true,
        noDelay: true,
        keepAlive: true,
        keepAliveInitialDelay: KEEP_ALIVE_MS,
      },
      (socket) => this.#accept(socket),
    )
    this.#server.on('connection', (socket: Socket) => this.#await(socket))
    // Port scans, and clients with another key.
    this.#server.on('tlsClientError', (_error, socket) => socket.destroy())
    // While too many files are open, the server refuses connections and continues.
    this.#server.on('error', () => {})
  }

  /** Listens on the first free one of these ports and returns it. Throws if none is free. */
  async listen(ports: readonly number[]): Promise<number> {
    for (const port of ports) {
      for (const host of ['::', '0.0.0.0']) {
        try {
          this.#server.listen({ port, host })
          await once(this.#server, 'listening')
          return port
        } catch (error) {
          if (systemCode(error) === 'EADDRINUSE') break
          // This host has no IPv6.
          if (host !== '::') throw error
        }
      }
    }
    throw new Error(
      `Other programs already listen on all ports of this session: ${ports.join(', ')}`,
    )
  }

  /** Ends all connections, after the last data of the IDE has arrived. */
  async close(): Promise<void> {
    this.#server.close()
    for (const socket of this.#pending.values()) socket.destroy()
    for (const socket of this.#open) {
      if (this.#destinations.get(socket) === 'questions') socket.destroy()
    }
    const closed = [...this.#open].map((socket) => once(socket, 'close'))
    await Promise.race([Promise.all(closed), delay(LAST_DATA_MS)])
    for (const socket of this.#open) socket.destroy()
  }

  /** Limits handshakes: the oldest one is cancelled, because those of nodes are short. */
  #await(socket: Socket): void {
    const key = remoteEnd(socket)
    this.#pending.set(key, socket)
    socket.once('close', () => this.#pending.delete(key))
    const [oldest] = this.#pending
    if (this.#pending.size > HANDSHAKES) oldest?.[1].destroy()
  }

  #keyFor(socket: TLSSocket, identity: string): Buffer | null {
    const destination = parseDestination(identity)
    if (destination === undefined) return null
    this.#destinations.set(socket, destination)
    return this.#deps.key
  }

  #accept(socket: TLSSocket): void {
    this.#pending.delete(remoteEnd(socket))
    this.#open.add(socket)
    socket.once('close', () => this.#open.delete(socket))
    // Every error is followed by 'close'.
    socket.on('error', () => {})
    // A resumed TLS session has no identity of this kind. Our nodes do not resume any.
    const destination = this.#destinations.get(socket)
    if (destination === undefined) return void socket.destroy()
    if (destination === 'questions') {
      socket.write(Buffer.of(OPENED.connected))
      return void this.#questions.emit('connection', socket)
    }
    this.#connect(socket, destination).then(
      (other) => {
        if (typeof other === 'number') return void socket.end(Buffer.of(other))
        socket.write(Buffer.of(OPENED.connected))
        join(socket, other)
      },
      () => socket.destroy(),
    )
  }

  /** Returns the connection, or one of `OPENED` that says why there is none. */
  async #connect(
    client: Socket,
    destination: Exclude<AgentDestination, 'questions'>,
  ): Promise<Socket | number> {
    if (destination === 'ide') return this.#connectToIde(client)
    if (destination !== 'ssh') return this.#connectToApp(client, destination)
    const front = await connectToSshFront(dirname(this.#deps.socket), async (path) => {
      const socket = await open(client, { path })
      return socket instanceof Object ? socket : undefined
    })
    return front ?? OPENED.refused
  }

  /** Connects to the IDE. While the IDE starts, the connection waits, so that the node need not ask all the time. */
  async #connectToIde(client: Socket): Promise<Socket | number> {
    const begin = performance.now()
    for (;;) {
      const socket = await open(client, { path: this.#deps.socket })
      if (socket instanceof Object) {
        this.#hasListened = true
        return socket
      }
      // Too many connections are waiting to be accepted. Unix sockets do not retry automatically.
      const isFull = socket === 'EAGAIN'
      const patience = isFull ? CONNECT_MS : this.#hasListened ? 0 : FIRST_MS
      if (client.destroyed || performance.now() - begin >= patience) return OPENED.refused
      await delay(isFull ? FULL_PAUSE_MS * (1 + Math.random()) : FIRST_PAUSE_MS)
    }
  }

  /** Connects to a web app. The same socket of the session must listen before and after that. */
  async #connectToApp(
    client: Socket,
    { address, port }: Pick<JobPort, 'address' | 'port'>,
  ): Promise<Socket | number> {
    const listener = async () =>
      (await this.#deps.processes.ports()).find(
        (each) => each.port === port && each.address === address,
      )?.listener
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const before = await listener()
      if (before === undefined) return OPENED.foreign
      const socket = await open(client, { host: address, port, noDelay: true })
      if (!(socket instanceof Object)) continue
      if ((await listener()) === before) return socket
      socket.destroy()
    }
    return OPENED.refused
  }

  async #respond(path: string | undefined): Promise<unknown> {
    if (path === '/usage') return this.#deps.processes.usage()
    if (path === '/ports') return this.#deps.processes.ports()
    if (path === '/health') return { protocol: 1 }
    return undefined
  }
}

function remoteEnd({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`
}

/** Opens a connection whose data goes to the client, or returns the error code. */
function open(client: Socket, options: NetConnectOpts): Promise<Socket | string> {
  return new Promise((resolve) => {
    const socket = readInto(client, (onread) =>
      connect({ ...options, allowHalfOpen: true, onread }),
    )
    socket.on('error', (error) => resolve(systemCode(error) ?? 'unknown'))
    socket.once('connect', () => resolve(socket))
  })
}

/** Forwards the client's data too. Each side may end before the other, and both close together. */
function join(client: Socket, other: Socket): void {
  if (client.destroyed || other.destroyed) {
    client.destroy()
    other.destroy()
    return
  }
  writeJoined(client, other)
  for (const [from, to] of [
    [client, other],
    [other, client],
  ] as const) {
    from.once('close', () => {
      // Delivers the last data of a side that has ended normally.
      if (from.readableEnded) to.destroySoon()
      else to.destroy()
    })
  }
}
