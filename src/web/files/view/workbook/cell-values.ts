const DAY_MS = 86_400_000
/** The days from 1970 back to day 0 of the two date systems. */
const EPOCHS = { 1900: -25_569, 1904: -24_107 }
/** The year 10000, which spreadsheets do not reach. */
const MAX_DAYS = 2_958_466

/** What a number in a cell means. Spreadsheets store dates and times as days, and only the format tells them apart. */
export type Meaning = 'number' | 'percent' | 'date' | 'time' | 'duration'
export type DateSystem = keyof typeof EPOCHS

/** Returns the meaning of a number format: of its code, or else of its built-in id (ECMA-376, 18.8.30). */
export function meaningOf(id: number, code: string | undefined): Meaning {
  if (code === undefined) {
    const within = (from: number, to: number) => id >= from && id <= to
    if (id === 9 || id === 10) return 'percent'
    if (id === 46) return 'duration'
    if (within(18, 21) || within(32, 33) || within(45, 47)) return 'time'
    return within(14, 22) || within(27, 36) || within(50, 58) ? 'date' : 'number'
  }
  const unquoted = code.replaceAll(/"[^"]*"|[\\_*]./g, '')
  if (/\[(?:h+|m+|s+)\]/i.test(unquoted)) return 'duration'
  const letters = unquoted.replaceAll(/\[[^\]]*\]/g, '')
  if (/[dy]/i.test(letters)) return 'date'
  if (/[hs]/i.test(letters)) return 'time'
  if (/m/i.test(letters)) return 'date'
  return letters.includes('%') ? 'percent' : 'number'
}

/** Formats a stored number with the 15 digits that spreadsheets keep, and dates as in ISO 8601. */
export function formatNumber(stored: string, meaning: Meaning, system: DateSystem): string {
  const value = Number(stored)
  if (stored === '' || !Number.isFinite(value)) return stored
  const rounded = (number: number) => String(Number(number.toPrecision(15)))
  if (meaning === 'percent') return `${rounded(value * 100)}%`
  if (meaning === 'number' || Math.abs(value) >= MAX_DAYS) {
    return /^-?\d+$/.test(stored) ? stored : rounded(value)
  }
  const ms = Math.round(value * DAY_MS)
  if (meaning === 'duration' || (meaning === 'time' && value < 1)) {
    const hours = String(Math.floor(Math.abs(ms) / 3_600_000)).padStart(2, '0')
    return `${ms < 0 ? '-' : ''}${hours}${isoText(Math.abs(ms)).slice(13)}`
  }
  // Excel counts a 29 February 1900, which did not exist.
  const days = EPOCHS[system] + (system === 1900 && value > 0 && value < 60 ? 1 : 0)
  return isoText(ms + days * DAY_MS).replace(/ 00:00:00$/, '')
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

function isoText(ms: number): string {
  return new Date(ms)
    .toISOString()
    .replace('T', ' ')
    .replace(/(?:\.000)?Z$/, '')
}
