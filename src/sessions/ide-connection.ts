import { once } from 'node:events'
import { closeSync, constants, fstatSync, lstatSync, openSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import { dirname } from 'node:path'
import type { Readable } from 'node:stream'
import { callbackify } from 'node:util'
import { Agent, type buildConnector, request } from 'undici'
import { AtelierError, ignoring } from '../errors.ts'
import { connectToAgent } from '../launcher/agent/agent-client.ts'
import { connectToSshFront, O_PATH } from '../launcher/agent/ssh-socket.ts'
import type { Probe } from '../ides/ide.ts'
import { retryFullBacklog } from '../system/full-backlog.ts'
import type { Location, Session } from './session.ts'

/** The buffer size of undici's own connections. */
const BUFFER_BYTES = 65_536

/**
 * How to reach an IDE: by its socket on this server, or through the agent beside it on another host,
 * with the agent's key.
 */
export type IdeAddress =
  | Extract<Location, { kind: 'socket' }>
  | (Extract<Location, { kind: 'address' }> & { readonly key: Buffer })

/** Returns how to reach the IDE of a session. `keyOf` returns the key of the session's agent. */
export function ideAddress(
  session: Session,
  location: Location,
  keyOf: (session: Session) => Buffer,
): IdeAddress {
  return location.kind === 'socket' ? location : { ...location, key: keyOf(session) }
}

/**
 * Connects to an IDE within `timeout` ms. If the session runs on another host that responds, its
 * agent may take `busy` ms. Throws IDE_UNREACHABLE if the path is not a socket or belongs to another
 * account than its directory: the session owns the directory and could put a link there.
 */
export async function connectToIde(
  place: IdeAddress,
  timeout: number,
  busy = timeout,
): Promise<Socket> {
  if (place.kind === 'address') return connectToAgent(place, place.key, 'ide', timeout, busy)
  return retryFullBacklog(async () => {
    const socket = begin(place.path)
    try {
      await once(socket, 'connect', { signal: AbortSignal.timeout(timeout) })
      return socket
    } catch (error) {
      socket.destroy()
      if (isTimeout(error)) throw new AtelierError('IDE_TIMEOUT', undefined, { cause: error })
      throw error
    }
  }, timeout)
}

/** Connects to the SSH front beside an IDE, like `connectToIde`. Throws SSH_UNAVAILABLE if the session has none. */
export async function connectToSsh(
  place: IdeAddress,
  timeout: number,
  busy: number,
): Promise<Socket> {
  const socket = await (place.kind === 'socket'
    ? connectToSshFront(dirname(place.path), (path) =>
        connectToIde({ kind: 'socket', path }, timeout).catch(() => undefined),
      )
    : connectToAgent(place, place.key, 'ssh', timeout, busy).catch(ignoring('ECONNREFUSED')))
  if (socket === undefined) throw new AtelierError('SSH_UNAVAILABLE')
  return socket
}

/** Returns a connector for undici that works like `connectToIde`. */
export function ideConnector(
  place: IdeAddress,
  timeout: number,
  busy = timeout,
): buildConnector.connector {
  const connect = callbackify(() => connectToIde(place, timeout, busy))
  return (_options, callback) => {
    connect((error, socket) => {
      if (error instanceof Error) callback(error, null)
      else callback(null, socket)
    })
  }
}

function begin(path: string): Socket {
  const fd = openSocket(path)
  let open = true
  const close = (): void => {
    if (open) closeSync(fd)
    open = false
  }
  try {
    // Connect by descriptor, because the path may already point to something else.
    const options = { path: `/proc/self/fd/${fd}`, highWaterMark: BUFFER_BYTES }
    return connect(options).once('connect', close).once('close', close)
  } catch (error) {
    close()
    throw error
  }
}

/**
 * Opens the file at the path without following links, and checks that it is the session's own
 * socket.
 */
function openSocket(path: string): number {
  let fd: number | undefined
  try {
    fd = openSync(path, O_PATH | constants.O_NOFOLLOW)
    const socket = fstatSync(fd)
    const directory = lstatSync(dirname(path))
    if (socket.isSocket() && directory.isDirectory() && socket.uid === directory.uid) return fd
  } catch (cause) {
    if (fd !== undefined) closeSync(fd)
    throw new AtelierError('IDE_UNREACHABLE', undefined, { cause })
  }
  closeSync(fd)
  throw new AtelierError('IDE_UNREACHABLE', undefined, {
    cause: new Error(`${path} is not a socket that belongs to the session.`),
  })
}

function isTimeout(error: unknown): boolean {
  return error instanceof Error && error.name === 'AbortError'
}

const BODY_LIMIT = 1024 * 1024
const CONNECT_TIMEOUT_MS = 2000

type Headers = Readonly<Record<string, string>>

/** Sends requests directly to one IDE, without the proxy. Close it when done. */
export class IdeProbe {
  readonly #agent: Agent
  readonly #deps

  /** `headersOf` returns additional headers for a path. */
  constructor(deps: {
    place: IdeAddress
    headers: Headers
    headersOf?: (path: string) => Headers | undefined
  }) {
    this.#agent = new Agent({
      connections: 1,
      connect: ideConnector(deps.place, CONNECT_TIMEOUT_MS),
    })
    this.#deps = deps
  }

  /** Sends one GET request. Throws if the IDE does not respond before `signal` is aborted. */
  readonly probe: Probe = async (path, signal) => {
    const answer = await request(`http://localhost${path}`, {
      dispatcher: this.#agent,
      headers: { ...this.#deps.headers, ...this.#deps.headersOf?.(path) },
      signal,
    })
    let body = ''
    for await (const chunk of answer.body.setEncoding('utf8')) {
      body += chunk
      if (body.length > BODY_LIMIT) break
    }
    return { status: answer.statusCode, body: body.slice(0, BODY_LIMIT) }
  }

  /** Sends one PUT request to the root, and ignores the response. Throws like `probe`. */
  async put(body: Buffer | Readable, signal: AbortSignal): Promise<void> {
    const options = { dispatcher: this.#agent, method: 'PUT', body, signal }
    const answer = await request('http://localhost/', options)
    await answer.body.dump()
  }

  async close(): Promise<void> {
    await this.#agent.destroy()
  }
}
