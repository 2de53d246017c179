import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import type { Erasure, Moved, NamedPath, Relocation } from '../../../files/protocol.ts'
import { useServices } from '../../api/services.tsx'
import { showProblem } from '../../shell/show-problem.ts'
import { summarizeProblems } from './problem-summary.ts'
import { FOLDERS } from './folder-query.ts'

/** The API accepts this many paths in one request. */
const MAX_PATHS = 1000

/** The last removed files, which can be brought back. */
interface Removed {
  readonly names: readonly string[]
  /** Their paths in the bin. */
  readonly paths: readonly string[]
}

/** Files and folders that the bin cannot take. */
interface Binless {
  readonly entries: readonly NamedPath[]
  /** Why the bin cannot take the first one. */
  readonly problem: string
}

/** The changes to files, which report their own failures. */
export interface FileChanges {
  readonly removed: Removed | null
  readonly binless: Binless | null
  readonly remove: (entries: readonly NamedPath[]) => void
  /** Deletes the binless files for good. */
  readonly deleteBinless: () => void
  readonly keepBinless: () => void
  readonly undo: () => void
  readonly forget: () => void
  readonly isPending: boolean
}

/** Error codes after which files can only be deleted for good. */
const BINLESS: ReadonlySet<string | null> = new Set(['BIN_MISSING', 'DISK_FULL'])

export function useFileChanges(): FileChanges {
  const { api } = useServices()
  const queries = useQueryClient()
  const [removed, setRemoved] = useState<Removed | null>(null)
  const [binless, setBinless] = useState<Binless | null>(null)
  const changed = (): Promise<void> => queries.invalidateQueries({ queryKey: FOLDERS })
  const remove = useMutation({
    mutationFn: (entries: readonly NamedPath[]) =>
      moveFiles(
        api,
        'remove',
        entries.map(({ path }) => path),
      ),
    onSuccess: async (items, entries) => {
      const paths = items.flatMap(({ newPath }) => newPath ?? [])
      const names = entries.flatMap(({ name }, n) => (items[n]?.problem === null ? [name] : []))
      setRemoved(paths.length > 0 ? { names, paths } : null)
      const refused = items.filter(({ code }) => BINLESS.has(code))
      const problem = refused[0]?.problem ?? null
      const left = entries.filter((_, n) => BINLESS.has(items[n]?.code ?? null))
      setBinless(problem === null ? null : { entries: left, problem })
      report(
        'Not everything could be removed',
        items.filter((item) => !refused.includes(item)),
      )
      await changed()
    },
    onError: (error) => showProblem('The files could not be removed', error),
  })
  const erase = useMutation({
    mutationFn: ({ entries }: Binless) =>
      moveFiles(
        api,
        'remove',
        entries.map(({ path }) => path),
        { forGood: true },
      ),
    onSuccess: async (items) => {
      report('Not everything could be deleted', items)
      await changed()
    },
    onError: (error) => showProblem('The files could not be deleted', error),
    onSettled: () => setBinless(null),
  })
  const undo = useMutation({
    mutationFn: ({ paths }: Removed) => moveFiles(api, 'restore', paths),
    onSuccess: async (items) => {
      setRemoved(null)
      report('Not everything could be restored', items)
      await changed()
    },
    onError: (error) => showProblem('The files could not be restored', error),
  })
  return {
    removed,
    binless,
    remove: (entries) => remove.mutate(entries),
    deleteBinless: () => binless !== null && erase.mutate(binless),
    keepBinless: () => setBinless(null),
    undo: () => removed !== null && undo.mutate(removed),
    forget: () => setRemoved(null),
    isPending: remove.isPending || undo.isPending || erase.isPending,
  }
}

/** Applies an operation to any number of files, and returns a result for each. */
export async function moveFiles(
  api: ReturnType<typeof useServices>['api'],
  operation: 'remove' | 'restore' | 'erase' | 'move' | 'copy',
  paths: readonly string[],
  more:
    | { readonly forGood?: boolean; readonly keepBoth?: boolean }
    | Omit<Erasure, 'paths'>
    | Omit<Relocation, 'paths'> = {},
): Promise<readonly Moved[]> {
  const all: Moved[] = []
  for (let from = 0; from < paths.length; from += MAX_PATHS) {
    const body = { paths: paths.slice(from, from + MAX_PATHS), ...more }
    const { items } = await api.request<{ items: readonly Moved[] }>(
      'POST',
      `/files/${operation}`,
      { body },
    )
    all.push(...items)
  }
  return all
}

/** Shows the problems of a change, if it had any. */
export function report(title: string, items: readonly Moved[]): void {
  const summary = summarizeProblems(items.flatMap(({ problem }) => problem ?? []))
  if (summary !== undefined) showProblem(title, new Error(summary))
}
