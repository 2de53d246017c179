import { LineTexts } from './line-text.ts'
import { CHUNK, type OutputReader, type Segment } from './output-reader.ts'
import { outputType, type OutputType } from './output-streams.ts'

/** One line of an output as a terminal shows it, without its line end. */
export interface OutputLine {
  readonly text: string
  /** `mixed` if several streams wrote the line. */
  readonly type: OutputType
}

export interface OutputLines {
  readonly lines: readonly OutputLine[]
  /** The number of the first line, counted from 0. */
  readonly from: number
  /** The byte at which that line begins; the end of the output if there are no lines. */
  readonly at: number
  readonly total: number
  /** The size of the whole output in bytes. */
  readonly bytes: number
}

export async function readLines(
  reader: OutputReader,
  from: number,
  count: number,
): Promise<OutputLines> {
  const size = await reader.size()
  const { starts, end } = await findLines(reader, { from, count, size })
  const [begin = end] = starts
  const texts = new LineTexts(reader)
  const types = new LineTypes(await reader.segments(begin, end))
  const lines: OutputLine[] = []
  for (const [place, start] of starts.entries()) {
    const { text, from: first, to } = await texts.of(start, starts[place + 1] ?? end)
    // An empty line has the type of its line end.
    lines.push({ text, type: types.next(first, Math.max(to, first + 1)) })
  }
  return { lines, from, at: begin, total: await reader.lines(size), bytes: size }
}

/** Finds the start of each requested line, and the end of the last one. */
async function findLines(
  reader: OutputReader,
  { from, count, size }: { from: number; count: number; size: number },
): Promise<{ readonly starts: readonly number[]; readonly end: number }> {
  let cutter = await reader.before(from)
  const starts: number[] = []
  let end = size
  const begin = (line: number, offset: number) => {
    if (line === from + count) end = offset
    else if (line >= from && line < from + count && offset < size) starts.push(offset)
  }
  if (from === 0) begin(0, 0)
  while (cutter.at < size && end === size) {
    const { line, offset } = cutter.current
    // A line that was redrawn very often: continue near its end.
    if (cutter.at - offset > CHUNK) {
      const last = await reader.lastIn(line)
      if (last.at > cutter.at) cutter = last
    }
    const bytes = await reader.bytes(cutter.at, Math.min(CHUNK, size - cutter.at))
    if (bytes.length === 0) break
    cutter.push(bytes, begin)
  }
  return { starts, end }
}

class LineTypes {
  readonly #segments: readonly Segment[]
  #index = 0

  constructor(segments: readonly Segment[]) {
    this.#segments = segments
  }

  next(from: number, to: number): OutputType {
    while ((this.#segments[this.#index]?.to ?? Infinity) <= from) this.#index++
    const first = this.#segments[this.#index]
    const type = outputType(first?.stream ?? 'mixed')
    for (let place = this.#index + 1; ; place++) {
      const segment = this.#segments[place]
      if (segment === undefined || segment.from >= to) return type
      if (outputType(segment.stream) !== type) return 'mixed'
    }
  }
}
