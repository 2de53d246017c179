import { styleAfter } from './escape-sequences.ts'
import type { LinesResponse, LineType, OutputSize } from './output-line.ts'

/** The number of lines in a chunk; chunks begin at multiples of it. */
export const CHUNK_LINES = 200

export interface ShownLine {
  readonly text: string
  readonly type: LineType
  /** The styles that previous lines have set, as sequences. */
  readonly before: string
}

/** The lines of one chunk; fewer than CHUNK_LINES if the output ended there when it was read. */
export interface LineChunk {
  readonly lines: readonly ShownLine[]
  /** The styles at its end. */
  readonly after: string
  /** The size of the whole output when the chunk was read. */
  readonly bytes: number
  /** The length of the text in UTF-16 units. */
  readonly length: number
}

/** Builds a chunk from a response of the API; its first line begins with the styles `before`. */
export function toChunk({ lines, bytes }: LinesResponse, before: string): LineChunk {
  let style = before
  let length = 0
  const shown = lines.slice(0, CHUNK_LINES).map(({ text, type }) => {
    const line = { text, type, before: style }
    style = styleAfter(style, text)
    length += text.length
    return line
  })
  return { lines: shown, after: style, bytes, length }
}

/** True if the chunk has grown since it was read and must be read again. */
export function isStale(index: number, chunk: LineChunk, size: OutputSize): boolean {
  if (chunk.bytes >= size.bytes) return false
  const here = Math.min(CHUNK_LINES, size.lines - index * CHUNK_LINES)
  // The last line may still be incomplete, or was when it was read.
  const hadLast = chunk.lines.length < CHUNK_LINES
  return chunk.lines.length < here || hadLast || (index + 1) * CHUNK_LINES >= size.lines
}

/** Returns the existing chunks with the lines from `first` to `last`, those in the middle first. */
export function chunksOf(first: number, last: number, lines: number): readonly number[] {
  if (lines === 0) return []
  const from = Math.floor(Math.max(0, first) / CHUNK_LINES)
  const to = Math.floor(Math.min(last, lines - 1) / CHUNK_LINES)
  const middle = (from + to) / 2
  return Array.from({ length: Math.max(0, to - from + 1) }, (_, n) => from + n).toSorted(
    (a, b) => Math.abs(a - middle) - Math.abs(b - middle),
  )
}

/** Returns the chunks to drop, oldest first and none of `wanted`, to keep at most `most` UTF-16 units and `chunks` chunks. */
export function chunksToForget(
  kept: ReadonlyMap<number, LineChunk>,
  wanted: readonly number[],
  { most, chunks }: { readonly most: number; readonly chunks: number },
): readonly number[] {
  let length = [...kept.values()].reduce((sum, chunk) => sum + chunk.length, 0)
  let count = kept.size
  const forgotten: number[] = []
  // A map iterates from its oldest entry.
  for (const [index, chunk] of kept) {
    if (length <= most && count <= chunks) break
    if (wanted.includes(index)) continue
    forgotten.push(index)
    length -= chunk.length
    count -= 1
  }
  return forgotten
}
