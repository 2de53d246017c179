import { InvalidArgumentError } from 'commander'

const UNIT_MS = { m: 60_000, h: 3_600_000, d: 86_400_000 } as const
const DURATION = /^(\d+(?:\.\d+)?)([mhd])$/
const MAX_LIFETIME_DAYS = 3650
const WEEKDAYS = ['sunday', 'monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday']
const CLOCK = /^([01]?\d|2[0-3]):([0-5]\d)$/
const DATE_TIME = /^(\d{4}-\d\d-\d\d)[T ]\d\d:\d\d/
/** A range such as `2026-11-24 08:00-10:00`, whose end looks like an offset from UTC. No zone is over 12 hours behind. */
const WINDOW = /^[\d-]{10}(?: \d\d:\d\d ?- ?\d\d?(?::\d\d)?|[T ][\d:.]+ ?- ?(?:1[3-9]|2\d):?\d\d)$/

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
  const moment = nextOnClock(text, now) ?? readDateTime(text)
  if (moment !== undefined) return moment
  throw new InvalidArgumentError('Use a form like 18:00 or 2026-11-24T18:00.')
}

/** Returns the next occurrence of a time such as `18:00`, on a weekday if one is given; undefined for other texts. */
function nextOnClock(text: string, now: Date, weekday?: number): Date | undefined {
  const [, hour, minute] = CLOCK.exec(text) ?? []
  if (hour === undefined) return undefined
  // Each day gets its own date, because a change to summer time shifts the hour that it skips.
  for (let day = now.getDate(); ; day++) {
    const moment = new Date(now.getFullYear(), now.getMonth(), day, Number(hour), Number(minute))
    if (moment > now && (weekday ?? moment.getDay()) === moment.getDay()) return moment
  }
}

/** Reads a date with a time; undefined for other texts. Throws an InvalidArgumentError for what `Date` would misread. */
function readDateTime(text: string): Date | undefined {
  const [, day] = DATE_TIME.exec(text) ?? []
  if (day === undefined) return undefined
  if (WINDOW.test(text)) {
    throw new InvalidArgumentError(
      'Give one time, not a range. For an offset from UTC, use a form like 2026-11-24T18:00-05:00.',
    )
  }
  const moment = new Date(text)
  if (Number.isNaN(moment.getTime())) return undefined
  if (new Date(day).toISOString().startsWith(day)) return moment
  throw new InvalidArgumentError(`The calendar has no day ${day}.`)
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
  return (weekday === -1 ? undefined : nextOnClock(clock, now, weekday)) ?? parseMoment(clock, now)
}

/**
 * Parses a date, a date with a time, or a duration such as `4h`, which means that long ago. A date begins at midnight on
 * this machine's clock. Throws an InvalidArgumentError for anything else.
 */
export function parsePast(text: string, now: Date): Date {
  const moment = DURATION.test(text)
    ? new Date(now.getTime() - parseDuration(text))
    : readDateTime(text.includes(':') ? text : `${text}T00:00`)
  if (moment !== undefined && moment.getTime() >= 0) return moment
  throw new InvalidArgumentError('Use a form like 2026-11-24, 2026-11-24T18:00 or 4h.')
}

/** Returns the days in a text such as `90d`, null for `never`, and undefined if it is invalid or more than 3650 days. */
export function readLifetime(text: string): number | null | undefined {
  if (text === 'never') return null
  const digits = /^(\d{1,4})d$/.exec(text)?.[1]
  const days = Number(digits ?? 0)
  return days >= 1 && days <= MAX_LIFETIME_DAYS ? days : undefined
}
