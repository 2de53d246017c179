const DAY_SECONDS = 86_400n
/** The days on which a week of pandas can end, from the weekday of 1 January 1970 on. */
const WEEKDAYS = ['THU', 'FRI', 'SAT', 'SUN', 'MON', 'TUE', 'WED']
/** The digits of a second's fraction in the periods of pandas, by their names before and since version 2.2. */
const PERIOD_DIGITS = new Map(Object.entries({ S: 0, s: 0, L: 3, ms: 3, U: 6, us: 6, N: 9, ns: 9 }))

/** Formats an integer whose last `scale` digits are its fraction. */
export function withPoint(integer: bigint, scale: number): string {
  if (scale <= 0) return String(integer)
  const digits = String(integer < 0n ? -integer : integer).padStart(scale + 1, '0')
  return `${integer < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`
}

/** Formats a time since 1970 whose last `digits` digits are the fraction of a second. */
export function formatMoment(ticks: bigint, digits: number): string {
  const [seconds, fraction] = divide(ticks, 10n ** BigInt(digits))
  const date = new Date(Number(seconds) * 1000)
  if (Number.isNaN(date.getTime())) return `${withPoint(ticks, digits)} s since 1970`
  const whole = date.toISOString().slice(0, -5).replace('T', ' ')
  if (fraction === 0n) return whole
  return `${whole}.${String(fraction)
    .padStart(digits, '0')
    .replace(/(?:000)+$/, '')}`
}

/** Formats a number of days since 1970. */
export function formatDay(days: bigint): string {
  return formatMoment(days * DAY_SECONDS, 0).replace(' 00:00:00', '')
}

/** Formats a time since midnight. */
export function formatTime(ticks: bigint, digits: number): string {
  return formatMoment(ticks, digits).replace('1970-01-01 ', '')
}

/** Formats a duration as `2 days 03:04:05.678`. A minus sign counts for all of it. */
export function formatDuration(ticks: bigint, digits: number): string {
  if (ticks < 0n) return `-${formatDuration(-ticks, digits)}`
  const [days, rest] = divide(ticks, DAY_SECONDS * 10n ** BigInt(digits))
  return `${counted(days, 'day')}${formatTime(rest, digits)}`
}

/** Formats Parquet's own type INTERVAL: months, days and milliseconds. */
export function formatInterval(bytes: Uint8Array): string {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  const part = (n: number) => BigInt(view.getUint32(4 * n, true))
  return counted(part(0), 'month') + formatDuration(part(1) * DAY_SECONDS * 1000n + part(2), 3)
}

/** Formats a period of pandas, which counts the periods since 1970. An unknown frequency gives that number. */
export function formatPeriod(ordinal: bigint, frequency: string): string {
  const [unit = '', end = 'SUN'] = frequency.replace(/^\d+/, '').split('-')
  const digits = PERIOD_DIGITS.get(unit)
  if (digits !== undefined) return formatMoment(ordinal, digits)
  switch (unit) {
    case 'A':
    case 'Y':
      return String(1970n + ordinal)
    case 'Q': {
      const [years, quarter] = divide(ordinal, 4n)
      return `${1970n + years}Q${quarter + 1n}`
    }
    case 'M': {
      const [years, month] = divide(ordinal, 12n)
      return `${1970n + years}-${String(month + 1n).padStart(2, '0')}`
    }
    case 'W': {
      // The week with the number 1 ends between Sunday, 4 January, and Saturday, 10 January.
      const last = 7n * (ordinal - 1n) + 3n + BigInt((WEEKDAYS.indexOf(end) + 4) % 7)
      return `${formatDay(last - 6n)}/${formatDay(last)}`
    }
    case 'B': {
      const [weeks, weekday] = divide(ordinal + 3n, 5n)
      return formatDay(7n * weeks + weekday - 3n)
    }
    case 'D':
      return formatDay(ordinal)
    case 'H':
    case 'h':
      return formatMoment(ordinal * 3600n, 0).replace(/:00$/, '')
    case 'T':
    case 'min':
      return formatMoment(ordinal * 60n, 0).replace(/:00$/, '')
    default:
      return String(ordinal)
  }
}

/** Returns the quotient, rounded down, and the remainder. */
function divide(dividend: bigint, divisor: bigint): [bigint, bigint] {
  const remainder = ((dividend % divisor) + divisor) % divisor
  return [(dividend - remainder) / divisor, remainder]
}

function counted(count: bigint, unit: string): string {
  return count === 0n ? '' : `${count} ${unit}${count === 1n ? '' : 's'} `
}
