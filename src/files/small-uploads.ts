import { createHash, randomUUID } from 'node:crypto'
import { closeSync, fdatasync, futimesSync, openSync, writeFileSync } from 'node:fs'
import { posix } from 'node:path'
import { promisify } from 'node:util'
import { AtelierError } from '../errors.ts'
import { PackReader } from '../system/files/pack.ts'
import { Semaphore } from '../system/semaphore.ts'
import type { FileBin } from './bin.ts'
import { exists } from './changes.ts'
import { disk } from './disk.ts'
import { discard, PARTIAL, removeAbandoned } from './drafts.ts'
import { oncePerFolder } from './each-path.ts'
import { type Bytes, onDisk, readName, readPath, realPath, writePath } from './path-text.ts'
import { about, problemWith } from './problems.ts'
import type { Moved, SmallFile, SmallUploads } from './protocol.ts'
import { findSharedFolder, makeFolderIn, share } from './shared-folder.ts'
import { finishUpload, requireAvailable } from './upload-target.ts'

/** Files wait for the disk side by side. Four of the file server's 16 threads stay free for other requests. */
const syncs = new Semaphore({ atOnce: 12 })
/** More files are not open at once. */
const AT_ONCE = 64

/** Receives small files in one request, and returns the result for each. A file gets its name once it is on the disk. */
export async function receiveFiles(
  { folder, replace }: SmallUploads,
  body: AsyncIterable<Buffer>,
  bin: Pick<FileBin, 'replacing'>,
): Promise<readonly Moved[]> {
  const prepare = oncePerFolder(async (path) => {
    const shared = await findSharedFolder(path)
    await about(path, 'create', () => makeFolderIn(shared, path))
    await removeAbandoned(path)
    return { shared, real: await realPath(path) }
  })

  const store = async ({ name, modifiedAt }: SmallFile, content: Buffer): Promise<Bytes> => {
    const wanted = posix.join(readPath(folder), readName(name, { isDeep: true }))
    let parent = await prepare(posix.dirname(wanted))
    let target = posix.join(parent.real, posix.basename(wanted))
    const old = await disk.find(onDisk(target))
    // A link to a file leads to that file, as in a terminal.
    if (old?.isSymbolicLink() && replace !== false) {
      target = await realPath(target).catch(() => target)
      parent = await prepare(posix.dirname(target))
    }
    // A client repeats a request whose answer it has missed.
    const mayBeSame =
      old?.isFile() && old.size === content.length && Math.round(old.mtimeMs) === modifiedAt
    if (mayBeSame && content.equals(await disk.readFile(onDisk(target)))) return target
    await requireAvailable(target, replace)
    // A repeated request has the same draft, and so removes what a killed file server has left. Another request may still use it.
    const digest = createHash('sha256').update(target).update(content).digest('base64url')
    const usual = posix.join(parent.real, PARTIAL + digest)
    const isTaken = await exists(usual)
    const partial = isTaken ? posix.join(parent.real, PARTIAL + randomUUID()) : usual
    try {
      await about(target, 'write', () => writeDurably(partial, content, modifiedAt))
      await share(parent.shared, partial)
      await finishUpload({ partial, target, replace }, bin)
    } catch (error) {
      await discard(partial)
      throw error
    }
    if (isTaken) await discard(usual)
    return target
  }

  const files = await readFiles(body)
  const storing = new Semaphore({ atOnce: AT_ONCE })
  return Promise.all(
    files.map(({ file, content }) =>
      storing
        .take(() => store(file, content))
        .then(
          (target) => ({ path: file.name, newPath: writePath(target), problem: null, code: null }),
          (error: unknown) => {
            const { message, code } = problemWith(
              Buffer.from(file.name).toString('latin1'),
              'write',
              error,
            )
            return { path: file.name, newPath: null, problem: message, code }
          },
        ),
    ),
  )
}

/** Reads the whole pack first, so that a broken request stores nothing. The node has checked its head. */
async function readFiles(body: AsyncIterable<Buffer>) {
  const reader = new PackReader(body)
  try {
    const { files } = (await reader.head()) as { files: readonly SmallFile[] }
    const read = []
    for (const file of files)
      read.push({ file, content: Buffer.concat(await Array.fromAsync(reader.bytes(file.size))) })
    await reader.end()
    return read
  } catch (cause) {
    throw new AtelierError(
      'BAD_REQUEST',
      'The bytes after the first line do not have the sizes that it names.',
      { cause },
    )
  }
}

async function writeDurably(
  path: Bytes,
  content: Buffer,
  modifiedAt: number | undefined,
): Promise<void> {
  const descriptor = openSync(onDisk(path), 'wx', 0o666)
  try {
    writeFileSync(descriptor, content)
    if (modifiedAt !== undefined)
      futimesSync(descriptor, new Date(modifiedAt), new Date(modifiedAt))
    await syncs.take(() => promisify(fdatasync)(descriptor))
  } finally {
    closeSync(descriptor)
  }
}
