import { constants } from 'node:fs'
import { type FileHandle, open, stat } from 'node:fs/promises'
import type { Readable } from 'node:stream'
import { AtelierError } from '../errors.ts'
import { type Bytes, onDisk, readPath, shownText } from './path-text.ts'
import { about } from './problems.ts'

const CHUNK_BYTES = 256 * 1024

/** The whole file or a part of it, with the headers of HTTP that describe it. */
interface FileContent {
  readonly status: 200 | 206 | 416
  readonly headers: Readonly<Record<string, string>>
  /** Null if there is nothing to send. */
  readonly body: Readable | null
  /** The length of the body, in bytes. */
  readonly length: number
}

/** What a client wants of a file: the headers Range and If-Range of HTTP (RFC 9110). */
export interface ContentQuery {
  readonly path: string
  readonly range?: string | undefined
  readonly ifRange?: string | undefined
}

/** Opens a file for reading. Throws FILE_NOT_FOUND and FILE_CLOSED. */
export async function openContent(query: ContentQuery): Promise<FileContent> {
  const path = readPath(query.path)
  const file = await about(path, 'read', () => openFile(path))
  const { size, mtime, mtimeNs, ino } = await file.stat({ bigint: true })
  const total = Number(size)
  const headers = {
    'accept-ranges': 'bytes',
    etag: `"${ino.toString(36)}-${total.toString(36)}-${mtimeNs.toString(36)}"`,
    'last-modified': mtime.toUTCString(),
  }
  // A client that continues a download gets the whole file if it has changed.
  const isSame = query.ifRange === undefined || query.ifRange === headers.etag
  const part = isSame ? parseRange(query.range, total) : undefined
  if (part === 'outside') {
    await file.close()
    const range = { 'content-range': `bytes */${total}` }
    return { status: 416, headers: { ...headers, ...range }, body: null, length: 0 }
  }
  const { from, to } = part ?? { from: 0, to: total }
  const length = to - from
  const sized = { ...headers, 'content-length': String(length) }
  if (length === 0) await file.close()
  const options = { start: from, end: to - 1, highWaterMark: CHUNK_BYTES }
  const body = length === 0 ? null : file.createReadStream(options)
  if (part === undefined) return { status: 200, headers: sized, body, length }
  const range = { 'content-range': `bytes ${from}-${to - 1}/${total}` }
  return { status: 206, headers: { ...sized, ...range }, body, length }
}

async function openFile(path: Bytes): Promise<FileHandle> {
  // To open a pipe or device could wait for ever, or change something.
  const stats = await stat(onDisk(path))
  if (!stats.isFile()) {
    const kind = stats.isDirectory() ? 'a folder' : 'a device, pipe or socket'
    throw new AtelierError(
      'FILE_CLOSED',
      `${shownText(path)} is ${kind}, so it cannot be read as a file.`,
    )
  }
  return open(onDisk(path), constants.O_RDONLY | constants.O_NONBLOCK)
}

/**
 * Returns the bytes that a Range header asks for; undefined for the whole file, which is also the right answer to several
 * ranges.
 */
export function parseRange(
  range: string | undefined,
  size: number,
): { readonly from: number; readonly to: number } | 'outside' | undefined {
  const [, first = '', last = ''] = /^bytes=(\d*)-(\d*)$/.exec(range ?? '') ?? []
  if (first === '' && last === '') return undefined
  if (first === '') {
    const length = Math.min(Number(last), size)
    return length === 0 ? 'outside' : { from: size - length, to: size }
  }
  const from = Number(first)
  const to = last === '' ? size : Math.min(Number(last) + 1, size)
  if (last !== '' && Number(last) < from) return undefined
  return from >= size ? 'outside' : { from, to }
}
