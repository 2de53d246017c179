import { OUTPUT_STREAMS, type OutputStreamName } from './output-streams.ts'

export interface RecordFormat<T> {
  /** Size of one record in bytes. */
  readonly size: number
  read(bytes: Buffer, at: number): T
  write(record: T, bytes: Buffer, at: number): void
}

/** From this offset the output belongs to this stream, until the next record. */
export interface StreamRecord {
  readonly offset: number
  readonly stream: OutputStreamName
}

/**
 * The line with this number, counted from 0, begins at this offset of the output, or is redrawn
 * from there.
 */
export interface LineRecord {
  readonly line: number
  readonly offset: number
}

/** The first line record, except in outputs of release 0.1.0-early.1, which splits redrawn lines. */
export const FIRST_LINE: LineRecord = { line: 0, offset: 0 }

/** True if an output with this first line record splits redrawn lines. */
export function splitsRedraws(first: LineRecord | undefined): boolean {
  return first?.offset !== 0
}

/** The resource use of a job at one time. */
export interface UsageRecord {
  /** Milliseconds since 1970. */
  readonly at: number
  /** Average since the previous record, in percent of one processor. */
  readonly cpuPercent: number
  /** Peak since the previous record. */
  readonly memoryBytes: number
  /** Total since the start of the job. */
  readonly cpuSeconds: number
}

// Six bytes are enough for 256 TiB.
const WIDTH = 6

/** Format of the file `streams`. */
export const STREAM_RECORD: RecordFormat<StreamRecord> = {
  size: 8,
  read: (bytes, at) => ({
    offset: bytes.readUIntBE(at, WIDTH),
    stream: OUTPUT_STREAMS[bytes.readUInt16BE(at + WIDTH)] ?? 'mixed',
  }),
  write({ offset, stream }, bytes, at) {
    bytes.writeUIntBE(offset, at, WIDTH)
    bytes.writeUInt16BE(OUTPUT_STREAMS.indexOf(stream), at + WIDTH)
  },
}

/** Format of the file `lines`. */
export const LINE_RECORD: RecordFormat<LineRecord> = {
  size: 2 * WIDTH,
  read: (bytes, at) => ({
    line: bytes.readUIntBE(at, WIDTH),
    offset: bytes.readUIntBE(at + WIDTH, WIDTH),
  }),
  write({ line, offset }, bytes, at) {
    bytes.writeUIntBE(line, at, WIDTH)
    bytes.writeUIntBE(offset, at + WIDTH, WIDTH)
  },
}

/** Format of the file `usage`. */
export const USAGE_RECORD: RecordFormat<UsageRecord> = {
  size: 32,
  read: (bytes, at) => ({
    at: bytes.readDoubleBE(at),
    cpuPercent: bytes.readDoubleBE(at + 8),
    memoryBytes: bytes.readDoubleBE(at + 16),
    cpuSeconds: bytes.readDoubleBE(at + 24),
  }),
  write({ at: time, cpuPercent, memoryBytes, cpuSeconds }, bytes, at) {
    bytes.writeDoubleBE(time, at)
    bytes.writeDoubleBE(cpuPercent, at + 8)
    bytes.writeDoubleBE(memoryBytes, at + 16)
    bytes.writeDoubleBE(cpuSeconds, at + 24)
  },
}

export function toBytes<T>(format: RecordFormat<T>, records: readonly T[]): Buffer {
  const bytes = Buffer.alloc(records.length * format.size)
  records.forEach((record, place) => format.write(record, bytes, place * format.size))
  return bytes
}

/** Decodes all complete records. */
export function fromBytes<T>(format: RecordFormat<T>, bytes: Buffer): T[] {
  const count = Math.floor(bytes.length / format.size)
  return Array.from({ length: count }, (_, place) => format.read(bytes, place * format.size))
}
