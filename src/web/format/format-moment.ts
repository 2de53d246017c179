// All pages use these parts, in the browser's locale and time zone.
const DATE = { year: 'numeric', month: 'short', day: 'numeric' } as const
const TIME = { hour: '2-digit', minute: '2-digit' } as const

/** Formats a time: `06:05 PM` if it is today, else `Nov 27, 2026, 06:05 PM`. Both arguments are in ms since 1970. */
export function formatMoment(ms: number, now: number): string {
  const date = new Date(ms)
  const isToday = date.toDateString() === new Date(now).toDateString()
  return date.toLocaleString([], isToday ? TIME : { ...DATE, ...TIME })
}

/** Formats a time with date and seconds, for a tooltip: `Nov 27, 2026, 06:05:09 PM`; `time` is ISO 8601. */
export function formatExactly(time: string): string {
  return new Date(time).toLocaleString([], { ...DATE, ...TIME, second: '2-digit' })
}

/** Formats a date: `Nov 27, 2026`; `time` is ISO 8601. */
export function formatDay(time: string): string {
  return new Date(time).toLocaleDateString([], DATE)
}

/** Formats when a file was changed: `06:05 PM` if it was today, else `Nov 27, 2026`. */
export function formatChange(time: string, now = Date.now()): string {
  const ms = Date.parse(time)
  const isToday = new Date(ms).toDateString() === new Date(now).toDateString()
  return isToday ? formatMoment(ms, now) : formatDay(time)
}

/** True if the browser's locale writes 18:00, not 6 PM. */
export function has24Hours(): boolean {
  return new Intl.DateTimeFormat([], TIME).resolvedOptions().hour12 !== true
}
