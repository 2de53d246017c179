import { requiredConfirmations, suspicionTimeout, type Timing } from './timing.ts'

interface Suspicion {
  readonly incarnation: number
  readonly since: number
  /** The size of the cluster at the start of the suspicion. */
  readonly members: number
  /** The members whose own probes have failed. */
  readonly accusers: Set<string>
  readonly warnings: NodeJS.Timeout
  readonly portCheck: NodeJS.Timeout
  expiry?: NodeJS.Timeout
  /** True if another member has marked the suspect as failed. */
  hasVerdict: boolean
  /** The suspicion lasts until this time, however many members confirm it. */
  heldUntil: number
}

interface SuspicionsDeps {
  readonly timing: Timing
  readonly monotonic: () => number
  /** Returns the size of the cluster. */
  readonly members: () => number
  /** While this returns true, no suspicion expires, because the refutation may be unread. */
  readonly stalled: () => boolean
  /** Tests within `ms` whether the member's port accepts connections. Never rejects. */
  readonly listens: (host: string, ms: number) => Promise<boolean>
  readonly warn: (host: string) => void
  readonly expire: (host: string, incarnation: number) => void
}

/**
 * Gives each suspected member time to refute, once per incarnation. As in Lifeguard, that time
 * shrinks when other members confirm the suspicion, and the suspect is notified repeatedly.
 */
export class Suspicions {
  readonly #deps: SuspicionsDeps
  readonly #suspicions = new Map<string, Suspicion>()

  constructor(deps: SuspicionsDeps) {
    this.#deps = deps
  }

  /** Starts the timeout for a suspected member. */
  start(host: string, incarnation: number): void {
    const { timing, monotonic, warn } = this.#deps
    const running = this.#suspicions.get(host)
    if (running && running.incarnation >= incarnation) return
    this.end(host)
    const members = this.#deps.members()
    // Most suspicions end earlier, and then need no connection.
    const half = suspicionTimeout(members, timing) / 2
    const suspicion: Suspicion = {
      incarnation,
      since: monotonic(),
      members,
      accusers: new Set(),
      warnings: setInterval(() => warn(host), timing.probeInterval),
      portCheck: setTimeout(() => void this.#checkPort(host, suspicion, half), half),
      hasVerdict: false,
      heldUntil: -Infinity,
    }
    this.#suspicions.set(host, suspicion)
    this.#arm(host, suspicion)
    warn(host)
  }

  /** Notes that a probe of `accuser` has failed. Returns false if that changes nothing. */
  confirm(host: string, incarnation: number, accuser: string): boolean {
    const suspicion = this.#suspicions.get(host)
    if (suspicion?.incarnation !== incarnation) return false
    const { accusers, members } = suspicion
    if (accusers.has(accuser)) return false
    if (accusers.size > requiredConfirmations(members, this.#deps.timing)) return false
    accusers.add(accuser)
    this.#arm(host, suspicion)
    return true
  }

  /** Notes that another member has marked the suspect as failed, which counts as all confirmations. */
  noteVerdict(host: string, incarnation: number): void {
    const suspicion = this.#suspicions.get(host)
    if (suspicion?.incarnation !== incarnation) return
    suspicion.hasVerdict = true
    this.#arm(host, suspicion)
  }

  /** Ends the suspicion of a member. */
  end(host: string): void {
    const running = this.#suspicions.get(host)
    clearTimeout(running?.expiry)
    clearTimeout(running?.portCheck)
    clearInterval(running?.warnings)
    this.#suspicions.delete(host)
  }

  /** Ends all suspicions. */
  endAll(): void {
    for (const host of this.#suspicions.keys()) this.end(host)
  }

  async #checkPort(host: string, suspicion: Suspicion, ms: number): Promise<void> {
    const { listens, timing } = this.#deps
    if (!(await listens(host, ms)) || this.#suspicions.get(host) !== suspicion) return
    this.#hold(host, suspicion, suspicion.since + timing.stallTimeout)
  }

  #hold(host: string, suspicion: Suspicion, until: number): void {
    suspicion.heldUntil = Math.max(suspicion.heldUntil, until)
    this.#arm(host, suspicion)
  }

  #arm(host: string, suspicion: Suspicion): void {
    const { timing, monotonic, stalled, expire } = this.#deps
    const { since, members, accusers, hasVerdict, heldUntil } = suspicion
    const confirmations = hasVerdict ? Infinity : Math.max(0, accusers.size - 1)
    const end = Math.max(since + suspicionTimeout(members, timing, confirmations), heldUntil)
    const onExpiry = (): void => {
      if (stalled()) {
        this.#hold(host, suspicion, monotonic() + timing.probeInterval)
        return
      }
      this.end(host)
      expire(host, suspicion.incarnation)
    }
    clearTimeout(suspicion.expiry)
    suspicion.expiry = setTimeout(onExpiry, Math.max(0, end - monotonic()))
  }
}
