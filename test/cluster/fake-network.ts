import type { Transport } from '../../cluster/index.ts'

type Receive = (datagram: Uint8Array, from: string) => void

/** A datagram as it was sent, whether or not it arrived. */
interface Sent {
  readonly datagram: Uint8Array
  readonly from: string
  readonly to: string
}

/** An in-memory network that can delay, drop and block datagrams. Its delays follow virtual time. */
export class FakeNetwork {
  /** The share of datagrams that is lost, 0 to 1. */
  loss = 0
  /** Records all sent datagrams if it is set to an array. */
  recorded: Sent[] | undefined
  /** Addresses whose process stalls: no datagram passes, and the port accepts connections but answers nothing. */
  readonly stalled = new Set<string>()
  readonly #receivers = new Map<string, Receive>()
  readonly #delay: () => number
  #islands: readonly (readonly string[])[] = []
  #dead = new Set<string>()

  /** `delay` gives the milliseconds that the next datagram takes. */
  constructor({ delay = () => 1 + Math.random() }: { delay?: () => number } = {}) {
    this.#delay = delay
  }

  /** Returns a transport with this address on the network. */
  transport(address: string): Transport {
    return {
      bind: async (receive) => {
        this.#receivers.set(address, receive)
        return address
      },
      send: async (datagram, to) => this.#carry({ datagram, from: address, to }),
      close: async () => void this.#receivers.delete(address),
    }
  }

  /** Cuts the network: datagrams pass within each island only. */
  cut(...islands: readonly (readonly string[])[]): void {
    this.#islands = islands
  }

  /** Ends the cut, so that all datagrams pass again. */
  heal(): void {
    this.#islands = []
  }

  /** Drops all datagrams to and from this address. */
  kill(address: string): void {
    this.#dead.add(address)
  }

  /** Delivers datagrams to and from this address again. */
  revive(address: string): void {
    this.#dead.delete(address)
  }

  /** Delivers a datagram at once, as if it came from `from`. */
  inject({ datagram, from, to }: Sent): void {
    this.#receivers.get(to)?.(datagram, from)
  }

  /** Returns whether a TCP connection is possible. `loss` affects only datagrams. */
  connects(from: string, to: string): boolean {
    const isDead = this.#dead.has(from) || this.#dead.has(to)
    return this.#receivers.has(to) && !isDead && !this.#isCut(from, to)
  }

  #carry(sent: Sent): void {
    this.recorded?.push(sent)
    const { from, to } = sent
    if (this.stalled.has(from) || this.stalled.has(to)) return
    if (this.#dead.has(from) || this.#isCut(from, to) || Math.random() < this.loss) return
    setTimeout(() => {
      if (!this.#dead.has(to)) this.inject(sent)
    }, this.#delay())
  }

  #isCut(from: string, to: string): boolean {
    if (this.#islands.length === 0) return false
    return !this.#islands.some((island) => island.includes(from) && island.includes(to))
  }
}
