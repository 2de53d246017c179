import { isUtf8 } from 'node:buffer'
import { setTimeout as delay } from 'node:timers/promises'
import { toReadableText } from '../../system/formats/mixed-text.ts'
import { piecesOf } from './output-frame.ts'
import type { OutputReader } from './output-reader.ts'
import type { OutputType } from './output-streams.ts'
import { readFrame } from './read-frames.ts'

/** Maximum number of bytes per event. */
const PIECE = 65_536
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

/** Reads a range like `readFrame`, as texts. */
async function readPieces(
  reader: OutputReader,
  begin: number,
  end: number,
  isLast: boolean,
): Promise<ToldOutput> {
  const frame = await readFrame(reader, begin, end, isLast)
  const pieces = piecesOf(frame).map(({ type, bytes }) => ({
    type,
    text: toReadableText(bytes),
    ...(!isUtf8(bytes) && { base64: bytes.toString('base64') }),
  }))
  return { from: frame.from, to: frame.to, pieces }
}
