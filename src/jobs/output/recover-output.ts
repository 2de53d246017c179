import { readAt, writeAt } from './read-write.ts'
import { LineCutter } from './line-cutter.ts'
import type { OutputHandles } from './output-handles.ts'
import { NO_BYTES, type OutputStreamName, type StreamBytes } from './output-streams.ts'
import { RecordFile } from './record-file.ts'
import {
  FIRST_LINE,
  LINE_RECORD,
  splitsRedraws,
  STREAM_RECORD,
  toBytes,
  type StreamRecord,
} from './records.ts'
import { wholeCharacters } from './whole-characters.ts'
import type { StoredFile } from './storage.ts'

const CHUNK = 262_144
/** Enough of the last line to know whether it is empty. */
const END = 1024

/** The content of an output's files after recovery. */
export interface StoredOutput {
  /** Size of the output in bytes. */
  readonly size: number
  /** Number of bytes per stream. */
  readonly stored: StreamBytes
  /** The stream of the last byte; undefined if the output is empty. */
  readonly stream: OutputStreamName | undefined
  readonly streamRecords: number
  readonly lineRecords: number
  /** Offset of the last line in the index. */
  readonly indexed: number
  /** A line cutter that has processed the whole output. */
  readonly cutter: LineCutter
  /** The last bytes of the output. */
  readonly end: Buffer
}

/**
 * Finds the valid end of an output's files, and truncates incomplete writes: partial characters,
 * and records of bytes that are missing.
 */
export async function recoverOutput(files: OutputHandles): Promise<StoredOutput> {
  const written = (await files.output.stat()).size
  const streams = new RecordFile({ file: files.streams, format: STREAM_RECORD })
  const last = await streams.findLastIndex(({ offset }) => offset < written)
  const [record] = last < 0 ? [] : await streams.read(last, 1)
  // Bytes without a stream record are dropped here and received again.
  const size = record === undefined ? 0 : await wholeSize(files.output, record.offset, written)
  const isEmptied = record === undefined || size <= record.offset
  const count = isEmptied ? Math.max(0, last) : last + 1
  await files.output.truncate(size)
  await files.streams.truncate(count * STREAM_RECORD.size)
  const [before] = isEmptied && count > 0 ? await streams.read(count - 1, 1) : []
  return {
    size,
    stored: await storedBytes(streams, size),
    stream: isEmptied ? before?.stream : record.stream,
    streamRecords: count,
    ...(await recoverLines(files, size)),
    end: await readAt(files.output, Math.max(0, size - END), Math.min(size, END)),
  }
}

async function wholeSize(output: StoredFile, begin: number, end: number): Promise<number> {
  const from = Math.max(begin, end - 4)
  return from + wholeCharacters(await readAt(output, from, end - from))
}

async function storedBytes(streams: RecordFile<StreamRecord>, size: number): Promise<StreamBytes> {
  const stored: Record<OutputStreamName, number> = { ...NO_BYTES }
  let open: StreamRecord | undefined
  for await (const records of streams.from(0)) {
    for (const record of records) {
      if (open !== undefined) stored[open.stream] += record.offset - open.offset
      open = record
    }
  }
  if (open !== undefined) stored[open.stream] += size - open.offset
  return stored
}

async function recoverLines(files: OutputHandles, size: number) {
  const lines = new RecordFile({ file: files.lines, format: LINE_RECORD })
  if (size === 0) await writeAt(files.lines, 0, toBytes(LINE_RECORD, [FIRST_LINE]))
  const [first] = await lines.read(0, 1)
  const last = await lines.findLastIndex(({ offset }) => offset <= size)
  const [record] = last < 0 ? [] : await lines.read(last, 1)
  await files.lines.truncate((last + 1) * LINE_RECORD.size)
  const cutter = new LineCutter({ ...record, splitsRedraws: splitsRedraws(first) })
  while (cutter.at < size) {
    const length = Math.min(CHUNK, size - cutter.at)
    cutter.push(await readAt(files.output, cutter.at, length))
  }
  return { lineRecords: last + 1, indexed: record?.offset ?? 0, cutter }
}
