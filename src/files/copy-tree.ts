import { constants, type Stats } from 'node:fs'
import {
  access,
  chmod,
  chown,
  copyFile,
  lstat,
  lutimes,
  mkdir,
  open,
  readdir,
  readlink,
  stat,
  symlink,
} from 'node:fs/promises'
import { posix } from 'node:path'
import { AtelierError } from '../errors.ts'
import { PIN, withPinned } from '../system/pinned.ts'
import { type Bytes, onDisk, shownText } from './path-text.ts'
import { about } from './problems.ts'
import { SET_GROUP, type Shared, sharedMode } from './shared-folder.ts'

const PERMISSIONS = 0o777

/** `target` is the final path of the copy. With `isMove`, the original must be removable, and the copy reaches the disk. */
export interface CopyParts {
  readonly from: Bytes
  readonly target: Bytes
  readonly isMove: boolean
  /** The shared folders of the original and of the copy. */
  readonly leaves?: Shared | undefined
  readonly enters?: Shared | undefined
}

/** An entry of the original, by its path below the original's top. */
interface Original {
  readonly below: Bytes
  readonly found: Stats
}

/**
 * Copies a file, link or folder with its permissions and times. Links stay links, also one that replaces an entry during
 * the copy. In a shared folder, colleagues get the owner's permissions.
 */
export class TreeCopy {
  readonly #parts: CopyParts
  readonly #originals: Original[] = []

  constructor(parts: CopyParts) {
    this.#parts = parts
  }

  /** Writes the copy to `draft`. Its folders stay writable until `finish`, so that the caller can remove it. */
  async write(draft: Bytes, from = this.#parts.from, below: Bytes = ''): Promise<void> {
    const [original, target] = [this.#parts.from + below, this.#parts.target + below]
    const copy = async (source: Bytes): Promise<void> => {
      const found = await stat(source)
      // A socket has no content, and its program creates it again.
      if (found.isSocket() && below !== '') return
      await this.#requireCopyable(original, found)
      this.#originals.push({ below, found })
      if (!found.isDirectory()) {
        await about(target, async () => {
          if (found.isFile()) await this.#copyFile(source, draft, found)
          else await symlink(await readlink(onDisk(from), 'buffer'), onDisk(draft))
        })
        return keepTimes(onDisk(draft), found)
      }
      await about(target, () => mkdir(onDisk(draft), this.#modeOf(found) | 0o700))
      await withPinned(onDisk(draft), PIN | constants.O_DIRECTORY, async (folder) => {
        if (this.#parts.enters) await this.#setMode(folder, found)
        for (const name of await readdir(source, 'latin1')) {
          await this.write(`${folder}/${name}`, `${source}/${name}`, `${below}/${name}`)
        }
      })
    }
    await about(original, () => withPinned(onDisk(from), PIN, copy))
  }

  /** Throws FILE_CLOSED if a program has changed the original since it was copied. */
  async requireUnchanged(): Promise<void> {
    for (const { below, found } of this.#originals) {
      const path = this.#parts.from + below
      const now = await lstat(onDisk(path)).catch(() => undefined)
      if (now?.ctimeMs === found.ctimeMs && now.size === found.size) continue
      const message = `${shownText(path)} changed during the move. Try again when no program writes to it.`
      throw new AtelierError('FILE_CLOSED', message)
    }
  }

  /** Gives the folders at the final path their permissions and times, if the file system has them. */
  async finish(): Promise<void> {
    for (const { below, found } of this.#originals.toReversed()) {
      if (!found.isDirectory()) continue
      const path = onDisk(this.#parts.target + below)
      if (!this.#parts.enters) await this.#setMode(path, found)
      await keepTimes(path, found)
    }
  }

  async #requireCopyable(from: Bytes, found: Stats): Promise<void> {
    if (!found.isFile() && !found.isDirectory() && !found.isSymbolicLink()) {
      const message = `${shownText(from)} is not a file, folder or link, so it cannot be copied.`
      throw new AtelierError('FILE_CLOSED', message)
    }
    if (!found.isSymbolicLink()) await about(from, () => access(onDisk(from), constants.R_OK))
    if (!this.#parts.isMove) return
    const parent = posix.dirname(from)
    await about(parent, () => access(onDisk(parent), constants.W_OK | constants.X_OK))
    if (found.isDirectory() && found.dev !== (this.#originals[0]?.found ?? found).dev) {
      const message = `Another file system is mounted at ${shownText(from)}, so it cannot be moved.`
      throw new AtelierError('FILE_CLOSED', message)
    }
  }

  async #copyFile(source: Bytes, to: Bytes, found: Stats): Promise<void> {
    const { O_CREAT, O_EXCL, COPYFILE_FICLONE } = constants
    await withPinned(onDisk(to), O_CREAT | O_EXCL, async (copy) => {
      const inherited = this.#parts.enters && (await stat(copy)).gid
      await copyFile(source, copy, COPYFILE_FICLONE)
      // Node also copies the group.
      if (inherited !== undefined) await chown(copy, -1, inherited).catch(() => undefined)
      // The copy has another owner, whose rights a setuid program would get.
      if ((found.mode & 0o7777) !== this.#modeOf(found)) await chmod(copy, this.#modeOf(found))
      if (!this.#parts.isMove) return
      const file = await open(copy)
      await file.sync().finally(() => file.close())
    })
  }

  #modeOf(found: Stats): number {
    const { leaves, enters } = this.#parts
    return (enters ? sharedMode(enters, found) : found.mode & (leaves ? ~0o022 : ~0)) & PERMISSIONS
  }

  async #setMode(folder: Buffer | string, found: Stats): Promise<void> {
    await stat(folder)
      .then(({ mode }) => chmod(folder, this.#modeOf(found) | (mode & SET_GROUP)))
      .catch(() => undefined)
  }
}

async function keepTimes(path: Buffer, { atime, mtime }: Stats): Promise<void> {
  await lutimes(path, atime, mtime).catch(() => undefined)
}
