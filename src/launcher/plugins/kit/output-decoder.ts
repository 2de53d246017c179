import { isUtf8 } from 'node:buffer'

/** The characters of the bytes 0x80 to 0x9F in Windows-1252. Above, it is the same as Latin-1. */
const WINDOWS_1252 = '€\u0081‚ƒ„…†‡ˆ‰Š‹Œ\u008dŽ\u008f\u0090‘’“”•–—˜™š›œ\u009džŸ'

/** The UTF-8 of all bytes above ASCII, read as Windows-1252. */
const AS_UTF8 = Array.from({ length: 128 }, (_, index) =>
  Buffer.from(WINDOWS_1252[index] ?? String.fromCharCode(0x80 + index)),
)

const ESCAPE = '\u001b'
/** Moves the cursor up and down again, to the beginning of the same line. */
const UP_AND_DOWN = new RegExp(`${ESCAPE}\\[A\\r*\\n`, 'g')
/** What can become a part of UP_AND_DOWN when more text arrives. */
const MAYBE_UP = new RegExp(`(?:${ESCAPE}\\[A\\r*)*(?:${ESCAPE}\\[?)?$`)
/** How many progress bars below each other are recognised, and how many characters they need to move up. */
const DEEPEST = 8
const MAX_MOVE_LENGTH = 64

/**
 * Decodes the output of a job, which arrives in pieces. It is UTF-8, but old files and programs may add text in
 * Windows-1252, also within one line. So each byte that cannot be UTF-8 is a character of Windows-1252. A library would
 * choose one encoding for all output, from its first lines.
 *
 * Nested progress bars of tqdm move the cursor up after each step, and down before the next. Instead, the text has a
 * carriage return, which looks the same in a terminal. So all steps are one line.
 */
export class OutputDecoder {
  #rest: Buffer = Buffer.alloc(0)
  #held = ''
  readonly #onConverted: (() => void) | undefined

  /** `onConverted` is called for bytes that are not UTF-8. */
  constructor(onConverted?: () => void) {
    this.#onConverted = onConverted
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
    return this.#redrawn(this.#decoded(all.subarray(0, end)))
  }

  /** Returns what remains if there are no more bytes. */
  end(): string {
    const rest = this.#held + this.#decoded(this.#rest)
    this.#rest = Buffer.alloc(0)
    this.#held = ''
    return rest
  }

  #decoded(bytes: Buffer): string {
    if (isUtf8(bytes)) return bytes.toString('utf8')
    this.#onConverted?.()
    return converted(bytes)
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

function converted(bytes: Buffer): string {
  const valid = Buffer.allocUnsafe(3 * bytes.length)
  let end = 0
  for (let place = 0; place < bytes.length;) {
    const length = wantedLength(bytes[place] ?? 0)
    const isWhole = length > 0 && matching(bytes, place, length) === length
    const character = isWhole ? bytes : (AS_UTF8[(bytes[place] ?? 0) - 0x80] ?? bytes)
    const from = isWhole ? place : 0
    const count = isWhole ? length : character.length
    for (let index = 0; index < count; index++) valid[end++] = character[from + index] ?? 0
    place += isWhole ? length : 1
  }
  return valid.toString('utf8', 0, end)
}

/** Returns whether the bytes from here to the end are the beginning of one UTF-8 character. */
function mayContinue(bytes: Buffer, place: number): boolean {
  const present = bytes.length - place
  const length = wantedLength(bytes[place] ?? 0)
  return length > present && matching(bytes, place, present) === present
}

/** Returns how many bytes a UTF-8 character has that begins with this byte, or 0 if none does. */
function wantedLength(first: number): number {
  if (first < 0x80) return 1
  if (first < 0xc2 || first > 0xf4) return 0
  return first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4
}

/** Returns how many of `length` bytes from here can belong to the character that begins here. */
function matching(bytes: Buffer, place: number, length: number): number {
  const first = bytes[place]
  for (let index = 1; index < length; index++) {
    const byte = bytes[place + index] ?? 0
    // Longer forms than necessary, surrogates, and numbers above U+10FFFF are invalid.
    const least = index > 1 ? 0x80 : first === 0xe0 ? 0xa0 : first === 0xf0 ? 0x90 : 0x80
    const most = index > 1 ? 0xbf : first === 0xed ? 0x9f : first === 0xf4 ? 0x8f : 0xbf
    if (byte < least || byte > most) return index
  }
  return length
}
