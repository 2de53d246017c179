import { formatLargeCount } from '../../../../system/formats/format-count.ts'
import { findHeadings, hasRowNames } from './find-headings.ts'
import { readRecords, type Separator, type TextRecord, type TextStart } from './records.ts'
import { MAX_COLUMNS, MAX_ROWS, type Table } from './table.ts'

/** Leaves room for comments and empty lines. */
const MAX_RECORDS = 3 * MAX_ROWS
const OFFERED_LINES = 20

/** A table from a text with separators. */
export interface TextTable extends Table {
  /** The titles and comments above the headings. */
  readonly preamble: readonly string[]
  /** The line of the headings; 0 if there are none. */
  readonly headingLine: number
  /** The lines that users can choose as headings. */
  readonly firstLines: readonly number[]
}

/** Parses the start of a CSV file or a similar one. Without `headingLine`, it looks for the headings. */
export function parseTable(
  start: TextStart,
  { separator, headingLine }: { separator: Separator; headingLine?: number | undefined },
): TextTable {
  const all = readRecords(start, separator, MAX_RECORDS)
  const written = all.filter(({ text }) => text !== '')
  const headings =
    headingLine === 0
      ? undefined
      : (written.find(({ line }) => line === headingLine) ?? findHeadings(all))
  const line = headings?.line ?? 0
  // In a single column, an empty line is a missing value.
  const isColumn = written.every((each) => each.line < line || each.cells.length === 1)
  const records = (isColumn ? all : written).filter((each) => each.line > line)
  const isNamed = headings !== undefined && hasRowNames(headings, records)
  const names = [...(isNamed ? [''] : []), ...(headings?.cells ?? [])]
  const shown = records.slice(0, MAX_ROWS)
  const columnCount = Math.max(names.length, ...shown.map(({ cells }) => cells.length))
  const width = headings === undefined ? columnCount : names.length
  const isUneven = ({ cells }: TextRecord) =>
    cells.length < width || cells.slice(width).some((cell) => cell.trim() !== '')
  const hasBadQuotes = (record: TextRecord) => record.hasBadQuotes
  return {
    columns: Array.from({ length: Math.min(columnCount, MAX_COLUMNS) }, (_, n) => ({
      name: headings === undefined ? String(n + 1) : (names[n] ?? ''),
    })),
    rows: shown.map(({ cells }, n) => ({ number: n + 1, cells })),
    rowCount: start.isWhole && all.length < MAX_RECORDS ? records.length : 'more',
    columnCount,
    notes: [
      ...(isNamed ? ['The first column has no heading, so it is read as row names.'] : []),
      ...noteOn(shown.filter(isUneven), `more or fewer values than ${width}`),
      ...noteOn([...(headings ? [headings] : []), ...shown].filter(hasBadQuotes), 'a stray quote'),
    ],
    preamble: written
      .filter((each) => each.line < line)
      .map(({ text }) => withoutPadding(text, separator))
      .filter((text) => text !== ''),
    headingLine: line,
    firstLines: written
      .filter((each, n) => n < OFFERED_LINES || each === headings)
      .map((each) => each.line),
  }
}

function noteOn(records: readonly TextRecord[], fault: string): readonly string[] {
  const [first] = records
  if (first === undefined) return []
  if (records.length === 1) return [`Line ${first.line} has ${fault}.`]
  return [
    `${formatLargeCount(records.length, 'row')} have ${fault}. The first is in line ${first.line}.`,
  ]
}

/** Spreadsheets pad a title with separators to the width of the table. */
function withoutPadding(text: string, separator: Separator): string {
  let end = text.length
  while (text[end - 1] === separator) end -= 1
  return text.slice(0, end)
}
