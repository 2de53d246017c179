import { lstat, mkdir, readdir, rename, rmdir } from 'node:fs/promises'
import { posix } from 'node:path'
import { EARLIER_NAME, HISTORY, HISTORY_OFF, UNSAVED } from '../../ides/versions/layout.ts'
import { exists } from '../changes.ts'
import { oncePerFolder } from '../each-path.ts'
import { type Bytes, onDisk, realPath } from '../path-text.ts'

/** With the name of its page, the id of an unsaved version. */
const UNSAVED_ID = 'unsaved-'

export interface StoredVersion {
  /** Unique among the versions of its file. */
  readonly id: string
  readonly kind: 'earlier' | 'unsaved'
  /** The file of which it is a version. */
  readonly original: Bytes
  readonly path: Bytes
  readonly size: number
  /** When it was written, and when it became a version, in ms since 1970. */
  readonly savedAt: number
  readonly keptAt: number
}

/** Reads and moves the versions that the IDEs keep in the home. */
export class VersionStore {
  readonly history: Bytes
  /** While this file exists, no IDE keeps earlier versions. */
  readonly offMark: Bytes
  readonly #unsaved: Bytes

  constructor({ home }: { readonly home: Bytes }) {
    this.history = posix.join(home, HISTORY)
    this.offMark = posix.join(home, HISTORY_OFF)
    this.#unsaved = posix.join(home, UNSAVED)
  }

  /** Returns all versions, or those of one file: first the unsaved ones, each kind newest first. */
  async list(path?: Bytes): Promise<readonly StoredVersion[]> {
    const original = path === undefined ? undefined : await withoutLinks(path)
    const kinds = [await this.#listUnsaved(), await this.#listEarlier(original ?? '')]
    return kinds
      .flatMap((versions) => versions.toSorted((a, b) => b.keptAt - a.keptAt))
      .filter((version) => original === undefined || version.original === original)
  }

  /** Moves all versions of the files and folders that have moved. Never throws: they then stay under the old path. */
  async follow(moves: readonly (readonly [from: Bytes, to: Bytes])[]): Promise<void> {
    const unsaved = await this.#listUnsaved()
    const realOf = oncePerFolder(withoutLinks)
    const resolve = async (path: Bytes) =>
      posix.join(await realOf(posix.dirname(path)), posix.basename(path))
    const namesIn = oncePerFolder(
      async (folder) =>
        new Set(await readdir(onDisk(this.history + folder), 'latin1').catch(() => [])),
    )
    for (const [from, to] of moves) {
      const [source, target] = [await resolve(from), await resolve(to)]
      const hasEarlier = (await namesIn(posix.dirname(source))).has(posix.basename(source))
      const earlier = hasEarlier ? await this.#listEarlier(source) : []
      if (source !== target) await this.#move([...unsaved, ...earlier], source, target)
    }
  }

  async #move(versions: readonly StoredVersion[], source: Bytes, target: Bytes): Promise<void> {
    for (const version of versions) {
      const { original, path } = version
      if (!`${original}/`.startsWith(`${source}/`)) continue
      const moved = this.#pathOf(version, target + original.slice(source.length))
      if (await exists(moved)) continue
      await mkdir(onDisk(posix.dirname(moved)), { recursive: true })
        .then(() => rename(onDisk(path), onDisk(moved)))
        .catch(() => undefined)
      await this.removeEmpty(posix.dirname(path))
    }
  }

  /** Removes a folder of the store and those above it, as far as they are empty. */
  async removeEmpty(folder: Bytes): Promise<void> {
    if (folder === this.history || folder === this.#unsaved) return
    await rmdir(onDisk(folder)).then(
      () => this.removeEmpty(posix.dirname(folder)),
      () => undefined,
    )
  }

  /** Returns where a version belongs if its file has this path. */
  #pathOf({ kind, id }: StoredVersion, original: Bytes): Bytes {
    return kind === 'earlier'
      ? `${this.history}${original}/${id}`
      : `${this.#unsaved}/${id.slice(UNSAVED_ID.length)}${original}`
  }

  async #listEarlier(below: Bytes): Promise<StoredVersion[]> {
    return (await filesBelow(this.history + below)).flatMap((file) => {
      const [id, stamp] = EARLIER_NAME.exec(posix.basename(file.path)) ?? []
      const original = posix.dirname(file.path).slice(this.history.length)
      return id === undefined
        ? []
        : { ...file, id, kind: 'earlier', original, keptAt: Number(stamp) }
    })
  }

  async #listUnsaved(): Promise<StoredVersion[]> {
    const versions: StoredVersion[] = []
    for (const file of await filesBelow(this.#unsaved)) {
      const [, page, path] =
        /^\/([a-z0-9]+)(\/.+)$/s.exec(file.path.slice(this.#unsaved.length)) ?? []
      if (path === undefined) continue
      const original = await withoutLinks(path)
      versions.push({
        ...file,
        id: UNSAVED_ID + page,
        kind: 'unsaved',
        original,
        keptAt: file.savedAt,
      })
    }
    return versions
  }
}

/** Sessions may change the folder meanwhile. */
async function filesBelow(
  path: Bytes,
): Promise<Pick<StoredVersion, 'path' | 'size' | 'savedAt'>[]> {
  const stats = await lstat(onDisk(path)).catch(() => undefined)
  if (stats?.isFile()) return [{ path, size: stats.size, savedAt: stats.mtimeMs }]
  if (!stats?.isDirectory()) return []
  const names = await readdir(onDisk(path), 'latin1').catch(() => [])
  return (await Promise.all(names.map((name) => filesBelow(`${path}/${name}`)))).flat()
}

/** Resolves the links in the part of a path that exists. */
async function withoutLinks(path: Bytes): Promise<Bytes> {
  return path === '/' ? path : realPath(path).catch(() => withoutLinksAbove(path))
}

async function withoutLinksAbove(path: Bytes): Promise<Bytes> {
  return posix.join(await withoutLinks(posix.dirname(path)), posix.basename(path))
}
