import { LRUCache } from 'lru-cache'
import { AtelierError } from '../errors.ts'
import { type PackedFile, writePack } from '../system/files/pack.ts'
import { PART_BYTES, type PublicationStore } from './publication-store.ts'
import type { StoredFile } from './publication.ts'

/** The parts that one query reads, and that stay in memory together. */
const BLOCK_PARTS = 8
const BLOCK_BYTES = BLOCK_PARTS * PART_BYTES
const CACHED_BYTES = 64 * 1024 * 1024
const CACHED_FILES = 200_000

type FileList = ReadonlyMap<string, StoredFile>

/** Reads the files of versions, which never change, and keeps the most recent ones in memory. Throws PUBLICATION_NOT_FOUND. */
export class VersionFiles {
  readonly #lists: LRUCache<string, FileList>
  readonly #blocks: LRUCache<string, Buffer, { version: string; block: number }>

  constructor({ store }: { readonly store: Pick<PublicationStore, 'files' | 'parts'> }) {
    this.#lists = new LRUCache({
      maxSize: CACHED_FILES,
      sizeCalculation: (list) => list.size + 1,
      ignoreFetchAbort: true,
      fetchMethod: async (version) => withOffsets((await store.files(version)) ?? gone()),
    })
    this.#blocks = new LRUCache({
      maxSize: CACHED_BYTES,
      sizeCalculation: (bytes) => bytes.length,
      ignoreFetchAbort: true,
      async fetchMethod(_key, _stale, { context: { version, block } }) {
        const parts = await store.parts(version, block * BLOCK_PARTS, BLOCK_PARTS)
        return parts.length > 0 ? Buffer.concat(parts) : gone()
      },
    })
  }

  /** Returns the files of a version by their paths. */
  async list(version: string): Promise<FileList> {
    return (await this.#lists.fetch(version)) ?? gone()
  }

  /** Yields the bytes of a version from `from` up to, but without, `to`. */
  async *read(version: string, from: number, to: number): AsyncGenerator<Buffer> {
    for (let at = from; at < to;) {
      const block = Math.floor(at / BLOCK_BYTES)
      const bytes = await this.#blocks.fetch(`${version} ${block}`, { context: { version, block } })
      const piece = bytes?.subarray(at - block * BLOCK_BYTES, to - block * BLOCK_BYTES)
      if (!piece?.length) return gone()
      yield piece
      at += piece.length
    }
  }

  /** Yields all files of a version as a pack. */
  async *pack(version: string): AsyncGenerator<Buffer> {
    const files = [...(await this.list(version)).values()]
    yield* writePack({ files }, this.read(version, 0, sizeOf(files)))
  }
}

export function sizeOf(files: readonly PackedFile[]): number {
  return files.reduce((sum, { size }) => sum + size, 0)
}

function withOffsets(files: readonly PackedFile[]): FileList {
  const list = new Map<string, StoredFile>()
  let offset = 0
  for (const file of files) {
    list.set(file.path, { ...file, offset })
    offset += file.size
  }
  return list
}

function gone(): never {
  throw new AtelierError('PUBLICATION_NOT_FOUND', 'This version was removed. Reload the page.')
}
