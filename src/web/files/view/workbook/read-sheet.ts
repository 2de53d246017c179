import { MAX_COLUMNS, MAX_ROWS, type Table } from '../table/table.ts'
import { columnName, formatNumber, unescaped } from './cell-values.ts'
import type { Sheet, Workbook } from './open-workbook.ts'
import { isTrue, readXml } from './read-xml.ts'
import { lacksResult, readStoredSheet, type StoredCell } from './stored-sheet.ts'

const LACKS_RESULTS = 'The file has no results for some formulas, so these cells show the formula.'
const UNKNOWN_MERGES =
  'This page cannot check such a large sheet for merged cells, so it may show values that they cover.'

/** Reads the first rows of a sheet, with the letters and numbers that a spreadsheet gives them. Skips empty rows. */
export async function readSheet(workbook: Workbook, sheet: Sheet): Promise<Table> {
  const { rows, columnCount, hiddenColumns, merged } = await readStoredSheet(workbook, sheet)
  const shown = rows.slice(0, MAX_ROWS)
  const stored = shown.flatMap(({ cells }) => cells)
  const wanted = stored.filter(({ type }) => type === 's').map(({ value }) => Number(value))
  const strings = await readStrings(workbook, new Set(wanted))
  const width = Math.min(columnCount, MAX_COLUMNS)
  return {
    columns: Array.from({ length: width }, (_, n) => ({
      name: columnName(n),
      ...(hiddenColumns.has(n) && { isHidden: true }),
    })),
    rows: shown.map(({ number, cells, isHidden }) => {
      const texts = Array.from({ length: width }, () => '')
      for (const cell of cells)
        if (cell.column < width) texts[cell.column] = textOf(cell, workbook, strings)
      // A merged cell shows its first value. The file may still have the values that it covers.
      for (const { top, left, bottom, right } of merged ?? [])
        if (top <= number && number <= bottom)
          texts.fill('', number === top ? left + 1 : left, right + 1)
      return { number, cells: texts, ...(isHidden && { isHidden }) }
    }),
    rowCount: rows.length > MAX_ROWS ? 'more' : rows.length,
    columnCount,
    notes: [
      ...(stored.some(lacksResult) ? [LACKS_RESULTS] : []),
      ...(merged === undefined ? [UNKNOWN_MERGES] : []),
    ],
  }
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

function textOf(
  cell: StoredCell,
  workbook: Workbook,
  strings: ReadonlyMap<number, string>,
): string {
  const { type, style, value = '', formula } = cell
  if (lacksResult(cell)) return `=${formula}`
  if (type === 'b') return isTrue(value) ? 'TRUE' : 'FALSE'
  if (type === 'n') return formatNumber(value, workbook.formats[style], workbook.dateSystem)
  if (type !== 's') return unescaped(value)
  const text = strings.get(Number(value))
  if (text === undefined) throw new Error(`text ${value} is missing`)
  return text
}
