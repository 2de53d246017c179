import { tryJson } from '../../system/fallbacks.ts'
import { backoff } from '../../system/backoff.ts'

/** The part of the browser's EventSource that is used here. */
export interface Source {
  addEventListener(type: string, listener: (event: { readonly data?: unknown }) => void): void
  close(): void
}

/** The options of a ReconnectingSource; times in ms. */
export interface ReconnectingSourceOptions {
  readonly open: () => Source
  /** The handler of each named event; its data is parsed from JSON. */
  readonly events: Readonly<Record<string, (data: unknown) => void>>
  /** Called on every connection; earlier events may have been missed. */
  readonly onOpen: () => void
  /** Called on every lost connection and every failed attempt. */
  readonly onLost: () => void
  /** Returns the pause before attempt `n`, which starts at 1. */
  readonly pause: (n: number) => number
}

/** Doubles the pause from 0.5 to 10 seconds, with up to a third of jitter; `random` is 0 to 1. */
export function doublingPause(n: number, random: number): number {
  return backoff(n - 1, 500, 10_000) * (1 + random / 3)
}

/** Receives server-sent events and always reconnects; EventSource itself gives up on any status but 200. */
export class ReconnectingSource {
  readonly #options: ReconnectingSourceOptions
  #source: Source | null = null
  #timer: ReturnType<typeof setTimeout> | undefined
  #attempts = 0

  constructor(options: ReconnectingSourceOptions) {
    this.#options = options
  }

  /** Connects, and reconnects until `stop()`. */
  start(): void {
    const { open, events, onOpen } = this.#options
    const source = open()
    this.#source = source
    source.addEventListener('open', () => {
      if (this.#source !== source) return
      this.#attempts = 0
      onOpen()
    })
    source.addEventListener('error', () => this.#retry(source))
    for (const [type, listener] of Object.entries(events)) {
      source.addEventListener(type, ({ data }) => {
        if (this.#source === source) listener(parsed(data))
      })
    }
  }

  /** Closes the connection; no callback runs afterwards. */
  stop(): void {
    clearTimeout(this.#timer)
    this.#source?.close()
    this.#source = null
  }

  #retry(source: Source): void {
    if (this.#source !== source) return
    this.stop()
    this.#attempts += 1
    this.#timer = setTimeout(() => this.start(), this.#options.pause(this.#attempts))
    this.#options.onLost()
  }
}

function parsed(data: unknown): unknown {
  if (typeof data !== 'string' || data === '') return null
  return tryJson(data) ?? null
}
