import type { HistoryJson } from './history-json.ts'

const COLUMNS = [
  'kind',
  'id',
  'user',
  'name',
  'ide',
  'jobKind',
  'node',
  'profile',
  'createdAt',
  'startedAt',
  'endedAt',
  'seconds',
  'state',
  'exitCode',
  'cpuSeconds',
  'peakMemoryBytes',
  'reason',
] as const satisfies readonly (keyof HistoryJson)[]

const FORMULA = /^\s*[=+\-@\t\r\n|%＝＋－＠]/u
/** A spreadsheet that splits at semicolons or tabs ignores our quotes, so a cell or row can begin inside a text. */
const BEFORE_INNER_FORMULA = /[;\t\r\n](?=(?:"|[^\S\t\r\n])*[=+\-@|%＝＋－＠])/gu

/**
 * The header line of the CSV file (RFC 4180). It begins with a byte-order mark, without which
 * spreadsheets misread all characters but those of ASCII.
 */
export const HISTORY_CSV_HEAD = `\ufeff${csvLine(COLUMNS)}`

export function historyCsv(entry: HistoryJson): string {
  return csvLine(COLUMNS.map((column) => entry[column]))
}

/**
 * Formats a CSV line (RFC 4180). Text that a spreadsheet would run as a formula is prefixed with an
 * apostrophe, because users choose the names of sessions and files.
 */
export function csvLine(cells: readonly (string | number | null)[]): string {
  return `${cells.map(csvCell).join(',')}\r\n`
}

function csvCell(value: string | number | null): string {
  if (value === null) return ''
  if (typeof value === 'number') return String(value)
  const plain = (FORMULA.test(value) ? "'" : '') + value.replaceAll(BEFORE_INNER_FORMULA, "$&'")
  return /[",\r\n']/.test(plain) ? `"${plain.replaceAll('"', '""')}"` : plain
}
