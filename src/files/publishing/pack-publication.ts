import { constants, type Stats } from 'node:fs'
import { open, readFile, realpath, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { AtelierError } from '../../errors.ts'
import { isIncomplete, withoutCode } from '../../publications/documents/published-notebook.ts'
import type { Form } from '../../publications/publication.ts'
import { writePack } from '../../system/files/pack.ts'
import { readNotebook } from '../../system/formats/notebook-json.ts'
import { contains } from '../path-text.ts'
import type { PackHead, PackQuery } from '../protocol.ts'
import { type Entry, findEntry } from './find-entry.ts'
import { addParts, findNotebookAddresses, MAX_TEXT_BYTES, withoutHidden } from './page-parts.ts'
import { selectApp } from './select-app.ts'
import { reading, type SelectedFile, Selection } from './selection.ts'

const CHUNK_BYTES = 256 * 1024
const MAX_LEFT_OUT = 20
/** By how much the clock of this host may be ahead of the node's. */
const CLOCKS_MS = 10_000

const FORMS: Readonly<Record<Entry['kind'], Form>> = {
  site: 'pages',
  page: 'pages',
  notebook: 'notebook',
  file: 'file',
  app: 'app',
}

/** Returns the files of a publication as a pack, whose head is a `PackHead`. It breaks off if a file changes meanwhile. */
export async function packPublication(
  query: PackQuery,
  home: string,
): Promise<AsyncIterable<Buffer>> {
  const entry = await findEntry(query.path, query.framework)
  const { kind, name, framework } = entry
  const top = await reading(entry.folder, () => realpath(entry.folder))
  const selection = new Selection(top)
  const isWhole = kind === 'site' || kind === 'app'
  if (isWhole && contains(top, await realpath(home).catch(() => home)))
    refuse(`This would copy your whole home directory. Put the ${kind} into a folder of its own.`)
  if (kind !== 'app' && query.live.length > 0) refuse('Only an app can have live paths.')
  const live = kind === 'app' ? await selectApp(selection, name, query.live) : []
  if (kind === 'site') await selection.addFolder('.', withoutHidden)
  if (!isWhole) await selectDocument(selection, entry, query)
  if (name !== '.' && !selection.has(name))
    refuse(`${name} is hidden, or a link out of its folder. Publish the file itself.`)
  const { files, leftOut } = selection
  const head: PackHead = {
    form: FORMS[kind],
    entry: name,
    folder: top,
    framework,
    live,
    leftOut: leftOut.filter((path) => !selection.has(path)).slice(0, MAX_LEFT_OUT),
    files: files.map(({ origin: _origin, content: _content, ...file }) => file),
  }
  if (query.isPreview) return writePack(head, [])
  // Now a closed file can still be named.
  for (const { origin } of files)
    if (origin) await reading(origin.path, async () => (await open(origin.path)).close())
  return writePack(head, contentOf(files))
}

async function selectDocument(
  selection: Selection,
  { kind, name }: Entry,
  { showsCode, jobEndedAt }: PackQuery,
): Promise<void> {
  const path = await reading(name, () => realpath(join(selection.top, name)))
  const stats = await reading(path, () => stat(path))
  if (jobEndedAt !== undefined && stats.mtimeMs > jobEndedAt + CLOCKS_MS)
    refuse(`${name} has changed since the job ended. Publish it as a file if you want that.`)
  if (kind !== 'notebook') {
    selection.addOriginal(name, path, stats)
    return addParts(selection, name)
  }
  if (stats.size > MAX_TEXT_BYTES)
    refuse(`${name} is larger than 200 MiB. Clear its largest outputs.`)
  const original = await reading(path, () => readFile(path))
  const notebook =
    readNotebook(original.toString()) ?? refuse(`${name} is not a notebook of format 4.`)
  if (jobEndedAt !== undefined && isIncomplete(notebook))
    refuse(`The job has not run all cells of ${name}.`)
  const shown = showsCode ? notebook : withoutCode(notebook)
  if (shown.cells.length === 0)
    refuse(`${name} has no text and no output. Run and save it first, or publish it with its code.`)
  const content = showsCode ? original : Buffer.from(JSON.stringify(shown))
  selection.add({ path: name, size: content.length, content })
  return addParts(selection, name, findNotebookAddresses(shown))
}

async function* contentOf(files: readonly SelectedFile[]): AsyncGenerator<Buffer> {
  for (const { origin, content } of files) {
    if (content !== undefined) yield content
    if (origin === undefined) continue
    await using file = await open(origin.path, constants.O_RDONLY | constants.O_NONBLOCK)
    const { size } = origin.stats
    requireSame(origin.stats, await file.stat())
    for (let at = 0; at < size;) {
      const buffer = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, size - at))
      const { bytesRead } = await file.read(buffer, 0, buffer.length, at)
      if (bytesRead === 0) break
      at += bytesRead
      yield buffer.subarray(0, bytesRead)
    }
    requireSame(origin.stats, await file.stat())
  }
}

function requireSame(before: Stats, now: Stats): void {
  if (before.ino !== now.ino || before.size !== now.size || before.mtimeMs !== now.mtimeMs)
    throw new Error('a file has changed')
}

function refuse(message: string): never {
  throw new AtelierError('BAD_REQUEST', message)
}
