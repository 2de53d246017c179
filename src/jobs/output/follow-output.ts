import { isUtf8 } from 'node:buffer'
import { setTimeout as delay } from 'node:timers/promises'
import { toReadableText } from '../../system/formats/mixed-text.ts'
import type { OutputReader } from './output-reader.ts'
import { outputType, type OutputType } from './output-streams.ts'
import { innerBytes, wholeCharacters } from './whole-characters.ts'

/** Maximum number of bytes per event. */
const PIECE = 65_536
const MAX_CHARACTER_BYTES = 4
/** Interval between checks for new output, in ms. */
const LOOK_EVERY = 100

interface OutputPiece {
  readonly type: OutputType
  readonly text: string
  /** The bytes, if they are not UTF-8. */
  readonly base64?: string
}

interface ToldOutput {
  readonly from: number
  /** Start of the next part. A client that reconnects continues here. */
  readonly to: number
  readonly pieces: readonly OutputPiece[]
}

interface OutputSize {
  readonly lines: number
  readonly bytes: number
  /** True once the output is complete. */
  readonly complete: boolean
}

/** An event of an output: new text, or a new size. */
export type OutputEvent =
  | { readonly kind: 'output'; readonly reported: ToldOutput }
  | { readonly kind: 'size'; readonly size: OutputSize }

/**
 * Yields an output from a given byte, in whole characters, and then what is added. Ends when the
 * job has ended and its output was delivered. Reads only as fast as the consumer asks.
 */
export async function* followOutput(deps: {
  /** Opens the output; undefined while there is none. */
  readonly open: () => Promise<OutputReader | undefined>
  readonly from: number
  /** True once the complete output of the job is stored. */
  readonly isComplete: () => Promise<boolean>
  readonly signal: AbortSignal
}): AsyncGenerator<OutputEvent> {
  const { signal, from, isComplete } = deps
  let reader: OutputReader | undefined
  let at = from
  let before: OutputSize | undefined
  try {
    while (!signal.aborted) {
      // Ask first: everything stored before the end of the job is then included.
      const complete = await isComplete()
      reader ??= await deps.open()
      const size = (await reader?.size()) ?? 0
      // A character that is still incomplete at the second look is a byte of another encoding.
      const isSettled = complete || before?.bytes === size
      if (before?.bytes !== size || before.complete !== complete) {
        before = { lines: (await reader?.lines(size)) ?? 0, bytes: size, complete }
        yield { kind: 'size', size: before }
      }
      while (reader !== undefined && at < size && !signal.aborted) {
        const end = Math.min(size, at + PIECE)
        const reported = await readPieces(reader, at, end, isSettled && end === size)
        if (reported.to === at) break
        at = reported.to
        yield { kind: 'output', reported }
      }
      if (complete) return
      await delay(LOOK_EVERY, undefined, { signal }).catch(() => undefined)
    }
  } finally {
    await reader?.close()
  }
}

/** Reads this range without the rest of a character that began before it. Unless `isLast`, it stops after a whole character. */
async function readPieces(
  reader: OutputReader,
  from: number,
  end: number,
  isLast: boolean,
): Promise<ToldOutput> {
  const start = Math.max(0, from - MAX_CHARACTER_BYTES + 1)
  const read = await reader.bytes(start, end - start)
  const isInCharacter = wholeCharacters(read.subarray(0, from - start)) < from - start
  const begin = from + (isInCharacter ? innerBytes(read.subarray(from - start)) : 0)
  const to = Math.max(begin, start + (isLast ? read.length : wholeCharacters(read)))
  // The line ends between two streams are only for people who read both together.
  const segments = (await reader.segments(begin, to)).filter(({ stream }) => stream !== 'break')
  const pieces = segments.map((segment) => {
    const bytes = read.subarray(segment.from - start, segment.to - start)
    return {
      type: segment.stream === 'notice' ? ('stderr' as const) : outputType(segment.stream),
      text: toReadableText(bytes),
      ...(!isUtf8(bytes) && { base64: bytes.toString('base64') }),
    }
  })
  return { from: begin, to, pieces }
}
