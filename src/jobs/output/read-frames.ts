import type { OutputFrame } from './output-frame.ts'
import { CHUNK, type OutputReader } from './output-reader.ts'
import { outputType } from './output-streams.ts'
import { innerBytes, wholeCharacters } from './whole-characters.ts'

const MAX_CHARACTER_BYTES = 4

/** Yields the output that is stored now, from a given byte. It omits an incomplete last character. */
export async function* readFrames(reader: OutputReader, from: number): AsyncGenerator<OutputFrame> {
  const size = await reader.size()
  for (let at = from; at < size;) {
    const frame = await readFrame(reader, at, Math.min(size, at + CHUNK), false)
    if (frame.to === at) return
    at = frame.to
    yield frame
  }
}

/** Reads this range without the rest of a character that began before it. Unless `isLast`, it stops after a whole character. */
export async function readFrame(
  reader: OutputReader,
  from: number,
  end: number,
  isLast: boolean,
): Promise<OutputFrame> {
  const start = Math.max(0, from - MAX_CHARACTER_BYTES + 1)
  const read = await reader.bytes(start, end - start)
  const isInCharacter = wholeCharacters(read.subarray(0, from - start)) < from - start
  const begin = from + (isInCharacter ? innerBytes(read.subarray(from - start)) : 0)
  const to = Math.max(begin, start + (isLast ? read.length : wholeCharacters(read)))
  const segments = (await reader.segments(begin, to))
    // The line ends between two streams are only for people who read both together.
    .filter(({ stream }) => stream !== 'break')
    .map((segment) => ({
      type: segment.stream === 'notice' ? ('stderr' as const) : outputType(segment.stream),
      from: segment.from,
      to: segment.to,
    }))
  return { from: begin, to, segments, bytes: read.subarray(begin - start, to - start) }
}
