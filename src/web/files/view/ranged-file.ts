import { formatBytes } from '../../../system/formats/format-usage.ts'

export const MIB = 1024 * 1024
/** Small reads share a request, because each request is an entry of the audit log. */
const BLOCK_BYTES = MIB

/** A file of which any part can be read. */
export interface RangedFile {
  readonly size: number
  /** Returns the bytes from `from` up to, but without, `to`. */
  readonly read: (from: number, to: number) => Promise<Uint8Array<ArrayBuffer>>
}

/** Requests at most `most` bytes. `version` changes with the file. */
export type ReadPart = (part: { from: number; most: number }) => Promise<{
  readonly bytes: Uint8Array
  readonly size: number
  readonly version: string | null
}>

/** The content of a file cannot be shown; `message` is a sentence for the user. */
export class UnreadableFile extends Error {
  override readonly name = 'UnreadableFile'
}

/** Opens a file that loads its parts on demand, each once, and at most `limit` bytes in total. */
export async function openRanged(readPart: ReadPart, limit: number): Promise<RangedFile> {
  const first = await readPart({ from: 0, most: BLOCK_BYTES })
  const { size, version } = first
  const blocks = new Map([[0, Promise.resolve(first.bytes)]])
  const load = async (from: number): Promise<Uint8Array> => {
    if ((blocks.size + 1) * BLOCK_BYTES > limit) {
      throw new UnreadableFile(`This page loads at most ${formatBytes(limit)} of a file.`)
    }
    const part = await readPart({ from, most: BLOCK_BYTES })
    if (part.version === version) return part.bytes
    throw new UnreadableFile('The file changed while this page read it. Reload the page.')
  }
  return {
    size,
    async read(from, to) {
      if (!(from >= 0 && from <= to && to <= size)) throw new RangeError('the file ends too early')
      const parts: Uint8Array[] = []
      for (let at = from - (from % BLOCK_BYTES); at < to; at += BLOCK_BYTES) {
        const block = blocks.get(at) ?? load(at)
        blocks.set(at, block)
        parts.push((await block).subarray(Math.max(from - at, 0), to - at))
      }
      const bytes = new Uint8Array(to - from)
      let filled = 0
      for (const part of parts) {
        bytes.set(part, filled)
        filled += part.length
      }
      return bytes
    },
  }
}
