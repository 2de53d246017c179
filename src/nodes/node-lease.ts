import { freemem, loadavg } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import type { Membership } from '../../cluster/index.ts'
import { systemCode } from '../errors.ts'
import type { Log } from '../log.ts'
import { serverMemory } from '../system/linux/memory-shares.ts'
import type { Task } from '../system/task.ts'
import type { SessionCache } from '../sessions/session-cache.ts'
import type { SessionStore } from '../sessions/session-store.ts'
import { isFinal } from '../placement/session-state.ts'
import {
  type ClockReadTimes,
  clockAhead,
  clockSentence,
  JoinError,
  nameTaken,
} from './node-checks.ts'
import {
  EARLIER_BOOT_SILENCE_MS,
  type NewNode,
  type NodeRow,
  type NodeStore,
  NOTABLE_CLOCK_DIFFERENCE_MS,
} from './cluster-node.ts'
import type { KnownNodes } from './known-nodes.ts'

/** The SQLSTATEs for a missing schema, table and column. */
const MISSING_SCHEMA = ['3F000', '42P01', '42703']
const REGISTER_AGAIN_MS = 500

/**
 * Maintains this node's row and its lease, which shows other nodes that its sessions are still
 * running. During a database outage the lease does not end: no other node can take over the
 * sessions then.
 */
export class NodeLease {
  readonly #deps
  readonly #node: Omit<NewNode, 'url' | 'gossipAddress'>
  readonly #rejoin: () => Promise<void>
  #url: string
  #gossipAddress: string | null
  #row: NodeRow | undefined
  /** Start of uninterrupted renewals, by the monotonic clock. */
  #heldSince: number | undefined
  #renewedAt = 0
  #databaseMs: number | null = null
  #clockAheadMs: number | null = null
  #clockOrigin = clockOrigin()
  #isClockWrong = false

  constructor(deps: {
    store: NodeStore
    node: NewNode
    /** False while this node gets no hints. */
    listening: () => boolean
    /** Prepares a database that has lost this node's row. Throws JoinError if the node cannot continue with it. */
    rejoin?: () => Promise<void>
    log: Log
  }) {
    const { url, gossipAddress, ...node } = deps.node
    this.#deps = deps
    this.#node = node
    this.#url = url
    this.#gossipAddress = gossipAddress
    this.#rejoin = deps.rejoin ?? (async () => undefined)
  }

  /** Duration of the lease without renewal, in ms. */
  get duration(): number {
    return this.#node.lease
  }

  /** This node's row at the last renewal. */
  get row(): NodeRow | undefined {
    return this.#row
  }

  /**
   * By how many ms this server's clock is ahead of the database's; negative if it is behind. If the
   * clock was set since the last renewal, that counts too, in whole seconds.
   */
  get clockAheadMs(): number {
    const step = Math.round((clockOrigin() - this.#clockOrigin) / 1000) * 1000
    return (this.#clockAheadMs ?? 0) + step
  }

  /**
   * Returns for how many ms the lease has been renewed without interruption; 0 if it is not valid.
   */
  heldFor(): number {
    const now = performance.now()
    if (this.#heldSince === undefined || now - this.#renewedAt > this.duration) return 0
    return now - this.#heldSince
  }

  /** Returns the time since the last renewal, in ms. */
  age(): number {
    return performance.now() - this.#renewedAt
  }

  /**
   * Registers the node's name. Throws JoinError if another server uses the name, and
   * DATABASE_UNAVAILABLE.
   */
  async take(): Promise<NodeRow> {
    const wanted = { ...this.#node, url: this.#url, gossipAddress: this.#gossipAddress }
    let firstRenewal: Date | undefined
    for (;;) {
      const row = await this.#deps.store.register(wanted)
      if (row !== undefined) return this.#renewed(row)
      const holder = (await this.#deps.store.all()).find(({ name }) => name === wanted.name)
      firstRenewal ??= holder?.renewedAt
      // The holder is either this server before a crash, or the original of which this server is a copy.
      const mayBeEarlierBoot =
        holder?.installation === wanted.installation &&
        holder.renewedAt.getTime() === firstRenewal?.getTime() &&
        holder.now.getTime() - holder.renewedAt.getTime() < 2 * EARLIER_BOOT_SILENCE_MS
      if (!mayBeEarlierBoot) throw nameTaken(wanted.name, holder)
      await delay(REGISTER_AGAIN_MS)
    }
  }

  /** Sets new addresses of this node, which the next renewal publishes. */
  moved(url: string, gossipAddress: string | null): void {
    this.#url = url
    this.#gossipAddress = gossipAddress
  }

  /**
   * Renews the lease, and registers the name again if the row was removed or lost. Throws JoinError if
   * another process has taken over this node, which is permanent, and DATABASE_UNAVAILABLE, after
   * which a retry makes sense.
   */
  async renew(): Promise<NodeRow> {
    const { name, bootId, lease } = this.#node
    const since = performance.now()
    const askedAt = Date.now()
    const row = await this.#deps.store
      .renew({
        name,
        bootId,
        lease,
        url: this.#url,
        gossipAddress: this.#gossipAddress,
        databaseMs: this.#databaseMs,
        listening: this.#deps.listening(),
        clockAheadMs: this.#clockAheadMs,
        availableMemoryBytes: Math.min(freemem(), serverMemory()),
      })
      .catch((error: unknown) => {
        this.#deps.log.warn({ err: error }, 'cannot renew the lease of this node')
        if (MISSING_SCHEMA.includes(systemCode(error) ?? '')) return undefined
        throw error
      })
    this.#databaseMs = performance.now() - since
    if (row !== undefined) {
      this.#checkClock(row, { askedAt, answeredAt: Date.now() })
      return this.#renewed(row)
    }
    await this.#rejoin()
    const present = (await this.#deps.store.all()).find((each) => each.name === name)
    // After a failover, the row may be that of an earlier start.
    if (present === undefined || present.startedAt < (this.#row?.startedAt ?? new Date(0))) {
      this.#deps.log.warn('the database has forgotten this node, so it registers again')
      return this.take()
    }
    // Only a column was missing.
    if (present.bootId === bootId) return present
    throw new JoinError(
      `Another process has started as the node ${name}, so this one stops. Give each server its own node name (node.name) and data directory.`,
    )
  }

  /** Ends the lease normally; sessions keep running. Never rejects. */
  async release(idleMs?: number): Promise<void> {
    await this.#deps.store.release(this.#node, idleMs).catch(() => undefined)
  }

  #renewed(row: NodeRow): NodeRow {
    const now = performance.now()
    if (this.heldFor() === 0) this.#heldSince = now
    this.#renewedAt = now
    this.#row = row
    return row
  }

  /** Logs when the clock becomes wrong, and when it is right again. */
  #checkClock({ now }: NodeRow, asked: ClockReadTimes): void {
    const ahead = clockAhead(now, asked)
    const isWrong = Math.abs(ahead) > NOTABLE_CLOCK_DIFFERENCE_MS
    this.#clockAheadMs = ahead
    this.#clockOrigin = clockOrigin()
    if (isWrong && !this.#isClockWrong) {
      const fix = 'Synchronize both clocks (NTP): above 30 s, this node cannot start again.'
      this.#deps.log.warn(`${clockSentence(ahead)} ${fix}`)
    } else if (!isWrong && this.#isClockWrong) {
      this.#deps.log.info("The clock of this server agrees with the database's clock again.")
    }
    this.#isClockWrong = isWrong
  }
}

/** Returns a time in ms that changes only if the clock is set. */
function clockOrigin(): number {
  return Date.now() - performance.now()
}

/** Renews this node's lease, and publishes its load, sessions and draining state by gossip. */
export class RenewLease implements Task {
  readonly name = 'renew-lease'
  readonly #deps: RenewLeaseDeps

  constructor(deps: RenewLeaseDeps) {
    this.#deps = deps
  }

  /** Short enough that some renewals can fail before the lease expires. */
  get period(): number {
    return Math.min(2500, this.#deps.lease.duration / 4)
  }

  /** Renews once. If the database is unavailable, the next period is the retry. */
  async run(): Promise<void> {
    const { lease, membership, sessionCache, processors, superseded } = this.#deps
    const { name } = membership.local
    const live = sessionCache
      .all()
      .filter((each) => each.node === name && each.cluster === null && !isFinal(each.state))
    const [load = 0] = loadavg()
    membership.updateMeta({ sessions: live.length, load: load / processors })
    try {
      const { draining } = await lease.renew()
      membership.updateMeta({ draining })
    } catch (error) {
      // The lease logs an unavailable database itself.
      if (error instanceof JoinError) superseded(error)
    }
  }
}

interface RenewLeaseDeps {
  readonly lease: NodeLease
  readonly membership: Membership
  readonly sessionCache: SessionCache
  readonly processors: number
  /** Called when another process has taken over this node. */
  readonly superseded: (error: JoinError) => void
}

/**
 * Marks nodes with an expired lease, and their sessions, as lost. Any node can do it, and only one
 * of them does.
 */
export class LoseNodes implements Task {
  readonly name = 'lose-nodes'
  readonly period = 2000
  readonly #deps: LoseNodesDeps

  constructor(deps: LoseNodesDeps) {
    this.#deps = deps
  }

  /**
   * Checks once. After a database outage all leases have expired, so a node judges others only
   * after it has held its own lease for a full period.
   */
  async run(): Promise<void> {
    const { nodes, lease, membership, store, sessions, sessionCache, log } = this.#deps
    if (!this.#mayHaveLost()) return
    await nodes.readAll()
    if (lease.heldFor() < lease.duration) return
    for (const { name, epoch } of lostNodes(nodes.all(), membership)) {
      const lost = await store.lose({ name, epoch })
      if (lost !== undefined) log.warn({ node: name }, 'marked a node as lost')
    }
    for (const node of this.#orphaned()) {
      const lost = await sessions.lose(node)
      sessionCache.apply(lost)
      if (lost.length > 0) log.warn({ node, sessions: lost.length }, 'marked sessions as lost')
    }
  }

  /** True if some node does not respond; otherwise the table need not be read. */
  #mayHaveLost(): boolean {
    const { nodes, membership } = this.#deps
    const isHere = (name: string) => {
      const state = membership.get(name)?.state
      return state !== undefined && state !== 'failed'
    }
    return (
      nodes.all().some(({ name, lostAt }) => lostAt === null && !isHere(name)) ||
      this.#orphaned().length > 0
    )
  }

  /** Returns the names of lost and removed nodes on which sessions still run. */
  #orphaned(): readonly string[] {
    const { nodes, sessionCache } = this.#deps
    const names = sessionCache
      .all()
      // Sessions on external clusters do not run on their node.
      .filter(({ state, cluster }) => !isFinal(state) && state !== 'Lost' && cluster === null)
      .map(({ node }) => node)
    return [...new Set(names)].filter((name) => {
      const row = nodes.get(name)
      return row === undefined || row.lostAt !== null
    })
  }
}

interface LoseNodesDeps {
  readonly store: Pick<NodeStore, 'lose'>
  readonly sessions: Pick<SessionStore, 'lose'>
  readonly nodes: KnownNodes
  readonly lease: Pick<NodeLease, 'heldFor' | 'duration'>
  readonly membership: Membership
  readonly sessionCache: SessionCache
  readonly log: Log
}

/**
 * Returns the nodes to mark as lost: gossip cannot reach them, and their lease has expired. Both
 * conditions are necessary: after a network split members may still serve users, and a database
 * outage does not end any node.
 */
export function lostNodes(
  rows: readonly NodeRow[],
  membership: Pick<Membership, 'get'>,
): readonly NodeRow[] {
  return rows.filter(({ name, leaseUntil, leased, lostAt, leftAt, now }) => {
    if (lostAt !== null) return false
    // A node that shut down normally may be restarting, so it also has time until its lease
    // expires.
    if (leftAt === null ? leased : leaseUntil > now) return false
    const state = membership.get(name)?.state
    return state === undefined || state === 'failed'
  })
}
