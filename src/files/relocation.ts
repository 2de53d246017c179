import { constants } from 'node:fs'
import { access, lstat, rename, stat } from 'node:fs/promises'
import { posix } from 'node:path'
import { AtelierError } from '../errors.ts'
import { eachOf, type FileBin } from './bin.ts'
import { exists, moveTo, OtherFileSystem } from './changes.ts'
import { type CopyParts, TreeCopy } from './copy-tree.ts'
import { discard, draftIn, removeAbandoned } from './drafts.ts'
import { type Bytes, contains, onDisk, readPath, realPath, shownText } from './path-text.ts'
import { about } from './problems.ts'
import type { Moved, Relocation } from './protocol.ts'
import { type Shared, sharedFolderOf } from './shared-folder.ts'

const NAME_BYTES = 255
const EXTENSION = /(?<=.)(?:\.tar)?\.\w{1,10}$/

/** Moves and copies files and folders. Each of them arrives completely, or nothing changes. */
export class Relocations {
  readonly #parts: { readonly bin: Pick<FileBin, 'replacing'>; readonly home: Bytes }

  constructor(parts: { readonly bin: Pick<FileBin, 'replacing'>; readonly home: Bytes }) {
    this.#parts = parts
  }

  /** Moves files, folders or links into a folder, also on another file system. */
  async move(ask: Relocation): Promise<readonly Moved[]> {
    const folder = await destination(ask)
    return eachOf(ask.paths, async (from) => {
      const { own, isThere } = await locate(from, folder)
      if (isThere) return from
      if (contains(own, await about(this.#parts.home, () => realPath(this.#parts.home)))) {
        const message = `${shownText(from)} contains your home directory, so it cannot be moved.`
        throw new AtelierError('FILE_CLOSED', message)
      }
      const target = await targetOf(own, folder, ask.ifExists)
      const sharing = await sharingOf(own, folder)
      // A renamed file would keep its group and its ACL.
      const isAlike = sharing.leaves?.top === sharing.enters?.top
      if (!isAlike || !(await this.#rename(from, target, ask))) {
        await this.#copy({ from, target, isMove: true, ...sharing }, ask)
      }
      return target
    })
  }

  /** Copies files, folders or links into a folder. A copy beside its original gets a number. */
  async copy(ask: Relocation): Promise<readonly Moved[]> {
    const folder = await destination(ask)
    return eachOf(ask.paths, async (from) => {
      const { own, isThere } = await locate(from, folder)
      const target = await targetOf(own, folder, isThere ? 'keepBoth' : ask.ifExists)
      await this.#copy({ from, target, isMove: false, ...(await sharingOf(own, folder)) }, ask)
      return target
    })
  }

  /** Returns false if the target is on another file system. */
  async #rename(from: Bytes, target: Bytes, ask: Relocation): Promise<boolean> {
    if ((await deviceOf(from)) !== (await deviceOf(target))) return false
    try {
      await this.#arrive(target, ask, () => moveTo(from, target))
      return true
    } catch (error) {
      // Two mounts of one device count as two file systems.
      if (error instanceof OtherFileSystem) return false
      throw error
    }
  }

  async #copy(parts: CopyParts, ask: Relocation): Promise<void> {
    const { from, target, isMove } = parts
    const copy = new TreeCopy(parts)
    const draft = draftIn(posix.dirname(target))
    const leaving = draftIn(posix.dirname(from))
    try {
      await copy.write(draft)
      if (isMove) await copy.requireUnchanged()
      await this.#arrive(target, ask, async () => {
        await moveTo(draft, target)
        if (!isMove) return
        // The original disappears in one step. If it cannot, the copy is taken back.
        await about(from, () => rename(onDisk(from), onDisk(leaving))).catch(async (error) => {
          await moveTo(target, draft)
          throw error
        })
      })
    } catch (error) {
      await discard(draft)
      throw error
    }
    await copy.finish()
    if (isMove) await discard(leaving)
  }

  #arrive(target: Bytes, { ifExists }: Relocation, put: () => Promise<void>): Promise<void> {
    return ifExists === 'replace' ? this.#parts.bin.replacing(target, put) : put()
  }
}

/** A folder as the user has named it, and without links. */
interface Folder {
  readonly path: Bytes
  readonly real: Bytes
  readonly shared: Shared | undefined
}

async function destination(ask: Relocation): Promise<Folder> {
  const path = readPath(ask.folder)
  if (!(await about(path, () => stat(onDisk(path)))).isDirectory()) {
    throw new AtelierError('FOLDER_NOT_FOUND', `${shownText(path)} is not a folder.`)
  }
  await about(path, () => access(onDisk(path), constants.W_OK | constants.X_OK))
  await removeAbandoned(path)
  return { path, real: await about(path, () => realPath(path)), shared: await sharedFolderOf(path) }
}

async function sharingOf(
  own: Bytes,
  folder: Folder,
): Promise<Pick<CopyParts, 'leaves' | 'enters'>> {
  return { leaves: await sharedFolderOf(posix.dirname(own)), enters: folder.shared }
}

/** Resolves the links above an entry. Throws BAD_REQUEST if the entry contains the folder. */
async function locate(from: Bytes, folder: Folder): Promise<{ own: Bytes; isThere: boolean }> {
  await about(from, () => lstat(onDisk(from)))
  const parent = await about(from, () => realPath(posix.dirname(from)))
  const own = posix.join(parent, posix.basename(from))
  if (!contains(own, folder.real)) return { own, isThere: parent === folder.real }
  const message = `${shownText(from)} cannot go into itself. Choose a folder outside of it.`
  throw new AtelierError('BAD_REQUEST', message)
}

/** Returns the new path of an entry. Throws FILE_EXISTS before anything is copied. */
async function targetOf(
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
  const isFolder = (await about(own, () => lstat(onDisk(own)))).isDirectory()
  for (let n = 2; ; n++) {
    const free = posix.join(folder.path, numbered(name, n, isFolder))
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

async function deviceOf(entry: Bytes): Promise<number> {
  return (await about(entry, () => stat(onDisk(posix.dirname(entry))))).dev
}
