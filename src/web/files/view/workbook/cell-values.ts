import { format, getFormatFromId, isDateFormat, isValidFormat } from 'numfmt'

/** Excel allows no longer number format, and each cell would repeat the text in it. */
const MAX_FORMAT_LENGTH = 255
/** The days between day 0 of the two date systems. */
const DAYS_BEFORE_1904 = 1462

export type DateSystem = 1900 | 1904

/**
 * Returns the number format of a style: its code, or else that of its built-in id (ECMA-376, 18.8.30). Returns undefined
 * for "General", and for a format that is unusable.
 */
export function numberFormat(id: number, code = builtInFormat(id)): string | undefined {
  if (code === undefined || code.length > MAX_FORMAT_LENGTH) return undefined
  return /^(?:general|@)?$/i.test(code) || !isValidFormat(code) ? undefined : code
}

/** Spreadsheets show these dates and times as the reader's country does. ISO 8601 is clear in all countries. */
function builtInFormat(id: number): string | undefined {
  if (id === 22) return 'yyyy-mm-dd hh:mm'
  if (id === 32 || id === 33) return 'hh:mm:ss'
  if (id === 14 || (id >= 27 && id <= 36) || (id >= 50 && id <= 58)) return 'yyyy-mm-dd'
  return getFormatFromId(id) ?? undefined
}

/** Formats a stored number as a spreadsheet does. Without a format, it has the 15 digits that spreadsheets keep. */
export function formatNumber(stored: string, code: string | undefined, system: DateSystem): string {
  const value = Number(stored)
  if (stored === '' || !Number.isFinite(value)) return stored
  if (code === undefined)
    return /^-?\d+$/.test(stored) ? stored : String(Number(value.toPrecision(15)))
  const isShifted = system === 1904 && isDateFormat(code) && !/\[(?:h+|m+|s+)\]/i.test(code)
  // Formats add spaces to align the cells of a column.
  return format(code, isShifted ? value + DAYS_BEFORE_1904 : value).trim()
}

/** Decodes the characters that XML cannot contain, such as `_x000D_`. */
export function unescaped(text: string): string {
  return text.replaceAll(/_x([\da-f]{4})_/gi, (_, code: string) =>
    String.fromCharCode(Number.parseInt(code, 16)),
  )
}

/** Returns the letters of a column, counted from 0. */
export function columnName(index: number): string {
  const last = String.fromCharCode(65 + (index % 26))
  return index < 26 ? last : columnName(Math.floor(index / 26) - 1) + last
}

/** Returns the column, counted from 0, of a reference such as `AB12`. */
export function columnIndex(reference: string): number {
  const letters = /^[A-Z]{1,3}/.exec(reference)?.[0] ?? 'A'
  return letters.split('').reduce((sum, letter) => sum * 26 + letter.charCodeAt(0) - 64, 0) - 1
}
