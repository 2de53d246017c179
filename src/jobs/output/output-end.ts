import type { OutputType, StreamBytes } from './output-streams.ts'
import { innerBytes } from './whole-characters.ts'

/** How much of each stream's end is stored after a gap, in bytes. */
export const END_BYTES = 262_144

const LINE_END = 10

interface Piece {
  /** Its position among the pieces of all streams. */
  readonly index: number
  readonly type: OutputType
  readonly bytes: Buffer
}

interface StreamEnd {
  readonly pieces: Piece[]
  /** The size of the pieces, and of the whole stream. */
  held: number
  total: number
}

/** Keeps the end of each stream of an output, so that a flood on one cannot displace the traceback on the other. */
export class OutputEnd {
  readonly #streams = new Map<OutputType, StreamEnd>()
  #count = 0

  /** Takes the next bytes. Pass each stream from its beginning. */
  add(type: OutputType, bytes: Buffer): void {
    const end = this.#streams.get(type) ?? { pieces: [], held: 0, total: 0 }
    this.#streams.set(type, end)
    end.pieces.push({ index: this.#count++, type, bytes })
    end.held += bytes.length
    end.total += bytes.length
    if (end.held < 2 * END_BYTES) return
    const kept = lastBytes(end.pieces, END_BYTES)
    this.#streams.set(type, { pieces: kept, held: END_BYTES, total: end.total })
  }

  /** Returns the ends in their order, without what is `stored` of the beginnings. */
  pieces(stored: StreamBytes): readonly Pick<Piece, 'type' | 'bytes'>[] {
    const ends = [...this.#streams].flatMap(([type, { pieces, total }]) => {
      const missing = total - stored[type]
      // A stream is shorter than its stored part if the cluster has dropped some of it.
      const hasGap = missing < 0 || missing > END_BYTES
      return hasGap ? fromNextLine(lastBytes(pieces, END_BYTES)) : lastBytes(pieces, missing)
    })
    return ends.sort((a, b) => a.index - b.index)
  }
}

function lastBytes(pieces: readonly Piece[], count: number): Piece[] {
  const kept: Piece[] = []
  let left = count
  for (const piece of pieces.toReversed()) {
    if (left === 0) break
    const bytes = piece.bytes.subarray(Math.max(0, piece.bytes.length - left))
    kept.push({ ...piece, bytes })
    left -= bytes.length
  }
  return kept.reverse()
}

/** Drops the rest of a cut line. If that is all there is, it drops only the rest of a cut character. */
function fromNextLine(pieces: readonly Piece[]): Piece[] {
  const all = Buffer.concat(pieces.map(({ bytes }) => bytes))
  const cut = all.subarray(0, -1).indexOf(LINE_END) + 1 || innerBytes(all)
  return lastBytes(pieces, all.length - cut)
}
