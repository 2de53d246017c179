import { isNumber, type TextRecord, usualWidth } from './records.ts'

/** The number of titles and remarks that may precede the headings. */
const MAX_TITLES = 30
/** The number of rows with which the first record is compared. */
const COMPARED_ROWS = 20
const DATE = /^\d{4}-\d\d-\d\d/
const YEAR = /^(?:19|20)\d\d$/

/** Returns the record with the headings, which may follow comments and titles. Undefined if the table has none. */
export function findHeadings(all: readonly TextRecord[]): TextRecord | undefined {
  const records = all.filter((each) => filled(each) > 0 && !/^"?sep=."?$/i.test(each.text))
  const firstData = records.findIndex(({ text }) => !/^"?#/.test(text))
  if (firstData === -1) return records[0]
  const data = records.slice(firstData)
  const [first, second] = data
  if (first === undefined) return undefined
  const width = usualWidth(data)
  const hasNoHeadings = resemblesRows(first, data.slice(1, COMPARED_ROWS + 1))

  // VCF and NumPy write the headings as the last comment.
  const comment = records[firstData - 1]
  if (comment?.cells.length === width && width > 1) {
    if (!isRemark(comment) || hasNoHeadings || first.cells.every(isNumber)) return comment
  }
  if (hasNoHeadings) return undefined

  const isFull = (record: TextRecord) =>
    record.cells.length >= width - 1 &&
    (filled(record) > width / 2 || (record.cells[0] === '' && filled(record) === width - 1))
  if (isFull(first)) return first
  // R writes a single column with row names as one heading above rows of two values.
  if (width === 2 && first.cells.length === 1 && second?.line === first.line + 1) {
    if (isNumber(second.cells[1] ?? '') || /^"[^",;]*"$/.test(first.text)) return first
  }
  const at = data.slice(0, MAX_TITLES).findIndex(isFull)
  const full = data[at]
  if (full === undefined) return first
  const followsTitles = data.slice(0, at).every((record) => filled(record) === 1)
  const followsGap = full.line > (data[at - 1]?.line ?? 0) + 1
  return followsTitles || followsGap || !full.cells.some(isNumber) ? full : first
}

/** True for a comment that is as wide as the table only by its commas, or by the padding of a spreadsheet. */
function isRemark({ text, cells }: TextRecord): boolean {
  return /^"?##/.test(text) || (/^"?# /.test(text) && cells.some((cell) => /^(?: |$)/.test(cell)))
}

/** True if a record has numbers and dates in the same columns as the rows below it, or shares a text with one. */
function resemblesRows({ cells, text }: TextRecord, below: readonly TextRecord[]): boolean {
  const rows = below.filter((row) => row.cells.length === cells.length && row.text !== text)
  if (rows.length <= below.length / 2 || cells[0] === '' || namesColumnsByNumber(cells))
    return false
  const columns = cells.map((cell, n) => ({
    cell,
    values: rows.map((row) => row.cells[n] ?? '').filter((value) => !/^(?:NA|NaN|)$/.test(value)),
  }))
  const typed = columns.flatMap(({ cell, values }) => {
    const isOfType = [isNumber, isDate].find((test) => values.length > 0 && values.every(test))
    return isOfType === undefined || cell === '' ? [] : [isOfType(cell)]
  })
  if (typed.length > 0) return typed.every(Boolean)
  return columns.some(({ cell, values }) => values.includes(cell))
}

/** True for several years, and for the 0, 1, 2 with which pandas names columns. */
function namesColumnsByNumber(cells: readonly string[]): boolean {
  const numbers = cells.filter(isNumber)
  return (
    numbers.length > 1 &&
    (numbers.every((cell) => YEAR.test(cell)) || numbers.every((cell, n) => cell === String(n)))
  )
}

function isDate(cell: string): boolean {
  return DATE.test(cell)
}

/** True if the rows begin with a name that has no heading, as R writes them. */
export function hasRowNames(headings: TextRecord, rows: readonly TextRecord[]): boolean {
  const width = headings.cells.length + 1
  const wider = rows.filter(({ cells }) => cells.length === width)
  return (
    rows.length > 0 &&
    wider.length === rows.length &&
    // Otherwise each row merely ends with a separator.
    wider.some(({ cells, text }) => cells.at(-1)?.trim() !== '' || text.endsWith('""'))
  )
}

function filled({ cells }: TextRecord): number {
  return cells.filter((cell) => cell.trim() !== '').length
}
