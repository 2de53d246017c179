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

/** Returns the bytes of each segment. */
export function piecesOf({
  from: offset,
  segments,
  bytes,
}: OutputFrame): { type: OutputType; bytes: Buffer }[] {
  return segments.map(({ type, from, to }) => ({
    type,
    bytes: bytes.subarray(from - offset, to - offset),
  }))
}

export async function* encodeFrames(frames: AsyncIterable<OutputFrame>): AsyncGenerator<Buffer> {
  for await (const { bytes, ...header } of frames) {
    yield Buffer.from(`${JSON.stringify(header)}\n`)
    yield bytes
  }
}

/** Yields the frames in a body. An incomplete frame at the end is dropped. Throws if a header is invalid. */
export async function* decodeFrames(body: AsyncIterable<Uint8Array>): AsyncGenerator<OutputFrame> {
  let header: Header | undefined
  let parts: Uint8Array[] = []
  let missing = 0
  for await (const chunk of body) {
    let rest = chunk
    while (rest.length > 0) {
      const end = header === undefined ? rest.indexOf(NEWLINE) + 1 || Infinity : missing
      parts.push(rest.subarray(0, end))
      missing = end - rest.length
      rest = rest.subarray(end)
      if (missing > 0) break
      const bytes = Buffer.concat(parts)
      parts = []
      if (header === undefined) {
        header = headerSchema.parse(JSON.parse(bytes.toString()))
        missing = Math.max(0, header.to - header.from)
      } else {
        yield { ...header, bytes }
        header = undefined
      }
    }
  }
}
