/** Limits how many tasks run at the same time. Others wait in order of arrival, and unlike with p-limit they can give up. */
export class Semaphore {
  readonly #atOnce: number
  readonly #waiting = new Set<() => void>()
  #busy = 0

  constructor({ atOnce }: { atOnce: number }) {
    this.#atOnce = atOnce
  }

  /** Runs a task when there is a free place. If `signal` is aborted before that, it throws the signal's reason instead. */
  async take<T>(work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    await this.#turn(signal)
    try {
      return await work()
    } finally {
      this.#pass()
    }
  }

  async #turn(signal: AbortSignal | undefined): Promise<void> {
    signal?.throwIfAborted()
    if (this.#busy < this.#atOnce) {
      this.#busy++
      return
    }
    await new Promise<void>((resolve, reject) => {
      const begin = () => {
        signal?.removeEventListener('abort', giveUp)
        resolve()
      }
      const giveUp = () => {
        this.#waiting.delete(begin)
        reject(signal?.reason)
      }
      this.#waiting.add(begin)
      signal?.addEventListener('abort', giveUp, { once: true })
    })
  }

  /** Passes the place to the next waiting task, or frees it. */
  #pass(): void {
    const [next] = this.#waiting
    if (next === undefined) {
      this.#busy--
      return
    }
    this.#waiting.delete(next)
    next()
  }
}
