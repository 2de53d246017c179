import type { Clock } from '../../cluster/index.ts'
import { seededRandom } from '../fixtures/seeded-random.ts'

interface Timer {
  readonly handle: object
  readonly at: number
  readonly every: number | undefined
  readonly run: () => void
}

type Callback = (...args: unknown[]) => void

const GLOBALS = [
  'setTimeout',
  'clearTimeout',
  'setInterval',
  'clearInterval',
  'setImmediate',
] as const

/**
 * A clock that advances only on request. It replaces the global timers, because swim uses no others, and
 * Math.random, so that runs are repeatable.
 */
export class VirtualTime {
  readonly #timers = new Set<object>()
  readonly #queue: Timer[] = []
  readonly #turn = setImmediate
  #now = 1_800_000_000_000

  readonly clock: Clock = { wall: () => this.#now, monotonic: () => this.#now }

  get now(): number {
    return this.#now
  }

  /** Replaces the globals and returns a function that restores them. */
  install(seed: number): () => void {
    const originals = GLOBALS.map((name) => [name, globalThis[name]] as const)
    const random = Math.random
    const { clearTimeout: clearReal } = globalThis
    const clear = (timer: NodeJS.Timeout | undefined) => {
      if (timer && !this.#timers.delete(timer)) clearReal(timer)
    }
    Object.assign(globalThis, {
      setTimeout: (run: Callback, ms = 0, ...args: unknown[]) => this.#add(() => run(...args), ms),
      setInterval: (run: Callback, ms: number, ...args: unknown[]) =>
        this.#add(() => run(...args), ms, ms),
      setImmediate: (run: Callback, ...args: unknown[]) => this.#add(() => run(...args), 0),
      clearTimeout: clear,
      clearInterval: clear,
    })
    Math.random = seededRandom(seed)
    return () => {
      Object.assign(globalThis, Object.fromEntries(originals))
      Math.random = random
    }
  }

  /** Advances the clock by `ms` and runs all timers that are due in that time. */
  async pass(ms: number): Promise<void> {
    const end = this.#now + ms
    await this.#settle()
    for (;;) {
      const timer = this.#queue[0]
      if (!timer || timer.at > end) break
      this.#queue.shift()
      if (!this.#timers.has(timer.handle)) continue
      this.#now = Math.max(this.#now, timer.at)
      if (timer.every === undefined) this.#timers.delete(timer.handle)
      else this.#enqueue({ ...timer, at: timer.at + timer.every })
      timer.run()
      await this.#settle()
    }
    this.#now = end
  }

  /** Advances the clock until `condition` is true. Returns the elapsed time, or throws after ten minutes. */
  async until(condition: () => boolean, what = condition.toString()): Promise<number> {
    const start = this.#now
    while (!condition()) {
      if (this.#now - start > 600_000)
        throw new Error(`timed out after ten minutes, waiting for: ${what}`)
      await this.pass(10)
    }
    return this.#now - start
  }

  #add(run: () => void, ms: number, every?: number): object {
    const handle = { ref: () => handle, unref: () => handle }
    this.#timers.add(handle)
    this.#enqueue({ handle, at: this.#now + Math.max(ms, 0), every, run })
    return handle
  }

  /** Inserts the timer after all timers that are due earlier or at the same time. */
  #enqueue(timer: Timer): void {
    let low = 0
    let high = this.#queue.length
    while (low < high) {
      const middle = (low + high) >> 1
      if ((this.#queue[middle]?.at ?? Infinity) <= timer.at) low = middle + 1
      else high = middle
    }
    this.#queue.splice(low, 0, timer)
  }

  /** Waits until pending promises and next ticks have run. */
  #settle(): Promise<void> {
    return new Promise((resolve) => this.#turn(resolve))
  }
}
