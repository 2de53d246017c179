import { randomInt } from 'node:crypto'
import type Swim from 'swim'
import type { Timing } from './timing.ts'

const PING = 10
const PING_REQ = 11
const ALIVE = 0

/** The number of an acknowledgement that only carries updates; probes have higher numbers. */
export const NO_SEQ = 0

interface ProbesDeps {
  readonly swim: Swim
  readonly timing: Timing
  readonly monotonic: () => number
  /** Probes a member over TCP, and returns whether it has responded. Never rejects. */
  readonly probeByTcp: (host: string) => Promise<boolean>
  /** Called if a member has responded in no way. The incarnation is the one that was probed. */
  readonly onSilent: (host: string, incarnation: number) => void
}

/**
 * Probes the members in swim's order: directly, and then through other members and over TCP. swim's
 * own probe may ask the silent member itself to relay, and gives up after one lost datagram.
 *
 * If the fault seems to be this member's own, it probes less often and waits longer. That is the
 * local health of Lifeguard (Dadgar, Phillips, Currey 2018).
 */
export class Probes {
  readonly #deps: ProbesDeps
  readonly #roundTrips = new Map<string, number>()
  /** The factor of the interval and the timeouts: 1 to `maxSlowdown`. */
  #slowdown = 1
  #intervalsSinceProbe = 0

  constructor(deps: ProbesDeps) {
    this.#deps = deps
  }

  /** Replaces the probe of swim. Call it before swim starts. */
  install(): void {
    const { failureDetector, membership } = this.#deps.swim
    failureDetector.seq = randomInt(NO_SEQ + 1, 2 ** 31)
    failureDetector.ping = () => {
      this.#intervalsSinceProbe += 1
      if (this.#intervalsSinceProbe < this.#slowdown) return
      this.#intervalsSinceProbe = 0
      const member = membership.next()
      if (member) void this.#probe(member.host)
    }
  }

  /** Notes a sign that this member is slow or loses datagrams. */
  slowDown(): void {
    this.#slowdown = Math.min(this.#slowdown + 1, this.#deps.timing.maxSlowdown)
  }

  /** Returns the round-trip time of the last direct probe of a member in ms. */
  roundTrip(host: string): number | undefined {
    return this.#roundTrips.get(host)
  }

  /** Removes the round-trip time of a member. */
  forget(host: string): void {
    this.#roundTrips.delete(host)
  }

  async #probe(host: string): Promise<void> {
    const { swim, timing, monotonic, probeByTcp, onSilent } = this.#deps
    const incarnation = swim.membership.get(host)?.incarnation
    if (incarnation === undefined) return
    const sentAt = monotonic()
    if (await this.#ping(host, timing.probeTimeout * this.#slowdown)) {
      this.#roundTrips.set(host, monotonic() - sentAt)
      this.#speedUp()
      return
    }
    let respondsByTcp = false
    void probeByTcp(host).then((responds) => (respondsByTcp = responds))
    const ms = timing.indirectProbeTimeout * this.#slowdown
    const relays = this.#relaysTo(host)
    const [ofMember, ofRelays] = await Promise.all([
      Promise.all([this.#ping(host, ms), ...relays.map((relay) => this.#ping(host, ms, relay))]),
      // These pings replace Lifeguard's nack, which the messages of the library lack.
      Promise.all(relays.map((relay) => this.#ping(relay, ms))),
    ])
    if (respondsByTcp || ofMember.includes(true)) {
      this.#speedUp()
      return
    }
    if (relays.length > 0 && !ofRelays.includes(true)) this.slowDown()
    onSilent(host, incarnation)
  }

  #speedUp(): void {
    this.#slowdown = Math.max(this.#slowdown - 1, 1)
  }

  #relaysTo(silent: string): readonly string[] {
    const { swim, timing } = this.#deps
    return swim.membership
      .random(Infinity)
      .filter(({ host, state }) => host !== silent && state === ALIVE)
      .slice(0, timing.indirectProbes)
      .map(({ host }) => host)
  }

  /** Returns whether a member acknowledges a ping within `ms`. Never resolves if swim stops meanwhile. */
  #ping(host: string, ms: number, relay?: string): Promise<boolean> {
    const { failureDetector, net } = this.#deps.swim
    const seq = failureDetector.seq++
    return new Promise((resolve) => {
      failureDetector.seqToCallback[seq] = () => resolve(true)
      failureDetector.seqToTimeout[seq] = setTimeout(() => {
        failureDetector.clearSeq(seq)
        resolve(false)
      }, ms)
      if (relay === undefined) net.sendMessage({ type: PING, data: { seq } }, host)
      else net.sendMessage({ type: PING_REQ, data: { seq, destination: host } }, relay)
    })
  }
}
