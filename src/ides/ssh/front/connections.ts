import { existsSync } from 'node:fs'
import { type IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { hostname, userInfo } from 'node:os'
import { join } from 'node:path'
import { WebSocketServer } from 'ws'
import { AtelierError } from '../../../errors.ts'
import { findSshd, SSHD_ADVICE, type Sshd } from '../find-sshd.ts'
import { privateKeyOf, PUBLIC_KEY, publicKeyOf } from '../keys.ts'
import { FORWARDING_HEADER, HOST_KEY_HEADER, RESUME_MS, SEED_HEADER } from '../protocol.ts'
import { ResumableStream, SOCKET_OPTIONS } from '../resumable-stream.ts'
import { CONNECTION_VARIABLE } from './shells.ts'
import { startSshd } from './sshd.ts'

/** The most connections of a session, including those that wait for their client. Each may keep 8 MB. */
const MAX_CONNECTIONS = 64

interface Connection {
  readonly stream: ResumableStream
  readonly forwards: boolean
  readonly publicHostKey: string
  /** Closes the connection if its client does not return. */
  expiry?: NodeJS.Timeout
}

interface ConnectionsDeps {
  /** The session's private folder. */
  readonly directory: string
  readonly environment: NodeJS.ProcessEnv
  /** Called with the number of connections after each change. */
  readonly onCount: (count: number) => void
}

/** The SSH connections of a session. Nodes have checked the access of each WebSocket that arrives here. */
export class Connections {
  readonly #deps: ConnectionsDeps
  readonly #open = new Map<string, Connection>()
  readonly #sockets = new WebSocketServer({ noServer: true, ...SOCKET_OPTIONS })

  constructor(deps: ConnectionsDeps) {
    this.#deps = deps
  }

  get ids(): readonly string[] {
    return [...this.#open.keys()]
  }

  /** Sends a warning to the client of a connection. Returns false while the client is away. */
  warn(id: string, text: string): boolean {
    return this.#open.get(id)?.stream.warn(text) ?? false
  }

  /** Opens or resumes a connection, or responds with the reason why it cannot. */
  upgrade(request: IncomingMessage, socket: Socket, head: Buffer): void {
    socket.on('error', () => {})
    try {
      const connection = this.#connectionOf(request)
      // `handleUpgrade` emits the event at once, or not at all.
      this.#sockets.removeAllListeners('headers')
      this.#sockets.on('headers', (lines) =>
        lines.push(`${HOST_KEY_HEADER}: ${connection.publicHostKey}`),
      )
      this.#sockets.handleUpgrade(request, socket, head, (webSocket) => {
        clearTimeout(connection.expiry)
        connection.stream.attach(webSocket)
      })
    } catch (error) {
      const reason = `The session cannot start sshd. ${(error as Error).message}`
      refuse(request, socket, error instanceof AtelierError ? error : unavailable(reason))
    }
  }

  #connectionOf({ url = '', headers }: IncomingMessage): Connection {
    const query = new URLSearchParams(url.split('?')[1])
    const [id, clientKey] = [query.get('stream') ?? '', query.get('key')]
    const forwards = headers[FORWARDING_HEADER] === 'yes'
    const known = this.#open.get(id)
    if (clientKey === null) {
      if (known === undefined) throw new AtelierError('SSH_CONNECTION_ENDED')
      if (forwards || !known.forwards) return known
      known.stream.close()
      const reason = 'Your administrator has switched off forwarding. Connect again.'
      throw new AtelierError('SSH_CONNECTION_ENDED', reason)
    }
    if (known !== undefined || !/^\w{8,32}$/.test(id) || !PUBLIC_KEY.test(clientKey))
      throw new AtelierError('BAD_REQUEST')
    if (this.#open.size >= MAX_CONNECTIONS)
      throw unavailable(
        `This session has ${MAX_CONNECTIONS} SSH connections, which is the maximum.`,
      )
    const hostKey = privateKeyOf(Buffer.from(String(headers[SEED_HEADER]), 'hex'))
    return this.#start(id, { clientKey, hostKey, forwards })
  }

  #start(id: string, given: { clientKey: string; hostKey: string; forwards: boolean }): Connection {
    const { directory, onCount } = this.#deps
    const environment = { ...this.#deps.environment, [CONNECTION_VARIABLE]: id }
    const folder = join(directory, `ssh-${id}`)
    const { username: user, shell } = userInfo()
    // sshd would only say "Permission denied".
    if (shell && !existsSync(shell))
      throw unavailable(`Your login shell ${shell} does not exist on ${hostname()}.`)
    const sshd = startSshd(
      { ...given, ...requireSshd(environment), folder, user, environment },
      (reason) => stream.end(reason),
    )
    const stream = new ResumableStream({ input: sshd.stdout, output: sshd.stdin })
    const publicHostKey = publicKeyOf(given.hostKey)
    const connection: Connection = { stream, forwards: given.forwards, publicHostKey }
    const expire = () => (connection.expiry = setTimeout(() => stream.close(), RESUME_MS))
    expire()
    stream.on('detached', expire)
    stream.once('closed', () => {
      clearTimeout(connection.expiry)
      this.#open.delete(id)
      onCount(this.#open.size)
    })
    this.#open.set(id, connection)
    onCount(this.#open.size)
    return connection
  }
}

/** Throws SSH_UNAVAILABLE with advice if the session has no sshd. */
export function requireSshd(environment: NodeJS.ProcessEnv): Sshd {
  const found = findSshd(environment['PATH'])
  if (found === undefined) throw unavailable(`There is no sshd on ${hostname()}. ${SSHD_ADVICE}`)
  return found
}

function unavailable(reason: string): AtelierError {
  return new AtelierError('SSH_UNAVAILABLE', reason)
}

function refuse(request: IncomingMessage, socket: Socket, error: AtelierError): void {
  const response = new ServerResponse(request)
  response.shouldKeepAlive = false
  response.assignSocket(socket)
  response.once('finish', () => socket.destroySoon())
  response.writeHead(error.status, { 'content-type': 'application/json' })
  response.end(JSON.stringify(error))
}
