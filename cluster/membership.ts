import { EventEmitter } from 'node:events'

/**
 * The gossip state of a member. `alive`: responds. `suspect`: has missed probes and may refute the
 * suspicion. `leaving`: responds but will shut down soon. `failed`: considered dead. Members that
 * have left are not listed.
 */
export type MemberState = 'alive' | 'suspect' | 'leaving' | 'failed'

/** The properties that a member publishes and may change while it runs. */
export interface MemberMeta {
  /** The Atelier version. */
  readonly version: string
  /** Number of its sessions. */
  readonly sessions: number
  /** Load average of one minute per processor; 1 is fully busy. */
  readonly load: number
  /** True while it is draining: it keeps its sessions and gets no new ones. */
  readonly draining: boolean
  /** The base URL of its metrics for Prometheus; undefined if there is none. */
  readonly metricsUrl?: string | undefined
  /** The names of running members to which it cannot connect, although others can. */
  readonly unreachable?: readonly string[] | undefined
}

/** A node as gossip sees it. */
export interface Member {
  /** Unique in the cluster, and stable across restarts. */
  readonly name: string
  /** Changes with each start, so that even a fast restart is detected. */
  readonly bootId: string
  /** Start time in ms since 1970, by its own clock. */
  readonly startedAt: number
  /** Gossip address: `10.0.0.1:7946` or `[fd00::1]:7946`. */
  readonly address: string
  /** URL of its HTTP server. */
  readonly url: string
  readonly state: MemberState
  readonly meta: MemberMeta
}

/** Events about other members. They are only hints; the database is authoritative. */
export interface MembershipEvents {
  /** A member has joined, or has returned after a failure. */
  join: [member: Member]
  /** A member has changed its properties or its state. */
  update: [member: Member, before: Member]
  /**
   * A member has a new boot id although no failure was detected: its process has restarted and lost
   * its memory.
   */
  restart: [member: Member, before: Member]
  /** A member has left the cluster normally. */
  leave: [member: Member]
  /** A member is considered dead. It may only be unreachable because of a network split. */
  fail: [member: Member]
  /** Another node that started later uses the same name as this one. */
  conflict: [member: Member]
  /** An error that gossip can handle, such as an unknown seed or a socket error. */
  problem: [error: Error]
}

/** The current members of the cluster, from memory. */
export interface Membership extends EventEmitter<MembershipEvents> {
  /** This node. */
  readonly local: Member
  /** Returns all members including this node, sorted by name, without members that have left. */
  members(): readonly Member[]
  /** Returns the member with this name, which can be this node. */
  get(name: string): Member | undefined
  /**
   * Joins the cluster, and contacts the seeds regularly from then on. Resolves when this node is
   * reachable, even if no other node responds. Rejects with a BindError if the address cannot be
   * used. Call it only once.
   */
  join(): Promise<void>
  /**
   * Publishes changed properties. Throws a MetaTooLargeError if they do not fit; the previous ones
   * then stay valid.
   */
  updateMeta(change: Partial<MemberMeta>): void
  /** Announces that this node will shut down soon: it gets no new sessions and still responds. */
  startLeaving(): void
  /**
   * Announces that this node is gone, and stops. Resolves when everything has stopped; never
   * rejects.
   */
  leave(): Promise<void>
  /** Answers a probe that has arrived over TCP; undefined if it is invalid or meant for another member. */
  respondToProbe(probe: Uint8Array): Uint8Array | undefined
  /** Returns the round-trip time of the last direct probe of a member in ms. */
  roundTrip(name: string): number | undefined
  /** Returns how many ms ago a datagram last arrived directly from a member; undefined if never. */
  heardAgo(name: string): number | undefined
  /** Returns the numbers of received, sent and rejected datagrams since the start. */
  counts(): DatagramCounts
}

/** Returns the addresses (`host:port`) of members to contact; called before every sync. */
export type Seeds = () => readonly string[] | Promise<readonly string[]>

/** Reasons for rejecting a datagram or one of its messages. */
export const REJECTIONS = [
  /** Shorter than any sealed datagram. */
  'too-short',
  /** Longer than any valid datagram. */
  'too-large',
  /** Sealed with an unknown key, for example by a member of another cluster. */
  'unknown-key',
  /**
   * The seal is invalid: the datagram is damaged or forged, or comes from a cluster with the same
   * key and another label.
   */
  'bad-seal',
  /**
   * Sealed more than a minute before or after this server's time: one of the clocks is wrong, or
   * the datagram was recorded and replayed.
   */
  'wrong-time',
  /** Received before. */
  'replayed',
  /** The seal is valid, but the content is not. */
  'malformed',
  /** A request to probe an address that does not belong to a member. */
  'unknown-destination',
  /** Adds a member above the maximum size of a cluster. */
  'too-many-members',
] as const

export type Rejection = (typeof REJECTIONS)[number]

/** Counts since the start, for metrics and the log. */
export interface DatagramCounts {
  received: number
  receivedBytes: number
  sent: number
  sentBytes: number
  /** Datagrams that the system refused to send, for example because there was no route. */
  unsent: number
  rejected: Record<Rejection, number>
}

/** Returns counts of zero. */
export function noDatagrams(): DatagramCounts {
  const rejected = Object.fromEntries(REJECTIONS.map((reason) => [reason, 0]))
  return {
    received: 0,
    receivedBytes: 0,
    sent: 0,
    sentBytes: 0,
    unsent: 0,
    rejected: rejected as Record<Rejection, number>,
  }
}

/** A membership without other members and without network access. */
export class SingleMembership extends EventEmitter<MembershipEvents> implements Membership {
  #local: Member

  constructor(local: Pick<Member, 'name' | 'bootId' | 'startedAt' | 'url' | 'meta'>) {
    super()
    this.#local = { ...local, address: '', state: 'alive' }
  }

  get local(): Member {
    return this.#local
  }

  members(): readonly Member[] {
    return [this.#local]
  }

  get(name: string): Member | undefined {
    return name === this.#local.name ? this.#local : undefined
  }

  async join(): Promise<void> {}

  updateMeta(change: Partial<MemberMeta>): void {
    this.#local = { ...this.#local, meta: { ...this.#local.meta, ...change } }
  }

  startLeaving(): void {
    this.#local = { ...this.#local, state: 'leaving' }
  }

  async leave(): Promise<void> {
    this.startLeaving()
  }

  respondToProbe(): undefined {
    return undefined
  }

  roundTrip(): undefined {
    return undefined
  }

  heardAgo(): undefined {
    return undefined
  }

  counts(): DatagramCounts {
    return noDatagrams()
  }
}
