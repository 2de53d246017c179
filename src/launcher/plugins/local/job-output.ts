import { type FileHandle, open } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import { systemCode } from '../../../errors.ts'
import { fromWholeCharacter } from '../../service/frames.ts'
import { PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import { OutputDecoder } from '../kit/output-decoder.ts'
import { type OutputFile, readAt } from './job-files.ts'
import type { LocalJob } from './job.ts'
import type { LocalJobs } from './jobs.ts'
import {
  type OutputResponse,
  type OutputSource,
  type OutputType,
  outputTypes,
} from '../kit/output-response.ts'

/** The time between two checks for new output, in ms. */
const CHECK_EVERY = 100

/** Sends the output of jobs: from beginning to end, or only the last bytes. */
export function jobOutput(jobs: LocalJobs): OutputSource {
  return {
    async send(request, answer) {
      const job = jobs.find(request)
      try {
        if (request.discard) await job.discardOutput()
        else if (request.tailBytes === undefined) await follow(job, outputTypes(request), answer)
        else await sendTail(job, request.tailBytes, answer)
      } catch (error) {
        if (systemCode(error) !== 'ENOENT') throw error
        throw new PluginError(PLUGIN_ERROR.outputNotFound, 'The output is not available.')
      }
      await answer.complete()
    },
  }
}

async function follow(
  job: LocalJob,
  types: readonly OutputType[],
  response: OutputResponse,
): Promise<void> {
  const { signal } = response
  const followers = new Map<OutputType, OutputFollower>()
  try {
    for (const type of types)
      followers.set(type, await OutputFollower.open(job[type], job.record.tags))
    const send = async (type: OutputType, end: number) => {
      for await (const text of followers.get(type)?.read(end) ?? []) {
        if (signal.aborted) return
        await response.add(type, text)
      }
    }
    const order = types.length > 1 ? job.readOrder() : undefined
    for (let ended = false; !ended && !signal.aborted;) {
      // Checked before reading, so that all output of an ended job is read.
      ended = job.hasEnded
      // Measured before reading the marks, because later text may follow a later mark.
      const sizes = { stdout: await job.stdout.size(), stderr: await job.stderr.size() }
      for await (const { stream, end } of order?.read() ?? []) {
        if (signal.aborted) return
        await send(stream, end)
      }
      for (const type of types) await send(type, sizes[type])
      if (ended && !signal.aborted) {
        for (const [type, follower] of followers) await response.add(type, follower.rest())
      }
      await response.flush()
      if (!ended) await delay(CHECK_EVERY, undefined, { signal }).catch(() => {})
    }
  } finally {
    for (const follower of followers.values()) await follower.close()
  }
}

async function sendTail(job: LocalJob, bytes: number, response: OutputResponse): Promise<void> {
  const sizes = { stdout: await job.stdout.keptBytes(), stderr: await job.stderr.keptBytes() }
  const share = shareTail(sizes, bytes)
  await response.send('stdout', await readTail(job.stdout, share.stdout))
  await response.send('stderr', await readTail(job.stderr, share.stderr))
}

/** Replaces trimmed output in a stream. */
export const TRUNCATED = '\n[… output truncated …]\n'

/** The number of bytes per read. */
const CHUNK = 65_536

/** Reads an output file from the beginning while it grows. It returns each byte once, in whole characters, and marks gaps. */
export class OutputFollower {
  readonly #output: OutputFile
  readonly #file: FileHandle
  readonly #tags: readonly string[]
  #decoder: OutputDecoder
  #position = 0
  /** The bytes from the position on that are already read. A job may switch its output after each line. */
  #ahead: Buffer = Buffer.alloc(0)
  #generation: number

  private constructor(output: OutputFile, file: FileHandle, tags: readonly string[]) {
    this.#tags = tags
    this.#decoder = new OutputDecoder(tags)
    this.#output = output
    this.#file = file
    this.#generation = output.generation
  }

  /** Opens the output at its beginning. Call `close` afterwards. Throws ENOENT if the output does not exist. */
  static async open(output: OutputFile, tags: readonly string[] = []): Promise<OutputFollower> {
    return new OutputFollower(output, await open(output.path), tags)
  }

  /** Yields new output up to the offset `end`, and ends when there is no more at the moment. */
  async *read(end = Infinity): AsyncGenerator<string> {
    for (;;) {
      if (this.#lostItsPosition()) {
        this.#moveTo(this.#output.start)
        this.#generation = this.#output.generation
        yield TRUNCATED
      }
      if (this.#position >= end) return
      if (this.#ahead.length === 0 && !(await this.#readAhead())) continue
      const bytes = this.#ahead.subarray(0, Math.min(this.#ahead.length, end - this.#position))
      if (bytes.length === 0) return
      this.#ahead = this.#ahead.subarray(bytes.length)
      this.#position += bytes.length
      const text = this.#decoder.write(bytes)
      if (text !== '') yield text
    }
  }

  /** Returns an incomplete last character, after the end of the output. */
  rest(): string {
    return this.#decoder.end()
  }

  async close(): Promise<void> {
    await this.#file.close()
  }

  /** Returns false if the file was trimmed at the same time. */
  async #readAhead(): Promise<boolean> {
    const { start, head, generation } = this.#output
    const isBeforeGap = this.#position < head && start > head
    const length = isBeforeGap ? Math.min(CHUNK, head - this.#position) : CHUNK
    const bytes = await readAt(this.#file, this.#position, length)
    if (this.#output.start !== start || this.#output.generation !== generation) return false
    this.#ahead = bytes
    return true
  }

  #moveTo(position: number): void {
    this.#ahead = Buffer.alloc(0)
    this.#position = position
    this.#decoder = new OutputDecoder(this.#tags)
  }

  #lostItsPosition(): boolean {
    const { head, start, generation } = this.#output
    if (this.#position > head) return this.#position < start || this.#generation !== generation
    // The reader is still in the head, which is never trimmed.
    this.#generation = generation
    return this.#position === head && start > head
  }
}

/** Divides the last `bytes` between two outputs of these sizes: half for each, or more if the other one is shorter. */
export function shareTail(
  sizes: { readonly stdout: number; readonly stderr: number },
  bytes: number,
): { stdout: number; stderr: number } {
  const stderr = Math.min(sizes.stderr, Math.max(Math.floor(bytes / 2), bytes - sizes.stdout))
  return { stdout: Math.min(sizes.stdout, bytes - stderr), stderr }
}

/** Returns the last `count` bytes of an output, starting with a whole character. */
export async function readTail(output: OutputFile, count: number): Promise<string> {
  const file = await open(output.path)
  try {
    const { size } = await file.stat()
    const position = Math.max(output.start, size - count)
    const bytes = await readAt(file, position, size - position)
    return new OutputDecoder().write(fromWholeCharacter(bytes))
  } finally {
    await file.close()
  }
}
