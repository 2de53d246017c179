import { mayContinue, toExactText, toReadableText } from '../../../system/formats/mixed-text.ts'
import { EXACT_OUTPUT_TAG } from '../../service/plugin-requests.ts'

const ESCAPE = '\u001b'
/** Moves the cursor up and down again, to the beginning of the same line. */
const UP_AND_DOWN = new RegExp(`${ESCAPE}\\[A\\r*\\n`, 'g')
/** What can become a part of UP_AND_DOWN when more text arrives. */
const MAYBE_UP = new RegExp(`(?:${ESCAPE}\\[A\\r*)*(?:${ESCAPE}\\[?)?$`)
/** How many progress bars below each other are recognised, and how many characters they need to move up. */
const DEEPEST = 8
const MAX_MOVE_LENGTH = 64

/**
 * Decodes the output of a job, which arrives in pieces.
 *
 * Nested progress bars of tqdm move the cursor up after each step, and down before the next. Instead, the text has a
 * carriage return, which looks the same in a terminal. So all steps are one line.
 */
export class OutputDecoder {
  #rest: Buffer = Buffer.alloc(0)
  #held = ''
  readonly #decode: (bytes: Buffer) => string

  /** `tags` are those of the job. */
  constructor(tags: readonly string[] = []) {
    this.#decode = tags.includes(EXACT_OUTPUT_TAG) ? toExactText : toReadableText
  }

  /** Returns the text of these bytes, up to the last whole character. */
  write(bytes: Buffer): string {
    const all = this.#rest.length === 0 ? bytes : Buffer.concat([this.#rest, bytes])
    let end = all.length
    for (let begin = Math.max(0, all.length - 3); begin < all.length; begin++) {
      if (!mayContinue(all, begin)) continue
      end = begin
      break
    }
    this.#rest = Buffer.from(all.subarray(end))
    return this.#redrawn(this.#decode(all.subarray(0, end)))
  }

  /** Returns what remains if there are no more bytes. */
  end(): string {
    const rest = this.#held + this.#decode(this.#rest)
    this.#rest = Buffer.alloc(0)
    this.#held = ''
    return rest
  }

  #redrawn(added: string): string {
    let text = this.#held + added
    this.#held = ''
    if (!text.includes(ESCAPE)) return text
    for (let depth = 0; depth < DEEPEST; depth++) text = text.replaceAll(UP_AND_DOWN, '\r')
    this.#held = MAYBE_UP.exec(text.slice(-MAX_MOVE_LENGTH))?.[0] ?? ''
    return text.slice(0, text.length - this.#held.length)
  }
}
