import { isUtf8 } from 'node:buffer'
import type { Stats } from 'node:fs'
import { lstat, readdir, readlink, realpath, stat } from 'node:fs/promises'
import { dirname, join, relative, resolve } from 'node:path'
import { AtelierError } from '../../errors.ts'
import { MAX_FILES } from '../../publications/publication.ts'
import type { PackedFile } from '../../system/files/pack.ts'
import { contains } from '../path-text.ts'
import { about, type Verb } from '../problems.ts'

/** A file to publish. Its bytes are `content`, or those of the file at `origin` as it was when it was selected. */
export interface SelectedFile extends PackedFile {
  readonly origin?: { readonly path: string; readonly stats: Stats }
  readonly content?: Buffer
}

/** Decides about an entry of a folder, by its path below the top. `link` keeps it as a link to the original. */
export type Rule = (path: string, stats: Stats) => Promise<'copy' | 'skip' | 'link'>

/** Collects the files of a publication from one folder. It follows no link out of that folder, which a colleague could have placed. */
export class Selection {
  /** The real path of the folder. */
  readonly top: string
  readonly #files = new Map<string, SelectedFile>()
  readonly #leftOut = new Set<string>()

  constructor(top: string) {
    this.top = top
  }

  get files(): readonly SelectedFile[] {
    return [...this.#files.values()]
  }

  /** The paths that a reader or the app may miss. */
  get leftOut(): readonly string[] {
    return [...this.#leftOut]
  }

  has(path: string): boolean {
    return this.#files.has(path)
  }

  leaveOut(path: string): void {
    this.#leftOut.add(path)
  }

  add(file: SelectedFile): void {
    this.#files.set(file.path, file)
    if (this.#files.size <= MAX_FILES) return
    const message = `${this.top} has more than ${MAX_FILES.toLocaleString('en')} files. Publish a smaller folder, or name the data of an app as live.`
    throw new AtelierError('BAD_REQUEST', message)
  }

  /** Adds a file by its path below the top. Returns false, and notes that, if it is missing, hidden or outside. */
  async addFile(path: string): Promise<boolean> {
    const real = await realpath(join(this.top, path)).catch(() => '')
    const isInside = contains(this.top, real) && !isHidden(relative(this.top, real))
    const stats = isInside ? await stat(real).catch(() => undefined) : undefined
    if (stats?.isFile() === true && !path.startsWith('../')) this.addOriginal(path, real, stats)
    else this.leaveOut(path)
    return this.has(path)
  }

  addOriginal(path: string, origin: string, stats: Stats): void {
    const isExecutable = (stats.mode & 0o100) !== 0 || undefined
    this.add({ path, size: stats.size, isExecutable, origin: { path: origin, stats } })
  }

  /** Adds what is below a folder. With `keepsLinks`, links stay links, which only an app can follow. */
  async addFolder(folder: string, rule: Rule, keepsLinks = false): Promise<void> {
    const whole = join(this.top, folder)
    const names = await reading(whole, () => readdir(whole, { encoding: 'buffer' }))
    for (const name of names.toSorted((a, b) => a.compare(b))) {
      const path = join(folder, name.toString())
      if (!isUtf8(name)) {
        this.leaveOut(path)
        continue
      }
      const original = join(this.top, path)
      const stats = await reading(original, () => lstat(original))
      const decision = await rule(path, stats)
      if (decision === 'link') this.add({ path, size: 0, target: original })
      else if (decision === 'skip') continue
      else if (stats.isDirectory()) await this.addFolder(path, rule, keepsLinks)
      else if (stats.isFile()) this.addOriginal(path, original, stats)
      else if (stats.isSymbolicLink() && keepsLinks) await this.#addLink(path, original)
      else await this.addFile(path)
    }
  }

  /** A link within the folder must lead to the copy, and any other one to the same place as before. */
  async #addLink(path: string, original: string): Promise<void> {
    const whole = resolve(dirname(original), await reading(original, () => readlink(original)))
    const target = contains(this.top, whole) ? relative(dirname(original), whole) || '.' : whole
    this.add({ path, size: 0, target })
  }
}

/** Runs an action on a path that is text, and converts errors of the file system. */
export function reading<T>(
  path: string,
  action: () => Promise<T>,
  verb: Verb = 'read',
): Promise<T> {
  return about(Buffer.from(path).toString('latin1'), verb, action)
}

export function isHidden(path: string): boolean {
  return /(?:^|\/)\.(?!\.?\/)/.test(path)
}
