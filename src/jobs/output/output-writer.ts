import type { OutputFiles } from './output-files.ts'
import { closeHandles, openForWriting, type OutputHandles } from './output-handles.ts'
import type { OutputStreamName, StreamBytes } from './output-streams.ts'
import { writeAt } from './read-write.ts'
import {
  LINE_RECORD,
  STREAM_RECORD,
  toBytes,
  type LineRecord,
  type StreamRecord,
} from './records.ts'
import { recoverOutput, type StoredOutput } from './recover-output.ts'
import { visibleLine, withoutSequences } from './redrawn-line.ts'

/** Minimum distance between two lines in the index, in bytes. */
const INDEXED_EVERY = 65_536

/**
 * Appends to the output of a job. The order of writes keeps the files valid after a crash: first
 * the start of the stream, then the bytes, then the index of lines, which can be rebuilt. Only one
 * process may write at a time.
 */
export class OutputWriter {
  readonly #files: OutputHandles
  readonly #stored: Record<OutputStreamName, number>
  readonly #cutter: StoredOutput['cutter']
  readonly #openLine = new OpenLine()
  #size: number
  #stream: OutputStreamName | undefined
  #streamRecords: number
  #lineRecords: number
  #indexed: number
  #unwritten: LineRecord[] = []
  #newStreams: StreamRecord[] = []
  #newBytes: Buffer[] = []

  private constructor(files: OutputHandles, found: StoredOutput) {
    this.#files = files
    this.#stored = { ...found.stored }
    this.#cutter = found.cutter
    this.#size = found.size
    this.#stream = found.stream
    this.#streamRecords = found.streamRecords
    this.#lineRecords = found.lineRecords
    this.#indexed = found.indexed
    this.#openLine.push(found.end)
  }

  /**
   * Continues at the end of the files, and creates them if necessary. Throws the errors of node:fs.
   */
  static async open(files: OutputFiles): Promise<OutputWriter> {
    const handles = await openForWriting(files)
    try {
      return new OutputWriter(handles, await recoverOutput(handles))
    } catch (error) {
      await closeHandles(handles)
      throw error
    }
  }

  /** Number of bytes stored. */
  get size(): number {
    return this.#size
  }

  /** Number of stored bytes per stream. */
  get stored(): StreamBytes {
    return this.#stored
  }

  /** True if this text would continue an unfinished line of another stream. */
  continuesLine(stream: OutputStreamName, bytes: Buffer): boolean {
    return stream !== this.#stream && this.#openLine.isContinuedBy(bytes)
  }

  /** Adds whole characters of a stream. They count at once, and `flush` writes them. */
  add(stream: OutputStreamName, bytes: Buffer): this {
    if (bytes.length === 0) return this
    if (stream !== this.#stream) this.#newStreams.push({ offset: this.#size, stream })
    this.#stream = stream
    this.#newBytes.push(bytes)
    this.#size += bytes.length
    this.#stored[stream] += bytes.length
    this.#openLine.push(bytes)
    this.#cutter.push(bytes, this.#noteLine, this.#noteLine)
    return this
  }

  /** Writes what was added. Throws the errors of node:fs, and can then be repeated. */
  async flush(): Promise<void> {
    const records = toBytes(STREAM_RECORD, this.#newStreams)
    await writeAt(this.#files.streams, this.#streamRecords * STREAM_RECORD.size, records)
    this.#streamRecords += this.#newStreams.length
    this.#newStreams = []
    const bytes = Buffer.concat(this.#newBytes)
    await writeAt(this.#files.output, this.#size - bytes.length, bytes)
    this.#newBytes = []
    await this.#index()
  }

  readonly #noteLine = (line: number, offset: number): void => {
    if (offset - this.#indexed < INDEXED_EVERY) return
    this.#indexed = offset
    this.#unwritten.push({ line, offset })
  }

  async close(): Promise<void> {
    await closeHandles(this.#files)
  }

  async #index(): Promise<void> {
    if (this.#unwritten.length === 0) return
    const at = this.#lineRecords * LINE_RECORD.size
    try {
      await writeAt(this.#files.lines, at, toBytes(LINE_RECORD, this.#unwritten))
    } catch {
      // The bytes are stored. Without this part of the index readers search a little longer; the
      // next write adds it.
      return
    }
    this.#lineRecords += this.#unwritten.length
    this.#unwritten = []
  }
}

const LINE_END = 10
/** Enough to know whether a terminal shows anything in the line, in bytes. */
const END = 1024

class OpenLine {
  #end = Buffer.alloc(0)

  /** Processes the next bytes of the output. */
  push(bytes: Buffer): void {
    const begin = bytes.lastIndexOf(LINE_END) + 1
    const added = bytes.subarray(Math.max(begin, bytes.length - END))
    const all = begin > 0 ? added : Buffer.concat([this.#end, added])
    // Copied, so that it does not keep a large piece of output in memory.
    this.#end = Buffer.from(all.subarray(Math.max(0, all.length - END)))
  }

  /**
   * True if a terminal would show this text in the same line as the text before. A program can first
   * clear the line, as progress bars do to make room for a message.
   */
  isContinuedBy(bytes: Buffer): boolean {
    if (
      this.#end.length === 0 ||
      bytes.length === 0 ||
      /^\r?\n/.test(bytes.toString('latin1', 0, 2))
    )
      return false
    return withoutSequences(visibleLine(this.#end.toString('utf8'))).trim() !== ''
  }
}
