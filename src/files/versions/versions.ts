import { createReadStream, createWriteStream } from 'node:fs'
import { lstat, mkdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { posix } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { AtelierError } from '../../errors.ts'
import { exists, moveTo } from '../changes.ts'
import { destination, freePath } from '../destination.ts'
import { discard, draftIn } from '../drafts.ts'
import { type Bytes, onDisk, readPath, shownText, writePath } from '../path-text.ts'
import { about } from '../problems.ts'
import type { NamedPath } from '../protocol.ts'
import { share } from '../shared-folder.ts'
import { compare, type Document, parseDocument } from './compare.ts'
import type { StoredVersion, VersionStore } from './store.ts'
import type {
  FileVersion,
  VersionedFile,
  VersionedFiles,
} from '../../ides/jupyter/file-versions.ts'

/** A comparison needs several times this much memory, and a helper has little. */
const MAX_COMPARED_BYTES = 20 * 2 ** 20
/** Leaves room for a word and a number within the 255 bytes of a name. */
const MAX_STEM_CHARACTERS = 50

/** Lists, copies and clears the unsaved and earlier versions of the user's files. */
export class Versions {
  readonly #deps

  constructor(deps: { readonly store: VersionStore; readonly home: Bytes }) {
    this.#deps = deps
  }

  /** Returns the files that have versions, the last changed first. */
  async files(): Promise<VersionedFiles> {
    const { store } = this.#deps
    const files = new Map<Bytes, VersionedFile>()
    const versions = (await store.list()).toSorted((a, b) => b.keptAt - a.keptAt)
    for (const { original, size, keptAt } of versions) {
      const file = files.get(original) ?? {
        path: writePath(original),
        name: shownText(original),
        count: 0,
        size: 0,
        keptAt: new Date(keptAt).toISOString(),
        // The original may be on a dead mount.
        missing: !(await lstat(onDisk(original)).catch(() => undefined)),
      }
      files.set(original, { ...file, count: file.count + 1, size: file.size + size })
    }
    return { items: [...files.values()], isOff: await exists(store.offMark) }
  }

  /** Compares each earlier version with the next one, and each unsaved version with the file. */
  async of(ask: { readonly path: string }): Promise<{ items: FileVersion[]; isOff: boolean }> {
    const { store } = this.#deps
    const path = readPath(ask.path)
    const read = (file: Bytes) => readDocument(file, path.endsWith('.ipynb'))
    const current = await read(path)
    const items: FileVersion[] = []
    let next = current
    for (const version of await store.list(path)) {
      const document = await read(version.path)
      const isUnsaved = version.kind === 'unsaved'
      items.push(
        isUnsaved ? describe(version, current, document) : describe(version, document, next),
      )
      if (!isUnsaved) next = document
    }
    return { items, isOff: await exists(store.offMark) }
  }

  /** Copies a version beside its file, or into the home if that folder is gone or closed. */
  async copy(ask: { readonly path: string; readonly id: string }): Promise<NamedPath> {
    const { store, home } = this.#deps
    const path = readPath(ask.path)
    const version = (await store.list(path)).find(({ id }) => id === ask.id)
    if (version === undefined)
      throw new AtelierError('FILE_NOT_FOUND', `This version of ${shownText(path)} is gone.`)
    const folder = await destination(posix.dirname(path)).catch(() => destination(home))
    const name = nameOfCopy(path, version)
    const preferred = posix.join(folder.path, name)
    const target = (await exists(preferred)) ? await freePath(folder.path, name, false) : preferred
    // The copy must not be more open than the file, whose content it shares.
    const mode = ((await stat(onDisk(path)).catch(() => undefined))?.mode ?? 0o600) & 0o777
    const draft = draftIn(folder.path)
    try {
      await about(target, 'create', () =>
        pipeline(
          createReadStream(onDisk(version.path)),
          createWriteStream(onDisk(draft), { flags: 'wx', mode: mode | 0o600 }),
        ),
      )
      if ((mode & 0o020) !== 0) await share(folder.shared, draft)
      await moveTo(draft, target)
    } finally {
      await discard(draft)
    }
    return { path: writePath(target), name: shownText(posix.basename(target)) }
  }

  /** Deletes the earlier versions of one file, or of all. Unsaved versions stay, because no file has their work. */
  async clear(ask: { readonly path?: string }): Promise<void> {
    const { store } = this.#deps
    if (ask.path === undefined) {
      const everything = { recursive: true, force: true }
      return about(store.history, 'remove', () => rm(onDisk(store.history), everything))
    }
    for (const { kind, path } of await store.list(readPath(ask.path))) {
      if (kind === 'unsaved') continue
      await about(path, 'remove', () => rm(onDisk(path), { force: true }))
      await store.removeEmpty(posix.dirname(path))
    }
  }

  /** Turns earlier versions off or on, also for running sessions. */
  async configure({ isOff }: { readonly isOff: boolean }): Promise<void> {
    const mark = this.#deps.store.offMark
    await about(mark, 'change', async () => {
      if (!isOff) return rm(onDisk(mark), { force: true })
      await mkdir(onDisk(posix.dirname(mark)), { recursive: true })
      await writeFile(onDisk(mark), '')
    })
  }
}

type Read = Document | 'missing' | 'large'

async function readDocument(path: Bytes, isNotebook: boolean): Promise<Read> {
  const stats = await stat(onDisk(path)).catch(() => undefined)
  if (!stats?.isFile()) return 'missing'
  if (stats.size > MAX_COMPARED_BYTES) return 'large'
  return readFile(onDisk(path), 'utf8').then(
    (text) => parseDocument(text, isNotebook),
    () => 'missing',
  )
}

function describe(version: StoredVersion, older: Read, newer: Read): FileVersion {
  const { id, kind, path, size, savedAt } = version
  const facts = { id, kind, path: writePath(path), size, savedAt: new Date(savedAt).toISOString() }
  if (typeof older === 'string' || typeof newer === 'string') {
    const isLarge = older === 'large' || newer === 'large'
    const summary = isLarge
      ? 'Too large to compare.'
      : 'The file was moved or deleted. Its last content may be in the bin.'
    return { ...facts, summary, changes: [] }
  }
  const changes = compare(older, newer)
  const what = changes.map(({ title }) => title).join(', ') || 'only the order or settings changed'
  const summary = `${kind === 'unsaved' ? 'Compared with the file' : 'Afterwards'}: ${what}.`
  return { ...facts, summary, changes }
}

/** Returns a name such as `train-earlier.ipynb`. */
function nameOfCopy(path: Bytes, { kind }: StoredVersion): Bytes {
  const [, stem = '', extension = ''] =
    /^(.+?)(\.\w{1,10})?$/s.exec(shownText(posix.basename(path))) ?? []
  const name = `${Array.from(stem).slice(0, MAX_STEM_CHARACTERS).join('')}-${kind}${extension}`
  return Buffer.from(name).toString('latin1')
}
