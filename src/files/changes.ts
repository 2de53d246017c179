import { constants } from 'node:fs'
import { lstat, mkdir, unlink } from 'node:fs/promises'
import { posix } from 'node:path'
import { AtelierError, systemCode } from '../errors.ts'
import { PIN, withPinned } from '../system/files/pinned.ts'
import { disk, SMALL_BYTES } from './disk.ts'
import { type Bytes, onDisk, readName, readPath, shownText, writePath } from './path-text.ts'
import { about, problemWith } from './problems.ts'
import type { NamedPath } from './protocol.ts'
import { makeFolderIn, share, findSharedFolder } from './shared-folder.ts'

/** File systems without hard links report one of these. Linux also refuses links to some files of other accounts. */
const WITHOUT_LINKS = new Set(['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EMLINK', 'EACCES'])

/** The target of a move is on another file system. */
export class OtherFileSystem extends AtelierError {
  constructor(to: Bytes) {
    super('FILE_CLOSED', `${shownText(to)} is on another file system.`)
  }
}

/** Creates a folder, with the folders above it that are missing. Throws FILE_EXISTS. */
export async function createFolder(ask: { folder: string; name: string }): Promise<NamedPath> {
  const path = posix.join(readPath(ask.folder), readName(typedName(ask.name), { isDeep: true }))
  await about(path, 'create', async () => {
    const shared = await findSharedFolder(posix.dirname(path))
    await makeFolderIn(shared, posix.dirname(path))
    await mkdir(onDisk(path))
    await share(shared, path)
  })
  return { path: writePath(path), name: shownText(posix.basename(path)) }
}

/** Renames a file, folder or link within its folder. Throws FILE_EXISTS if another one has the name. */
export async function renameFile(ask: { path: string; name: string }): Promise<NamedPath> {
  const path = readPath(ask.path)
  const name = readName(typedName(ask.name))
  const target = posix.join(posix.dirname(path), name)
  await about(path, 'access', () => lstat(onDisk(path)))
  if (target !== path) await renameTo(path, target)
  return { path: writePath(target), name: shownText(name) }
}

/**
 * Like `moveTo`, for an entry that programs may be using. It is one rename(2), because a program that saves between
 * link(2) and unlink(2) would lose its file. An empty file holds the new name until then.
 */
export async function renameTo(from: Bytes, to: Bytes): Promise<void> {
  if ((await about(from, 'access', () => disk.lstat(onDisk(from)))).isDirectory())
    return renameIfFree(from, to)
  const isHeld = await disk.create(onDisk(to), '', 0o600).then(
    () => true,
    (error: unknown) => {
      const problem = problemWith(to, 'create', error)
      if (problem.code !== 'DISK_FULL') throw problem
    },
  )
  // A rename also works where a quota allows no further file.
  if (!isHeld) return renameIfFree(from, to)
  await renameOver(from, to).catch(async (error: unknown) => {
    // NFS can report an error for a rename that has happened.
    if ((await disk.lstat(onDisk(to))).size === 0) await disk.unlink(onDisk(to))
    throw error
  })
}

/** Moves a file, folder or link, and never replaces another one. Throws FILE_EXISTS and OtherFileSystem. */
export async function moveTo(from: Bytes, to: Bytes): Promise<void> {
  const { isFolder } = await about(from, 'access', async () => {
    const found = await disk.lstat(onDisk(from))
    return { isFolder: found.isDirectory() }
  })
  if (!isFolder && (await moveByLink(from, to))) return
  await renameIfFree(from, to)
}

/** Refuses a name that lists would show as nothing. */
function typedName(name: string): string {
  if (!/(?:^|\/)\s+(?:\/|$)/.test(name)) return name
  throw new AtelierError('BAD_REQUEST', 'A name needs more than spaces.')
}

async function renameIfFree(from: Bytes, to: Bytes): Promise<void> {
  if (await exists(to)) throw new AtelierError('FILE_EXISTS', `${shownText(to)} already exists.`)
  // A folder that appears just now is replaced only if it is empty.
  await renameOver(from, to)
}

async function renameOver(from: Bytes, to: Bytes): Promise<void> {
  await disk.rename(onDisk(from), onDisk(to)).catch((error: unknown) => {
    throw systemCode(error) === 'EXDEV' ? new OtherFileSystem(to) : problemWith(from, 'move', error)
  })
}

/** Returns whether there is a file, folder or link at a path. */
export async function exists(path: Bytes): Promise<boolean> {
  return (await disk.find(onDisk(path)).catch(() => undefined)) !== undefined
}

/** Deletes a file, link or folder. Node's own `rm` would follow a link that replaces a folder meanwhile. */
export async function removeTree(path: Bytes): Promise<void> {
  const found = await disk.lstat(onDisk(path))
  // Freeing the blocks of a large file can take seconds.
  if (!found.isDirectory()) return (found.size > SMALL_BYTES ? unlink : disk.unlink)(onDisk(path))
  await withPinned(onDisk(path), PIN | constants.O_DIRECTORY, async (folder) => {
    const errors: unknown[] = []
    for (const name of await disk.readdir(folder))
      await removeTree(`${folder}/${name}`).catch((error: unknown) => {
        if (systemCode(error) !== 'ENOENT') errors.push(error)
      })
    if (errors.length > 0) throw errors[0]
  })
  await disk.rmdir(onDisk(path))
}

/** Unlike rename(2), link(2) fails if the target exists. Returns false if the file system has no hard links. */
async function moveByLink(from: Bytes, to: Bytes): Promise<boolean> {
  try {
    await disk.link(onDisk(from), onDisk(to))
  } catch (error) {
    if (systemCode(error) === 'EXDEV') throw new OtherFileSystem(to)
    if (WITHOUT_LINKS.has(systemCode(error) ?? '')) return false
    return about(to, 'create', () => Promise.reject(error))
  }
  try {
    await disk.unlink(onDisk(from))
  } catch (error) {
    await disk.unlink(onDisk(to))
    return about(from, 'move', () => Promise.reject(error))
  }
  return true
}
