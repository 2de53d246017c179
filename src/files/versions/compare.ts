import { z } from 'zod'
import { tryOr } from '../../system/fallbacks.ts'
import type { Change } from '../../ides/jupyter/file-versions.ts'

const MAX_CHANGES = 20
const MAX_LINES = 30
const MAX_LINE_LENGTH = 200

const notebookSchema = z.object({
  cells: z.array(
    z.object({
      id: z.string().optional(),
      source: z.union([z.string(), z.array(z.string()).transform((lines) => lines.join(''))]),
      outputs: z.unknown().optional(),
    }),
  ),
})

type Cell = z.output<typeof notebookSchema>['cells'][number] & { readonly number: number }

/** A version in the form that `compare` reads. */
export type Document = { readonly cells: readonly Cell[] } | { readonly text: string }

/** Parses a version. A notebook that is damaged counts as text. */
export function parseDocument(text: string, isNotebook: boolean): Document {
  const notebook = isNotebook
    ? tryOr(() => notebookSchema.parse(JSON.parse(text)), undefined)
    : undefined
  if (notebook === undefined) return { text }
  return { cells: notebook.cells.map((cell, index) => ({ ...cell, number: index + 1 })) }
}

/** Returns what has changed from one version to the next. Moved cells and lines do not count, which keeps the time linear. */
export function compare(older: Document, newer: Document): readonly Change[] {
  if ('cells' in older && 'cells' in newer) {
    const changes = compareCells(older.cells, newer.cells)
    const rest = changes.length - MAX_CHANGES
    if (rest <= 0) return changes
    return [...changes.slice(0, MAX_CHANGES), { title: `${rest} more`, lines: [] }]
  }
  if (!('text' in older && 'text' in newer)) return [{ title: 'format changed', lines: [] }]
  const lines = compareLines(older.text, newer.text)
  return lines.length === 0 ? [] : [{ title: 'lines changed', lines }]
}

function compareCells(older: readonly Cell[], newer: readonly Cell[]): Change[] {
  const same = pair(older, newer, ({ source }) => source)
  const edited = pair(same.onlyOlder, same.onlyNewer, ({ id, number }) => id ?? String(number))
  const change = ({ number }: Cell, what: string, before: string, after: string) => ({
    title: `cell ${number} ${what}`,
    lines: compareLines(before, after),
  })
  const hasCode = ({ source }: Cell) => source !== ''
  return [
    ...edited.onlyOlder.filter(hasCode).map((cell) => change(cell, 'removed', cell.source, '')),
    ...edited.pairs.map(([before, after]) =>
      change(before, 'changed', before.source, after.source),
    ),
    ...edited.onlyNewer.filter(hasCode).map((cell) => change(cell, 'added', '', cell.source)),
    ...same.pairs
      .filter(([before, after]) => JSON.stringify(before.outputs) !== JSON.stringify(after.outputs))
      .map(([before]) => change(before, 'has other output', '', '')),
  ]
}

function compareLines(older: string, newer: string): string[] {
  const linesOf = (text: string) => (text === '' ? [] : text.split(/\r?\n/))
  const { onlyOlder, onlyNewer } = pair(linesOf(older), linesOf(newer), (line) => line)
  return [...shown('-', onlyOlder), ...shown('+', onlyNewer)]
}

function shown(sign: string, lines: readonly string[]): string[] {
  const first = [...lines.slice(0, MAX_LINES), ...(lines.length > MAX_LINES ? ['…'] : [])]
  return first.map(
    (line) =>
      `${sign} ${line.slice(0, MAX_LINE_LENGTH)}${line.length > MAX_LINE_LENGTH ? '…' : ''}`,
  )
}

/** Pairs the items with equal keys in their order, and returns the others too. */
function pair<T>(older: readonly T[], newer: readonly T[], keyOf: (item: T) => string) {
  const indexes = new Map<string, number[]>()
  for (const [index, item] of [...newer.entries()].reverse()) {
    const waiting = indexes.get(keyOf(item)) ?? []
    waiting.push(index)
    indexes.set(keyOf(item), waiting)
  }
  const pairs: [T, T][] = []
  const paired = new Set<number>()
  const onlyOlder = older.filter((item) => {
    const index = indexes.get(keyOf(item))?.pop()
    if (index === undefined) return true
    paired.add(index)
    pairs.push([item, newer[index] as T])
    return false
  })
  return { pairs, onlyOlder, onlyNewer: newer.filter((_, index) => !paired.has(index)) }
}
