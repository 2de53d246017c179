import { constants } from 'node:fs'
import { type FileHandle, lstat, open, readdir, readFile, realpath } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { getuid } from 'node:process'
import type { Log } from '../../log.ts'
import {
  copyPath,
  type Encoding,
  INDEX_FILE,
  indexSchema,
  isProtected,
  type PackedFolder,
} from './packed.ts'

/** The links to the current builds, and the builds themselves. Sessions keep their build after an update. */
const BUILD = /^(?:jupyter|vscode|rstudio)$|^\.(?:jupyter|vscode|rstudio)-/

interface Build {
  readonly directory: string
  /** Changes with the index file. */
  readonly stamp: string
  readonly folders: readonly PackedFolder[]
  /** True if new sessions use this build. */
  readonly isCurrent: boolean
}

/**
 * The static files that this node serves to all users: those in the indexes of its installed builds. A request selects
 * an entry of an index, so no part of an address becomes a path. Builds that other accounts can change are left out.
 */
export class SharedFiles {
  readonly #deps: { readonly directory: string; readonly log: Log }
  #builds: readonly Build[] = []
  #reading: Promise<void> | undefined

  /** `directory` is where Atelier installs IDEs. */
  constructor(deps: { readonly directory: string; readonly log: Log }) {
    this.#deps = deps
  }

  async ids(): Promise<readonly string[]> {
    await this.#read()
    return [...new Set(this.#builds.flatMap(({ folders }) => folders.map(({ id }) => id)))]
  }

  /** Returns the files that a new session of this IDE loads at its start, each as `<id>/<name>`. */
  async startOf(ide: string): Promise<readonly string[]> {
    await this.#read()
    const folders = this.#builds.flatMap((build) => (build.isCurrent ? build.folders : []))
    const used = folders.filter(({ ides }) => ides.includes(ide))
    return [...new Set(used.flatMap(({ id, start }) => start.map((name) => `${id}/${name}`)))]
  }

  /** Opens the compressed copy of a file; undefined if this node has none. The caller must close it. */
  async open(
    id: string,
    name: string,
    encoding: Encoding,
  ): Promise<{ readonly file: FileHandle; readonly size: number } | undefined> {
    const has = ({ folders }: Build) => folders.some((folder) => folder.id === id)
    if (!this.#builds.some(has)) await this.#read()
    for (const { directory, folders } of this.#builds) {
      const files = folders.find((folder) => folder.id === id)?.files ?? {}
      const hash = Object.hasOwn(files, name) ? files[name]?.[2] : undefined
      const opened = hash && (await openProtected(copyPath(directory, hash, encoding)))
      if (opened) return opened
    }
    return undefined
  }

  /** True if this node knows the folder, and that no session has a file of this name in it. */
  isAbsent(id: string, name: string): boolean {
    const folder = this.#builds.flatMap(({ folders }) => folders).find((each) => each.id === id)
    if (folder === undefined || Object.hasOwn(folder.files, name)) return false
    return !folder.omitted.some((path) => `${name}/`.startsWith(`${path}/`))
  }

  /** Reads the indexes that have changed. Simultaneous callers share one pass. */
  #read(): Promise<void> {
    this.#reading ??= this.#readAll().finally(() => (this.#reading = undefined))
    return this.#reading
  }

  async #readAll(): Promise<void> {
    const { directory } = this.#deps
    const names = (await readdir(directory).catch(() => [])).filter((name) => BUILD.test(name))
    const builds = new Map<string, Build>()
    // The links come last, and mark their builds as current.
    for (const name of names.toSorted()) {
      const build = await this.#readBuild(join(directory, name)).catch(() => undefined)
      if (build) builds.set(build.directory, { ...build, isCurrent: !name.startsWith('.') })
    }
    this.#builds = [...builds.values()]
  }

  /** Throws if the build has no index, like those of earlier releases. */
  async #readBuild(path: string): Promise<Omit<Build, 'isCurrent'>> {
    const directory = await realpath(path)
    const index = join(directory, INDEX_FILE)
    const { ino, ctimeMs } = await lstat(index)
    const unprotected = await firstUnprotected(index)
    const stamp = `${ino} ${ctimeMs} ${unprotected}`
    const known = this.#builds.find((build) => build.directory === directory)
    if (known?.stamp === stamp) return known
    if (unprotected === undefined) {
      const folders = indexSchema.parse(JSON.parse(await readFile(index, 'utf8')))
      return { directory, stamp, folders }
    }
    this.#deps.log.warn(
      { build: directory, writable: unprotected },
      'other accounts can change an installed IDE, so each session serves its static files itself',
    )
    return { directory, stamp, folders: [] }
  }
}

/** Returns the path or the first of its parents that other accounts can change. */
async function firstUnprotected(path: string): Promise<string | undefined> {
  if (!isProtected(await lstat(path), getuid?.())) return path
  return dirname(path) === path ? undefined : firstUnprotected(dirname(path))
}

async function openProtected(path: string) {
  const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK
  const file = await open(path, flags).catch(() => undefined)
  const stats = await file?.stat().catch(() => undefined)
  if (file && stats?.isFile() && isProtected(stats, getuid?.())) return { file, size: stats.size }
  await file?.close()
  return undefined
}
