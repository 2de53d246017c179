import { InvalidArgumentError } from 'commander'

const UNIT_MS = { m: 60_000, h: 3_600_000, d: 86_400_000 } as const
const DURATION = /^(\d+(?:\.\d+)?)([mhd])$/
const SECONDS_UNTIL_MS = 120_000
const LIFETIME_MOST_DAYS = 3650
const WEEKDAYS = ['sunday', 'monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday']
const CLOCK = /^([01]?\d|2[0-3]):([0-5]\d)$/

/** Parses a duration such as `90m`, `4h` or `2d` and returns ms. Throws an InvalidArgumentError for anything else. */
export function parseDuration(text: string): number {
  const [, count, unit] = DURATION.exec(text) ?? []
  if (count === undefined || Number(count) === 0) {
    throw new InvalidArgumentError('Use a form like 90m, 4h or 2d.')
  }
  return Number(count) * UNIT_MS[unit === 'm' || unit === 'h' ? unit : 'd']
}

/**
 * Parses a date with a time, or a time such as `18:00`, which means its next occurrence on this machine's clock. Throws
 * an InvalidArgumentError for anything else.
 */
export function parseMoment(text: string, now: Date): Date {
  const [, hour, minute] = CLOCK.exec(text) ?? []
  if (hour !== undefined) {
    const moment = new Date(now)
    moment.setHours(Number(hour), Number(minute), 0, 0)
    if (moment <= now) moment.setDate(moment.getDate() + 1)
    return moment
  }
  const isDate = /^\d{4}-\d{2}-\d{2}[T ]\d{2}:\d{2}/.test(text)
  const moment = new Date(isDate ? text : Number.NaN)
  if (Number.isNaN(moment.getTime())) {
    throw new InvalidArgumentError('Use a form like 18:00 or 2026-11-24T18:00.')
  }
  return moment
}

/**
 * Parses `now`, a duration such as `30m`, a weekday with a time such as `Tuesday 18:00`, or what `parseMoment` takes. A
 * weekday means its next occurrence on this machine's clock. Throws an InvalidArgumentError for anything else.
 */
export function parseDeadline(text: string, now: Date): Date {
  if (text === 'now') return now
  if (DURATION.test(text)) return new Date(now.getTime() + parseDuration(text))
  const [, day = '', clock = text] = /^([a-z]{3,}),? +(\d\d?:\d\d)$/i.exec(text.trim()) ?? []
  const weekday = WEEKDAYS.findIndex((name) => day !== '' && name.startsWith(day.toLowerCase()))
  if (weekday === -1 && !/^\d.*:/.test(text)) {
    throw new InvalidArgumentError('Use a form like "Tuesday 18:00", 2026-11-24T18:00, 30m or now.')
  }
  const moment = parseMoment(clock, now)
  if (weekday !== -1) moment.setDate(moment.getDate() + ((weekday - moment.getDay() + 7) % 7))
  return moment
}

/**
 * Parses a date, a date with a time, or a duration such as `4h`, which means that long ago. A date begins at midnight on
 * this machine's clock. Throws an InvalidArgumentError for anything else.
 */
export function parsePast(text: string, now: Date): Date {
  const [, day, time = 'T00:00'] = /^(\d{4}-\d\d-\d\d)([T ]\d\d:\d\d.*)?$/.exec(text) ?? []
  const moment = new Date(
    DURATION.test(text)
      ? now.getTime() - parseDuration(text)
      : day === undefined
        ? Number.NaN
        : day + time,
  )
  if (moment.getTime() >= 0) return moment
  throw new InvalidArgumentError('Use a form like 2026-11-24, 2026-11-24T18:00 or 4h.')
}

/** Returns the days in a text such as `90d`, null for `never`, and undefined if it is invalid or more than 3650 days. */
export function readLifetime(text: string): number | null | undefined {
  if (text === 'never') return null
  const digits = /^(\d{1,4})d$/.exec(text)?.[1]
  const days = Number(digits ?? 0)
  return days >= 1 && days <= LIFETIME_MOST_DAYS ? days : undefined
}

/** Formats the time until an event in its largest unit, rounded down: `12m`, `3h`, `2d`. */
export function formatLeft(ms: number): string {
  if (ms < UNIT_MS.h) return `${Math.max(0, Math.floor(ms / UNIT_MS.m))}m`
  return ms < 2 * UNIT_MS.d ? `${Math.floor(ms / UNIT_MS.h)}h` : `${Math.floor(ms / UNIT_MS.d)}d`
}

/** Formats how long ago something was, in its largest unit and rounded down: `12s`, `3m`, `5h`, `2d`. */
export function formatAgo(ms: number): string {
  if (ms < SECONDS_UNTIL_MS) return `${Math.max(0, Math.floor(ms / 1000))}s`
  return formatLeft(ms)
}
