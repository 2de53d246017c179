import { randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import {
  mkdir,
  readdir,
  readFile,
  rename,
  rm,
  rmdir,
  stat,
  statfs,
  utimes,
  writeFile,
} from 'node:fs/promises'
import { dirname, extname, join } from 'node:path'
import { EARLIER_NAME, HISTORY, HISTORY_OFF } from './layout.ts'
import { DAY_MS, fit, thinOut, totalSize, type Version } from './retention.ts'

const PARTIAL = '.partial-'
/** History takes at most this share of the space that would be free without it. */
const FREE_SHARE = 4

/** What a file contained before a save. */
interface Content {
  readonly data: Buffer
  readonly modifiedAt: Date
}

/** Stores the earlier versions of files, as Jupyter's atelier_history does. The paths of files must have no links. */
export class History {
  readonly #deps
  readonly #folder: string

  constructor(deps: { readonly home: string; readonly maxBytes: number }) {
    this.#deps = deps
    this.#folder = join(deps.home, HISTORY)
  }

  /** Returns the content of a file, unless it is missing, empty or too large, or history is turned off. */
  async readIfWanted(path: string): Promise<Content | undefined> {
    const { home, maxBytes } = this.#deps
    const stats = await stat(path).catch(() => undefined)
    if (!stats?.isFile() || stats.size === 0 || stats.size > maxBytes / 2) return undefined
    if (existsSync(join(home, HISTORY_OFF))) return undefined
    const data = await readFile(path).catch(() => undefined)
    return data && { data, modifiedAt: stats.mtime }
  }

  /** Adds a version of a file, unless the file still has this content or the disk is nearly full. */
  async keep(path: string, content: Content): Promise<void> {
    const { home, maxBytes } = this.#deps
    if ((await readFile(path).catch(() => undefined))?.equals(content.data)) return
    const versions = await this.#list()
    const { bavail, bsize } = await statfs(home)
    const room = (bavail * bsize + totalSize(versions)) / FREE_SHARE
    if (content.data.length > room) return
    const replacedAt = Date.now()
    const added = { replacedAt, file: this.#freeName(path, replacedAt), size: content.data.length }
    const kept = fit(thinOut([...versions, added], replacedAt), Math.min(maxBytes, room))
    await this.#removeOthers(versions, kept)
    if (kept.includes(added)) await this.#write(added.file, content)
  }

  /** Gives up half of all versions, and at least `bytes`, for a save in this folder. Returns false if that cannot help. */
  async makeRoom(folder: string, bytes: number): Promise<boolean> {
    const versions = await this.#list()
    const total = totalSize(versions)
    if (total === 0 || total < bytes) return false
    if ((await stat(folder)).dev !== (await stat(this.#folder)).dev) return false
    await this.#removeOthers(versions, fit(versions, Math.min(total / 2, total - bytes)))
    return true
  }

  #freeName(path: string, stamp: number): string {
    const name = `${stamp}${extname(path)}`
    const file = join(this.#folder, path, EARLIER_NAME.test(name) ? name : String(stamp))
    return existsSync(file) ? this.#freeName(path, stamp + 1) : file
  }

  /** Also removes what a killed session has written only in part. Other sessions may change the folder meanwhile. */
  async #list(folder = this.#folder): Promise<Version[]> {
    const entries = await readdir(folder, { withFileTypes: true }).catch(() => [])
    const lists = entries.map(async (entry) => {
      const file = join(folder, entry.name)
      if (entry.isDirectory()) return this.#list(file)
      const stats = await stat(file).catch(() => undefined)
      if (stats === undefined) return []
      if (entry.name.startsWith(PARTIAL) && stats.ctimeMs < Date.now() - DAY_MS)
        await rm(file, { force: true })
      const stamp = EARLIER_NAME.exec(entry.name)?.[1]
      return stamp === undefined ? [] : [{ replacedAt: Number(stamp), file, size: stats.size }]
    })
    return (await Promise.all(lists)).flat()
  }

  async #write(file: string, { data, modifiedAt }: Content): Promise<void> {
    await mkdir(this.#folder, { recursive: true, mode: 0o700 })
    const partial = join(this.#folder, PARTIAL + randomUUID())
    try {
      await writeFile(partial, data, { flag: 'wx', mode: 0o600, flush: true })
      await utimes(partial, modifiedAt, modifiedAt)
      await mkdir(dirname(file), { recursive: true })
      await rename(partial, file)
    } finally {
      await rm(partial, { force: true })
    }
  }

  async #removeOthers(versions: readonly Version[], kept: readonly Version[]): Promise<void> {
    const staying = new Set(kept)
    for (const { file } of versions.filter((version) => !staying.has(version))) {
      await rm(file, { force: true })
      await this.#removeEmpty(dirname(file))
    }
  }

  async #removeEmpty(folder: string): Promise<void> {
    if (folder === this.#folder) return
    await rmdir(folder).then(
      () => this.#removeEmpty(dirname(folder)),
      () => undefined,
    )
  }
}
