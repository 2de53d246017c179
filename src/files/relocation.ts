import { posix } from 'node:path'
import { AtelierError } from '../errors.ts'
import { programWorkingIn, writtenFiles } from '../system/linux/written-files.ts'
import type { FileBin } from './bin.ts'
import { exists, moveTo, OtherFileSystem, renameTo } from './changes.ts'
import { TreeCopy } from './copy-tree.ts'
import {
  destination,
  examineFolder,
  type Folder,
  freePath,
  locate,
  targetOf,
} from './destination.ts'
import { disk } from './disk.ts'
import { discard, draftIn } from './drafts.ts'
import { forEachPath, oncePerFolder } from './each-path.ts'
import { MovedAccess } from './moved-access.ts'
import { type Bytes, contains, onDisk, readPath, realPath, shownText } from './path-text.ts'
import { about } from './problems.ts'
import type { Moved, Relocation } from './protocol.ts'
import type { Crossing } from './shared-folder.ts'

const NAMED_PATHS = 3

interface RelocationDeps {
  readonly bin: Pick<FileBin, 'put' | 'replacing'>
  readonly home: Bytes
}

/** The move or copy of one entry. `own` is `from` without the links above it. */
interface Route extends Crossing, Pick<Relocation, 'ifExists'> {
  readonly from: Bytes
  readonly own: Bytes
  readonly target: Bytes
  readonly staysOnDevice: boolean
}

/** Moves and copies files and folders. Each of them arrives completely, or nothing changes. */
export class Relocations {
  readonly #deps: RelocationDeps

  constructor(deps: RelocationDeps) {
    this.#deps = deps
  }

  /** Moves files, folders or links into a folder, also on another file system. */
  async move({ paths, ifExists, ...ask }: Relocation): Promise<readonly Moved[]> {
    const [folder, home] = [await destination(readPath(ask.folder)), await this.#realHome()]
    const parentOf = oncePerFolder(examineFolder)
    return forEachPath(paths, 'move', async (from, addNote) => {
      const parent = await parentOf(posix.dirname(from))
      const own = await locate(from, parent, folder)
      if (parent.real === folder.real) return from
      const target = await targetOf(own, folder, ifExists)
      addNote(await this.#move({ from, own, target, ifExists, ...between(parent, folder) }, home))
      return target
    })
  }

  /** Moves one entry to a free path, and returns what the user should know about it. */
  async moveToPath(from: Bytes, target: Bytes): Promise<string | undefined> {
    const folder = await destination(posix.dirname(target))
    const parent = await examineFolder(posix.dirname(from))
    const own = await locate(from, parent, folder)
    if (await exists(target))
      throw new AtelierError('FILE_EXISTS', `${shownText(target)} already exists.`)
    return this.#move(
      { from, own, target, ifExists: 'refuse', ...between(parent, folder) },
      await this.#realHome(),
    )
  }

  /** Copies files, folders or links into a folder. A copy beside its original gets a number. */
  async copy({ paths, ifExists, ...ask }: Relocation): Promise<readonly Moved[]> {
    const folder = await destination(readPath(ask.folder))
    const parentOf = oncePerFolder(examineFolder)
    return forEachPath(paths, 'copy', async (from) => {
      const parent = await parentOf(posix.dirname(from))
      const own = await locate(from, parent, folder)
      const target = await targetOf(
        own,
        folder,
        parent.real === folder.real ? 'keepBoth' : ifExists,
      )
      await this.#copy({ from, own, target, ifExists, ...between(parent, folder) })
      return target
    })
  }

  #realHome(): Promise<Bytes> {
    return about(this.#deps.home, 'access', () => realPath(this.#deps.home))
  }

  async #move(route: Route, home: Bytes): Promise<string | undefined> {
    const { from, own, target, leaves, enters } = route
    if (contains(own, home)) {
      const message = `${shownText(from)} contains your home directory, so it cannot be moved.`
      throw new AtelierError('FILE_CLOSED', message)
    }
    if (!route.staysOnDevice) return this.#moveByCopy(route)
    const moved = leaves?.top === enters?.top ? undefined : await MovedAccess.of(route)
    if (moved && !(await moved.canWithdraw(own))) return this.#moveByCopy(route)
    try {
      await this.#arrive(route, () => renameTo(from, target))
    } catch (error) {
      // Two mounts of one device count as two file systems.
      if (error instanceof OtherFileSystem) return this.#moveByCopy(route)
      throw error
    }
    // The entry has moved, so a failure now must not look like that of the move.
    return moved && unchangedNote(target, await moved.follow(target).catch(() => ['']))
  }

  async #moveByCopy(route: Route): Promise<string | undefined> {
    const { from, own, leaves, enters } = route
    requireNoWriter(own)
    if (leaves !== undefined && leaves.top !== enters?.top) {
      // The programs of colleagues cannot be seen, and may still write to the original.
      await this.#copy(route, () => this.#deps.bin.put(from))
      return `${shownText(posix.basename(from))} had to be copied. The original is in the bin of ${shownText(leaves.top)}. If a colleague's program still works on it, its results arrive there.`
    }
    const leaving = draftIn(posix.dirname(from))
    const copy = await this.#copy(route, () =>
      about(from, 'move', () => disk.rename(onDisk(from), onDisk(leaving))),
    )
    await copy.removeOriginal(leaving).catch(() => undefined)
    if (!(await exists(leaving))) return undefined
    const rest = (await exists(from))
      ? await freePath(posix.dirname(from), posix.basename(from), true)
      : from
    await renameTo(leaving, rest)
    return `Some files changed during the move, or could not be deleted. They are still in ${shownText(rest)}.`
  }

  /** For a move, `leave` takes the original away in one step. If it cannot, the copy is taken back. */
  async #copy(route: Route, leave?: () => Promise<unknown>): Promise<TreeCopy> {
    const { own, target } = route
    const copy = new TreeCopy({ ...route, isMove: leave !== undefined })
    const draft = draftIn(posix.dirname(target))
    try {
      await copy.write(draft)
      if (leave !== undefined) {
        requireNoWriter(own)
        await copy.requireUnchanged()
      }
      await this.#arrive(route, async () => {
        await moveTo(draft, target)
        await leave?.().catch(async (error: unknown) => {
          await moveTo(target, draft)
          throw error
        })
      })
    } catch (error) {
      await discard(draft)
      throw error
    }
    await copy.finish()
    return copy
  }

  #arrive({ target, ifExists }: Route, put: () => Promise<void>): Promise<void> {
    return ifExists === 'replace' ? this.#deps.bin.replacing(target, put) : put()
  }
}

/** Throws FILE_CLOSED if a program has a file open or works in a folder, because a copy would miss its further output. */
function requireNoWriter(own: Bytes): void {
  const isInside = (path: Bytes) => contains(own, path) && !path.endsWith(' (deleted)')
  const written = [...writtenFiles()].find(isInside)
  if (written !== undefined) {
    const message = `A program is writing to ${shownText(written)}, and this move needs a copy. Try again when the program has ended.`
    throw new AtelierError('FILE_CLOSED', message)
  }
  const program = programWorkingIn(isInside)
  if (program === undefined) return
  const message = `The program ${shownText(program)} works in ${shownText(own)}, and this move needs a copy. Try again when your jobs, kernels and terminals have ended or left that folder.`
  throw new AtelierError('FILE_CLOSED', message)
}

function unchangedNote(target: Bytes, left: readonly Bytes[]): string | undefined {
  if (left.length === 0) return undefined
  const paths = left.slice(0, NAMED_PATHS).map((below) => shownText(posix.basename(target) + below))
  const more = left.length > NAMED_PATHS ? ` and ${left.length - NAMED_PATHS} more` : ''
  return `These keep their old permissions: ${paths.join(', ')}${more}. They have hard links elsewhere, belong to another user, or the disk is full.`
}

function between(parent: Folder, folder: Folder): Crossing & Pick<Route, 'staysOnDevice'> {
  return {
    leaves: parent.shared,
    enters: folder.shared,
    staysOnDevice: parent.device === folder.device,
  }
}
