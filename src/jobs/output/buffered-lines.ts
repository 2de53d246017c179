import { MAX_LINE_BYTES } from './line-cutter.ts'
import { NO_BYTES, type OutputStreamName, type StreamBytes } from './output-streams.ts'

const LINE_END = 10
/** The buffers of programs have a multiple of this size, in bytes. */
const BUFFER = 4096

/**
 * Holds back the beginning of a line whose rest is still in the buffer of the program. Programs
 * that do not write to a terminal write whole buffers, which end anywhere in a line. The text of
 * the other stream must not land there.
 */
export class BufferedLines {
  readonly #at: Record<OutputStreamName, number>
  readonly #held = new Map<OutputStreamName, Buffer>()

  /** `stored` is the number of bytes per stream so far. */
  constructor(stored: StreamBytes) {
    this.#at = { ...NO_BYTES, ...stored }
  }

  /** Returns what to store after the next bytes of a stream. */
  take(stream: OutputStreamName, bytes: Buffer): Buffer {
    if (bytes.length === 0) return bytes
    this.#at[stream] += bytes.length
    const held = this.#held.get(stream)
    const all = held === undefined ? bytes : Buffer.concat([held, bytes])
    this.#held.delete(stream)
    const begin = all.lastIndexOf(LINE_END) + 1
    const isWhole = begin === all.length || this.#at[stream] % BUFFER !== 0
    if (isWhole || all.length - begin > MAX_LINE_BYTES) return all
    this.#held.set(stream, all.subarray(begin))
    return all.subarray(0, begin)
  }

  /** Returns the unfinished lines at the end of the output. */
  rest(): readonly (readonly [OutputStreamName, Buffer])[] {
    return [...this.#held]
  }
}
