import { constants, type Stats } from 'node:fs'
import { access, lstat, readdir, stat } from 'node:fs/promises'
import { posix } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { AtelierError, systemCode } from '../errors.ts'
import { isOpenHome } from './home-access.ts'
import { nameFilter } from './name-filter.ts'
import { otherDisk } from './other-disk.ts'
import { type Bytes, onDisk, readPath, shownText, writePath } from './path-text.ts'
import { problemWith } from './problems.ts'
import type { FileEntry, FolderPage, FolderQuery, NamedPath } from './protocol.ts'

/** How many entries are examined at the same time. */
const AT_ONCE = 256
/** How long the order of a folder is kept for its next page, in ms. */
const KEPT_MS = 10_000
/** How many folders are kept. */
const MAX_CACHED_FOLDERS = 4
/** How long a link may take to lead to its target, in ms. */
const TARGET_MS = 2000
/** Two changes within this time may leave a folder with the same time, in ms. */
const CLOCK_MS = 50

/** An entry before its size and time are known. */
interface Named {
  readonly name: Bytes
  readonly shown: string
  readonly isFolder: boolean
  readonly isLink: boolean
}

interface Kept {
  readonly key: string
  readonly at: number
  readonly changedAt: number
  readonly names: readonly Named[]
}

/**
 * Lists folders page by page. Only the entries of a page are examined, so a large folder opens as fast as a small one.
 */
export class FolderListing {
  readonly #home: Bytes
  #kept: readonly Kept[] = []

  constructor({ home }: { readonly home: Bytes }) {
    this.#home = home
  }

  /** Returns a page of a folder. Throws FOLDER_NOT_FOUND or FOLDER_CLOSED. */
  async list(query: FolderQuery): Promise<FolderPage> {
    const folder = query.path === undefined ? this.#home : readPath(query.path)
    const names = await this.#names(folder, query).catch((error: unknown) => {
      throw folderProblem(folder, error)
    })
    const page = names.slice(query.offset, query.offset + query.limit)
    const entries = await inParts(page, ({ name }) => describeEntry(folder, name))
    return {
      path: writePath(folder),
      parent: folder === '/' ? null : writePath(posix.dirname(folder)),
      trail: trailOf(folder),
      writable: await canWrite(folder),
      disk: await otherDisk(folder, this.#home),
      ...(folder === this.#home && (await isOpenHome(folder)) && { isOpenHome: true }),
      total: names.length,
      more: query.offset + query.limit < names.length,
      entries,
    }
  }

  async #names(folder: Bytes, query: FolderQuery): Promise<readonly Named[]> {
    const { mtimeMs: changedAt } = await stat(onDisk(folder))
    const { sort, descending, hidden, filter } = query
    const key = JSON.stringify([folder, sort, descending, hidden, filter])
    const now = Date.now()
    const known = this.#kept.find((each) => each.key === key)
    const isCurrent = known?.changedAt === changedAt && now - known.at < KEPT_MS
    // A change just after the folder was read may not have changed its time.
    if (known && isCurrent && known.at - changedAt > CLOCK_MS) return known.names
    const names = await sorted(folder, await readNames(folder, query), query)
    const others = this.#kept.filter((each) => each.key !== key)
    this.#kept = [{ key, at: now, changedAt, names }, ...others].slice(0, MAX_CACHED_FOLDERS)
    return names
  }
}

async function readNames(
  folder: Bytes,
  { hidden, filter }: Pick<FolderQuery, 'hidden' | 'filter'>,
): Promise<readonly Named[]> {
  const found = await readdir(onDisk(folder), { withFileTypes: true, encoding: 'latin1' })
  const matches = nameFilter(filter)
  const named = found.flatMap((entry) => {
    const { name } = entry
    const shown = shownText(name)
    if (!hidden && shown.startsWith('.')) return []
    if (!matches(shown)) return []
    return [{ entry, name, shown }]
  })
  return inParts(named, async ({ entry, name, shown }) => ({
    name,
    shown,
    isLink: entry.isSymbolicLink(),
    isFolder:
      entry.isDirectory() ||
      (!entry.isFile() && (await targetOf(folder, name))?.isDirectory() === true),
  }))
}

/**
 * Returns a text that sorts like the name: without case and accents, and `run 9` before `run 10`. To compare such texts takes
 * half the time of Intl.Collator, which matters in a large folder.
 */
function sortText(shown: string): string {
  const plain = /^[\x20-\x7e]*$/.test(shown)
    ? shown
    : shown.normalize('NFKD').replaceAll(/\p{M}/gu, '')
  return plain.toLowerCase().replaceAll(/\d+/g, (digits) => digits.padStart(20, '0'))
}

async function sorted(
  folder: Bytes,
  names: readonly Named[],
  { sort, descending }: Pick<FolderQuery, 'sort' | 'descending'>,
): Promise<readonly Named[]> {
  const sign = descending ? -1 : 1
  const valueOf = async (named: Named): Promise<number> => {
    const found = named.isLink
      ? await targetOf(folder, named.name)
      : await lstat(pathOf(folder, named.name)).catch(() => null)
    return (sort === 'size' ? found?.size : found?.mtimeMs) ?? 0
  }
  const values = sort === 'name' ? [] : await inParts(names, valueOf)
  const keyed = names.map((named, n) => {
    const text = sortText(named.shown)
    return { named, text, value: values[n] ?? text }
  })
  return keyed
    .toSorted(
      (a, b) =>
        Number(b.named.isFolder) - Number(a.named.isFolder) ||
        sign * compare(a.value, b.value) ||
        compare(a.text, b.text) ||
        compare(a.named.name, b.named.name),
    )
    .map(({ named }) => named)
}

function compare(a: number | string, b: number | string): number {
  return a < b ? -1 : Number(a > b)
}

/** Describes an entry. A link has the properties of its target, and those of its own if the target is missing. */
export async function describeEntry(folder: Bytes, name: Bytes): Promise<FileEntry> {
  const own = await lstat(pathOf(folder, name)).catch(() => null)
  const isLink = own?.isSymbolicLink() === true
  const target = isLink ? await targetOf(folder, name) : own
  return {
    name: shownText(name),
    path: writePath(posix.join(folder, name)),
    kind: kindOf(target),
    size: (target ?? own)?.size ?? 0,
    modifiedAt: timeOf(target ?? own),
    link: isLink,
  }
}

/** Examines an entry or the target of a link; null if it is missing or on a file system that does not respond. */
async function targetOf(folder: Bytes, name: Bytes): Promise<Stats | null> {
  const found = stat(pathOf(folder, name)).catch(() => null)
  return Promise.race([found, delay(TARGET_MS, null, { ref: false })])
}

function kindOf(found: Stats | null): FileEntry['kind'] {
  if (found?.isDirectory() === true) return 'directory'
  return found?.isFile() === true ? 'file' : 'other'
}

/** The times of some file systems are outside the range of ISO 8601. */
function timeOf(found: Stats | null): string {
  const time = new Date(Math.min(Math.max(found?.mtimeMs ?? 0, 0), 253_402_300_799_000))
  return Number.isNaN(time.getTime()) ? new Date(0).toISOString() : time.toISOString()
}

function trailOf(folder: Bytes): readonly NamedPath[] {
  const parts = folder.split('/').filter((part) => part !== '')
  const above = parts.map((part, n) => ({
    name: shownText(part),
    path: writePath(`/${parts.slice(0, n + 1).join('/')}`),
  }))
  return [{ name: '/', path: '/' }, ...above]
}

async function canWrite(folder: Bytes): Promise<boolean> {
  return access(onDisk(folder), constants.W_OK | constants.X_OK).then(
    () => true,
    () => false,
  )
}

function folderProblem(folder: Bytes, error: unknown): AtelierError {
  const shown = shownText(folder)
  const code = systemCode(error)
  if (code === 'EACCES' || code === 'EPERM') {
    return new AtelierError('FOLDER_CLOSED', `You are not allowed to open ${shown}.`)
  }
  if (code === 'ENOTDIR') return new AtelierError('FOLDER_NOT_FOUND', `${shown} is not a folder.`)
  const message =
    code === 'ENOENT'
      ? `The folder ${shown} does not exist, or you do not have access to it.`
      : problemWith(folder, 'open', error).message
  return new AtelierError('FOLDER_NOT_FOUND', message)
}

function pathOf(folder: Bytes, name: Bytes): Buffer {
  return onDisk(`${folder}/${name}`)
}

/** Maps items with a limited number at the same time, because a folder can have very many. */
async function inParts<T, R>(
  items: readonly T[],
  map: (item: T) => Promise<R> | R,
): Promise<readonly R[]> {
  const all: R[] = []
  for (let from = 0; from < items.length; from += AT_ONCE) {
    all.push(...(await Promise.all(items.slice(from, from + AT_ONCE).map(map))))
  }
  return all
}
