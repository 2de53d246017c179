// Small files share a request, which costs as much as many of them.
import type { SmallFile, UploadPart } from '../../../files/protocol.ts'

const MAX_FILE_BYTES = 2 * 1024 * 1024
const MAX_BYTES = 8 * 1024 * 1024
const MAX_FILES = 250

interface Candidate extends Pick<UploadPart, 'folder' | 'name' | 'replace'> {
  readonly file: File
  /** True once the file has had a request of its own, or a shared one has failed. */
  readonly goesAlone: boolean
}

/** Returns the first uploads that can share a request; at least one, if there is any. */
export function takeTogether<T extends Candidate>(waiting: Iterable<T>): readonly T[] {
  const taken: T[] = []
  let bytes = 0
  for (const upload of waiting) {
    const [first = upload] = taken
    const isSmall = upload.file.size <= MAX_FILE_BYTES && !upload.goesAlone
    if (!isSmall) return taken.length > 0 ? taken : [upload]
    bytes += upload.file.size
    if (upload.folder !== first.folder || upload.replace !== first.replace || bytes > MAX_BYTES)
      break
    if (taken.push(upload) === MAX_FILES) break
  }
  return taken
}

/** Returns the body of `POST /files/uploads`. */
export function toPack(uploads: readonly Candidate[]): Blob {
  const files = uploads.map(({ name, file }): SmallFile => ({
    name,
    size: file.size,
    modifiedAt: Math.max(0, file.lastModified),
  }))
  return new Blob([`${JSON.stringify({ files })}\n`, ...uploads.map(({ file }) => file)])
}
