import { UnreadableFile } from '../ranged-file.ts'
import { MAX_COLUMNS, MAX_ROWS } from '../table/table.ts'
import { columnIndex } from './cell-values.ts'
import type { Sheet, Workbook } from './open-workbook.ts'
import { isTrue, readXml } from './read-xml.ts'

/** The list of merged cells follows the last row. Skipping this many elements takes about half a second. */
const MAX_SKIPPED_ELEMENTS = 300_000
const MAX_MERGED_AREAS = 50_000

export interface StoredCell {
  readonly column: number
  readonly type: string
  readonly style: number
  value?: string
  formula?: string
}

interface StoredRow {
  readonly number: number
  readonly isHidden: boolean
  readonly cells: StoredCell[]
}

/** A rectangle of cells. Rows count from 1, and columns from 0. */
interface Area {
  readonly top: number
  readonly left: number
  readonly bottom: number
  readonly right: number
}

interface StoredSheet {
  /** The rows that are not empty, at most one more than a table shows. */
  readonly rows: readonly StoredRow[]
  readonly columnCount: number
  readonly hiddenColumns: ReadonlySet<number>
  /** The merged cells; undefined if the sheet is too large to find them. */
  readonly merged: readonly Area[] | undefined
}

/** Reads the first rows of a sheet, and which cells are hidden or merged. */
export async function readStoredSheet(
  { archive }: Workbook,
  { path }: Sheet,
): Promise<StoredSheet> {
  const rows: StoredRow[] = []
  const hiddenColumns = new Set<number>()
  const merged: Area[] = []
  let row: StoredRow = { number: 0, isHidden: false, cells: [] }
  let cell: StoredCell = { column: -1, type: 'n', style: 0 }
  let columnCount = 0
  let isPhonetic = false
  let hasRows = false
  let skipped = 0
  let isComplete = false
  await readXml(archive, path, {
    open(element, attribute) {
      if (element === 'mergeCell') merged.push(areaOf(attribute('ref') ?? ''))
      if (hasRows) return void (skipped += 1)
      if (element === 'rPh') isPhonetic = true
      if (element === 'col' && isTrue(attribute('hidden'))) {
        const last = Math.min(Number(attribute('max')), MAX_COLUMNS)
        for (let n = Math.max(Number(attribute('min')), 1); n <= last; n += 1)
          hiddenColumns.add(n - 1)
      }
      if (element === 'row') {
        const number = Number(attribute('r') ?? row.number + 1)
        row = { number, isHidden: isTrue(attribute('hidden')), cells: [] }
        cell = { column: -1, type: 'n', style: 0 }
      }
      if (element === 'c') {
        const reference = attribute('r')
        const column = reference === undefined ? cell.column + 1 : columnIndex(reference)
        cell = { column, type: attribute('t') ?? 'n', style: Number(attribute('s') ?? 0) }
      }
    },
    close(element, text) {
      if (element === 'mergeCells' || element === 'worksheet') isComplete = true
      if (hasRows) return
      if (element === 'rPh') isPhonetic = false
      if (element === 'v') cell.value = text
      if (element === 'f') cell.formula = text
      if (element === 't' && !isPhonetic) cell.value = (cell.value ?? '') + text
      if (element === 'c' && ((cell.value ?? '') !== '' || lacksResult(cell))) {
        columnCount = Math.max(columnCount, cell.column + 1)
        if (row.cells.length < MAX_COLUMNS) row.cells.push(cell)
      }
      if (element === 'row' && row.cells.length > 0) rows.push(row)
      hasRows = element === 'sheetData' || rows.length > MAX_ROWS
    },
    isDone: () => isComplete || skipped > MAX_SKIPPED_ELEMENTS || merged.length > MAX_MERGED_AREAS,
  }).catch((error: unknown) => {
    // A limit that only the search for merged cells reaches must not cost the rows.
    if (!hasRows || !(error instanceof UnreadableFile)) throw error
  })
  // The sheet of a chart has no rows.
  const isKnown = isComplete || !hasRows
  return { rows, columnCount, hiddenColumns, merged: isKnown ? merged : undefined }
}

/** Libraries such as openpyxl write formulas without computing them. */
export function lacksResult({ formula, value, type }: StoredCell): boolean {
  return formula !== undefined && (value === undefined || (value === '' && type !== 'str'))
}

/** Parses a reference such as `A3:B4`. */
function areaOf(reference: string): Area {
  const [first = '', last = first] = reference.split(':')
  const rowOf = (corner: string) => Number(/\d+/.exec(corner)?.[0])
  return {
    top: rowOf(first),
    left: columnIndex(first),
    bottom: rowOf(last),
    right: columnIndex(last),
  }
}
