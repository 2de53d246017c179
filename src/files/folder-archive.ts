import { constants, type Stats } from 'node:fs'
import { type FileHandle, lstat, open, opendir, readlink, stat } from 'node:fs/promises'
import { posix } from 'node:path'
import { AtelierError } from '../errors.ts'
import { type Bytes, onDisk, readPath, shownText } from './path-text.ts'
import { about, problemWith } from './problems.ts'
import { COPYING, PARTIAL } from './drafts.ts'
import { zip, type ZipEntry } from './zip.ts'

const CHUNK_BYTES = 256 * 1024
/** The file in the archive that lists what could not be read. */
const MISSING_NAME = 'NOT INCLUDED.txt'

/**
 * Returns a folder as a ZIP archive. Links to files become copies of these files. Links to folders stay links, because
 * they may lead in circles. Throws FOLDER_NOT_FOUND and FILE_CLOSED.
 */
export async function archiveFolder(ask: {
  readonly path: string
}): Promise<AsyncIterable<Buffer>> {
  const folder = readPath(ask.path)
  await about(folder, 'read', async () => {
    const found = await stat(onDisk(folder))
    if (!found.isDirectory()) {
      throw new AtelierError('FOLDER_NOT_FOUND', `${shownText(folder)} is not a folder.`)
    }
    await (await opendir(onDisk(folder))).close()
  })
  const name = posix.basename(folder) || 'root'
  return zip(wholeFolder(folder, name))
}

async function* wholeFolder(folder: Bytes, name: Bytes): AsyncGenerator<ZipEntry> {
  const missing: string[] = []
  yield* below(folder, name, missing)
  if (missing.length === 0) return
  const text = Buffer.from(`These files could not be read:\n\n${missing.join('\n')}\n`)
  yield {
    name: Buffer.from(`${name}/${MISSING_NAME}`, 'latin1'),
    mode: constants.S_IFREG | 0o644,
    modifiedAt: new Date(),
    size: text.length,
    content: only(text),
  }
}

async function* below(path: Bytes, name: Bytes, missing: string[]): AsyncGenerator<ZipEntry> {
  const note = (at: Bytes, error: unknown): void => {
    missing.push(problemWith(at, 'read', error).message)
  }
  try {
    const found = await stat(onDisk(path))
    yield entry(`${name}/`, found, 0, only())
    // `readdir` would hold all names of a large folder in memory.
    for await (const { name: part } of await opendir(onDisk(path), { encoding: 'latin1' })) {
      if (part.startsWith(PARTIAL) || part.startsWith(COPYING)) continue
      const [at, inside] = [posix.join(path, part), `${name}/${part}`]
      const own = await lstat(onDisk(at)).catch((error: unknown) => note(at, error))
      if (!own) continue
      if (own.isDirectory()) yield* below(at, inside, missing)
      else yield* single(at, inside, own, note)
    }
  } catch (error) {
    note(path, error)
  }
}

/** Returns the entry for a file or link; nothing for sockets, pipes and devices. */
async function* single(
  path: Bytes,
  name: Bytes,
  own: Stats,
  note: (path: Bytes, error: unknown) => void,
): AsyncGenerator<ZipEntry> {
  const target = own.isSymbolicLink() ? await stat(onDisk(path)).catch(() => undefined) : own
  if (target?.isFile() !== true) {
    if (!own.isSymbolicLink()) return
    const leadsTo = await readlink(onDisk(path), { encoding: 'buffer' })
    yield entry(name, own, leadsTo.length, only(leadsTo))
    return
  }
  let file: FileHandle
  try {
    file = await open(onDisk(path), constants.O_RDONLY | constants.O_NONBLOCK)
  } catch (error) {
    note(path, error)
    return
  }
  try {
    const { size } = await file.stat()
    yield entry(name, target, size, contentOf(file, size))
  } finally {
    await file.close()
  }
}

function entry(
  name: Bytes,
  { mode, mtime }: Pick<Stats, 'mode' | 'mtime'>,
  size: number,
  content: AsyncIterable<Buffer>,
): ZipEntry {
  return { name: onDisk(name), mode, modifiedAt: mtime, size, content }
}

/** Reads a file up to its size at the start, because it may be growing. */
async function* contentOf(file: FileHandle, size: number): AsyncGenerator<Buffer> {
  for (let at = 0; at < size;) {
    const length = Math.min(CHUNK_BYTES, size - at)
    const { bytesRead, buffer } = await file.read(Buffer.allocUnsafe(length), 0, length, at)
    if (bytesRead === 0) return
    at += bytesRead
    yield buffer.subarray(0, bytesRead)
  }
}

async function* only(...chunks: readonly Buffer[]): AsyncGenerator<Buffer> {
  yield* chunks
}
