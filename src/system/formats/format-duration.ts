import { formatCount } from './format-count.ts'

const SECOND = 1000
const MINUTE = 60 * SECOND
const HOUR = 60 * MINUTE
const DAY = 24 * HOUR
const UNITS = [
  [DAY, 'day'],
  [HOUR, 'hour'],
  [MINUTE, 'minute'],
  [SECOND, 'second'],
] as const

/** Formats a duration in its largest exact unit: `90 minutes`, `8 hours`, `2 days`. */
export function durationWords(seconds: number): string {
  const ms = seconds * SECOND
  const [length, unit] = UNITS.find(([size]) => ms >= size && ms % size === 0) ?? [SECOND, 'second']
  return formatCount(ms / length, unit)
}

/** Formats a duration exactly to the second: `8 hours`, `1 hour 30 minutes`. Below two days it uses hours. */
export function formatDuration(ms: number): string {
  let left = Math.max(1, Math.round(ms / SECOND)) * SECOND
  const words: string[] = []
  for (const [length, unit] of UNITS) {
    const count = unit === 'day' && left < 2 * DAY ? 0 : Math.floor(left / length)
    left -= count * length
    if (count > 0) words.push(formatCount(count, unit))
  }
  return words.join(' ')
}

/** Formats the time that is left, rounded down: `12 minutes`, `less than a minute`, `3 hours`. */
export function formatLeft(ms: number): string {
  return ms < MINUTE ? 'less than a minute' : formatCount(...inLargestUnit(ms))
}

/** Like `formatLeft`, for tables in a terminal: `12m`, `3h`, `2d`. */
export function formatShortLeft(ms: number): string {
  const [count, unit] = inLargestUnit(Math.max(0, ms))
  return `${count}${unit.charAt(0)}`
}

/** Like `formatShortLeft`, but with seconds for the first two minutes. */
export function formatShortAgo(ms: number): string {
  return ms < 2 * MINUTE ? `${Math.max(0, Math.floor(ms / SECOND))}s` : formatShortLeft(ms)
}

function inLargestUnit(ms: number): [count: number, unit: string] {
  if (ms < HOUR) return [Math.floor(ms / MINUTE), 'minute']
  return ms < 2 * DAY ? [Math.floor(ms / HOUR), 'hour'] : [Math.floor(ms / DAY), 'day']
}

/** Formats an age in the largest unit: `just now`, `5 min ago`, `3 days ago`; clock skew may make `ms` negative. */
export function formatAgo(ms: number): string {
  if (ms < 10 * SECOND) return 'just now'
  if (ms < MINUTE) return `${Math.floor(ms / SECOND)} s ago`
  if (ms < HOUR) return `${Math.floor(ms / MINUTE)} min ago`
  if (ms < DAY) return `${Math.floor(ms / HOUR)} h ago`
  return `${formatCount(Math.floor(ms / DAY), 'day')} ago`
}

/** Formats a duration: `12 s`, `1 min 5 s`, `2 h 3 min`. */
export function formatElapsed(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / SECOND))
  if (seconds < 60) return `${seconds} s`
  const minutes = Math.floor(seconds / 60)
  if (minutes < 60) return `${minutes} min ${seconds % 60} s`
  return `${Math.floor(minutes / 60)} h ${minutes % 60} min`
}

/** Formats a round trip time, with spaces that do not wrap: `< 1 ms`, `2.4 ms`, `130 ms`. */
export function formatMs(ms: number): string {
  if (ms < 1) return '<\u00a01\u00a0ms'
  return `${ms < 9.95 ? Number(ms.toFixed(1)) : Math.round(ms)}\u00a0ms`
}
