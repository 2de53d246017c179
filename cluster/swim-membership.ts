import { EventEmitter } from 'node:events'
import { isDeepStrictEqual } from 'node:util'
import {
  lookUpSeeds,
  BindError,
  type Lookup,
  reachableAddress,
  resolveName,
  type Transport,
} from './transport.ts'
import type {
  DatagramCounts,
  Member,
  MemberMeta,
  Membership,
  MembershipEvents,
  Seeds,
} from './membership.ts'
import { MessageChannel } from './message-channel.ts'
import { type Message, rounded, toWire, type Update } from './messages.ts'
import { StallGuard } from './stall-guard.ts'
import { SwimCore } from './swim-core.ts'
import type { TcpFallback } from './tcp-fallback.ts'
import {
  type Clock,
  jittered,
  pause,
  syncPeriod,
  systemClock,
  type Timing,
  timingWith,
} from './timing.ts'
import { changesBetween, syncTargets, type View, toView } from './view.ts'

/** Dependencies of gossip membership. */
export interface SwimMembershipDeps {
  readonly name: string
  /** Unique for each start of the node. */
  readonly bootId: string
  /**
   * The URL of this node's HTTP server. A function is called on joining, because the port may be
   * unknown before.
   */
  readonly url: string | (() => string)
  readonly meta: MemberMeta
  readonly transport: Transport
  /** Without it, only datagrams decide whether a member is alive. */
  readonly tcp?: TcpFallback
  /** Keys of 32 bytes: the first one encrypts, all decrypt. */
  readonly keys: readonly Uint8Array[]
  /** Separates clusters with the same key. */
  readonly label: string
  readonly seeds: Seeds
  /**
   * The IP address that other nodes use for gossip, if it differs from the bound address, and the
   * port, if it differs.
   */
  readonly advertise?: { readonly ip: string; readonly port?: number }
  readonly timing?: Partial<Timing>
  readonly clock?: Clock
  readonly lookup?: Lookup
}

/** Implements membership with SWIM gossip over encrypted datagrams. */
export class SwimMembership extends EventEmitter<MembershipEvents> implements Membership {
  readonly #deps: SwimMembershipDeps
  readonly #timing: Timing
  readonly #clock: Clock
  readonly #channel: MessageChannel
  readonly #guard: StallGuard
  readonly #startedAt: number
  #meta: MemberMeta
  #address = ''
  #leaving = false
  #core: SwimCore | undefined
  #joined = false
  #left = false
  #isOutdated = false
  #receiving = false
  #namesake: string | undefined
  #view: View = new Map()
  #ticks: NodeJS.Timeout | undefined
  #nextSync: NodeJS.Timeout | undefined

  /** Throws a MetaTooLargeError, a TypeError or a RangeError that names the invalid value. */
  constructor(deps: SwimMembershipDeps) {
    super()
    const { transport, keys, label, meta, timing = {}, clock = systemClock } = deps
    this.#deps = deps
    this.#timing = timingWith(timing)
    this.#clock = clock
    this.#channel = new MessageChannel({ transport, keys, label, clock })
    this.#guard = new StallGuard({ clock, timing: this.#timing })
    this.#startedAt = Math.trunc(clock.wall())
    this.#meta = rounded(meta)
    toWire(this.local)
  }

  get local(): Member {
    const { name, bootId, url } = this.#deps
    return {
      name,
      bootId,
      startedAt: this.#startedAt,
      address: this.#address,
      url: typeof url === 'string' ? url : url(),
      state: this.#leaving ? 'leaving' : 'alive',
      meta: this.#meta,
    }
  }

  members(): readonly Member[] {
    return [...this.#view.values(), this.local].sort((a, b) => (a.name < b.name ? -1 : 1))
  }

  get(name: string): Member | undefined {
    return name === this.#deps.name ? this.local : this.#view.get(name)
  }

  async join(): Promise<void> {
    if (this.#joined) throw new Error('join() can be called only once')
    this.#joined = true
    const bound = await this.#channel.open({
      rejection: (message) => this.#core?.rejection(message),
      receive: (messages, from) => this.#receive(messages, from),
      problem: (error) => void this.emit('problem', error),
    })
    const reachable = reachableAddress(bound, this.#deps.advertise)
    if (!reachable || this.#left) {
      await this.#channel.close()
      if (this.#left) return
      throw new BindError(
        `Gossip is bound to all addresses of this server (${bound}). Set the address at which other nodes reach it.`,
        { code: 'UNREACHABLE' },
      )
    }
    this.#address = reachable
    this.#guard.tick()
    this.#core = new SwimCore({
      host: reachable,
      meta: toWire(this.local),
      incarnation: this.#startedAt,
      timing: this.#timing,
      monotonic: () => this.#clock.monotonic(),
      stalled: () => this.#guard.stalled(),
      send: (payload, to) => this.#channel.send(payload, to),
      exchange: (record) => this.#exchange(record),
      listens: async (url, ms) => this.#deps.tcp?.listens(url, ms) ?? false,
      onUpdate: () => this.#onUpdate(),
    })
    this.#core.start()
    this.#ticks = setInterval(() => {
      this.#guard.tick()
      this.#core?.gossip()
    }, this.#timing.gossipInterval)
    this.#syncRegularly()
  }

  updateMeta(change: Partial<MemberMeta>): void {
    const meta = rounded({ ...this.#meta, ...change })
    this.#publish({ ...this.local, meta })
    this.#meta = meta
  }

  startLeaving(): void {
    this.#publish({ ...this.local, state: 'leaving' })
    this.#leaving = true
  }

  async leave(): Promise<void> {
    if (this.#left) return
    this.#left = true
    this.#leaving = true
    clearInterval(this.#ticks)
    clearTimeout(this.#nextSync)
    const core = this.#core
    if (!core) return
    const notify = core.farewell(toWire(this.local, 2))
    core.stop()
    const others = this.#reachableMembers()
    // Send it twice with a pause, because datagrams are often lost in bursts.
    for (const { address } of others) notify(address)
    if (others.length > 0) await pause(this.#timing.gossipInterval)
    for (const { address } of others) notify(address)
    this.#core = undefined
    await this.#channel.close()
  }

  respondToProbe(probe: Uint8Array): Uint8Array | undefined {
    const record = this.#channel.openUpdate(probe)
    const answer = record && this.#core?.respond(record)
    return answer && this.#channel.sealUpdate(answer)
  }

  roundTrip(name: string): number | undefined {
    const member = this.#view.get(name)
    return member && this.#core?.roundTrip(member.address)
  }

  heardAgo(name: string): number | undefined {
    const member = this.#view.get(name)
    return member && this.#channel.heardAgo(member.address)
  }

  counts(): DatagramCounts {
    return this.#channel.counts()
  }

  /** Publishes the properties of this node if they have changed. Throws a MetaTooLargeError. */
  #publish(local: Member): void {
    const wire = toWire(local, local.state === 'leaving' ? 1 : undefined)
    if (this.#left || isDeepStrictEqual(wire, this.#core?.local.meta)) return
    this.#core?.updateMeta(wire)
  }

  #receive(messages: readonly Message[], from: string): void {
    this.#receiving = true
    for (const message of messages) this.#core?.receive(message, from)
    this.#receiving = false
    this.#refresh()
  }

  #syncRegularly(): void {
    void this.#sync().then(() => {
      if (this.#left) return
      const period = syncPeriod(this.#reachableMembers().length + 1, this.#timing)
      this.#nextSync = setTimeout(() => this.#syncRegularly(), jittered(period, Math.random()))
    })
  }

  async #sync(): Promise<void> {
    const seeds = await lookUpSeeds(this.#deps.seeds, {
      lookup: this.#deps.lookup ?? resolveName,
      problem: (error) => void this.emit('problem', error),
    })
    if (this.#left) return
    this.#core?.removeGone()
    const records = this.#core?.records() ?? []
    this.#core?.sync(syncTargets({ records, seeds, local: this.#address, random: Math.random }))
  }

  #reachableMembers(): readonly Member[] {
    return [...this.#view.values()].filter(({ state }) => state !== 'failed')
  }

  async #exchange(record: Update): Promise<Update | undefined> {
    const { n: name, u: url } = record.meta
    const { indirectProbeTimeout, maxSlowdown } = this.#timing
    const answer = await this.#deps.tcp
      ?.probe({ name, url }, this.#channel.sealUpdate(record), indirectProbeTimeout * maxSlowdown)
      .catch(() => undefined)
    return answer && this.#channel.openUpdate(answer)
  }

  #onUpdate(): void {
    if (this.#left) return
    this.#isOutdated = true
    // A datagram can contain several updates; check once after all of them.
    if (!this.#receiving) this.#refresh()
  }

  /** If there are updates, recomputes the members and emits the changes. */
  #refresh(): void {
    if (!this.#isOutdated || this.#left) return
    this.#isOutdated = false
    const records = this.#core?.records() ?? []
    const { name } = this.#deps
    const before = this.#view
    this.#view = toView(records.filter(({ meta }) => meta.n !== name))
    const namesake = toView(records.filter(({ meta }) => meta.n === name)).get(name)
    for (const { event, args } of changesBetween(before, this.#view)) {
      this.emit(event, ...(args as [Member, Member]))
    }
    this.#checkName(namesake)
  }

  /**
   * Detects another node with the same name. A record of this node at an earlier address has an
   * earlier start time, so only later ones count.
   */
  #checkName(namesake: Member | undefined): void {
    if (!namesake || namesake.state === 'failed' || namesake.startedAt <= this.#startedAt) return
    if (namesake.bootId === this.#namesake) return
    this.#namesake = namesake.bootId
    this.emit('conflict', namesake)
  }
}
