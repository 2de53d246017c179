import { nameFilter } from '../../files/name-filter.ts'
import type { FileEntry } from './file-view.ts'
import { kindOfFile } from '../../jobs/requests/file-kinds.ts'

/** What the user wants to choose: a file that a job can run, any file, or a folder. */
export type SelectionKind = 'script' | 'file' | 'folder'

/** The entries of a folder to show, and the number of hidden ones. */
interface ShownEntries {
  readonly entries: readonly FileEntry[]
  readonly hidden: number
}

/**
 * Returns the entries whose names contain a text, folders first, sorted by name. Without `all`, hides names that begin with a
 * dot and files that a job cannot run.
 */
export function shownEntries(
  entries: readonly FileEntry[],
  { wanted, all, text }: { wanted: SelectionKind; all: boolean; text: string },
): ShownEntries {
  const usable = entries.filter(
    ({ kind, name }) =>
      (kind === 'directory' || wanted !== 'folder') &&
      (all ||
        (!name.startsWith('.') &&
          (kind === 'directory' || wanted === 'file' || isScript(kind, name)))),
  )
  const matches = nameFilter(text)
  return {
    entries: usable
      .filter(({ name }) => matches(name))
      .toSorted((a, b) => Number(isFile(a)) - Number(isFile(b)) || NAMES.compare(a.name, b.name)),
    hidden: entries.length - usable.length,
  }
}

export function pathOf(folder: string, name: string): string {
  return folder.endsWith('/') ? folder + name : `${folder}/${name}`
}

/** Returns the folders from the root to this one, with their names and paths. */
export function toBreadcrumbs(
  path: string,
): readonly { readonly name: string; readonly path: string }[] {
  const names = path.split('/').filter(Boolean)
  return [
    { name: '/', path: '/' },
    ...names.map((name, n) => ({ name, path: `/${names.slice(0, n + 1).join('/')}` })),
  ]
}

function isScript(kind: FileEntry['kind'], name: string): boolean {
  return kind === 'file' && kindOfFile(name) !== null
}

function isFile({ kind }: FileEntry): boolean {
  return kind !== 'directory'
}

// Sorts `run 9` before `run 10` and ignores case.
const NAMES = new Intl.Collator(undefined, { numeric: true, sensitivity: 'base' })
