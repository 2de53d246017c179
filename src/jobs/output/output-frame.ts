// A part of a job's output as nodes send it to commands: a line of JSON, followed by the bytes as they are stored.
import { z } from 'zod'
import type { OutputType } from './output-streams.ts'

const NEWLINE = 0x0a

const range = { from: z.int(), to: z.int() }
const headerSchema = z.object({
  ...range,
  segments: z.array(z.object({ type: z.enum(['stdout', 'stderr', 'mixed']), ...range })),
})

type Header = z.infer<typeof headerSchema>

/** The bytes of an output between two offsets. Those outside of all segments are not the job's. */
export interface OutputFrame extends Header {
  readonly bytes: Buffer
}

interface Piece {
  readonly type: OutputType
  readonly bytes: Buffer
}

/** Returns what `bytes` has of each segment. They begin at the offset `from`. */
export function piecesOf({ from: offset, segments, bytes }: Omit<OutputFrame, 'to'>): Piece[] {
  return segments
    .filter(({ from, to }) => to > offset && from < offset + bytes.length)
    .map(({ type, from, to }) => ({
      type,
      bytes: bytes.subarray(Math.max(0, from - offset), to - offset),
    }))
}

export async function* encodeFrames(frames: AsyncIterable<OutputFrame>): AsyncGenerator<Buffer> {
  for await (const { bytes, ...header } of frames) {
    yield Buffer.from(`${JSON.stringify(header)}\n`)
    yield bytes
  }
}

/**
 * Yields the pieces of each frame in a body, and the offset after them. An incomplete frame at the end is dropped. Throws if a
 * header is invalid. The pieces are not copied, because collecting the copies would take longer than the download.
 */
export async function* decodeFrames(
  body: AsyncIterable<Uint8Array>,
): AsyncGenerator<{ readonly to: number; readonly pieces: readonly Piece[] }> {
  let line = ''
  let frame: { header: Header; offset: number; pieces: Piece[] } | undefined
  for await (const chunk of body) {
    let rest = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length)
    while (rest.length > 0) {
      if (frame === undefined) {
        const end = rest.indexOf(NEWLINE) + 1 || rest.length
        line += rest.toString('latin1', 0, end)
        rest = rest.subarray(end)
        if (!line.endsWith('\n')) break
        const header = headerSchema.parse(JSON.parse(line))
        line = ''
        frame = { header, offset: header.from, pieces: [] }
      }
      const { to, segments } = frame.header
      const bytes = rest.subarray(0, Math.max(0, to - frame.offset))
      frame.pieces = frame.pieces.concat(piecesOf({ from: frame.offset, segments, bytes }))
      frame.offset += bytes.length
      rest = rest.subarray(bytes.length)
      if (frame.offset < to) break
      yield { to, pieces: frame.pieces }
      frame = undefined
    }
  }
}
