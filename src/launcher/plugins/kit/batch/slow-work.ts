/** How long a request waits for its work, in ms. Together with a submission, this stays below the Launcher's timeout. */
const WAIT_MS = 8000
/** How long a result waits for a repeated request, in ms. Nodes repeat a request within seconds. */
const KEEP_MS = 60_000

/** The outcome of a request whose work is still running. */
export const UNFINISHED = Symbol('unfinished')

/** Work that may take longer than a request. It continues, and a repeated request with the same key gets its result. */
export class SlowWork<T> {
  readonly #running = new Map<string, Promise<T>>()
  readonly #discard: (result: T) => void

  /** `discard` gets the results that no request has collected. */
  constructor(discard: (result: T) => void) {
    this.#discard = discard
  }

  /** Starts the work unless it is running, and waits a while for its result or error. Only one request may wait for a key. */
  async collect(key: string, start: () => Promise<T>): Promise<T | typeof UNFINISHED> {
    const work = this.#running.get(key) ?? this.#begin(key, start())
    let timer: NodeJS.Timeout | undefined
    const late = new Promise<typeof UNFINISHED>((resolve) => {
      timer = setTimeout(() => resolve(UNFINISHED), WAIT_MS)
    })
    const outcome = await Promise.race([Promise.allSettled([work]), late])
    clearTimeout(timer)
    if (outcome === UNFINISHED) return UNFINISHED
    this.#running.delete(key)
    return work
  }

  #begin(key: string, work: Promise<T>): Promise<T> {
    this.#running.set(key, work)
    void Promise.allSettled([work]).then(([outcome]) => {
      setTimeout(() => {
        if (this.#running.get(key) !== work) return
        this.#running.delete(key)
        if (outcome.status === 'fulfilled') this.#discard(outcome.value)
      }, KEEP_MS).unref()
    })
    return work
  }
}
