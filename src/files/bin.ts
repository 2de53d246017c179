import { constants } from 'node:fs'
import { lstat, readdir, readFile, stat } from 'node:fs/promises'
import { posix } from 'node:path'
import { AtelierError, systemCode } from '../errors.ts'
import { makeFolder } from '../system/files/make-folder.ts'
import { TEAM_BIN } from '../teams/team.ts'
import {
  type Bytes,
  contains,
  onDisk,
  readPath,
  realPath,
  shownText,
  writePath,
} from './path-text.ts'
import { exists, moveTo, removeTree } from './changes.ts'
import { disk } from './disk.ts'
import { forEachPath, oncePerFolder } from './each-path.ts'
import { describeEntry } from './folder-listing.ts'
import { freePath } from './destination.ts'
import { nameFilter } from './name-filter.ts'
import { about, problemWith } from './problems.ts'
import type {
  BinEntry,
  BinPage,
  BinQuery,
  Erasure,
  Moved,
  Removal,
  Restoration,
} from './protocol.ts'
import { makeFolderIn, share, type Shared, findSharedFolder, within } from './shared-folder.ts'

/** Names in the bin are shortened to this, because the name of the file about them is longer. */
const NAME_BYTES = 200
/** How many entries a node of release 0.5.0 gets, which asks for no page. */
const MAX_ENTRIES = 1000
/** How many files about entries are open at once. */
const READ_AT_ONCE = 100
/** The key with the exact time of a removal, because DeletionDate has only seconds and no time zone. */
const EXACT_TIME = 'X-Atelier-Time'
const LABEL = 'X-Atelier-Label'
const STICKY = 0o1000
const INFO = '.trashinfo'

/** A bin, and the folder that its relative paths start from. */
interface Bin {
  readonly path: Bytes
  readonly top: Bytes
  readonly shared?: Shared
}

/**
 * The bin of the freedesktop.org trash specification 1.0, which file managers and `gio trash` use too: one in the home
 * directory, and one at the top of each other file system, so that removing never copies. A shared folder has one bin
 * for all its users, whose entries are untrusted.
 */
export class FileBin {
  readonly #userHome: Bytes
  readonly #home: Bytes
  readonly #uid: number

  /** `dataHome` is the folder in which programs keep the user's data. */
  constructor(deps: { readonly home: Bytes; readonly dataHome: Bytes; readonly uid: number }) {
    this.#userHome = deps.home
    this.#home = posix.join(deps.dataHome, 'Trash')
    this.#uid = deps.uid
  }

  /** Moves files, folders or links to the bin, or deletes them for good. */
  async remove({ paths, forGood }: Removal): Promise<readonly Moved[]> {
    const [binOf, realOf] = [
      oncePerFolder((folder) => this.#binOf(folder)),
      oncePerFolder(realPath),
    ]
    return forEachPath(paths, 'remove', async (path) => {
      // A link is removed, not its target, so only the folders above it are resolved.
      const own = posix.join(await realOf(posix.dirname(path)), posix.basename(path))
      return forGood
        ? this.#delete(path, own, await realOf(this.#userHome))
        : this.#put(path, own, binOf)
    })
  }

  /** Returns the entries of a page. */
  async list(query: BinQuery): Promise<readonly BinEntry[]> {
    return (await this.page(query)).items
  }

  /** Lists the bin of a folder's team or else of the home, and that of its file system, the last removed entry first. */
  async page({ near, offset = 0, limit = MAX_ENTRIES, filter = '' }: BinQuery): Promise<BinPage> {
    const folder = near === undefined ? undefined : readPath(near)
    const shared = folder === undefined ? undefined : await findSharedFolder(folder)
    const bins = [shared === undefined ? this.#home : posix.join(shared.top, TEAM_BIN)]
    if (folder !== undefined) {
      const other = await this.#findBin(folder, { create: false }).catch(() => undefined)
      if (other !== undefined && other.path !== this.#home) bins.push(other.path)
    }
    const lists = await Promise.all(bins.map((bin) => entriesOf(bin)))
    const matches = nameFilter(filter)
    const all = lists
      .flat()
      .filter(({ name, from }) => matches(name) || matches(shownText(from)))
      .toSorted(newestFirst)
    const items = await Promise.all(all.slice(offset, offset + limit).map(toBinEntry))
    return { items, total: all.length }
  }

  /** Moves entries of the bin back. */
  async restore({ paths, keepBoth }: Restoration): Promise<readonly Moved[]> {
    return forEachPath(paths, 'restore', async (path) =>
      takeBack(path, keepBoth ? await findFreePath(path) : undefined),
    )
  }

  /** Returns where an entry of the bin was. Throws FILE_NOT_FOUND. */
  async earlierPath(path: Bytes): Promise<Bytes> {
    return (await infoOf(path)).from
  }

  /** Moves an entry of the bin to another path than it had. */
  async restoreTo(path: Bytes, target: Bytes): Promise<void> {
    await takeBack(path, target)
  }

  /** Moves what is at a path to the bin, and then calls `put`. If that fails, the old entry comes back. */
  async replacing(path: Bytes, put: () => Promise<void>): Promise<void> {
    const old = (await exists(path)) ? await this.put(path) : undefined
    try {
      await put()
    } catch (error) {
      if (old !== undefined) await takeBack(old)
      throw error
    }
  }

  /** Deletes entries of the bin for good. */
  async erase({ paths, removedUntil }: Erasure): Promise<readonly Moved[]> {
    return forEachPath(paths, 'remove', async (path) => {
      const { info, shared, from, removedAt } = await infoOf(path)
      // A later removal gets the path of an entry that has left the bin.
      if (removedUntil !== undefined && Date.parse(removedAt) > Date.parse(removedUntil)) {
        const message = `${shownText(from)} was removed after you saw the bin, so it stays there.`
        throw new AtelierError('FILE_EXISTS', message)
      }
      if (await exists(path)) await about(path, 'remove', () => within(shared, path, removeTree))
      await disk.unlink(onDisk(info)).catch(() => undefined)
      return null
    })
  }

  /** Moves one entry to its bin, and returns its path there. `label` names it in the bin, instead of its own name. */
  async put(path: Bytes, label?: Bytes): Promise<Bytes> {
    const folder = await about(path, 'access', () => realPath(posix.dirname(path)))
    return this.#put(
      path,
      posix.join(folder, posix.basename(path)),
      (parent) => this.#binOf(parent),
      label,
    )
  }

  /** `real` is `path` without the links above it. */
  async #put(
    path: Bytes,
    real: Bytes,
    binOf: (folder: Bytes) => Promise<Bin>,
    label?: Bytes,
  ): Promise<Bytes> {
    await about(path, 'access', () => disk.lstat(onDisk(path)))
    const bin = await binOf(posix.dirname(path))
    const own = bin.shared ? real : path
    if (contains(own, bin.path)) {
      const message = `${shownText(path)} contains the bin, so it cannot be removed.`
      throw new AtelierError('FILE_CLOSED', message)
    }
    const from = bin.path === this.#home ? path : posix.relative(bin.top, own)
    const text = infoText(from, label)
    const { name, info } = await reserve(bin.path, posix.basename(path), text).catch(
      (error: unknown) => {
        if (!(error instanceof AtelierError) || error.code !== 'DISK_FULL') throw error
        const message = `The bin cannot take ${shownText(path)}, because the disk or your quota is full.`
        throw new AtelierError('DISK_FULL', message)
      },
    )
    const target = posix.join(bin.path, 'files', name)
    try {
      await share(bin.shared, info)
      await within(bin.shared, target, (at) => disk.rename(onDisk(path), onDisk(at)))
      return target
    } catch (error) {
      await disk.unlink(onDisk(info)).catch(() => undefined)
      if (systemCode(error) === 'EXDEV') throw binMissing(path)
      throw problemWith(path, 'remove', error)
    }
  }

  async #delete(path: Bytes, real: Bytes, home: Bytes): Promise<null> {
    if (contains(real, home)) {
      const message = `${shownText(path)} contains your home directory, so it cannot be removed.`
      throw new AtelierError('FILE_CLOSED', message)
    }
    await removeTree(path)
    return null
  }

  async #binOf(folder: Bytes): Promise<Bin> {
    return (await sharedBinOf(folder)) ?? this.#findBin(folder, { create: true })
  }

  /** Finds the bin for the entries of a folder. Throws BIN_MISSING if their file system can have none. */
  async #findBin(folder: Bytes, { create }: { readonly create: boolean }): Promise<Bin> {
    const { dev } = await about(folder, 'access', () => stat(onDisk(folder)))
    if (create) await prepare(this.#home).catch(() => undefined)
    const home = await stat(onDisk(this.#home)).catch(() => undefined)
    if (home?.dev === dev) return { path: this.#home, top: '/' }
    const top = await topOf(folder, dev)
    const shared = posix.join(top, '.Trash')
    const found = await lstat(onDisk(shared)).catch(() => undefined)
    const isSafe = found?.isDirectory() === true && (found.mode & STICKY) !== 0
    const path = isSafe ? `${shared}/${this.#uid}` : posix.join(top, `.Trash-${this.#uid}`)
    try {
      if (create) await prepare(path)
      const own = await lstat(onDisk(path))
      if (own.isDirectory() && own.uid === this.#uid && own.dev === dev) return { path, top }
    } catch {
      // Only the system's administrator may create folders there.
    }
    throw binMissing(folder)
  }
}

/** Returns the bin of the shared folder that a folder is in, and creates it. */
async function sharedBinOf(folder: Bytes): Promise<Bin | undefined> {
  const shared = await findSharedFolder(folder)
  if (shared === undefined) return undefined
  const path = posix.join(shared.top, TEAM_BIN)
  for (const name of ['files', 'info']) {
    await about(folder, 'create a bin for', () =>
      makeFolderIn({ ...shared, others: 0 }, posix.join(path, name)),
    )
  }
  return { path, top: shared.top, shared }
}

/** Returns the earlier path of an entry of the bin, with a number in its name if that path is taken. */
async function findFreePath(path: Bytes): Promise<Bytes> {
  const { from } = await infoOf(path)
  if (!(await exists(from))) return from
  const isFolder = (await about(path, 'access', () => lstat(onDisk(path)))).isDirectory()
  return freePath(posix.dirname(from), posix.basename(from), isFolder)
}

/** Moves an entry of the bin to `target` or else to where it was, and returns that path. */
async function takeBack(path: Bytes, target?: Bytes): Promise<Bytes> {
  const { info, shared, from: earlier } = await infoOf(path)
  const from = target ?? earlier
  await about(from, 'restore', async () => {
    await makeFolderIn(shared, posix.dirname(from))
    await within(shared, path, (entry) => within(shared, from, (to) => moveTo(entry, to)))
  })
  await disk.unlink(onDisk(info)).catch(() => undefined)
  return from
}

/** Returns the highest folder on the same file system. */
async function topOf(folder: Bytes, dev: number): Promise<Bytes> {
  let top = folder
  while (top !== '/') {
    const above = posix.dirname(top)
    if ((await stat(onDisk(above))).dev !== dev) break
    top = above
  }
  return top
}

async function prepare(bin: Bytes): Promise<void> {
  for (const name of ['files', 'info']) {
    await makeFolder(onDisk(posix.join(bin, name)), 0o700)
  }
}

function binMissing(path: Bytes): AtelierError {
  const message = `The file system of ${shownText(path)} has no bin.`
  return new AtelierError('BIN_MISSING', message)
}

/** Chooses a free name in the bin by creating the file about it. */
async function reserve(
  bin: Bytes,
  name: Bytes,
  text: string,
): Promise<{ readonly name: Bytes; readonly info: Bytes }> {
  const short = name.slice(0, NAME_BYTES)
  for (let n = 1; ; n++) {
    const free = n === 1 ? short : `${short}.${n}`
    const info = posix.join(bin, 'info', free + INFO)
    if (await exists(posix.join(bin, 'files', free))) continue
    try {
      await disk.create(onDisk(info), text, 0o600)
      return { name: free, info }
    } catch (error) {
      if (systemCode(error) === 'EEXIST') continue
      await disk.unlink(onDisk(info)).catch(() => undefined)
      throw problemWith(bin, 'write to', error)
    }
  }
}

/** The specification wants the local time, without its zone. */
function infoText(from: Bytes, label: Bytes | undefined): string {
  const now = new Date()
  const local = new Date(now.getTime() - now.getTimezoneOffset() * 60_000)
  const standard = `[Trash Info]\nPath=${encoded(from)}\nDeletionDate=${local.toISOString().slice(0, 19)}\n`
  const named = label === undefined ? '' : `${LABEL}=${encoded(label)}\n`
  return `${standard}${EXACT_TIME}=${now.toISOString()}\n${named}`
}

function encoded(path: Bytes): string {
  return path.replaceAll(
    /[^A-Za-z0-9/._~-]/g,
    (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`,
  )
}

function decoded(text: string): Bytes {
  return text.replaceAll(/%([0-9A-Fa-f]{2})/g, (_, digits: string) =>
    String.fromCharCode(Number.parseInt(digits, 16)),
  )
}

/** Reads where an entry of a bin was. Throws FILE_NOT_FOUND for other paths, so that only a bin can be emptied. */
async function infoOf(path: Bytes) {
  const files = posix.dirname(path)
  const bin = posix.dirname(files)
  const info = posix.join(bin, 'info', posix.basename(path) + INFO)
  const isBin =
    posix.basename(files) === 'files' &&
    /^(Trash|\.Trash-(\d+|team)|\d+)$/.test(posix.basename(bin))
  // Does not wait if a colleague has put a pipe there.
  const how = { encoding: 'latin1', flag: constants.O_NONBLOCK } as const
  const text = isBin ? await readFile(onDisk(info), how).catch(() => '') : ''
  const from = /^Path=(.+)$/m.exec(text)?.[1]
  if (from === undefined) {
    throw new AtelierError('FILE_NOT_FOUND', `${shownText(path)} is not in your bin.`)
  }
  const top = posix.dirname(/^\d+$/.test(posix.basename(bin)) ? posix.dirname(bin) : bin)
  const valueOf = (key: string) => new RegExp(`^${key}=(\\S+)$`, 'm').exec(text)?.[1]
  const at = new Date(valueOf(EXACT_TIME) ?? valueOf('DeletionDate') ?? '')
  const removedAt = (Number.isNaN(at.getTime()) ? new Date(0) : at).toISOString()
  const shared =
    posix.basename(bin) === TEAM_BIN ? { top: await realPath(top), others: 0 } : undefined
  const earlier = posix.resolve(top, decoded(from))
  const label = valueOf(LABEL)
  const name = shownText(label === undefined ? posix.basename(earlier) : decoded(label))
  return { path, name, info, from: earlier, removedAt, shared }
}

type EntryInfo = Awaited<ReturnType<typeof infoOf>>

async function entriesOf(bin: Bytes): Promise<readonly EntryInfo[]> {
  const files = posix.join(bin, 'files')
  const names = await readdir(onDisk(files), 'latin1').catch(() => [])
  const entries: EntryInfo[] = []
  for (let start = 0; start < names.length; start += READ_AT_ONCE) {
    const reads = names
      .slice(start, start + READ_AT_ONCE)
      .map((name) => infoOf(posix.join(files, name)).catch(() => []))
    entries.push(...(await Promise.all(reads)).flat())
  }
  return entries
}

function newestFirst(a: EntryInfo, b: EntryInfo): number {
  return Date.parse(b.removedAt) - Date.parse(a.removedAt) || (a.path < b.path ? -1 : 1)
}

async function toBinEntry({ name, from, removedAt, ...entry }: EntryInfo): Promise<BinEntry> {
  const { kind, size, path } = await describeEntry(
    posix.dirname(entry.path),
    posix.basename(entry.path),
  )
  return { name, path, kind, size, from: writePath(from), removedAt }
}
