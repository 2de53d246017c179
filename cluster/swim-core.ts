import Swim from 'swim'
import SwimMember from 'swim/lib/member.js'
import type { Rejection } from './membership.ts'
import type { Message, Update, WireMeta } from './messages.ts'
import { NO_SEQ, Probes } from './probes.ts'
import { MAX_DATAGRAM_BYTES, SEAL_BYTES } from './sealed-datagram.ts'
import { Suspicions } from './suspicions.ts'
import { suspicionTimeout, type Timing } from './timing.ts'
import { hasLeft, removable } from './view.ts'

const ACK = 13
const UPDATE = 14
const ALIVE = 0
const SUSPECT = 1
const GONE = 2

/** swim ignores some bytes of its framing when it computes sizes. */
const FRAMING_BYTES = 8

/** Above the maximum number of members in any cluster; further ones are rejected. */
const MAX_MEMBERS = 1000

/** Dependencies of the core. */
interface SwimCoreDeps {
  readonly host: string
  readonly meta: WireMeta
  readonly incarnation: number
  readonly timing: Timing
  readonly monotonic: () => number
  readonly stalled: () => boolean
  readonly send: (payload: Uint8Array, to: string) => void
  /** Sends a member its record over TCP. Returns its own update, or undefined. Never rejects. */
  readonly exchange: (record: Update) => Promise<Update | undefined>
  /** Tests within `ms` whether the port of a URL accepts connections. Never rejects. */
  readonly listens: (url: string, ms: number) => Promise<boolean>
  /** Called after each new update about another member. */
  readonly onUpdate: () => void
}

/**
 * Wraps npm swim 0.6 and fixes its defects by replacing properties of its objects before the start.
 * It detects failures and spreads updates. The caller handles sockets, encryption, validation,
 * seeds and syncs.
 */
export class SwimCore {
  readonly #swim: Swim
  readonly #timing: Timing
  readonly #suspicions: Suspicions
  readonly #deps: SwimCoreDeps
  readonly #probes: Probes
  /** When members were marked as gone, by address and the monotonic clock. */
  readonly #goneSince = new Map<string, number>()
  #isStopped = false
  #refutes = true

  constructor(deps: SwimCoreDeps) {
    const { host, meta, incarnation, timing, stalled, monotonic } = deps
    this.#deps = deps
    this.#timing = timing
    this.#swim = new Swim({
      codec: 'json',
      local: { host, meta, incarnation },
      interval: timing.probeInterval,
      pingTimeout: timing.probeTimeout,
      pingReqTimeout: timing.indirectProbeTimeout,
      pingReqGroupSize: timing.indirectProbes,
      suspectTimeout: suspicionTimeout(1, timing),
      disseminationFactor: timing.retransmitMultiplier,
      preferCurrentMeta: true,
      udp: { maxDgramSize: MAX_DATAGRAM_BYTES - SEAL_BYTES - FRAMING_BYTES },
    })
    this.#suspicions = new Suspicions({
      timing,
      monotonic,
      stalled,
      members: () => this.#swim.membership.size(true),
      listens: async (suspect, ms) => {
        const record = this.#recordOf(suspect)
        return record !== undefined && deps.listens(record.meta.u, ms)
      },
      warn: (suspect) => this.#warn(suspect),
      expire: (suspect, since) => this.#fail(suspect, since),
    })
    this.#probes = new Probes({
      swim: this.#swim,
      timing,
      monotonic,
      probeByTcp: (silent) => this.#probeByTcp(silent),
      onSilent: (silent, since) => this.#accuse(silent, since),
    })
    this.#replaceNet()
    this.#probes.install()
    this.#followUpdates()
    this.#addAgesToSyncs()
  }

  /** Starts probing. */
  start(): void {
    this.#swim.bootstrap([], () => {})
  }

  /** Stops probing and ends all suspicions. */
  stop(): void {
    this.#isStopped = true
    this.#swim.leave()
    this.#suspicions.endAll()
  }

  /** The current update about this node. */
  get local(): Update {
    return this.#swim.membership.local.data() as Update
  }

  /** Returns the updates about all other members: active, failed and left. Do not modify them. */
  records(): readonly Update[] {
    const { hostToMember, hostToFaulty } = this.#swim.membership
    return [
      ...Object.values(hostToMember),
      ...Object.values(hostToFaulty),
    ] as readonly unknown[] as readonly Update[]
  }

  /** Returns why a message must be rejected; undefined if it is accepted. */
  rejection({ type, data }: Message): Rejection | undefined {
    if (type === 'ping' || type === 'ack') return undefined
    const host = type === 'pingreq' ? data.destination : data.host
    const { hostToMember, hostToFaulty } = this.#swim.membership
    if (host === this.#deps.host || host in hostToMember || host in hostToFaulty) return undefined
    if (type === 'pingreq') return 'unknown-destination'
    return this.records().length < MAX_MEMBERS ? undefined : 'too-many-members'
  }

  /** Processes a validated message from this address. */
  receive({ type, data }: Message, from: string): void {
    const { incarnation } = this.#swim.membership.local
    if (type === 'update') this.#apply(data)
    else this.#swim.net.emit(type, data, from)
    // Refute false updates about this node directly to their sender, which may consider this node
    // gone and would then not gossip to it.
    const accused = type === 'update' && data.host === this.#deps.host && data.state !== ALIVE
    const refuted = this.#swim.membership.local.incarnation !== incarnation
    if (this.#refutes && (accused || refuted)) this.#send(this.local, from)
  }

  /** Returns the update about this node, which refutes `record` if necessary. Undefined for a record of another member. */
  respond(record: Update): Update | undefined {
    if (this.#isStopped || record.host !== this.#deps.host) return undefined
    this.#apply(record)
    return this.local
  }

  /** Publishes new properties of this node. */
  updateMeta(meta: WireMeta): void {
    this.#swim.membership.updateMeta(meta)
  }

  /** Sends pending updates to some random members. */
  gossip(): void {
    const { disseminator, membership, net } = this.#swim
    for (const { host } of membership.random(this.#timing.gossipMembers)) {
      if (Object.keys(disseminator.hostToAttempts).length === 0) return
      net.sendMessage({ type: ACK, data: { seq: NO_SEQ } }, host)
    }
  }

  /** Exchanges the full state with the members at these addresses. */
  sync(hosts: readonly string[]): void {
    this.#swim.membership.sync(hosts)
  }

  /**
   * Returns a function that notifies a member that this node is gone. From now on, this node
   * refutes nothing.
   */
  farewell(meta: WireMeta): (host: string) => void {
    this.#refutes = false
    const { host, incarnation } = this.local
    const update: Update = { host, state: GONE, incarnation: incarnation + 1, meta }
    return (to) => this.#send(update, to)
  }

  /** Removes the members that have been gone for long enough. */
  removeGone(): void {
    const hosts = removable(this.records(), this.#goneSince, this.#deps.monotonic(), this.#timing)
    for (const host of hosts) {
      delete this.#swim.membership.hostToFaulty[host]
      this.#goneSince.delete(host)
      this.#probes.forget(host)
    }
    if (hosts.length > 0) this.#deps.onUpdate()
  }

  /** Returns the round-trip time of the last direct probe of a member in ms. */
  roundTrip(host: string): number | undefined {
    return this.#probes.roundTrip(host)
  }

  #replaceNet(): void {
    const { net } = this.#swim
    net.udpSocket.close()
    net.listen = (callback) => callback()
    net.close = () => {}
    net.sendBuffer = (buffer, host) => this.#deps.send(buffer, host)
  }

  /** Starts the timeout of each suspicion. swim would set none for suspicions from other members. */
  #followUpdates(): void {
    this.#swim.membership.on('update', ({ host, state, incarnation }: Update) => {
      if (host === this.#deps.host) return
      if (state === SUSPECT) this.#suspicions.start(host, incarnation)
      else this.#suspicions.end(host)
      if (state === GONE) this.#goneSince.set(host, this.#deps.monotonic())
      else this.#goneSince.delete(host)
      this.#deps.onUpdate()
    })
  }

  /** Without the ages, members would teach each other the same deaths for ever. */
  #addAgesToSyncs(): void {
    const { membership } = this.#swim
    const all = membership.all.bind(membership)
    membership.all = (hasLocal, hasFaulty) =>
      all(hasLocal, hasFaulty).map((record) => {
        const since = this.#goneSince.get(record.host)
        if (since === undefined) return record
        return { ...record, goneFor: Math.ceil(this.#deps.monotonic() - since) }
      })
  }

  /** Applies an update that another member has sent. */
  #apply(update: Update): void {
    if (this.#isStopped) return
    const { membership } = this.#swim
    const { host, state, incarnation, accuser } = update
    if (host === this.#deps.host) {
      if (state !== ALIVE && incarnation >= membership.local.incarnation) this.#probes.slowDown()
      membership.onUpdate(update)
    } else if (state === GONE && !membership.get(host)) {
      this.#noteGone(update)
    } else if (state === GONE && !hasLeft(update)) {
      // The sender may have been cut off itself, so the member still gets its time to refute.
      membership.onUpdate({ ...update, state: SUSPECT })
      this.#suspicions.noteVerdict(host, incarnation)
    } else {
      membership.onUpdate(update)
      if (accuser !== undefined) this.#suspicions.confirm(host, incarnation, accuser)
    }
  }

  /** Records the end of a member that this node has not seen running. swim would drop that update. */
  #noteGone(update: Update): void {
    const { host, incarnation, goneFor = 0 } = update
    const { hostToFaulty } = this.#swim.membership
    if ((hostToFaulty[host]?.incarnation ?? 0) >= incarnation) return
    const { reapLeftAfter, reapFailedAfter } = this.#timing
    if (goneFor >= (hasLeft(update) ? reapLeftAfter : reapFailedAfter)) return
    hostToFaulty[host] = new SwimMember(update)
    this.#goneSince.set(host, this.#deps.monotonic() - goneFor)
    this.#deps.onUpdate()
  }

  async #probeByTcp(host: string): Promise<boolean> {
    const record = this.#recordOf(host)
    const answer = record && (await this.#deps.exchange(record))
    if (answer?.host !== host) return false
    this.#apply(answer)
    return true
  }

  /** Suspects a member that has missed this node's probe, or confirms the suspicion. */
  #accuse(host: string, incarnation: number): void {
    const { membership } = this.#swim
    const record = this.#recordOf(host)
    if (this.#isStopped || record?.incarnation !== incarnation || this.#deps.stalled()) return
    const accuser = this.#deps.host
    const accusation: Update = { ...record, state: SUSPECT, accuser }
    membership.onUpdate(accusation)
    if (!this.#suspicions.confirm(host, incarnation, accuser)) return
    // swim's gossip would drop the accuser. Only the first few accusers send to all members.
    for (const other of Object.keys(membership.hostToMember)) this.#send(accusation, other)
    // Lets the suspect refute even if no datagram reaches it.
    void this.#probeByTcp(host)
  }

  /** Returns the update about a member that is alive or suspected. */
  #recordOf(host: string): Update | undefined {
    return this.#swim.membership.get(host)?.data() as Update | undefined
  }

  /** Notifies the suspected member, so that it can refute at once. */
  #warn(host: string): void {
    const record = this.#recordOf(host)
    if (record) this.#send(record, host)
  }

  #fail(host: string, incarnation: number): void {
    const member = this.#swim.membership.get(host)
    if (!member || member.state !== SUSPECT || member.incarnation !== incarnation) return
    this.#swim.membership.onUpdate({ ...member.data(), state: GONE })
  }

  #send(update: Update, host: string): void {
    this.#swim.net.sendMessages([{ type: UPDATE, data: update }], host)
  }
}
