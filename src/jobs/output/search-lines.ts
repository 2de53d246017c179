import { toReadableText } from '../../system/formats/mixed-text.ts'
import { withoutEnd } from './line-text.ts'
import { CHUNK, type OutputReader } from './output-reader.ts'
import { shortenedLine, visibleLine } from './redrawn-line.ts'
import { wholeCharacters } from './whole-characters.ts'

interface OutputSearch {
  readonly text: string
  /** The first line to search. */
  readonly from: number
  /** Maximum number of matching lines. */
  readonly limit: number
  readonly isCaseSensitive: boolean
  /** True when the search should stop: its time is over, or the client is gone. */
  readonly isOver: () => boolean
}

/** Matching lines, and the line from which to continue; null at the end. */
export interface FoundLines {
  readonly matches: readonly { readonly line: number; readonly text: string }[]
  readonly next: number | null
}

/**
 * Searches the lines of an output in chunks of 256 KiB, until it has found enough or `isOver` is
 * true.
 */
export async function searchLines(
  reader: OutputReader,
  { text, from, limit, isCaseSensitive, isOver }: OutputSearch,
): Promise<FoundLines> {
  const size = await reader.size()
  const has = matcher(text, isCaseSensitive)
  const cutter = await reader.before(from)
  const matches: { line: number; text: string }[] = []
  let rest: Buffer = Buffer.alloc(0)
  for await (const chunk of reader.chunks(cutter.at, size)) {
    const first = cutter.current.line
    const bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk])
    // The offset of the first byte. The rest of a line may be shorter than it was.
    const base = cutter.at - rest.length
    const starts = [0]
    cutter.push(chunk, (_, offset) => void starts.push(offset - base))
    const open = starts.at(-1) ?? 0
    const isLast = cutter.at >= size
    const whole = isLast ? bytes : bytes.subarray(0, open)
    // Most chunks contain no match, so check the whole chunk first.
    if (has(toReadableText(whole)) || isRedrawn(whole)) {
      for (const [place, begin] of starts.entries()) {
        const line = first + place
        if (line < from || begin >= whole.length) continue
        const raw = withoutEnd(whole.subarray(begin, starts[place + 1]))
        const found = visibleLine(toReadableText(raw))
        if (!has(found)) continue
        if (matches.length === limit) return { matches, next: line }
        matches.push({ line, text: found })
      }
    }
    rest = unfinished(bytes.subarray(open))
    if (!isLast && isOver()) return { matches, next: Math.max(from, cutter.current.line) }
  }
  return { matches, next: null }
}

/** True if a line may look different from its bytes. */
function isRedrawn(bytes: Buffer): boolean {
  return /\r(?!\n)/.test(bytes.toString('latin1'))
}

/** Copies the beginning of a line, and shortens it if it was redrawn very often. */
function unfinished(bytes: Buffer): Buffer {
  if (bytes.length <= CHUNK) return Buffer.from(bytes)
  const end = wholeCharacters(bytes)
  const line = shortenedLine(toReadableText(bytes.subarray(0, end)))
  return Buffer.concat([Buffer.from(line), bytes.subarray(end)])
}

/**
 * Returns a function that checks whether output contains a text as displayed, ignoring colour
 * sequences.
 */
function matcher(text: string, isCaseSensitive: boolean): (output: string) => boolean {
  const wanted = isCaseSensitive ? text : text.toLowerCase()
  return (output) => {
    const shown = withoutSequences(output)
    return (isCaseSensitive ? shown : shown.toLowerCase()).includes(wanted)
  }
}

function withoutSequences(text: string): string {
  const [first = '', ...parts] = text.split('\u001b[')
  return first + parts.map((part) => part.replace(/^[0-?]*[ -/]*[@-~]/, '')).join('')
}
