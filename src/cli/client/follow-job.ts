import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import { decodeFrames } from '../../jobs/output/output-frame.ts'
import type { ApiClient } from './api-client.ts'
import { isPassing } from './own-jobs.ts'

const AGAIN_MS = 500

const outputEvent = z.object({
  to: z.int(),
  pieces: z.array(z.object({ type: z.string(), text: z.string(), base64: z.string().optional() })),
})
const sizeEvent = z.object({ bytes: z.int(), complete: z.boolean() })

interface JobFollower {
  readonly client: Pick<ApiClient, 'events' | 'stream'>
  readonly id: string
  /** The offset of the first byte to write. */
  readonly from: number
  /** False for a job that was just submitted. */
  readonly mayHaveOutput: boolean
  /** `now` stops after the output that exists at the start; `end` stops when the job ends. */
  readonly until: 'now' | 'end'
  /** Writes one piece, and resolves when it is ready for more. */
  readonly write: (type: 'stdout' | 'stderr', output: string | Buffer) => Promise<void>
  /** Called whenever the server has sent something. */
  readonly answered: () => void
  /** Called before each reconnection. If it returns true, following stops; if it throws, followJob throws the same. */
  readonly givesUp: (error: unknown) => Promise<boolean>
  readonly signal: AbortSignal
}

/**
 * Writes the output of a job, each byte once. After a broken connection it reconnects and continues at the same offset,
 * until `givesUp` returns true. Throws a CommandFailure if the output is not available.
 */
export async function followJob(parts: JobFollower): Promise<void> {
  const place = { at: parts.mayHaveOutput ? await writeStored(parts) : parts.from }
  for (;;) {
    try {
      if (await followOnce(parts, place)) return
    } catch (error) {
      if (parts.signal.aborted || !isPassing(error)) throw error
      if (await parts.givesUp(error)) return
    }
    await delay(AGAIN_MS, undefined, { signal: parts.signal })
  }
}

/** Writes the output that is already stored, and returns the offset after it. Events would cost several times as much. */
async function writeStored({ client, id, from, write, signal }: JobFollower): Promise<number> {
  const path = `/api/v1/jobs/${encodeURIComponent(id)}/output/frames?from=${from}`
  let at = from
  try {
    for await (const frame of decodeFrames(client.stream(path, signal))) {
      for (const { type, bytes } of frame.pieces)
        await write(type === 'stderr' ? 'stderr' : 'stdout', bytes)
      at = frame.to
    }
  } catch {
    // The events continue from here, or name the problem. Nodes of release 0.5.0 lack this route.
    signal.throwIfAborted()
  }
  return at
}

/** Returns true if there is no more output, and false if the connection ended early. */
async function followOnce(
  { client, id, until, write, answered, signal }: JobFollower,
  place: { at: number },
): Promise<boolean> {
  const path = `/api/v1/jobs/${encodeURIComponent(id)}/output/events?from=${place.at}`
  let last = Infinity
  for await (const { event, data } of client.events(path, signal)) {
    if (event === 'end') return true
    if (event === 'size') {
      const { bytes } = sizeEvent.parse(JSON.parse(data))
      if (until === 'now') last = Math.min(last, bytes)
    }
    if (event === 'output') {
      const { to, pieces } = outputEvent.parse(JSON.parse(data))
      for (const { type, text, base64 } of pieces) {
        await write(
          type === 'stderr' ? 'stderr' : 'stdout',
          base64 === undefined ? text : Buffer.from(base64, 'base64'),
        )
      }
      place.at = to
    }
    answered()
    if (place.at >= last) return true
  }
  return false
}
