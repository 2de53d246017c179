import { closeSync, constants, openSync, readSync, type Stats } from 'node:fs'
import { type FileHandle, open, opendir, stat } from 'node:fs/promises'
import { posix } from 'node:path'
import { AtelierError } from '../errors.ts'
import { type Bytes, onDisk, readPath, shownText } from './path-text.ts'
import { about, problemWith } from './problems.ts'
import { COPYING, PARTIAL } from './drafts.ts'
import { disk, SMALL_BYTES } from './disk.ts'
import { zip, type ZipEntry } from './zip.ts'

/** A pipe may have replaced the file. */
const WITHOUT_WAITING = constants.O_RDONLY | constants.O_NONBLOCK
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
    content: text,
  }
}

async function* below(path: Bytes, name: Bytes, missing: string[]): AsyncGenerator<ZipEntry> {
  const note = (at: Bytes, error: unknown): void => {
    missing.push(problemWith(at, 'read', error).message)
  }
  try {
    const found = await stat(onDisk(path))
    yield entry(`${name}/`, found, Buffer.alloc(0))
    for (const part of await disk.readdir(onDisk(path))) {
      if (part.startsWith(PARTIAL) || part.startsWith(COPYING)) continue
      const [at, inside] = [`${path === '/' ? '' : path}/${part}`, `${name}/${part}`]
      try {
        const own = await disk.lstat(onDisk(at))
        const target = own.isSymbolicLink() ? await stat(onDisk(at)).catch(() => undefined) : own
        if (own.isDirectory()) yield* below(at, inside, missing)
        else if (!target?.isFile()) {
          // Sockets, pipes and devices have no content.
          if (own.isSymbolicLink()) yield entry(inside, own, await disk.readlink(onDisk(at)))
        } else if (target.size <= SMALL_BYTES)
          yield entry(inside, target, readSmall(at, target.size))
        else {
          await using file = await open(onDisk(at), WITHOUT_WAITING)
          const { size } = await file.stat()
          yield { ...entry(inside, target, Buffer.alloc(0)), size, content: contentOf(file, size) }
        }
      } catch (error) {
        note(at, error)
      }
    }
  } catch (error) {
    note(path, error)
  }
}

function entry(
  name: Bytes,
  { mode, mtime }: Pick<Stats, 'mode' | 'mtime'>,
  content: Buffer,
): ZipEntry {
  return { name: onDisk(name), mode, modifiedAt: mtime, size: content.length, content }
}

/** Like `contentOf`, in one piece. */
function readSmall(path: Bytes, size: number): Buffer {
  const descriptor = openSync(onDisk(path), WITHOUT_WAITING)
  try {
    const buffer = Buffer.allocUnsafe(size)
    for (let at = 0, count = 1; ; at += count) {
      count = at < size ? readSync(descriptor, buffer, at, size - at, at) : 0
      if (count === 0) return buffer.subarray(0, at)
    }
  } finally {
    closeSync(descriptor)
  }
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
