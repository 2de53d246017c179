import { constants, type Stats } from 'node:fs'
import {
  access,
  chmod,
  copyFile,
  lstat,
  lutimes,
  mkdir,
  open,
  readdir,
  readlink,
  symlink,
} from 'node:fs/promises'
import { posix } from 'node:path'
import { AtelierError } from '../errors.ts'
import { type Bytes, onDisk, shownText } from './path-text.ts'
import { about, problemWith } from './problems.ts'

const PERMISSIONS = 0o777
/** New files in a folder with this bit get the folder's group. Folders inherit it. */
const SET_GROUP = 0o2000

/** An entry of the original, by its path below the original's top. */
interface Original {
  readonly below: Bytes
  readonly found: Stats
}

/** Copies a file, link or folder with its permissions and times. Links stay links. */
export class TreeCopy {
  readonly #parts: { readonly from: Bytes; readonly target: Bytes; readonly isMove: boolean }
  readonly #originals: Original[] = []

  /** `target` is the final path of the copy. With `isMove`, the original must be removable, and the copy reaches the disk. */
  constructor(parts: { readonly from: Bytes; readonly target: Bytes; readonly isMove: boolean }) {
    this.#parts = parts
  }

  /** Writes the copy to `draft`. Its folders stay writable until `finish`, so that the caller can remove it. */
  async write(draft: Bytes, below: Bytes = ''): Promise<void> {
    const from = this.#parts.from + below
    const found = await about(from, () => lstat(onDisk(from)))
    // A socket has no content, and its program creates it again.
    if (found.isSocket() && below !== '') return
    await this.#requireCopyable(from, found)
    this.#originals.push({ below, found })
    await this.#create(from, draft + below, found).catch((error: unknown) => {
      throw problemWith(this.#parts.target + below, error)
    })
    if (!found.isDirectory()) return
    for (const name of await about(from, () => readdir(onDisk(from), 'latin1'))) {
      await this.write(draft, `${below}/${name}`)
    }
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
      await lstat(path)
        .then(({ mode }) => chmod(path, (found.mode & PERMISSIONS) | (mode & SET_GROUP)))
        .catch(() => undefined)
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

  async #create(from: Bytes, to: Bytes, found: Stats): Promise<void> {
    if (found.isDirectory()) {
      return mkdir(onDisk(to), (found.mode & PERMISSIONS) | 0o700)
    }
    if (found.isSymbolicLink()) {
      await symlink(await readlink(onDisk(from), 'buffer'), onDisk(to))
    } else {
      const { COPYFILE_EXCL, COPYFILE_FICLONE } = constants
      await copyFile(onDisk(from), onDisk(to), COPYFILE_EXCL | COPYFILE_FICLONE)
      // The copy has another owner, whose rights a setuid program would get.
      if ((found.mode & 0o6000) !== 0) await chmod(onDisk(to), found.mode & PERMISSIONS)
      if (this.#parts.isMove) {
        const file = await open(onDisk(to))
        await file.sync().finally(() => file.close())
      }
    }
    await keepTimes(onDisk(to), found)
  }
}

async function keepTimes(path: Buffer, { atime, mtime }: Stats): Promise<void> {
  await lutimes(path, atime, mtime).catch(() => undefined)
}
