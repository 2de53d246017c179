import { connect, type Socket } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { AtelierError } from '../../errors.ts'
import type { JobPort } from '../../launcher/service/job.ts'
import type { Launcher } from '../../launcher/service/launcher.ts'
import { type Session } from '../session.ts'
import { isFinal } from '../../placement/session-state.ts'

/**
 * How long known ports are used without a new check, in ms. Each new connection is checked in any
 * case.
 */
const FRESH_MS = 2_000
/** Minimum interval between checks for a missing port, in ms. */
const APART_MS = 500

type PortOwner = Pick<Session, 'id' | 'epoch' | 'jobId' | 'state' | 'location'>

interface Seen {
  readonly jobId: string
  /** When the check began. */
  readonly at: number
  readonly ports: readonly JobPort[]
}

/**
 * Determines which ports the processes of each session serve, according to the host that runs them.
 * To keep checks rare, results are cached, simultaneous callers share a check, and requests for
 * missing ports are throttled.
 */
export class SessionPorts {
  readonly #deps
  readonly #seen = new Map<string, Seen>()
  readonly #current = new Map<string, Promise<readonly JobPort[]>>()
  readonly #next = new Map<string, Promise<readonly JobPort[]>>()

  constructor(deps: {
    launcher: Pick<Launcher, 'ports'>
    /** Knows the ports of sessions on other hosts. */
    agents?: { ports(session: PortOwner): Promise<readonly JobPort[]> }
  }) {
    this.#deps = deps
  }

  /**
   * Returns the current ports, one entry per address. Throws AtelierError if they cannot be
   * determined.
   */
  async list(session: PortOwner): Promise<readonly JobPort[]> {
    if (session.jobId === null || isFinal(session.state) || session.state === 'Starting') return []
    return this.#check(session, session.jobId)
  }

  /**
   * Returns where the session serves this port, from the cache if possible. Throws PORT_NOT_SERVED
   * if it does not, and LAUNCHER_UNAVAILABLE if that cannot be determined.
   */
  async find(session: PortOwner, port: number): Promise<readonly JobPort[]> {
    const calledAt = performance.now()
    const seen = this.#cache(session)
    const age = seen === undefined ? Infinity : calledAt - seen.at
    const known = seen === undefined ? [] : at(seen.ports, port)
    if (known.length > 0) {
      // Refresh in the background; each new connection is checked separately.
      if (age > FRESH_MS) void this.list(session).catch(() => undefined)
      return known
    }
    // The app may have started since the last check, so check again before refusing, but not too
    // often.
    if (age < APART_MS) await delay(APART_MS - age)
    const later = this.#cache(session)
    const isLater = later !== undefined && later.at > calledAt
    const found = at(isLater ? later.ports : await this.list(session), port)
    if (found.length === 0) throw portNotServed(port)
    return found
  }

  /**
   * True if the same socket still listens there, according to a check that begins after this call.
   */
  async stillServes(session: PortOwner, { port, address, listener }: JobPort): Promise<boolean> {
    const now = at(await this.list(session), port)
    return now.some((each) => each.address === address && each.listener === listener)
  }

  forget(id: string): void {
    this.#seen.delete(id)
  }

  #cache(session: PortOwner): Seen | undefined {
    const seen = this.#seen.get(session.id)
    return seen?.jobId === session.jobId ? seen : undefined
  }

  /** Returns the result of a check that begins after this call. */
  #check(session: PortOwner, jobId: string): Promise<readonly JobPort[]> {
    const next = this.#next.get(jobId)
    if (next !== undefined) return next
    const current = this.#current.get(jobId)
    const begin = () => this.#begin(session, jobId)
    if (current === undefined) return begin()
    const following = current.then(begin, begin)
    this.#next.set(jobId, following)
    return following
  }

  #begin(session: PortOwner, jobId: string): Promise<readonly JobPort[]> {
    this.#next.delete(jobId)
    const at = performance.now()
    const agents = session.location?.kind === 'address' ? this.#deps.agents : undefined
    const check = (agents?.ports(session) ?? this.#deps.launcher.ports(jobId))
      .then((ports) => {
        this.#seen.set(session.id, { jobId, at, ports })
        return ports
      })
      .finally(() => this.#current.delete(jobId))
    this.#current.set(jobId, check)
    return check
  }
}

/** The error for a port that no process of the session serves, with advice. */
function portNotServed(port: number): AtelierError {
  return new AtelierError(
    'PORT_NOT_SERVED',
    `No program in this session listens on port ${port}. Start your web app in a terminal, notebook or console of this session, on 127.0.0.1 and port ${port}. Then reload this page.`,
  )
}

/** The error for a port whose program sends data first, which web servers never do. */
export function notWebApp(port: number): AtelierError {
  return new AtelierError(
    'APP_UNREACHABLE',
    `The program on port ${port} of this session is not a web app.`,
  )
}

/** The error for a web app that listens but does not respond, with advice. */
export function appUnreachable(port: number, cause?: unknown): AtelierError {
  return new AtelierError(
    'APP_UNREACHABLE',
    `The web app on port ${port} of this session does not respond. Check in the session whether it is still running. If not, restart it and reload this page.`,
    { cause },
  )
}

function at(ports: readonly JobPort[], port: number): readonly JobPort[] {
  return ports.filter((each) => each.port === port)
}

const CONNECT_TIMEOUT_MS = 10_000
/** Number of attempts if the app restarts while we connect. */
const ATTEMPTS = 3
/** The buffer size of undici's own connections. */
const BUFFER_BYTES = 65_536

/**
 * Connects to a web app that the session serves on this port of the loopback. The same socket must
 * listen there before and after connecting, so that no other account can take over the port in
 * between. Throws PORT_NOT_SERVED, APP_UNREACHABLE, or LAUNCHER_UNAVAILABLE if the listener cannot
 * be determined.
 */
export async function connectToApp(
  ports: Pick<SessionPorts, 'find' | 'stillServes' | 'list'>,
  session: PortOwner,
  port: number,
): Promise<Socket> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    for (const served of await ports.find(session, port)) {
      const socket = await open(served)
      if (socket === undefined) continue
      const isOwn = await ports.stillServes(session, served).catch((error: unknown) => {
        socket.destroy()
        throw error
      })
      if (isOwn && !socket.destroyed) return socket
      socket.destroy()
    }
    // The known ports are out of date.
    await ports.list(session)
  }
  throw appUnreachable(port)
}

/** Opens a connection; undefined if that fails. */
function open({ address, port }: JobPort): Promise<Socket | undefined> {
  return new Promise((resolve) => {
    const options = { host: address, port, noDelay: true, highWaterMark: BUFFER_BYTES }
    const socket = connect(options)
    const limit = setTimeout(() => socket.destroy(), CONNECT_TIMEOUT_MS)
    // Every error is followed by 'close'. This handler stays until the caller adds its own.
    socket.on('error', () => {})
    socket.once('close', () => {
      clearTimeout(limit)
      resolve(undefined)
    })
    socket.once('connect', () => {
      clearTimeout(limit)
      resolve(socket)
    })
  })
}
