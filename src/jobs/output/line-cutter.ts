import { isInner } from './whole-characters.ts'

/** Longer lines, in bytes, are split between two characters. */
export const MAX_LINE_BYTES = 8192

const LINE_END = 10
const RETURN = 13
const NO_BYTE = -1
/** Limit for invalid UTF-8, where more bytes may look like parts of one character. */
const MAX_CONTINUATION_BYTES = 3

/**
 * Finds the line starts in an output that arrives in pieces. All readers split long lines at the
 * same places. A line that is redrawn with carriage returns is one line, however often.
 */
export class LineCutter {
  readonly #return: number
  #line: number
  #start: number
  #drawn: number
  #at: number

  /**
   * Starts at the given line start or redraw; default: the beginning of the output. Outputs of
   * release 0.1.0-early.1 count redraws as a part of the length, so that long ones are split.
   */
  constructor({
    line = 0,
    offset = 0,
    splitsRedraws = false,
  }: { line?: number; offset?: number; splitsRedraws?: boolean } = {}) {
    this.#return = splitsRedraws ? NO_BYTE : RETURN
    this.#line = line
    this.#start = offset
    this.#drawn = offset
    this.#at = offset
  }

  /** Number of bytes seen so far. */
  get at(): number {
    return this.#at
  }

  /** Number of lines so far, including an incomplete last line. */
  get lines(): number {
    return this.#at > this.#start ? this.#line + 1 : this.#line
  }

  /** The line that contains the next byte, and where it begins. */
  get current(): { readonly line: number; readonly offset: number } {
    return { line: this.#line, offset: this.#start }
  }

  /**
   * Processes the next bytes. Calls `onBegin` for each line start up to their end, and `onRedraw`
   * for each place after a carriage return.
   */
  push(
    bytes: Uint8Array,
    onBegin: (line: number, offset: number) => void = () => {},
    onRedraw: (line: number, offset: number) => void = () => {},
  ): void {
    const base = this.#at
    const { length } = bytes
    for (let place = 0; place < length;) {
      const tooLong = this.#drawn + MAX_LINE_BYTES - base
      const end = Math.min(length, tooLong)
      while (place < end && bytes[place] !== LINE_END && bytes[place] !== this.#return) place++
      if (place === length) break
      const byte = bytes[place] ?? 0
      if (byte === this.#return) {
        place++
        this.#drawn = base + place
        onRedraw(this.#line, this.#drawn)
        continue
      }
      if (byte === LINE_END) place++
      else if (isInner(byte) && place < tooLong + MAX_CONTINUATION_BYTES) {
        place++
        continue
      }
      this.#line++
      this.#start = base + place
      this.#drawn = this.#start
      onBegin(this.#line, this.#start)
    }
    this.#at = base + length
  }
}
