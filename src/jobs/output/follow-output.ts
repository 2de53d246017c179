import { setTimeout as delay } from 'node:timers/promises'
import type { OutputReader } from './output-reader.ts'
import { outputType, type OutputType } from './output-streams.ts'
import { innerBytes, wholeCharacters } from './whole-characters.ts'

/** Maximum number of bytes per event. */
const PIECE = 65_536
/** Interval between checks for new output, in ms. */
const LOOK_EVERY = 100

interface ToldOutput {
  readonly from: number
  /** Start of the next part. A client that reconnects continues here. */
  readonly to: number
  readonly pieces: readonly { readonly type: OutputType; readonly text: string }[]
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
      if (before?.bytes !== size || before.complete !== complete) {
        before = { lines: (await reader?.lines(size)) ?? 0, bytes: size, complete }
        yield { kind: 'size', size: before }
      }
      while (reader !== undefined && at < size && !signal.aborted) {
        const reported = await readPieces(reader, at, Math.min(size, at + PIECE))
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

/**
 * Reads the whole characters in this range, without the rest of a character that began before it.
 */
async function readPieces(reader: OutputReader, from: number, end: number): Promise<ToldOutput> {
  const read = await reader.bytes(from, end - from)
  const begin = innerBytes(read)
  const bytes = read.subarray(0, Math.max(begin, wholeCharacters(read)))
  const to = from + bytes.length
  const segments = await reader.segments(from + begin, to)
  // The line ends between two streams are only for people who read both together.
  const pieces = segments
    .filter(({ stream }) => stream !== 'break')
    .map((segment) => ({
      type: segment.stream === 'notice' ? ('stderr' as const) : outputType(segment.stream),
      text: bytes.toString('utf8', segment.from - from, segment.to - from),
    }))
  return { from: from + begin, to, pieces }
}
