import { useCallback, useEffect, useMemo, useRef, useState } from 'react'
import type { Item } from './bulk.ts'

interface Rows<T> {
  readonly ids: ReadonlySet<string>
  readonly selected: readonly T[]
  /** Handles a click on the checkbox of a row. Always the same function, so that rows are not rendered again. */
  readonly toggle: (id: string, range: boolean) => void
  readonly all: () => void
  readonly clear: () => void
}

/** Manages the selection of these rows; rows that leave the screen are deselected. */
export function useSelection<T extends Item>(rows: readonly T[]): Rows<T> {
  const ids = useMemo(() => rows.map(({ id }) => id), [rows])
  const [selection, setSelection] = useState<Selection>(NO_SELECTION)
  const visible = useMemo(() => onlyShown(selection, ids), [selection, ids])
  const shownIds = useRef(ids)
  useEffect(() => {
    shownIds.current = ids
  }, [ids])
  const toggle = useCallback((id: string, range: boolean) => {
    setSelection((before) => {
      const shown = shownIds.current
      return afterClick(onlyShown(before, shown), { id, range, shown })
    })
  }, [])
  return {
    ids: visible.ids,
    selected: rows.filter(({ id }) => visible.ids.has(id)),
    toggle,
    all: () => setSelection(afterAll(visible, ids)),
    clear: () => setSelection(NO_SELECTION),
  }
}

/** The selected rows, and the row where a range starts. */
export interface Selection {
  readonly ids: ReadonlySet<string>
  readonly anchor: string | null
}

export const NO_SELECTION: Selection = { ids: new Set(), anchor: null }

/**
 * Returns the selection after a click on the checkbox of row `id`. With `range`, all rows since the last click change like
 * this one. `shown` are the rows in order.
 */
export function afterClick(
  { ids, anchor }: Selection,
  { id, range, shown }: { id: string; range: boolean; shown: readonly string[] },
): Selection {
  const clicked = shown.indexOf(id)
  if (clicked === -1) return { ids, anchor }
  const start = range && anchor !== null ? shown.indexOf(anchor) : -1
  const from = start === -1 ? clicked : start
  const rows = shown.slice(Math.min(from, clicked), Math.max(from, clicked) + 1)
  const next = new Set(ids)
  if (ids.has(id)) for (const each of rows) next.delete(each)
  else for (const each of rows) next.add(each)
  return { ids: next, anchor: id }
}

/** Selects all shown rows, or none if all were selected. */
export function afterAll({ ids }: Selection, shown: readonly string[]): Selection {
  const all = shown.length > 0 && shown.every((id) => ids.has(id))
  return all ? NO_SELECTION : { ids: new Set(shown), anchor: null }
}

/** Removes hidden rows from the selection, so that no action affects a row the user cannot see. */
export function onlyShown(selection: Selection, shown: readonly string[]): Selection {
  const ids = shown.filter((id) => selection.ids.has(id))
  if (ids.length === selection.ids.size) return selection
  return { ...selection, ids: new Set(ids) }
}
