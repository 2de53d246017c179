import { lookup } from 'node:dns/promises'
import { once, setMaxListeners } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import type { Socket } from 'node:net'
import { connect, createSecureContext } from 'node:tls'
import { z } from 'zod'
import { systemCode } from '../../errors.ts'
import { jobUsage } from '../service/api-schemas.ts'
import { jobPort } from '../service/job-schemas.ts'
import {
  AGENT_TLS,
  type AgentDestination,
  agentPorts,
  formatIdentity,
  OPENED,
} from './agent-protocol.ts'
import { joinRecords } from './large-pieces.ts'

export interface AgentAddress {
  readonly host: string
  readonly port: number
}

/** The agent did not connect to the destination. `code` is that of the system error which a direct connection would give. */
class AgentError extends Error {
  override readonly name = 'AgentError'
  readonly code: keyof typeof REASONS

  constructor({ host, port }: AgentAddress, code: keyof typeof REASONS, cause?: unknown) {
    super(`The session agent at ${host}, port ${port}: ${REASONS[code]}`, { cause })
    this.code = code
  }
}

const REASONS = {
  ECONNREFUSED: 'nothing listens at the destination, or no agent with this key on this port',
  EACCES: 'the port belongs to another program than one of the session',
  ECONNRESET: 'it closed the connection',
  ETIMEDOUT: 'it does not respond',
} as const

/** The questions that an agent answers, with the schemas of its answers. The session's user can fake them. */
const QUESTIONS = {
  '/usage': jobUsage.omit({ id: true }),
  '/ports': z.array(jobPort).max(1000),
  '/health': z.object({ protocol: z.int() }),
} as const

type Question = keyof typeof QUESTIONS

const ANSWER_CHARACTERS = 1_048_576
const ANSWER_TIMEOUT_MS = 5_000
const KEEP_ALIVE_MS = 30_000
/** How much a node reads before its browser does. */
const BUFFER_BYTES = 65_536

/** Shared by all connections, because creating a context takes longer than a handshake. */
const secureContext = createSecureContext(AGENT_TLS)

/**
 * Connects to what `destination` names, through the agent with this key. The socket behaves like one that is connected
 * directly. Throws an AgentError, or a system error if the agent's host cannot be reached. The host must accept the
 * connection within `timeoutMs`, and the agent must complete it within `busyMs`.
 */
export async function connectToAgent(
  place: AgentAddress,
  key: Buffer,
  destination: AgentDestination,
  timeoutMs: number,
  busyMs = timeoutMs,
): Promise<Socket> {
  return open(place, key, destination, AbortSignal.timeout(busyMs), timeoutMs)
}

/**
 * Searches for the agent with this key on these hosts, which are names or addresses of one machine. Returns `refused` if
 * the agent does not run there, because the machine refuses connections to all of its ports, and undefined if that is
 * unknown. `ports` are for an agent with a fixed port.
 */
export async function findAgent(
  hosts: readonly string[],
  key: Buffer,
  timeoutMs: number,
  ports: readonly number[] = agentPorts(key),
): Promise<AgentAddress | 'refused' | undefined> {
  const found = new AbortController()
  const signal = AbortSignal.any([found.signal, AbortSignal.timeout(timeoutMs)])
  // One listener for each port.
  setMaxListeners(0, signal)
  const tries = (await addressesOf(hosts, signal)).map((host) =>
    ports.map((port) => tryPlace({ host, port }, key, signal)),
  )
  const place = await firstPlace(tries.flat())
  found.abort()
  if (place !== undefined) return place
  const results = await Promise.all(tries.map((each) => Promise.all(each)))
  return results.some((each) => each.every((one) => one === 'refused')) ? 'refused' : undefined
}

/** Asks an agent about its session. Throws like `connectToAgent`, or a ZodError or SyntaxError for an invalid answer. */
export async function queryAgent<Q extends Question>(
  place: AgentAddress,
  key: Buffer,
  question: Q,
  timeoutMs = ANSWER_TIMEOUT_MS,
): Promise<z.output<(typeof QUESTIONS)[Q]>> {
  const signal = AbortSignal.timeout(timeoutMs)
  const socket = await open(place, key, 'questions', signal)
  try {
    const answer: unknown = JSON.parse(await get(socket, question, signal))
    return QUESTIONS[question].parse(answer) as z.output<(typeof QUESTIONS)[Q]>
  } finally {
    socket.destroy()
  }
}

async function open(
  place: AgentAddress,
  key: Buffer,
  destination: AgentDestination,
  signal: AbortSignal,
  hostTimeoutMs?: number,
): Promise<Socket> {
  const options = {
    host: place.host,
    port: place.port,
    secureContext,
    pskCallback: () => ({ psk: key, identity: formatIdentity(destination) }),
    // Refuses servers that present a certificate instead of the key, whatever NODE_TLS_REJECT_UNAUTHORIZED says.
    rejectUnauthorized: true,
    highWaterMark: BUFFER_BYTES,
  }
  const socket = joinRecords((onread) => {
    // The types of tls.connect() lack this option of net.connect().
    const all = { ...options, onread }
    return connect(all)
  })
  // Every error is followed by 'close'. This handler stays until the caller adds its own.
  socket.on('error', () => {})
  const stop = () => socket.destroy(new AgentError(place, 'ETIMEDOUT'))
  signal.addEventListener('abort', stop, { once: true })
  // If this process was busy, it first learns whether the host has accepted the connection.
  const stopUnreached = () => setImmediate(() => socket.connecting && stop())
  const timer = hostTimeoutMs === undefined ? undefined : setTimeout(stopUnreached, hostTimeoutMs)
  try {
    if (signal.aborted) stop()
    await once(socket, 'secureConnect')
    const opened = await firstByte(socket)
    if (opened === OPENED.foreign) throw new AgentError(place, 'EACCES')
    if (opened === OPENED.refused) throw new AgentError(place, 'ECONNREFUSED')
    if (opened !== OPENED.connected) throw new AgentError(place, 'ECONNRESET')
    return socket.setNoDelay(true).setKeepAlive(true, KEEP_ALIVE_MS)
  } catch (error) {
    socket.destroy()
    // Errors of TLS: another program listens on this port, or an agent with another key.
    if (isSystemError(error)) throw error
    throw new AgentError(place, 'ECONNREFUSED', error)
  } finally {
    signal.removeEventListener('abort', stop)
    clearTimeout(timer)
  }
}

/** True for errors of the network, and for an AgentError. */
function isSystemError(error: unknown): boolean {
  const code = systemCode(error) ?? ''
  return /^E[A-Z]+$/.test(code) && code !== 'EPROTO'
}

/** Reads the first byte, and leaves all others in the socket. Undefined if the connection was closed. */
function firstByte(socket: Socket): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    const end = (settle: () => void) => {
      socket.off('readable', read).off('error', fail).off('close', close)
      settle()
    }
    const read = () => {
      const bytes: Buffer | null = socket.read(1)
      if (bytes !== null) end(() => resolve(bytes[0]))
    }
    const fail = (error: Error) => end(() => reject(error))
    const close = () => end(() => resolve(undefined))
    socket.on('readable', read).on('error', fail).on('close', close)
  })
}

async function addressesOf(hosts: readonly string[], signal: AbortSignal): Promise<string[]> {
  const aborted = once(signal, 'abort').then(() => [])
  const found = await Promise.all(
    hosts.map((host) => Promise.race([aborted, lookup(host, { all: true }).catch(() => [])])),
  )
  return [...new Set(found.flat().map(({ address }) => address))]
}

async function tryPlace(
  place: AgentAddress,
  key: Buffer,
  signal: AbortSignal,
): Promise<AgentAddress | 'refused' | undefined> {
  try {
    const socket = await open(place, key, 'questions', signal)
    socket.destroy()
    return place
  } catch (error) {
    return systemCode(error) === 'ECONNREFUSED' ? 'refused' : undefined
  }
}

/** Returns the first place that is found, or undefined as soon as all tries have failed. */
async function firstPlace(
  tries: readonly ReturnType<typeof tryPlace>[],
): Promise<AgentAddress | undefined> {
  const found = tries.map(async (each) => {
    const place = await each
    if (typeof place === 'object') return place
    throw new Error('not found')
  })
  return Promise.any(found).catch(() => undefined)
}

async function get(socket: Socket, path: string, signal: AbortSignal): Promise<string> {
  const asked = request({ path, signal, createConnection: () => socket }).end()
  const [answer] = (await once(asked, 'response')) as [IncomingMessage]
  let body = ''
  for await (const chunk of answer.setEncoding('utf8')) {
    body += chunk
    if (body.length > ANSWER_CHARACTERS) throw new Error(`The answer to ${path} is too long.`)
  }
  return body
}
