import { setTimeout as delay } from 'node:timers/promises'
import { AtelierError } from '../../errors.ts'
import { isFinalStatus, type JobOutput } from '../../launcher/service/job.ts'
import type { LauncherClusters } from '../../launcher/service/launcher.ts'
import type { Log } from '../../log.ts'
import { WarningScanner } from './job-warnings.ts'
import type { OutputFiles } from './output-files.ts'
import { BufferedLines } from './buffered-lines.ts'
import { NO_BYTES, type OutputStreamName, type StreamBytes } from './output-streams.ts'
import { OutputWriter } from './output-writer.ts'
import { wholeCharacters } from './whole-characters.ts'

/** Encodes text that arrives in pieces, and joins characters that are split between two pieces. */
export class TextPieces {
  readonly #halves = new Map<JobOutput['type'], string>()

  /** Returns the bytes of a stream's next piece. */
  bytes({ type, output }: JobOutput): Buffer {
    const text = (this.#halves.get(type) ?? '') + output
    this.#halves.delete(type)
    if (!isFirstHalf(text.charCodeAt(text.length - 1))) return Buffer.from(text)
    this.#halves.set(type, text.slice(-1))
    return Buffer.from(text.slice(0, -1))
  }
}

/** True for the first half of a UTF-16 surrogate pair. */
function isFirstHalf(unit: number): boolean {
  return unit >= 0xd800 && unit <= 0xdbff
}

/** Skips stored bytes when streams are received again from their beginning. */
export class SkipStored {
  readonly #skip: Record<OutputStreamName, number>

  constructor(stored: StreamBytes) {
    this.#skip = { ...NO_BYTES, ...stored }
  }

  /** Returns the part of the next bytes that is not stored yet. */
  take(stream: OutputStreamName, bytes: Buffer): Buffer {
    const skipped = Math.min(this.#skip[stream], bytes.length)
    this.#skip[stream] -= skipped
    return bytes.subarray(skipped)
  }
}

/** Ends an unfinished line before the text of another stream. */
const LINE_END = Buffer.from('\n')

/** Delay before a broken stream is reopened, in ms. */
const AGAIN_MS = 500
/** Delay before a failed write is retried, in ms, for example on a full disk. */
const WRITE_AGAIN_MS = 1000

interface OutputCollectorDeps {
  /** The id of the Workbench job. */
  readonly id: string
  readonly launcherJob: string
  readonly files: OutputFiles
  readonly launcher: Pick<LauncherClusters, 'get' | 'output'>
  /** Returns the maximum number of bytes to store; read each time. */
  readonly limit: () => number
  readonly log: Log
}

/**
 * Reads a job's output from the Launcher and stores it. It continues from the end of the files,
 * even after restarts of the Launcher and its plugins or while the disk is not writable. It reads
 * no further than it can store.
 */
export class OutputCollector {
  readonly #deps: OutputCollectorDeps
  readonly #stopping = new AbortController()
  readonly #scanner = new WarningScanner()
  #writer: OutputWriter | undefined
  #keeping: Promise<void> | undefined
  #isComplete = false
  #isTroubled = false
  #taken = 0

  constructor(deps: OutputCollectorDeps) {
    this.#deps = deps
  }

  /** Number of bytes stored; 0 while unknown. */
  get size(): number {
    return this.#writer?.size ?? 0
  }

  /** True once the complete output is stored, or as much of it as the limit allows. */
  get isComplete(): boolean {
    return this.#isComplete
  }

  /** True while the output cannot be written. */
  get isTroubled(): boolean {
    return this.#isTroubled
  }

  /** Increases with every piece received, even if that is already stored. */
  get taken(): number {
    return this.#taken
  }

  /** The warnings in the output so far. */
  get warnings(): readonly string[] {
    return this.#scanner.warnings
  }

  /** Starts following. Resolves when everything is stored, or after `stop`. */
  start(): Promise<void> {
    this.#keeping ??= this.#keep(this.#stopping.signal)
    return this.#keeping
  }

  /** Stops following. Output that is not stored yet will be received again. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#keeping
  }

  async #keep(signal: AbortSignal): Promise<void> {
    try {
      const writer = await this.#untilDone(() => OutputWriter.open(this.#deps.files), signal)
      this.#writer = writer
      try {
        while (!(await this.#storeUntilEnd(writer, signal))) {
          await delay(AGAIN_MS, undefined, { signal })
        }
        this.#isComplete = true
      } finally {
        await writer.close()
      }
    } catch (error) {
      if (!signal.aborted) {
        this.#deps.log.error({ err: error, job: this.#deps.id }, 'the output of a job is lost')
      }
    }
  }

  /**
   * Stores the output until the stream ends or breaks. Returns true if no more output will follow.
   */
  async #storeUntilEnd(writer: OutputWriter, signal: AbortSignal): Promise<boolean> {
    const { launcher, launcherJob } = this.#deps
    // Leaving the loop would otherwise wait for the next piece.
    const left = new AbortController()
    const lines = new BufferedLines(writer.stored)
    try {
      const skip = new SkipStored(writer.stored)
      const text = new TextPieces()
      const until = AbortSignal.any([signal, left.signal])
      this.#scanner.rewind()
      for await (const piece of launcher.output(launcherJob, until)) {
        this.#taken++
        this.#scanner.take(piece.type, piece.output)
        const fresh = lines.take(piece.type, skip.take(piece.type, text.bytes(piece)))
        if (await this.#isFull(writer, piece.type, fresh, signal)) return true
      }
      // An aborted signal ends the stream without an error.
      signal.throwIfAborted()
    } catch (error) {
      signal.throwIfAborted()
      if (!(await this.#isGone(error))) return false
    } finally {
      left.abort()
    }
    for (const [stream, bytes] of lines.rest()) await this.#isFull(writer, stream, bytes, signal)
    return true
  }

  /** Stores new output. Returns true if the limit is reached; a notice at the end says so. */
  async #isFull(
    writer: OutputWriter,
    stream: OutputStreamName,
    bytes: Buffer,
    signal: AbortSignal,
  ): Promise<boolean> {
    const limit = this.#deps.limit()
    const isOver = writer.stored.notice > 0
    const kept = isOver ? Buffer.alloc(0) : upTo(bytes, limit - writer.size)
    if (writer.continuesLine(stream, kept)) {
      await this.#untilDone(() => writer.append('break', LINE_END), signal)
    }
    await this.#untilDone(() => writer.append(stream, kept), signal)
    if (kept.length === bytes.length && !isOver) return false
    // After a crash while writing the notice, write the rest of it.
    const notice = limitNotice(limit).subarray(writer.stored.notice)
    await this.#untilDone(() => writer.append('notice', notice), signal)
    return true
  }

  /** Retries until the work succeeds. Logs the first failure and the recovery. */
  async #untilDone<T>(work: () => Promise<T>, signal: AbortSignal): Promise<T> {
    const { log, id } = this.#deps
    for (;;) {
      signal.throwIfAborted()
      try {
        const done = await work()
        if (this.#isTroubled) log.info({ job: id }, 'storing the output of a job works again')
        this.#isTroubled = false
        return done
      } catch (error) {
        if (!this.#isTroubled) {
          const text = 'cannot store the output of a job; retrying'
          log.error({ err: error, job: id }, text)
        }
        this.#isTroubled = true
      }
      await delay(WRITE_AGAIN_MS, undefined, { signal })
    }
  }

  /** True if the Launcher has no more output of this job, or the job ended without any. */
  async #isGone(error: unknown): Promise<boolean> {
    const { launcher, launcherJob, log, id } = this.#deps
    log.debug({ err: error, job: id }, 'cannot read the output of a job')
    if (!(error instanceof AtelierError) || error.code !== 'NOT_FOUND') return false
    try {
      const job = await launcher.get(launcherJob)
      return job === undefined || isFinalStatus(job.status)
    } catch {
      return false
    }
  }
}

/** Returns the notice at the end of an output that exceeded `limit` bytes. */
function limitNotice(limit: number): Buffer {
  const mib = Math.round((limit / 1_048_576) * 10) / 10
  return Buffer.from(
    `\n[… Only the first ${mib} MiB of this output are stored (jobs.output_limit_mib) …]\n`,
  )
}

/** Returns as many whole characters as fit into `room` bytes. */
function upTo(bytes: Buffer, room: number): Buffer {
  if (bytes.length <= room) return bytes
  const kept = bytes.subarray(0, Math.max(0, room))
  return kept.subarray(0, wholeCharacters(kept))
}
