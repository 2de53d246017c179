import { useRef, useState } from 'react'
import type { FileEntry } from '../../../files/protocol.ts'
import { useServices } from '../../api/services.tsx'
import { showProblem } from '../../shell/show-problem.ts'
import { allEntries, type FolderView } from './folder-query.ts'

export interface Selection {
  /** By path. */
  readonly entries: ReadonlyMap<string, FileEntry>
  readonly set: (entries: readonly FileEntry[], isSelected: boolean) => void
  /** Selects exactly the entries that the list shows, also those outside of the screen. */
  readonly selectAll: () => void
  readonly clear: () => void
}

export function useSelection(view: FolderView): Selection {
  const { api } = useServices()
  const [entries, setEntries] = useState<ReadonlyMap<string, FileEntry>>(new Map())
  /** A large folder takes a while to load, and a later choice of the user must win. */
  const changes = useRef(0)
  const replace = (next: ReadonlyMap<string, FileEntry>): void => {
    changes.current += 1
    setEntries(next)
  }
  return {
    entries,
    set(changed, isSelected) {
      const next = new Map(entries)
      for (const entry of changed) {
        if (isSelected) next.set(entry.path, entry)
        else next.delete(entry.path)
      }
      replace(next)
    },
    selectAll() {
      const change = (changes.current += 1)
      allEntries(api, view).then(
        (all) => change === changes.current && replace(new Map(all.map((one) => [one.path, one]))),
        (error: Error) => showProblem('The files could not be selected', error),
      )
    },
    clear: () => replace(new Map()),
  }
}
