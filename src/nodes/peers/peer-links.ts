import { EventEmitter } from 'node:events'
import { connect, isIP } from 'node:net'
import { type Member, type Membership, MetaTooLargeError } from '../../../cluster/index.ts'
import { systemCode } from '../../errors.ts'
import type { Log } from '../../log.ts'
import type { Task } from '../../system/task.ts'
import type { NodeLease } from '../node-lease.ts'

/** Long enough for a second SYN, which the system sends after 1 s. */
const CONNECT_MS = 1200
/** The host itself or a router reports that there is no way. All other errors come from the peer. */
const NO_WAY = new Set(['ETIMEDOUT', 'EHOSTUNREACH', 'ENETUNREACH', 'EHOSTDOWN'])
/** A lease that is older than this, in ms, has missed a renewal. */
const MISSED_RENEWAL_MS = 3000
/** How long a node that was isolated may need to hear from all others again, in ms. */
const CATCH_UP_MS = 10_000

/** A node that forwards requests to another one. */
export type Relay = Pick<Member, 'name' | 'url'>

/**
 * Checks every second whether this node can connect to each other node. Gossip cannot tell, because
 * it keeps a member alive as long as any other member reaches it. `cut` is emitted when a connection
 * becomes impossible. A node whose process restarts refuses connections, so its link is intact.
 */
export class PeerLinks extends EventEmitter<{ cut: [node: string] }> implements Task {
  readonly name = 'check-links'
  readonly period = 1000
  readonly #deps
  readonly #connects: (url: string) => Promise<boolean>
  readonly #cutSince = new Map<string, Date>()
  #isolatedAt = -Infinity

  constructor(deps: {
    membership: Pick<Membership, 'members' | 'local' | 'updateMeta'>
    lease: Pick<NodeLease, 'age'>
    log: Log
    /** Tests whether the host of this URL is reachable. */
    connects?: (url: string) => Promise<boolean>
  }) {
    super()
    this.#deps = deps
    this.#connects = deps.connects ?? connects
  }

  /** Returns since when this node cannot connect to a node; undefined if it can. */
  cutSince(name: string): Date | undefined {
    return this.#cutSince.get(name)
  }

  /** Returns whether this node reaches neither the database nor any other node, or has only just reached them again. */
  wasIsolated(now = performance.now()): boolean {
    return now - this.#isolatedAt < CATCH_UP_MS
  }

  /** The names of the running nodes to which this node cannot connect. */
  get unreachable(): readonly string[] {
    return this.#deps.membership
      .members()
      .filter(({ name, state }) => state !== 'failed' && this.#cutSince.has(name))
      .map(({ name }) => name)
  }

  /** Returns a node that can forward requests to `name`, which this node cannot reach. */
  relayTo(name: string): Relay | undefined {
    const { local } = this.#deps.membership
    return this.#deps.membership
      .members()
      .find(
        (member) =>
          member.name !== name &&
          member.name !== local.name &&
          member.state === 'alive' &&
          member.meta.unreachable?.includes(name) !== true &&
          !this.#cutSince.has(member.name),
      )
  }

  /** Checks all members, also failed ones, whose connections must be closed. */
  async run(): Promise<void> {
    const others = this.#deps.membership
      .members()
      .filter(({ name }) => name !== this.#deps.membership.local.name)
    const names = new Set(others.map(({ name }) => name))
    for (const name of this.#cutSince.keys()) if (!names.has(name)) this.#cutSince.delete(name)
    await Promise.all(others.map((member) => this.#check(member)))
    const isAlone = others.length > 0 && others.every(({ name }) => this.#cutSince.has(name))
    if (isAlone && this.#deps.lease.age() > MISSED_RENEWAL_MS) this.#isolatedAt = performance.now()
    this.#publish()
  }

  async #check({ name, url }: Member): Promise<void> {
    // Two attempts, so that a short disturbance closes no connections.
    const isIntact = (await this.#connects(url)) || (await this.#connects(url))
    const wasCut = this.#cutSince.has(name)
    if (isIntact && wasCut) {
      this.#cutSince.delete(name)
      this.#deps.log.info({ node: name }, 'connections to a node are possible again')
    } else if (!isIntact && !wasCut) {
      this.#cutSince.set(name, new Date())
      this.#deps.log.warn({ node: name, url }, 'cannot connect to a node')
      this.emit('cut', name)
    }
  }

  /** Tells the other nodes by gossip. If the names do not fit into a datagram, omits the last ones. */
  #publish(): void {
    for (let names = this.unreachable; ; names = names.slice(0, -1)) {
      try {
        this.#deps.membership.updateMeta({ unreachable: names.length === 0 ? undefined : names })
        return
      } catch (error) {
        if (!(error instanceof MetaTooLargeError) || names.length === 0) throw error
      }
    }
  }
}

/** False if no connection to the host of this URL is possible; true if it accepts or refuses one. */
export async function connects(url: string, limitMs = CONNECT_MS): Promise<boolean> {
  const { protocol, hostname, port } = new URL(url)
  const host = hostname.replace(/^\[(.*)\]$/, '$1')
  const socket = connect({ host, port: Number(port) || (protocol === 'https:' ? 443 : 80) })
  let timer: NodeJS.Timeout | undefined
  const isIntact = await new Promise<boolean>((resolve) => {
    const startTimer = (): void => {
      // After a stall of this process, first process the connection that was opened meanwhile.
      timer = setTimeout(() => setImmediate(() => resolve(false)), limitMs)
    }
    // A slow name server says nothing about the link.
    if (isIP(host) === 0) socket.once('lookup', startTimer)
    else startTimer()
    socket.once('connect', () => resolve(true))
    socket.on('error', (error) => resolve(!NO_WAY.has(systemCode(error) ?? '')))
  })
  clearTimeout(timer)
  socket.destroy()
  return isIntact
}
