import { setTimeout as delay } from 'node:timers/promises'
import type { Member, Membership } from '../../../cluster/index.ts'
import { AtelierError } from '../../errors.ts'
import type { SessionCacheSync } from '../../sessions/session-cache.ts'
import type { Session } from '../../sessions/session.ts'
import type { NodeRow } from '../cluster-node.ts'
import type { KnownNodes } from '../known-nodes.ts'
import type { PeerLinks } from './peer-links.ts'

/** Another node of the cluster, with the facts needed to reach it. */
export interface Peer {
  readonly name: string
  /** Scheme, host and port of its HTTP server. */
  readonly url: string
  /** True while the node is considered failed; no requests are sent to it. */
  readonly failed: boolean
  /**
   * True while the node shuts down and until it is back. It may close idle connections at any
   * moment.
   */
  readonly leaving?: boolean
  /** Since when it has failed, if known. */
  readonly since?: Date | undefined
  /** The node at `url` that forwards the requests, if this node cannot reach the peer itself. */
  readonly via?: string
}

/**
 * A node that renewed its lease within this time in ms is alive, even if gossip disagrees. Leases
 * are renewed every 2.5 s.
 */
const FRESH_MS = 6000
/** How long to wait for a node that has shut down normally, in ms, because it may restart. */
const RESTART_MS = 15_000

interface KnownPeersDeps {
  readonly membership: Pick<Membership, 'get'>
  readonly nodes: Pick<KnownNodes, 'get' | 'all' | 'age'>
  readonly sessions: Pick<SessionCacheSync, 'readOne'>
  readonly links: Pick<PeerLinks, 'cutSince' | 'relayTo' | 'wasIsolated'>
}

/** Combines the state of other nodes from gossip and from the nodes table. */
export class KnownPeers {
  readonly #deps: KnownPeersDeps

  constructor(deps: KnownPeersDeps) {
    this.#deps = deps
  }

  /**
   * Returns a node by name; undefined if its address is unknown. If this node cannot connect to it,
   * requests go through another node. Without such a node, it counts as failed.
   */
  get(name: string): Peer | undefined {
    const { links, nodes } = this.#deps
    // The silence of others says nothing about them while the fault is this node's own.
    if (links.wasIsolated()) return this.#direct(name, 0)
    const peer = this.#direct(name, nodes.age())
    const since = links.cutSince(name)
    if (peer === undefined || peer.failed || since === undefined) return peer
    const relay = links.relayTo(name)
    return relay ? { ...peer, url: relay.url, via: relay.name } : { ...peer, failed: true, since }
  }

  #direct(name: string, age: number): Peer | undefined {
    const { membership, nodes } = this.#deps
    const member = membership.get(name)
    if (member === undefined || member.state === 'failed') {
      return peerByLease(name, member, nodes.get(name), age)
    }
    return { name, url: member.url, failed: false, leaving: member.state === 'leaving' }
  }

  /** Returns all other nodes that this one can reach. `own` is the name of this node. */
  others(own: string): readonly Peer[] {
    return this.#deps.nodes.all().flatMap(({ name }) => {
      const peer = name === own ? undefined : this.get(name)
      return peer?.failed === false && peer.via === undefined ? [peer] : []
    })
  }

  /**
   * Reads a session again after the node that should hold it has denied that. Throws
   * DATABASE_UNAVAILABLE.
   */
  async refresh(sessionId: string): Promise<void> {
    await this.#deps.sessions.readOne(sessionId)
  }
}

/** The other nodes, for routing requests. */
export type Peers = Pick<KnownPeers, 'get' | 'refresh'>

/**
 * Determines the state of a node that gossip does not reach. If gossip is blocked, for example by a
 * firewall, a node still counts as alive while it renews its lease. `age` is how many ms ago the row
 * was read.
 */
function peerByLease(
  name: string,
  member: Pick<Member, 'url'> | undefined,
  row: NodeRow | undefined,
  age: number,
): Peer | undefined {
  const url = row?.url ?? member?.url
  if (url === undefined) return undefined
  if (row === undefined) return { name, url, failed: true }
  const { leftAt, renewedAt } = row
  const since = leftAt ?? renewedAt
  // Compare only times of the database, because this server's clock may differ.
  const atRead = row.now.getTime() - since.getTime()
  // If gossip no longer knows the node, do not assume more than the row says: the node may just
  // have left in order to restart.
  const silentFor = member === undefined && leftAt === null ? atRead : atRead + age
  if (silentFor < (leftAt === null ? FRESH_MS : RESTART_MS)) {
    return { name, url, failed: false, leaving: leftAt !== null }
  }
  return { name, url, failed: true, since }
}

/** What another node is needed for, as its errors describe it. */
const PURPOSES = {
  session: {
    which: ', which runs this session,',
    rest: ' The session itself may still be running.',
  },
  'job output': {
    which: ', which stores the output of this job,',
    rest: ' The job itself may still be running.',
  },
  /** The node answers API requests in place of this one. */
  api: { which: '', rest: '' },
} as const

/** What another node is needed for. */
export type Purpose = keyof typeof PURPOSES

/** Builds the error for a node that does not respond. `since` is when it failed, if known. */
export function nodeUnreachable(
  node: string,
  since?: Date,
  cause?: unknown,
  purpose: Purpose = 'session',
): AtelierError {
  const { which, rest } = PURPOSES[purpose]
  const what = since ? `has not responded since ${timeOf(since)}` : 'does not respond'
  const message = `The server ${node}${which} ${what}. It may be restarting or unreachable.${rest}`
  return new AtelierError('NODE_UNREACHABLE', message, { cause })
}

/** Builds the error for a session whose server is lost. */
export function sessionLost({ node, stateAt }: Pick<Session, 'node' | 'stateAt'>): AtelierError {
  const message = `The server ${node} of this session has been lost since ${timeOf(stateAt)}. The session continues if its server returns. You can also restart it on another server from your sessions page.`
  return new AtelierError('SESSION_LOST', message)
}

function timeOf(date: Date): string {
  return `${date.toISOString().slice(0, 16).replace('T', ' ')} UTC`
}

/** How long a request waits for a node that accepts no requests, in ms. */
export interface WaitTimes {
  /**
   * Minimum pause between attempts. The actual pause is up to twice as long, so that waiting
   * requests spread out.
   */
  readonly pauseMs: number
  /** Maximum total waiting time. */
  readonly maxMs: number
}

/** A restarting node needs less time than this, even on a busy server. */
export const WAIT_TIMES: WaitTimes = { pauseMs: 100, maxMs: 15_000 }

/**
 * An attempt to send a request to another node has failed. NODE_UNREACHABLE means that nothing was
 * sent. SESSION_MOVED and NODE_STOPPING mean that the node refused the request. After any other
 * error, the request may have reached the IDE.
 */
export class AttemptError extends Error {
  readonly reason: AtelierError
  readonly peer: Peer

  constructor(reason: AtelierError, peer: Peer) {
    super(reason.message)
    this.reason = reason
    this.peer = peer
  }
}

/**
 * Calls `send` until the node that holds the session accepts the request. Waits while that node
 * restarts, and reads the session again once if it has moved. `attempt` counts from 1. Before each
 * further attempt, `send` must authorize the request again, because the state may have changed.
 * Throws the error to report. Only an AttemptError leads to a further attempt.
 */
export async function withRetries<T>(
  send: (attempt: number) => Promise<T>,
  on: {
    readonly sessionId: string
    /** True if the request changes nothing, so that it may reach the IDE twice (RFC 9110, 9.2.2). */
    readonly isSafe: boolean
    /** False if a node that refuses the request has consumed its body. */
    readonly isRepeatable: boolean
    readonly peers: Pick<Peers, 'refresh'>
    readonly times: WaitTimes
    /** What the node is needed for, for its error message. */
    readonly purpose?: Purpose | undefined
  },
): Promise<T> {
  let mayReachTwice = on.isSafe
  let hasMoved = false
  let since: number | undefined
  for (let attempt = 1; ; attempt++) {
    try {
      return await send(attempt)
    } catch (thrown) {
      if (!(thrown instanceof AttemptError)) throw thrown
      const { reason, peer } = thrown
      const { code } = reason
      since ??= performance.now()
      const isCut = code === 'IDE_UNREACHABLE'
      const isUnsent = code === 'NODE_UNREACHABLE'
      const isAway = isUnsent || code === 'NODE_STOPPING' || (isCut && mayReachTwice)
      if (isCut) mayReachTwice = false
      if (code === 'SESSION_MOVED' && on.isRepeatable && !hasMoved) {
        hasMoved = true
        await on.peers.refresh(on.sessionId)
      } else if (
        isAway &&
        (isUnsent || on.isRepeatable) &&
        performance.now() - since < on.times.maxMs
      ) {
        await delay(on.times.pauseMs * (1 + Math.random()))
      } else {
        throw isUnsent || isCut || code === 'IDE_TIMEOUT'
          ? nodeUnreachable(peer.name, peer.since, reason.cause, on.purpose)
          : reason
      }
    }
  }
}
