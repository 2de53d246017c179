import { setTimeout as delay } from 'node:timers/promises'
import { AtelierError } from '../../errors.ts'
import { isFinalStatus, type JobOutput } from '../../launcher/service/job.ts'
import type { LauncherClusters } from '../../launcher/service/launcher.ts'
import type { Log } from '../../log.ts'
import { toExactBytes } from '../../system/formats/mixed-text.ts'
import { WarningScanner } from './job-warnings.ts'
import type { OutputFiles } from './output-files.ts'
import { BufferedLines } from './buffered-lines.ts'
import { NO_BYTES, type OutputStreamName, type StreamBytes } from './output-streams.ts'
import { END_BYTES, OutputEnd } from './output-end.ts'
import type { OutputRoom } from './output-room.ts'
import { OutputWriter } from './output-writer.ts'
import { wholeCharacters } from './whole-characters.ts'

/** Encodes text that arrives in pieces, and joins characters that are split between two pieces. */
export class TextPieces {
  readonly #halves = new Map<JobOutput['type'], string>()

  /** Returns the bytes of a stream's next piece. */
  bytes({ type, output }: JobOutput): Buffer {
    const text = (this.#halves.get(type) ?? '') + output
    this.#halves.delete(type)
    if (!isFirstHalf(text.charCodeAt(text.length - 1))) return toExactBytes(text)
    this.#halves.set(type, text.slice(-1))
    return toExactBytes(text.slice(0, -1))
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
  readonly runId: string
  readonly files: OutputFiles
  readonly launcher: Pick<LauncherClusters, 'get' | 'output'>
  /** Returns how large the output may become, if it has `size` bytes and `needed` with its next piece. */
  readonly room: (size: number, needed: number) => Promise<OutputRoom>
  readonly log: Log
}

/**
 * Reads a job's output from the Launcher and stores it. It continues from the end of the files,
 * even after restarts of the Launcher and its plugins or while the disk is not writable. It reads
 * no further than it can store. Of an output that finds no more room, it adds the end when the job has ended.
 */
export class OutputCollector {
  readonly #deps: OutputCollectorDeps
  readonly #stopping = new AbortController()
  readonly #scanner = new WarningScanner()
  #writer: OutputWriter | undefined
  #keeping: Promise<void> | undefined
  #room: OutputRoom = { bytes: 0, cause: '' }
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

  /** True once the complete output is stored, or its beginning and its end. */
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
        while (!isCut(writer) && !(await this.#storeBeginning(writer, signal))) {
          await delay(AGAIN_MS, undefined, { signal })
        }
        // A job that prints in a loop would keep this node busy, so the rest is read only once.
        while (
          isCut(writer) &&
          !((await this.#hasEnded()) && (await this.#storeEnd(writer, signal)))
        ) {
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

  /** Stores the output until it ends or finds no more room. Returns false if the stream broke. */
  async #storeBeginning(writer: OutputWriter, signal: AbortSignal): Promise<boolean> {
    const lines = new BufferedLines(writer.stored)
    const skip = new SkipStored(writer.stored)
    const isOver = await this.#read(signal, async ({ type, hasMore }, bytes) => {
      await this.#addWhatFits(writer, type, lines.take(type, skip.take(type, bytes)), signal)
      if (!hasMore) await this.#flush(writer, signal)
      return !isCut(writer)
    })
    for (const [stream, bytes] of isOver ? lines.rest() : []) {
      if (!isCut(writer)) await this.#addWhatFits(writer, stream, bytes, signal)
    }
    await this.#flush(writer, signal)
    return isOver
  }

  /** Adds the end of an output that was cut. Returns false if the stream broke. */
  async #storeEnd(writer: OutputWriter, signal: AbortSignal): Promise<boolean> {
    const end = new OutputEnd()
    const isOver = await this.#read(signal, async ({ type }, bytes) => {
      end.add(type, bytes)
      return true
    })
    if (!isOver) return false
    const skip = new SkipStored(writer.stored)
    for (const { type, bytes } of end.pieces(writer.stored)) {
      addInOwnLine(writer, `${type}-end`, skip.take(`${type}-end`, bytes))
    }
    await this.#flush(writer, signal)
    return true
  }

  /** Passes the output from its beginning to `take`, for as long as that returns true. Returns false if the stream broke. */
  async #read(
    signal: AbortSignal,
    take: (piece: JobOutput, bytes: Buffer) => Promise<boolean>,
  ): Promise<boolean> {
    const { launcher, runId } = this.#deps
    // Leaving the loop would otherwise wait for the next piece.
    const left = new AbortController()
    try {
      const text = new TextPieces()
      const until = AbortSignal.any([signal, left.signal])
      this.#scanner.rewind()
      for await (const piece of launcher.output(runId, until)) {
        this.#taken++
        this.#scanner.take(piece.type, piece.output)
        if (!(await take(piece, text.bytes(piece)))) return true
      }
      // An aborted signal ends the stream without an error.
      signal.throwIfAborted()
      return true
    } catch (error) {
      signal.throwIfAborted()
      return await this.#isGone(error)
    } finally {
      left.abort()
    }
  }

  /** Adds new output. If it does not fit, a notice follows the part that does. */
  async #addWhatFits(
    writer: OutputWriter,
    stream: OutputStreamName,
    bytes: Buffer,
    signal: AbortSignal,
  ): Promise<void> {
    const needed = writer.size + bytes.length
    if (bytes.length > 0 && needed > this.#room.bytes) {
      this.#room = await this.#untilDone(() => this.#deps.room(writer.size, needed), signal)
    }
    const kept = upTo(bytes, this.#room.bytes - writer.size)
    addInOwnLine(writer, stream, kept)
    if (kept.length < bytes.length) writer.add('notice', gapNotice(this.#room))
  }

  async #flush(writer: OutputWriter, signal: AbortSignal): Promise<void> {
    await this.#untilDone(() => writer.flush(), signal)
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
    this.#deps.log.debug({ err: error, job: this.#deps.id }, 'cannot read the output of a job')
    return error instanceof AtelierError && error.code === 'NOT_FOUND' && this.#hasEnded()
  }

  async #hasEnded(): Promise<boolean> {
    try {
      const job = await this.#deps.launcher.get(this.#deps.runId)
      return job === undefined || isFinalStatus(job.status)
    } catch {
      return false
    }
  }
}

function addInOwnLine(writer: OutputWriter, stream: OutputStreamName, bytes: Buffer): void {
  if (writer.continuesLine(stream, bytes)) writer.add('break', LINE_END)
  writer.add(stream, bytes)
}

function isCut(writer: OutputWriter): boolean {
  return writer.stored.notice > 0
}

function gapNotice({ cause }: OutputRoom): Buffer {
  return Buffer.from(
    `\n[… ${cause}. Of the rest, only the last ${END_BYTES / 1024} KiB follow, when the job has ended …]\n`,
  )
}

/** Returns as many whole characters as fit into `room` bytes. */
function upTo(bytes: Buffer, room: number): Buffer {
  if (bytes.length <= room) return bytes
  const kept = bytes.subarray(0, Math.max(0, room))
  return kept.subarray(0, wholeCharacters(kept))
}
