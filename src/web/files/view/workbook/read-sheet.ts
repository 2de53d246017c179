import { MAX_COLUMNS, MAX_ROWS, type Table } from '../table/table.ts'
import { columnIndex, columnName, formatNumber, unescaped } from './cell-values.ts'
import type { Sheet, Workbook } from './open-workbook.ts'
import { readXml } from './read-xml.ts'

/** A cell as the file has it. */
interface StoredCell {
  readonly column: number
  readonly type: string
  readonly style: number
  value?: string
  formula?: string
}

interface StoredRow {
  readonly number: number
  readonly cells: StoredCell[]
}

/** Reads the first rows of a sheet, with the letters and numbers that a spreadsheet gives them. Skips empty rows. */
export async function readSheet(workbook: Workbook, sheet: Sheet): Promise<Table> {
  const { rows, columnCount } = await readRows(workbook, sheet)
  const shown = rows.slice(0, MAX_ROWS)
  const stored = shown.flatMap(({ cells }) => cells)
  const wanted = stored.filter(({ type }) => type === 's').map(({ value }) => Number(value))
  const strings = await readStrings(workbook, new Set(wanted))
  const width = Math.min(columnCount, MAX_COLUMNS)
  return {
    columns: Array.from({ length: width }, (_, n) => ({ name: columnName(n) })),
    rows: shown.map(({ number, cells }) => {
      const texts = Array.from({ length: width }, () => '')
      for (const cell of cells)
        if (cell.column < width) texts[cell.column] = textOf(cell, workbook, strings)
      return { number, cells: texts }
    }),
    rowCount: rows.length > MAX_ROWS ? 'more' : rows.length,
    columnCount,
    notes: stored.some(lacksResult)
      ? ['The file has no results for some formulas, so these cells show the formula.']
      : [],
  }
}

async function readRows(
  { archive }: Workbook,
  { path }: Sheet,
): Promise<{ rows: readonly StoredRow[]; columnCount: number }> {
  const rows: StoredRow[] = []
  let row: StoredRow = { number: 0, cells: [] }
  let cell: StoredCell = { column: -1, type: 'n', style: 0 }
  let columnCount = 0
  let isPhonetic = false
  let isAtEnd = false
  await readXml(archive, path, {
    open(element, attribute) {
      if (element === 'rPh') isPhonetic = true
      if (element === 'row') {
        row = { number: Number(attribute('r') ?? row.number + 1), cells: [] }
        cell = { column: -1, type: 'n', style: 0 }
      }
      if (element === 'c') {
        const reference = attribute('r')
        const column = reference === undefined ? cell.column + 1 : columnIndex(reference)
        cell = { column, type: attribute('t') ?? 'n', style: Number(attribute('s') ?? 0) }
      }
    },
    close(element, text) {
      if (element === 'rPh') isPhonetic = false
      if (element === 'v') cell.value = text
      if (element === 'f') cell.formula = text
      if (element === 't' && !isPhonetic) cell.value = (cell.value ?? '') + text
      if (element === 'c' && ((cell.value ?? '') !== '' || lacksResult(cell))) {
        columnCount = Math.max(columnCount, cell.column + 1)
        if (row.cells.length < MAX_COLUMNS) row.cells.push(cell)
      }
      if (element === 'row' && row.cells.length > 0) rows.push(row)
      if (element === 'sheetData') isAtEnd = true
    },
    isDone: () => isAtEnd || rows.length > MAX_ROWS,
  })
  return { rows, columnCount }
}

/** Reads the shared texts with these indexes. */
async function readStrings(
  { archive, stringsPath }: Workbook,
  wanted: ReadonlySet<number>,
): Promise<ReadonlyMap<number, string>> {
  const strings = new Map<number, string>()
  if (stringsPath === undefined || wanted.size === 0) return strings
  let index = 0
  let whole = ''
  let isPhonetic = false
  await readXml(archive, stringsPath, {
    open(element) {
      if (element === 'rPh') isPhonetic = true
    },
    close(element, text) {
      if (element === 'rPh') isPhonetic = false
      if (element === 't' && !isPhonetic) whole += text
      if (element !== 'si') return
      if (wanted.has(index)) strings.set(index, unescaped(whole))
      index += 1
      whole = ''
    },
    isDone: () => strings.size === wanted.size,
  })
  return strings
}

/** Libraries such as openpyxl write formulas without computing them. */
function lacksResult({ formula, value, type }: StoredCell): boolean {
  return formula !== undefined && (value === undefined || (value === '' && type !== 'str'))
}

function textOf(
  cell: StoredCell,
  workbook: Workbook,
  strings: ReadonlyMap<number, string>,
): string {
  const { type, style, value = '', formula } = cell
  if (lacksResult(cell)) return `=${formula}`
  if (type === 'b') return value === '1' || value === 'true' ? 'TRUE' : 'FALSE'
  if (type === 'n') return formatNumber(value, workbook.formats[style], workbook.dateSystem)
  if (type !== 's') return unescaped(value)
  const text = strings.get(Number(value))
  if (text === undefined) throw new Error(`text ${value} is missing`)
  return text
}
