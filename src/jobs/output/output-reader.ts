import { ignoring } from '../../errors.ts'
import { LineCutter } from './line-cutter.ts'
import type { OutputFiles } from './output-files.ts'
import { closeHandles, openForReading, type OutputHandles } from './output-handles.ts'
import type { OutputStreamName } from './output-streams.ts'
import { readAt } from './read-write.ts'
import { RecordFile } from './record-file.ts'
import {
  FIRST_LINE,
  LINE_RECORD,
  splitsRedraws,
  STREAM_RECORD,
  type LineRecord,
  type StreamRecord,
} from './records.ts'

/** A range of the output that belongs to one stream. */
export interface Segment {
  readonly from: number
  readonly to: number
  readonly stream: OutputStreamName
}

/** Number of bytes to process at once. */
export const CHUNK = 262_144

/** Reads a job's output from its files, even while another process appends to them. */
export class OutputReader {
  /** The path of the output, which identifies it. */
  readonly path: string
  readonly #files: OutputHandles
  readonly #streams: RecordFile<StreamRecord>
  readonly #lines: RecordFile<LineRecord>
  #splitsRedraws: boolean | undefined

  private constructor(path: string, files: OutputHandles) {
    this.path = path
    this.#files = files
    this.#streams = new RecordFile({ file: files.streams, format: STREAM_RECORD })
    this.#lines = new RecordFile({ file: files.lines, format: LINE_RECORD })
  }

  /** Opens the output; undefined while there is none. Throws the errors of node:fs. */
  static async open(files: OutputFiles): Promise<OutputReader | undefined> {
    const handles = await openForReading(files).catch(ignoring('ENOENT'))
    return handles && new OutputReader(files.output, handles)
  }

  /** Returns the current size in bytes. */
  async size(): Promise<number> {
    return (await this.#files.output.stat()).size
  }

  /** Reads up to `length` bytes starting at `from`. */
  async bytes(from: number, length: number): Promise<Buffer> {
    return readAt(this.#files.output, from, length)
  }

  /** Returns a cutter at the last indexed place before a line. */
  async before(line: number): Promise<LineCutter> {
    return this.#cutterAt((record) => record.line < line)
  }

  /** Returns a cutter at the last indexed place in a line or before it. */
  async lastIn(line: number): Promise<LineCutter> {
    return this.#cutterAt((record) => record.line <= line)
  }

  /** Counts the lines in the first `size` bytes. */
  async lines(size: number): Promise<number> {
    const cutter = await this.#cutterAt(({ offset }) => offset < size)
    for await (const bytes of this.chunks(cutter.at, size)) cutter.push(bytes)
    return cutter.lines
  }

  async #cutterAt(holds: (record: LineRecord) => boolean): Promise<LineCutter> {
    if (this.#splitsRedraws === undefined) {
      // Read in this order, because the first line record is older than the output.
      const size = await this.size()
      const first = splitsRedraws((await this.#lines.read(0, 1))[0])
      if (size === 0) return new LineCutter()
      this.#splitsRedraws = first
    }
    const place = await this.#lines.findLastIndex(holds)
    const [record = FIRST_LINE] = place < 0 ? [] : await this.#lines.read(place, 1)
    return new LineCutter({ ...record, splitsRedraws: this.#splitsRedraws })
  }

  /** Yields the bytes from `from` to `to`, or to the end of the output, in chunks. */
  async *chunks(from: number, to: number): AsyncGenerator<Buffer> {
    for (let at = from; at < to;) {
      const bytes = await this.bytes(at, Math.min(CHUNK, to - at))
      if (bytes.length === 0) return
      yield bytes
      at += bytes.length
    }
  }

  /** Returns the streams of the bytes from `from` to `to`, in order and without gaps. */
  async segments(from: number, to: number): Promise<readonly Segment[]> {
    const segments: Segment[] = []
    const place = await this.#streams.findLastIndex(({ offset }) => offset <= from)
    let open: StreamRecord = { offset: from, stream: 'mixed' }
    const close = (end: number) => {
      const begin = Math.max(from, open.offset)
      if (begin < end) segments.push({ from: begin, to: end, stream: open.stream })
    }
    for await (const records of this.#streams.from(Math.max(0, place))) {
      for (const record of records) {
        close(Math.min(to, record.offset))
        open = record
        if (record.offset >= to) return segments
      }
    }
    close(to)
    return segments
  }

  async close(): Promise<void> {
    await closeHandles(this.#files)
  }
}
