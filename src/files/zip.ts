import { isUtf8 } from 'node:buffer'
import { pipeline, Readable } from 'node:stream'
import { crc32, createDeflateRaw, deflateRawSync } from 'node:zlib'

/** A file, folder or link in an archive. The name of a folder ends with a slash. */
export interface ZipEntry {
  readonly name: Buffer
  /** As in stat(2), with the type. */
  readonly mode: number
  readonly modifiedAt: Date
  /** The largest possible size of the content, in bytes. */
  readonly size: number
  readonly content: Buffer | AsyncIterable<Buffer>
}

/** An entry as the directory at the end of the archive lists it. */
interface Listed {
  readonly entry: ZipEntry
  readonly sum: number
  readonly packed: number
  readonly size: number
  readonly start: number
}

/** Larger values need the fields of ZIP64. */
const MAX_UINT32 = 0xff_ff_ff_ff
/** Deflate makes data that it cannot compress slightly larger. */
const LARGE = MAX_UINT32 - 16 * 1024 * 1024
/** Speed matters more than size, because most networks are fast. */
const LEVEL = 1
/** Each write costs the file server and the node as much as several small files. */
const PIECE_BYTES = 64 * 1024
const LATER = 0x0008
const UTF8 = 0x0800
const DEFLATED = 8
/** Version 4.5 of the format has ZIP64, and 3 stands for Unix. */
const VERSION = 45
const MADE_BY = (3 << 8) | VERSION

/**
 * Writes a ZIP archive (APPNOTE 6.3) while its content is read, without storing it. Sizes and checksums follow each
 * file.
 */
export async function* zip(entries: AsyncIterable<ZipEntry>): AsyncGenerator<Buffer> {
  const listed: Buffer[] = []
  const pending: Buffer[] = []
  let [at, sent] = [0, 0]
  const add = (bytes: Buffer): boolean => {
    pending.push(bytes)
    at += bytes.length
    return at - sent >= PIECE_BYTES
  }
  const piece = (): Buffer => {
    sent = at
    return Buffer.concat(pending.splice(0))
  }
  for await (const entry of entries) {
    const [{ content }, start] = [entry, at]
    add(localHead(entry))
    const contentAt = at
    let [sum, size] = [0, 0]
    const count = (chunk: Buffer): Buffer => {
      sum = crc32(chunk, sum)
      size += chunk.length
      return chunk
    }
    if (Buffer.isBuffer(content)) add(deflateWhole(count(content)))
    else {
      // The loop gets the errors of both streams.
      const deflated = pipeline(
        Readable.from(content).map(count),
        createDeflateRaw({ level: LEVEL }),
        () => undefined,
      )
      for await (const chunk of deflated) if (add(chunk as Buffer)) yield piece()
    }
    const packed = at - contentAt
    listed.push(directoryRecord({ entry, sum, packed, size, start }))
    if (add(dataDescriptor({ sum, packed, size, isLarge: entry.size > LARGE }))) yield piece()
  }
  const start = at
  for (const record of listed) if (add(record)) yield piece()
  add(directoryEnd({ count: listed.length, length: at - start, start }))
  yield piece()
}

function deflateWhole(content: Buffer): Buffer {
  // By default, zlib would clear 256 KiB for each file.
  const windowBits = Math.min(Math.max(Math.ceil(Math.log2(content.length + 1)), 9), 15)
  return deflateRawSync(content, {
    level: LEVEL,
    windowBits,
    memLevel: windowBits - 7,
    chunkSize: content.length + 256,
  })
}

function fields(...values: readonly (readonly [value: number, bytes: 2 | 4 | 8])[]): Buffer {
  const all = Buffer.allocUnsafe(values.reduce((total, [, bytes]) => total + bytes, 0))
  let at = 0
  for (const [value, bytes] of values) {
    if (bytes === 8) all.writeBigUInt64LE(BigInt(value), at)
    else all.writeUIntLE(value, at, bytes)
    at += bytes
  }
  return all
}

function localHead(entry: ZipEntry): Buffer {
  const isLarge = entry.size > LARGE
  const size = isLarge ? MAX_UINT32 : 0
  const sizes = isLarge ? fields([1, 2], [16, 2], [0, 8], [0, 8]) : Buffer.alloc(0)
  const more = Buffer.concat([sizes, timeField(entry)])
  const head = fields(
    [0x04_03_4b_50, 4],
    [VERSION, 2],
    ...common(entry),
    [0, 4],
    [size, 4],
    [size, 4],
    [entry.name.length, 2],
    [more.length, 2],
  )
  return Buffer.concat([head, entry.name, more])
}

function dataDescriptor(deps: {
  readonly sum: number
  readonly packed: number
  readonly size: number
  readonly isLarge: boolean
}): Buffer {
  const { sum, packed, size, isLarge } = deps
  const bytes = isLarge ? 8 : 4
  return fields([0x08_07_4b_50, 4], [sum, 4], [packed, bytes], [size, bytes])
}

function directoryRecord({ entry, sum, packed, size, start }: Listed): Buffer {
  const isLarge = Math.max(packed, size, start) >= MAX_UINT32
  const large = isLarge
    ? fields([1, 2], [24, 2], [size, 8], [packed, 8], [start, 8])
    : Buffer.alloc(0)
  const more = Buffer.concat([large, timeField(entry)])
  const isFolder = entry.name.at(-1) === 0x2f
  const head = fields(
    [0x02_01_4b_50, 4],
    [MADE_BY, 2],
    [VERSION, 2],
    ...common(entry),
    [sum, 4],
    [isLarge ? MAX_UINT32 : packed, 4],
    [isLarge ? MAX_UINT32 : size, 4],
    [entry.name.length, 2],
    [more.length, 2],
    [0, 2],
    [0, 2],
    [0, 2],
    [isFolder ? 0x10 : 0, 2],
    [entry.mode & 0xff_ff, 2],
    [isLarge ? MAX_UINT32 : start, 4],
  )
  return Buffer.concat([head, entry.name, more])
}

function directoryEnd(deps: {
  readonly count: number
  readonly length: number
  readonly start: number
}): Buffer {
  const { count, length, start } = deps
  const counted = Math.min(count, 0xff_ff)
  const end = fields(
    [0x06_05_4b_50, 4],
    [0, 2],
    [0, 2],
    [counted, 2],
    [counted, 2],
    [Math.min(length, MAX_UINT32), 4],
    [Math.min(start, MAX_UINT32), 4],
    [0, 2],
  )
  if (count < 0xff_ff && length < MAX_UINT32 && start < MAX_UINT32) return end
  const large = fields(
    [0x06_06_4b_50, 4],
    [44, 8],
    [MADE_BY, 2],
    [VERSION, 2],
    [0, 4],
    [0, 4],
    [count, 8],
    [count, 8],
    [length, 8],
    [start, 8],
  )
  const locator = fields([0x07_06_4b_50, 4], [0, 4], [start + length, 8], [1, 4])
  return Buffer.concat([large, locator, end])
}

/** The flags, the method and the local time, which both records of an entry have. */
function common({ name, modifiedAt: at }: ZipEntry): readonly (readonly [number, 2])[] {
  const year = Math.min(Math.max(at.getFullYear(), 1980), 2107)
  return [
    [LATER | (isUtf8(name) ? UTF8 : 0), 2],
    [DEFLATED, 2],
    [(at.getHours() << 11) | (at.getMinutes() << 5) | (at.getSeconds() >> 1), 2],
    [((year - 1980) << 9) | ((at.getMonth() + 1) << 5) | at.getDate(), 2],
  ]
}

/** The time in seconds since 1970, which does not depend on a time zone. */
function timeField({ modifiedAt }: ZipEntry): Buffer {
  const seconds = Math.min(Math.max(Math.floor(modifiedAt.getTime() / 1000), 0), 0x7f_ff_ff_ff)
  return Buffer.concat([fields([0x54_55, 2], [5, 2]), Buffer.from([1]), fields([seconds, 4])])
}
