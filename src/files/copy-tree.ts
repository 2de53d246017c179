import { closeSync, constants, type Stats } from 'node:fs'
import { open } from 'node:fs/promises'
import { posix } from 'node:path'
import { AtelierError } from '../errors.ts'
import { PIN, withPinned } from '../system/files/pinned.ts'
import { copyBytes, copyContent } from './copy-content.ts'
import { disk, type Entry, SMALL_BYTES } from './disk.ts'
import { modeWithoutAcl } from './mode-without-acl.ts'
import { type Bytes, onDisk, shownText } from './path-text.ts'
import { about } from './problems.ts'
import { type Crossing, modeAfter, SET_GROUP } from './shared-folder.ts'

/** `target` is the final path of the copy. With `isMove`, the original must be removable, and the copy reaches the disk. */
export interface CopyDeps extends Crossing {
  readonly from: Bytes
  readonly target: Bytes
  readonly isMove: boolean
}

interface Original {
  readonly found: Stats
  readonly hasAcl: boolean
}

/**
 * Copies a file, link or folder with its permissions, times, holes and hard links. Links stay links, also one that
 * replaces an entry during the copy. In a shared folder, colleagues get the owner's permissions.
 */
export class TreeCopy {
  readonly #deps: CopyDeps
  /** The entries of the original, by their paths below its top. */
  readonly #originals = new Map<Bytes, Stats>()
  /** The first copies of files with several names, by the device and inode of the original. */
  readonly #linked = new Map<string, { readonly path: Bytes; readonly ino: number }>()
  #draft: Bytes = ''

  constructor(deps: CopyDeps) {
    this.#deps = deps
  }

  /** Writes the copy to `draft`. Its folders stay writable until `finish`, so that the caller can remove it. */
  async write(draft: Bytes, from = this.#deps.from, below: Bytes = ''): Promise<void> {
    const [original, target] = [this.#deps.from + below, this.#deps.target + below]
    if (below === '') this.#draft = draft
    const copy = async (source: Bytes, descriptor: number): Promise<void> => {
      const found = await disk.stat(descriptor)
      // A socket has no content, and its program creates it again.
      if (found.isSocket() && below !== '') return
      await this.#requireCopyable(original, found)
      this.#originals.set(below, found)
      if (found.isSymbolicLink()) {
        await about(target, 'create', async () =>
          disk.symlink(await disk.readlink(onDisk(from)), onDisk(draft)),
        )
        return keepTimes(onDisk(draft), found)
      }
      const input = await disk.openToRead(source)
      try {
        const hasAcl = await this.#dropAcl(input, found)
        if (found.isFile())
          return await about(target, 'create', () =>
            this.#linkOrCopy(input, draft, { below, found, hasAcl }),
          )
      } finally {
        closeSync(input)
      }
      const mode = this.#deps.enters ? this.#modeOf(found) | 0o700 : 0o700
      await about(target, 'create', () => disk.mkdir(onDisk(draft), mode))
      await withPinned(onDisk(draft), PIN | constants.O_DIRECTORY, async (folder) => {
        await (this.#deps.enters ? this.#setMode(folder, found) : this.#keepGroup(folder, found))
        for (const name of await disk.readdir(source)) {
          await this.write(`${folder}/${name}`, `${source}/${name}`, `${below}/${name}`)
        }
      })
    }
    await about(original, 'read', () => withPinned(onDisk(from), PIN, copy))
  }

  /** Throws FILE_CLOSED if a program has changed the original since it was copied. */
  async requireUnchanged(): Promise<void> {
    for (const [below, found] of this.#originals) {
      const path = this.#deps.from + below
      const now = await disk.lstat(onDisk(path)).catch(() => undefined)
      if (now?.ctimeMs === found.ctimeMs && now.size === found.size) continue
      const message = `${shownText(path)} changed during the move. Try again when no program writes to it.`
      throw new AtelierError('FILE_CLOSED', message)
    }
  }

  /** Deletes the original, which is at `path` now. What programs have added or changed since the copy stays. */
  async removeOriginal(path: Bytes, below: Bytes = ''): Promise<void> {
    const [now, copied] = [await disk.lstat(onDisk(path)), this.#originals.get(below)]
    if (!now.isDirectory()) {
      // Not by ctime, which changes when another name of the file is deleted.
      const isCopied = (['ino', 'size', 'mtimeMs'] as const).every(
        (key) => now[key] === copied?.[key],
      )
      if (isCopied || now.isSocket()) await disk.unlink(onDisk(path))
    } else if (copied !== undefined) {
      await withPinned(onDisk(path), PIN | constants.O_DIRECTORY, async (folder) => {
        for (const name of await disk.readdir(folder))
          await this.removeOriginal(`${folder}/${name}`, `${below}/${name}`).catch(() => undefined)
      })
      await disk.rmdir(onDisk(path))
    }
  }

  /** Gives the folders at the final path their permissions and times, if the file system has them. */
  async finish(): Promise<void> {
    for (const [below, found] of [...this.#originals].toReversed()) {
      if (!found.isDirectory()) continue
      const path = onDisk(this.#deps.target + below)
      if (!this.#deps.enters) await this.#setMode(path, found)
      await keepTimes(path, found)
    }
  }

  async #requireCopyable(from: Bytes, found: Stats): Promise<void> {
    if (!found.isFile() && !found.isDirectory() && !found.isSymbolicLink()) {
      const message = `${shownText(from)} is not a file, folder or link, so it cannot be copied.`
      throw new AtelierError('FILE_CLOSED', message)
    }
    if (!this.#deps.isMove) return
    const parent = posix.dirname(from)
    await about(parent, 'change', () =>
      disk.access(onDisk(parent), constants.W_OK | constants.X_OK),
    )
    if (found.isDirectory() && found.dev !== (this.#originals.get('') ?? found).dev) {
      const message = `Another file system is mounted at ${shownText(from)}, so it cannot be moved.`
      throw new AtelierError('FILE_CLOSED', message)
    }
  }

  /** Lowers the mode in `found` to what is safe without the original's ACL. Returns whether that has changed it. */
  async #dropAcl(source: number, found: Stats): Promise<boolean> {
    const { mode } = found
    found.mode = await modeWithoutAcl(source, mode)
    return found.mode !== mode
  }

  /**
   * Gives a copy the group of its original, unless it leaves a shared folder. If the groups differ afterwards, lowers the
   * group's rights in `found` to those of all other users.
   */
  async #keepGroup(copy: string, found: Stats): Promise<void> {
    if ((await disk.stat(copy)).gid === found.gid) return
    if (!this.#deps.leaves) await disk.chown(copy, -1, found.gid).catch(() => undefined)
    if ((await disk.stat(copy)).gid !== found.gid)
      found.mode &= ~0o070 | ((found.mode & 0o007) << 3)
  }

  async #linkOrCopy(source: number, to: Bytes, original: Original & { readonly below: Bytes }) {
    const { below, found } = original
    const key = `${found.dev} ${found.ino}`
    const first = this.#linked.get(key)
    // A file system without hard links gets a copy for each name.
    if (
      first &&
      (await disk.link(onDisk(first.path), onDisk(to)).then(
        () => true,
        () => false,
      ))
    ) {
      // A colleague may have redirected the path of the first copy.
      if ((await disk.lstat(onDisk(to))).ino === first.ino) return
      await disk.unlink(onDisk(to))
    }
    await this.#copyFile(source, to, original)
    if (found.nlink > 1)
      this.#linked.set(key, { path: this.#draft + below, ino: (await disk.lstat(onDisk(to))).ino })
  }

  async #copyFile(source: number, to: Bytes, { found, hasAcl }: Original): Promise<void> {
    const { O_CREAT, O_EXCL, O_WRONLY } = constants
    await withPinned(onDisk(to), O_CREAT | O_EXCL | O_WRONLY, async (path, copy) => {
      const inherited = (this.#deps.enters ?? this.#deps.leaves) && (await disk.stat(copy)).gid
      // Node's own copy would have the original's mode while it is written.
      await (hasAcl && found.size > SMALL_BYTES
        ? copyBytes(source, copy)
        : copyContent(source, copy, found))
      // Node also copies the group.
      if (inherited !== undefined) await disk.chown(path, -1, inherited).catch(() => undefined)
      const { gid, mode } = await disk.stat(copy)
      if (!this.#deps.enters && gid !== found.gid) await this.#keepGroup(path, found)
      // The copy has another owner, whose rights a setuid program would get.
      if ((mode & 0o7777) !== this.#modeOf(found))
        await disk.chmod(copy, this.#modeOf(found)).catch((error: unknown) => {
          // A file system without permissions is good enough for a plain copy.
          if ((found.mode & 0o7777) !== this.#modeOf(found)) throw error
        })
      await keepTimes(copy, found)
      if (!this.#deps.isMove) return
      const file = await open(path)
      await file.sync().finally(() => file.close())
    })
  }

  #modeOf(found: Stats): number {
    return modeAfter(this.#deps, found)
  }

  async #setMode(folder: Buffer | string, found: Stats): Promise<void> {
    await disk
      .stat(folder)
      .then(({ mode }) => disk.chmod(folder, this.#modeOf(found) | (mode & SET_GROUP)))
      .catch(() => undefined)
  }
}

async function keepTimes(entry: Entry, { atimeMs, mtimeMs }: Stats): Promise<void> {
  // Node rounds a date to milliseconds, and takes a negative number for the present, but not a negative text.
  await disk.lutimes(entry, String(atimeMs / 1000), String(mtimeMs / 1000)).catch(() => undefined)
}
