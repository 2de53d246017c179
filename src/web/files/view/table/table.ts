import { formatLargeCount } from '../../../../system/formats/format-count.ts'

export const MAX_ROWS = 1000
export const MAX_COLUMNS = 200
/** Browsers take seconds to lay out more cells. */
const MAX_CELLS = 50_000

/** The start of a table, in any file format. */
export interface Table {
  readonly columns: readonly Column[]
  readonly rows: readonly Row[]
  /** The number of rows in the file; 'more' if it has an unknown number of further rows. */
  readonly rowCount: number | 'more'
  readonly columnCount: number
  /** Sentences about what users could otherwise misread. */
  readonly notes: readonly string[]
}

export interface Column {
  readonly name: string
  readonly type?: string
  /** True if a spreadsheet hides the column. */
  readonly isHidden?: boolean
}

export interface Row {
  readonly number: number
  /** True if a spreadsheet hides the row, also by a filter. */
  readonly isHidden?: boolean
  /** Null is a missing value in a format that distinguishes it from empty text. */
  readonly cells: readonly (string | null)[]
}

/** Returns the part of a table that the page shows, and a sentence that says how much that is. */
export function shownPart(table: Table): Pick<Table, 'columns' | 'rows'> & { extent: string } {
  const columns = table.columns.slice(0, MAX_COLUMNS)
  const rows = table.rows.slice(0, Math.min(MAX_ROWS, Math.floor(MAX_CELLS / columns.length)))
  const part = (shown: number, all: number | 'more', noun: string) => {
    if (shown === all) return formatLargeCount(shown, noun)
    if (all === 'more') return `the first ${formatLargeCount(shown, noun)}`
    return `the first ${shown.toLocaleString('en-US')} of ${formatLargeCount(all, noun)}`
  }
  const { rowCount, columnCount } = table
  const size = `${part(rows.length, rowCount, 'row')} and ${part(columns.length, columnCount, 'column')}`
  const isWhole = rows.length === rowCount && columns.length === columnCount
  const extent = isWhole ? `${size}.` : `This page shows ${size}. Download the file for the rest.`
  return { columns, rows, extent }
}
