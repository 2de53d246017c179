// RStudio looks for changes of a file only when its editor gets the focus, and not at a save.
import { readFile, realpath, stat } from 'node:fs/promises'
import { type Call, inHome } from './calls.ts'

/** What R knows about an open document. */
interface SourceDocument {
  readonly path: string | null
  /** The time of the file when the editor last read or saved it, or its user declined to reload it. In seconds since 1970. */
  readonly lastKnownWriteTime: number | null
}

/**
 * Returns whether saving `text` in `file` would replace content that the editor has not read. R keeps what its editors
 * have read, so the answer also holds after a restart of the session.
 */
export async function hasChanged(
  { params: [id], home, request }: Call,
  file: string,
  text: string,
): Promise<boolean> {
  const { result } = await request('get_source_document', [id])
  const { path, lastKnownWriteTime } = (result ?? {}) as Partial<SourceDocument>
  if (!path || !lastKnownWriteTime) return false
  // "Save As" has asked before it replaces another file.
  if ((await realpath(inHome(path, home)).catch(() => undefined)) !== file) return false
  // Reading comes first, because NFS refreshes a file's time only when the file is opened.
  const content = await readFile(file, 'utf8').catch(() => text)
  if (content === text) return false
  return Math.floor((await stat(file)).mtimeMs / 1000) !== lastKnownWriteTime
}
