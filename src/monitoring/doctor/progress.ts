/** Where to show progress. */
export interface Terminal {
  readonly isTTY?: boolean
  readonly columns?: number
  write(text: string): unknown
}

const TICK_MS = 500
const CLEAR_LINE = '\r\u001B[K'
const USUAL_COLUMNS = 80

/**
 * Shows one line with the oldest running check. A list of all checks takes seconds of processor time to draw, in which
 * the checks of the database would time out.
 */
export class Progress {
  readonly #terminal: Terminal | undefined
  readonly #count: number
  /** The start of each running check, by what it examines. */
  readonly #running = new Map<string, number>()
  #done = 0

  constructor(terminal: Terminal | undefined, count: number) {
    this.#terminal = terminal?.isTTY ? terminal : undefined
    this.#count = count
  }

  /** Updates the line while `work` runs, and clears it afterwards. */
  async show<T>(work: () => Promise<T>): Promise<T> {
    const timer = setInterval(() => this.#draw(), TICK_MS)
    try {
      return await work()
    } finally {
      clearInterval(timer)
      this.#terminal?.write(CLEAR_LINE)
    }
  }

  /** Counts a check as running during `work`. */
  async track<T>(subject: string, work: () => Promise<T>): Promise<T> {
    this.#running.set(subject, performance.now())
    try {
      return await work()
    } finally {
      this.#running.delete(subject)
      this.#done += 1
    }
  }

  #draw(): void {
    const [oldest] = this.#running
    if (this.#terminal === undefined || oldest === undefined) return
    const [subject, begin] = oldest
    const seconds = Math.round((performance.now() - begin) / 1000)
    const line = `${this.#done} of ${this.#count} done. Checking ${subject} (${seconds} s)`
    // A terminal without a size reports 0 columns. A line that wraps cannot be cleared.
    this.#terminal.write(CLEAR_LINE + line.slice(0, (this.#terminal.columns || USUAL_COLUMNS) - 1))
  }
}
