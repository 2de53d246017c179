import { constants } from 'node:fs'
import { access, stat } from 'node:fs/promises'
import { posix } from 'node:path'
import { AtelierError } from '../errors.ts'
import { exists } from './changes.ts'
import { disk } from './disk.ts'
import { removeAbandoned } from './drafts.ts'
import { type Bytes, contains, onDisk, realPath, shownText } from './path-text.ts'
import { about } from './problems.ts'
import type { Relocation } from './protocol.ts'
import { type Shared, findSharedFolder } from './shared-folder.ts'

const NAME_BYTES = 255
const EXTENSION = /(?<=.)(?:\.tar)?\.\w{1,10}$/

/** A folder as the user has named it, and without links. */
export interface Folder {
  readonly path: Bytes
  readonly real: Bytes
  readonly device: number
  readonly shared: Shared | undefined
}

export async function examineFolder(path: Bytes): Promise<Folder> {
  const { dev: device } = await stat(onDisk(path))
  return { path, real: await realPath(path), device, shared: await findSharedFolder(path) }
}

/** Checks the folder that a move or copy goes to, and removes abandoned drafts there. */
export async function destination(path: Bytes): Promise<Folder> {
  if (!(await about(path, 'access', () => stat(onDisk(path)))).isDirectory()) {
    throw new AtelierError('FOLDER_NOT_FOUND', `${shownText(path)} is not a folder.`)
  }
  await about(path, 'write to', () => access(onDisk(path), constants.W_OK | constants.X_OK))
  await removeAbandoned(path)
  return about(path, 'access', () => examineFolder(path))
}

/** Returns the path of an entry without the links above it. Throws BAD_REQUEST if the entry contains the folder. */
export async function locate(from: Bytes, parent: Folder, folder: Folder): Promise<Bytes> {
  await about(from, 'access', () => disk.lstat(onDisk(from)))
  const own = posix.join(parent.real, posix.basename(from))
  if (!contains(own, folder.real)) return own
  const message = `${shownText(from)} cannot go into itself. Choose a folder outside of it.`
  throw new AtelierError('BAD_REQUEST', message)
}

/** Returns the new path of an entry. Throws FILE_EXISTS before anything is copied. */
export async function targetOf(
  own: Bytes,
  folder: Folder,
  ifExists: Relocation['ifExists'],
): Promise<Bytes> {
  const name = posix.basename(own)
  const target = posix.join(folder.path, name)
  if (!(await exists(target))) return target
  if (ifExists === 'refuse') {
    throw new AtelierError('FILE_EXISTS', `${shownText(target)} already exists.`)
  }
  if (ifExists === 'replace') {
    if (!contains(posix.join(folder.real, name), own)) return target
    const message = `${shownText(target)} cannot be replaced by something that it contains.`
    throw new AtelierError('BAD_REQUEST', message)
  }
  const isFolder = (await about(own, 'access', () => disk.lstat(onDisk(own)))).isDirectory()
  return freePath(folder.path, name, isFolder)
}

/** Returns the first free path for a name with a number. */
export async function freePath(folder: Bytes, name: Bytes, isFolder: boolean): Promise<Bytes> {
  for (let n = 2; ; n++) {
    const free = posix.join(folder, numbered(name, n, isFolder))
    if (!(await exists(free))) return free
  }
}

/** Returns a name such as `data (2).csv`. A name that would be too long is cut between two characters. */
function numbered(name: Bytes, n: number, isFolder: boolean): Bytes {
  const extension = isFolder ? '' : (EXTENSION.exec(name)?.[0] ?? '')
  const stem = name.slice(0, name.length - extension.length)
  const end = ` (${n})${extension}`
  let length = Math.min(stem.length, NAME_BYTES - end.length)
  while (/[\x80-\xbf]/.test(stem.charAt(length)) && length > 0) length -= 1
  return stem.slice(0, length) + end
}
