import {
  CHUNK_LINES,
  toChunk,
  chunksOf,
  chunksToForget,
  isStale,
  type LineChunk,
  type ShownLine,
} from './line-chunk.ts'
import { grownSize, type LinesResponse, type OutputSize } from './output-line.ts'

const AT_ONCE = 2
// About 2 MB of text in memory, or 4 MB if it is not Latin.
const LIMITS = { most: 2_000_000, chunks: 60 }
const RETRY_MS = 2000
const GROW_EVERY_MS = 300

export interface WindowsState {
  readonly size: OutputSize | null
  /** The reason why visible lines could not be loaded; LineWindows retries automatically. */
  readonly error: Error | null
  /** Increases with every change of a line. */
  readonly revision: number
}

/** Loads the visible lines of a job's output on demand, and drops old ones when there are too many. */
export class LineWindows {
  readonly #read: (from: number, count: number, signal: AbortSignal) => Promise<LinesResponse>
  readonly #chunks = new Map<number, LineChunk>()
  readonly #reading = new Map<number, AbortController>()
  readonly #listeners = new Set<() => void>()
  #requested: { readonly first: number; readonly last: number } = { first: 0, last: 0 }
  #state: WindowsState = { size: null, error: null, revision: 0 }
  #retry: ReturnType<typeof setTimeout> | undefined
  #reported: OutputSize | null = null
  #growing: ReturnType<typeof setTimeout> | undefined
  #grewAt = 0

  constructor({
    read,
  }: {
    read: (from: number, count: number, signal: AbortSignal) => Promise<LinesResponse>
  }) {
    this.#read = read
  }

  /** Returns the current state; the same object until it changes. */
  readonly state = (): WindowsState => this.#state

  /** Calls the listener after every change, until the returned function is called. */
  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Returns a line if it is loaded. */
  line(number: number): ShownLine | undefined {
    return this.#chunks.get(Math.floor(number / CHUNK_LINES))?.lines[number % CHUNK_LINES]
  }

  /** Returns the end of the loaded lines if at least `rows` lines before it are loaded, else the end of the output. */
  readEnd(rows: number): number {
    const { size } = this.#state
    if (size === null) return 0
    const last = Math.max(...this.#chunks.keys())
    const end = last * CHUNK_LINES + (this.#chunks.get(last)?.lines.length ?? 0)
    const isRead = end > 0 && this.line(Math.max(0, end - rows)) !== undefined
    return isRead && end < size.lines ? end : size.lines
  }

  /** Sets the visible lines, and loads the missing ones. */
  want(first: number, last: number): void {
    this.#requested = { first, last }
    this.#go()
  }

  /** Sets the new size of the output. Applied at most a few times a second, because it reloads the visible lines. */
  grown(reported: OutputSize): void {
    this.#reported = grownSize(this.#reported, reported)
    // Never below zero: browsers take a timeout modulo 2^32 ms, so a large negative one could last for days.
    const pause = Math.max(0, this.#grewAt + GROW_EVERY_MS - performance.now())
    this.#growing ??= setTimeout(() => this.#grow(), pause)
  }

  /** Cancels all requests and timers. */
  stop(): void {
    clearTimeout(this.#retry)
    clearTimeout(this.#growing)
    this.#growing = undefined
    for (const reading of this.#reading.values()) reading.abort()
    this.#reading.clear()
  }

  #grow(): void {
    this.#growing = undefined
    this.#grewAt = performance.now()
    const size = this.#reported === null ? null : grownSize(this.#state.size, this.#reported)
    if (size === this.#state.size) return
    this.#update({ size })
    this.#go()
  }

  #go(): void {
    const { size } = this.#state
    const { first, last } = this.#requested
    const wanted = size === null ? [0] : chunksOf(first, last, size.lines)
    for (const [index, reading] of this.#reading) {
      if (wanted.includes(index)) continue
      reading.abort()
      this.#reading.delete(index)
    }
    for (const index of wanted) {
      if (this.#reading.size >= AT_ONCE) break
      const chunk = this.#chunks.get(index)
      const isHere = chunk !== undefined && size !== null && !isStale(index, chunk, size)
      if (!isHere && !this.#reading.has(index)) void this.#readChunk(index, wanted)
    }
  }

  async #readChunk(index: number, wanted: readonly number[]): Promise<void> {
    const reading = new AbortController()
    this.#reading.set(index, reading)
    try {
      const answer = await this.#read(index * CHUNK_LINES, CHUNK_LINES, reading.signal)
      if (reading.signal.aborted) return
      this.#reading.delete(index)
      this.#keep(index, answer, wanted)
      this.#go()
    } catch (error) {
      if (reading.signal.aborted) return
      this.#reading.delete(index)
      this.#update({ error: error instanceof Error ? error : new Error(String(error)) })
      clearTimeout(this.#retry)
      this.#retry = setTimeout(() => this.#go(), RETRY_MS)
    }
  }

  #keep(index: number, response: LinesResponse, wanted: readonly number[]): void {
    this.#chunks.delete(index)
    this.#chunks.set(index, toChunk(response, this.#chunks.get(index - 1)?.after ?? ''))
    for (const old of chunksToForget(this.#chunks, wanted, LIMITS)) this.#chunks.delete(old)
    const { total, bytes, complete } = response
    const size = grownSize(this.#state.size, { lines: total, bytes, complete })
    this.#update({ size, error: null })
  }

  #update(changes: Partial<WindowsState>): void {
    this.#state = { ...this.#state, ...changes, revision: this.#state.revision + 1 }
    for (const listener of this.#listeners) listener()
  }
}
