import { StringDecoder } from 'node:string_decoder'
import { toReadableText } from '../../system/formats/mixed-text.ts'
import { MAX_LINE_BYTES } from './line-cutter.ts'
import { CHUNK, type OutputReader } from './output-reader.ts'
import { shortenedLine, visibleLine } from './redrawn-line.ts'

const LINE_END = 10
const RETURN = 13
/** Longer lines consist of several redraws. */
const LONG = 2 * MAX_LINE_BYTES
/** The number of long lines whose text is remembered, because their readers ask again while they grow. */
const REMEMBERED = 100

/** What a terminal shows of a line. */
interface LineText {
  readonly text: string
  /** The bytes that were written last, without the line end. */
  readonly from: number
  readonly to: number
}

export function withoutEnd(line: Buffer): Buffer {
  return line.at(-1) === LINE_END ? line.subarray(0, -1) : line
}

/** Reads the text of consecutive lines. */
export class LineTexts {
  readonly #reader: OutputReader
  #begin = 0
  #bytes: Buffer = Buffer.alloc(0)

  constructor(reader: OutputReader) {
    this.#reader = reader
  }

  /** Returns the text of the line between these offsets. */
  async of(from: number, to: number): Promise<LineText> {
    // The last redraw is never longer than a line.
    const end = await this.#slice(Math.max(from, to - LONG), to)
    const content = withoutEnd(end)
    const last = content.at(-1) === RETURN ? content.subarray(0, -1) : content
    const drawn = to - end.length + last.lastIndexOf(RETURN) + 1
    const place = { from: Math.max(from, drawn), to: to - end.length + last.length }
    const isLong = to - from > end.length
    const text = isLong
      ? await redrawnText(this.#reader, from, to - end.length + content.length)
      : visibleLine(toReadableText(content))
    // What a program has erased with spaces is no text.
    return { text: end.includes(RETURN) ? text.trimEnd() : text, ...place }
  }

  async #slice(from: number, to: number): Promise<Buffer> {
    if (from < this.#begin || to > this.#begin + this.#bytes.length) {
      this.#begin = from
      this.#bytes = await this.#reader.bytes(from, Math.max(CHUNK, to - from))
    }
    return this.#bytes.subarray(from - this.#begin, to - this.#begin)
  }
}

const remembered = new Map<string, { readonly at: number; readonly line: string }>()

/** Returns the text of a long line. Reads only what was added since the last time. */
async function redrawnText(reader: OutputReader, from: number, to: number): Promise<string> {
  const key = `${from} ${reader.path}`
  const known = remembered.get(key)
  const isUsable = known !== undefined && known.at <= to
  let line = isUsable ? known.line : ''
  const decoder = new StringDecoder('utf8')
  for await (const bytes of reader.chunks(isUsable ? known.at : from, to)) {
    line = shortenedLine(line + decoder.write(bytes))
  }
  // The newest entry is the last one.
  remembered.delete(key)
  remembered.set(key, { at: to, line })
  for (const [oldest] of remembered) {
    if (remembered.size <= REMEMBERED) break
    remembered.delete(oldest)
  }
  return visibleLine(line)
}
