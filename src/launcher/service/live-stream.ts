import { Readable } from 'node:stream'
import { PLUGIN_ERROR, PluginError } from './plugin-error.ts'
import { AtelierError } from '../../errors.ts'
import { setTimeout as delay } from 'node:timers/promises'

/** A stream of values. Leaving the loop over them, or calling `destroy`, ends the stream at its source. */
export interface LiveStream<T> extends AsyncIterable<T> {
  destroy(): void
}

/** The maximum number and total size of values that may wait for a slow reader. Beyond that, the stream fails. */
interface QueueLimits {
  readonly values: number
  readonly bytes: number
}

const ANSWERS: QueueLimits = { values: 500, bytes: 16_777_216 }

/** The limits for events about jobs, whose size is not counted. */
export const EVENTS: QueueLimits = { values: 10_000, bytes: Infinity }

/** The values of a stream on their way from the source to the reader. */
export class StreamQueue<T> {
  readonly #queued: number[] = []
  #bytes = 0
  readonly #readable: Readable
  readonly #onRead: (count: number) => void
  readonly #limits: QueueLimits
  #read = 0
  #hasEnded = false

  /**
   * `onEnd` is called once when the reader stops or the stream fails. `onRead` is called after each read with the number
   * of values read so far.
   */
  constructor(
    onEnd: () => void,
    {
      onRead = () => {},
      most = ANSWERS,
    }: { onRead?: (count: number) => void; most?: QueueLimits } = {},
  ) {
    this.#onRead = onRead
    this.#limits = most
    this.#readable = new Readable({
      objectMode: true,
      read() {},
      destroy(error, done) {
        onEnd()
        done(error)
      },
    })
    // The reader gets errors from its loop. Until the loop begins, there is no other listener.
    this.#readable.on('error', () => {})
  }

  /** The values for the reader. Fails with a PluginError if the reader is too slow. */
  get stream(): LiveStream<T> {
    const readable = this.#readable
    const destroy = () => void readable.destroy()
    return {
      destroy,
      [Symbol.asyncIterator]: () => {
        const iterator: AsyncIterator<T, undefined> = readable.iterator()
        return {
          next: async () => {
            const result = await iterator.next()
            if (!result.done) {
              this.#bytes -= this.#queued.shift() ?? 0
              this.#onRead(++this.#read)
            }
            return result
          },
          // Called even if the loop never began.
          return: async () => {
            destroy()
            return { done: true, value: undefined }
          },
        }
      },
    }
  }

  /** Adds a value with a size of `bytes`, unless the stream has ended. */
  push(value: T, bytes = 0): void {
    if (this.#hasEnded || this.#readable.destroyed) return
    this.#queued.push(bytes)
    this.#bytes += bytes
    this.#readable.push(value)
    if (this.#queued.length > this.#limits.values || this.#bytes > this.#limits.bytes) {
      this.fail(new PluginError(PLUGIN_ERROR.unknown, 'the stream is read too slowly'))
    }
  }
  /** Ends the stream after the queued values. */
  end(): void {
    this.#hasEnded = true
    this.#readable.push(null)
  }

  /** Ends the stream with an error for the reader. */
  fail(error: Error): void {
    this.#readable.destroy(error)
  }
}

/** Applies `map` to each value and drops undefined results. */
export function mapStream<T, U>(
  source: LiveStream<T>,
  map: (value: T) => U | undefined,
): LiveStream<U> {
  return {
    destroy: () => source.destroy(),
    async *[Symbol.asyncIterator]() {
      for await (const value of source) {
        const mapped = map(value)
        if (mapped !== undefined) yield mapped
      }
    },
  }
}

/** Merges several streams. The result fails if one of them fails, and ends when all have ended. */
export function mergeStreams<T>(sources: readonly LiveStream<T>[]): LiveStream<T> {
  const [only] = sources
  if (only !== undefined && sources.length === 1) return only
  const queue = new StreamQueue<T>(() => sources.forEach((source) => source.destroy()), {
    most: EVENTS,
  })
  const reads = sources.map(async (source) => {
    for await (const value of source) queue.push(value)
  })
  Promise.all(reads).then(
    () => queue.end(),
    (error: unknown) => queue.fail(error instanceof Error ? error : new Error(String(error))),
  )
  return queue.stream
}

/** The maximum length of a line in characters. A piece of output has at most about 400 000. */
const MAX_LINE = 8_388_608

/** Yields each value as a line of JSON. */
export async function* toLines(values: AsyncIterable<unknown>): AsyncGenerator<string> {
  for await (const value of values) yield `${JSON.stringify(value)}\n`
}

/** Yields the values in a stream of JSON lines, and drops an incomplete last line. Throws if a line is not JSON. */
export async function* fromLines(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<unknown> {
  const decoder = new TextDecoder()
  let rest = ''
  for await (const chunk of chunks) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n')
    rest = lines.pop() ?? ''
    if (rest.length > MAX_LINE) throw new AtelierError('INTERNAL', 'A line is too long.')
    for (const line of lines) yield JSON.parse(line)
  }
}

const RETRY_MS = 500

/**
 * Reads a stream of the Launcher until `signal` is aborted, and reopens it whenever it ends, for
 * example when the Launcher restarts. Never throws: a missing Launcher is reported when a session
 * is started.
 */
export async function follow<T>(
  open: (signal: AbortSignal) => AsyncIterable<T>,
  take: (item: T) => void,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    try {
      for await (const item of open(signal)) take(item)
    } catch {
      // The stream broke; the loop reopens it.
    }
    await delay(RETRY_MS, undefined, { signal }).catch(() => undefined)
  }
}
