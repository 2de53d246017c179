import type { Log } from '../log.ts'
import {
  fetchServerState,
  choosePrimary,
  describeStates,
  markOutdated,
  type ServerState,
  type Timelines,
} from './server-state.ts'
import type { Server } from './servers.ts'

/**
 * The pause in ms between searches while statements succeed. Without these searches, a node would stay with a former
 * primary that still runs, while restarted nodes use the new one.
 */
const CALM_MS = 5000

/** The pause in ms after a statement has failed, or while no server is writable. */
const HURRIED_MS = 500

/** The reason why the database is unavailable if none of several servers is writable. */
export class NoPrimary extends Error {
  readonly #states: readonly ServerState[]

  constructor(states: readonly ServerState[]) {
    super(`database.url names no usable primary: ${describeStates(states)}`)
    this.#states = states
  }

  /** A getter, because the states contain the password and logs print the fields of errors. */
  get states(): readonly ServerState[] {
    return this.#states
  }
}

/** Finds the primary among several servers, and notices when another one takes its place. */
export class PrimaryWatch {
  readonly #deps: { readonly log: Log }
  /** Only their settings change, so a running search can still compare them. */
  readonly #servers: readonly { readonly name: string; config: Server['config'] }[]
  #states: readonly ServerState[] = []
  #timelines: Timelines = new Map()
  #current: Server | undefined
  /** Set from `start` to `stop`. */
  #onMove: ((primary: Server) => void) | undefined
  #timer: NodeJS.Timeout | undefined
  /** True during the long pause between two searches. */
  #isCalm = false
  #isMissing = false

  constructor(deps: { readonly servers: readonly Server[]; readonly log: Log }) {
    this.#deps = deps
    this.#servers = deps.servers
  }

  /** The answers of the last search. */
  get states(): readonly ServerState[] {
    return this.#states
  }

  /** Asks all servers at once, and returns the primary if there is one. */
  async search(): Promise<Server | undefined> {
    const answers = await Promise.all(this.#servers.map(fetchServerState))
    const { states, timelines } = markOutdated(answers, this.#timelines)
    this.#states = states
    this.#timelines = timelines
    const primary = choosePrimary(states, this.#current)
    this.#current = primary ?? this.#current
    return primary
  }

  /** Searches regularly, and calls `onMove` with each new primary. */
  start(onMove: (primary: Server) => void): void {
    this.#onMove = onMove
    this.#searchAfter(CALM_MS)
  }

  /** Takes new settings for the same servers, and returns the server in use. */
  useServers(servers: readonly Server[]): Server | undefined {
    for (const [index, server] of this.#servers.entries()) {
      server.config = servers[index]?.config ?? server.config
    }
    return this.#current
  }

  /** Brings the next search forward. */
  hurry(): void {
    if (this.#isCalm) this.#searchAfter(HURRIED_MS)
  }

  stop(): void {
    this.#onMove = undefined
    this.#isCalm = false
    clearTimeout(this.#timer)
  }

  #searchAfter(ms: number): void {
    clearTimeout(this.#timer)
    this.#isCalm = ms === CALM_MS
    this.#timer = setTimeout(() => void this.#check(), ms).unref()
  }

  async #check(): Promise<void> {
    this.#isCalm = false
    const before = this.#current
    const primary = await this.search()
    if (this.#onMove === undefined) return
    const { log } = this.#deps
    const servers = describeStates(this.#states)
    if (primary === undefined) {
      if (!this.#isMissing) log.warn({ servers }, 'database.url names no usable primary')
    } else if (primary !== before) {
      log.warn({ primary: primary.name, servers }, 'the database has a new primary')
      this.#onMove(primary)
    }
    this.#isMissing = primary === undefined
    this.#searchAfter(this.#isMissing ? HURRIED_MS : CALM_MS)
  }
}
