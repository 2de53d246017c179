import type { Stats } from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { pinnedPath } from '../system/files/pinned.ts'
import { disk } from './disk.ts'

const BLOCK_BYTES = 4096
const ZEROS = Buffer.alloc(256 * BLOCK_BYTES)

/** Copies the content of an open file into an empty one that is open for writing. Holes stay holes, which Node's own copy would fill. */
export async function copyContent(from: number, to: number, found: Stats): Promise<void> {
  if (found.blocks * 512 + BLOCK_BYTES > found.size) return disk.copyFile(from, to, found.size)
  return copyBytes(from, to)
}

/** Like `copyContent`, but never changes the mode or the group of the copy. */
export async function copyBytes(from: number, to: number): Promise<void> {
  const source = await open(pinnedPath(from))
  try {
    const copy = await open(pinnedPath(to), 'r+')
    await copySparse(source, copy).finally(() => copy.close())
  } finally {
    await source.close()
  }
}

async function copySparse(source: FileHandle, copy: FileHandle): Promise<void> {
  const buffer = Buffer.alloc(ZEROS.length)
  for (let offset = 0; ;) {
    const { bytesRead } = await source.read(buffer, 0, buffer.length, offset)
    if (bytesRead === 0) return copy.truncate(offset)
    for (const { start, end } of dataRanges(buffer.subarray(0, bytesRead))) {
      // A disk that runs full accepts a part of a write without an error.
      for (let at = start; at < end;)
        at += (await copy.write(buffer, at, end - at, offset + at)).bytesWritten
    }
    offset += bytesRead
  }
}

/** Returns the runs of blocks that have more than zeros. */
function dataRanges(bytes: Buffer): readonly { start: number; end: number }[] {
  const ranges: { start: number; end: number }[] = []
  if (bytes.equals(ZEROS)) return ranges
  for (let start = 0; start < bytes.length; start += BLOCK_BYTES) {
    const end = Math.min(start + BLOCK_BYTES, bytes.length)
    if (bytes.compare(ZEROS, 0, end - start, start, end) === 0) continue
    const last = ranges.at(-1)
    if (last?.end === start) last.end = end
    else ranges.push({ start, end })
  }
  return ranges
}
