import {
  format,
  getFormatFromId,
  getLocale,
  isDateFormat,
  isValidFormat,
  type Token,
  TOKEN_CHAR,
  TOKEN_LOCALE,
  TOKEN_SLASH,
  tokenize,
} from 'numfmt'

/** Excel allows no longer number format, and each cell would repeat the text in it. */
const MAX_FORMAT_LENGTH = 255
/** The days between day 0 of the two date systems. */
const DAYS_BEFORE_1904 = 1462

/** How a workbook counts days. LibreOffice counts from 1899-12-30, and lacks Excel's 29 February 1900. */
export type DateSystem = 1899 | 1900 | 1904

/**
 * Returns the number format of a style: its code, or else that of its built-in id (ECMA-376, 18.8.30). Returns undefined
 * for "General", and for a format that is unusable.
 */
export function numberFormat(id: number, code = builtInFormat(id)): string | undefined {
  if (code === undefined || code.length > MAX_FORMAT_LENGTH) return undefined
  if (/^(?:general|@)?$/i.test(code) || !isValidFormat(code)) return undefined
  const tokens = tokenize(code)
  if (hasQuarterOrWeek(tokens)) return 'yyyy-mm-dd'
  return isDateFormat(code) ? withDateSeparators(tokens) : code
}

/** Only LibreOffice has these codes, and numfmt would print their letters. */
function hasQuarterOrWeek(tokens: readonly Token[]): boolean {
  return /Q|WW/.test(tokens.map(({ type, raw }) => (type === TOKEN_CHAR ? raw : ' ')).join(''))
}

/** In a date format that names a language, such as `[$-407]dd/mm`, a slash stands for the separator of that language. */
function withDateSeparators(tokens: readonly Token[]): string {
  const separator = dateSeparatorOf(tokens.find(({ type }) => type === TOKEN_LOCALE)?.raw ?? '')
  return tokens.map(({ type, raw }) => (type === TOKEN_SLASH ? `"${separator}"` : raw)).join('')
}

/** The language is a tag such as `de-DE`, or the last four digits of a hexadecimal number. */
function dateSeparatorOf(locale: string): string {
  const [, number, tag] = /-(?:([\da-f]{1,8})|([a-z]{2,3}-[a-z]{2}))[,\]]/i.exec(locale) ?? []
  const language = number === undefined ? tag : Number.parseInt(number.slice(-4), 16)
  return (language === undefined ? undefined : getLocale(language))?.format?.dateSep ?? '/'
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
  const days = isShifted ? value + DAYS_BEFORE_1904 : value
  // Formats add spaces to align the cells of a column.
  return format(code, days, { leap1900: system === 1900 }).trim()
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
