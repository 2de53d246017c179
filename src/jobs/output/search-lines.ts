import { toReadableText } from '../../system/formats/mixed-text.ts'
import { withoutEnd } from './line-text.ts'
import { CHUNK, type OutputReader } from './output-reader.ts'
import { readLines } from './read-lines.ts'
import { visibleLine } from './redrawn-line.ts'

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

/** The lines of a chunk that may match, and the line at which another search could continue, if there is one. */
interface Candidates {
  readonly lines: FoundLines['matches']
  readonly next: number | null
}

/**
 * Searches the lines of an output until it has found enough or `isOver` is true. It always finishes at least one line,
 * because a search can continue only at the start of a line.
 */
export async function searchLines(
  reader: OutputReader,
  { text, from, limit, isCaseSensitive, isOver }: OutputSearch,
): Promise<FoundLines> {
  const has = matcher(text, isCaseSensitive)
  const matches: FoundLines['matches'][number][] = []
  for await (const { lines, next } of readCandidates(reader, from, has)) {
    for (const candidate of lines) {
      if (!has(candidate.text)) continue
      if (matches.length === limit) return { matches, next: candidate.line }
      matches.push(candidate)
    }
    if (next !== null && next > from && isOver()) return { matches, next }
  }
  return { matches, next: null }
}

/** Reads an output from a line on, in chunks of 256 KiB. */
async function* readCandidates(
  reader: OutputReader,
  from: number,
  has: (output: string) => boolean,
): AsyncGenerator<Candidates> {
  const size = await reader.size()
  let cutter = await reader.before(from)
  let firstUnread = from
  let rest: Buffer = Buffer.alloc(0)
  while (cutter.at < size) {
    const chunk = await reader.bytes(cutter.at, Math.min(CHUNK, size - cutter.at))
    if (chunk.length === 0) return
    const first = cutter.current.line
    const bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk])
    const base = cutter.at - rest.length
    const starts = [0]
    cutter.push(chunk, (_, offset) => void starts.push(offset - base))
    const open = starts.at(-1) ?? 0
    const isLast = cutter.at >= size
    const whole = isLast ? bytes : bytes.subarray(0, open)
    // Most chunks contain no match, so check the whole chunk first.
    const mayMatch = has(toReadableText(whole)) || isRedrawn(whole)
    const lines = (mayMatch ? starts : []).flatMap((begin, index) => {
      if (first + index < firstUnread || begin >= whole.length) return []
      const raw = withoutEnd(whole.subarray(begin, starts[index + 1]))
      return { line: first + index, text: visibleLine(toReadableText(raw)) }
    })
    const { line } = cutter.current
    const isUnread = line >= firstUnread
    if (isUnread) yield { lines, next: isLast ? null : line }
    rest = isUnread && !isLast ? bytes.subarray(open) : Buffer.alloc(0)
    if (rest.length <= CHUNK) continue
    // A line that was redrawn very often. `readLines` remembers its text, and the index knows where it ends.
    const [long] = (await readLines(reader, line, 1)).lines
    yield { lines: [{ line, text: long?.text ?? '' }], next: null }
    firstUnread = line + 1
    cutter = await reader.lastIn(line)
    rest = Buffer.alloc(0)
  }
}

/** True if a line may look different from its bytes. */
function isRedrawn(bytes: Buffer): boolean {
  return /\r(?!\n)/.test(bytes.toString('latin1'))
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
