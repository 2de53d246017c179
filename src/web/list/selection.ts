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
