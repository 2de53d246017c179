import { Cron } from 'croner'
import { succeeds } from '../../system/fallbacks.ts'

/** The times of a schedule: a cron expression in a time zone. */
export interface Timing {
  /** Five fields, six with seconds first, or a name such as @daily. */
  readonly cron: string
  /** An IANA time zone. */
  readonly timeZone: string
}

/** The names that cron accepts for common expressions. */
const NAMED: Readonly<Record<string, string>> = {
  '@hourly': '0 * * * *',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@weekly': '0 0 * * 0',
  '@monthly': '0 0 1 * *',
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
}

const FIELDS: readonly (readonly [name: string, values: string])[] = [
  ['second', '0 to 59'],
  ['minute', '0 to 59'],
  ['hour', '0 to 23'],
  ['day of month', '1 to 31, or L for the last day'],
  ['month', '1 to 12, or JAN to DEC'],
  ['weekday', '0 to 7, or SUN to SAT'],
]

/** Returns an expression without surrounding spaces, and a name such as @daily as its five fields. */
export function plainCron(cron: string): string {
  const plain = cron.trim()
  return NAMED[plain.toLowerCase()] ?? plain
}

/** Returns whether an expression has five or six fields. */
export function hasCronFields(cron: string): boolean {
  return [5, 6].includes(fieldsOf(cron).length)
}

/** Returns the first invalid field of an expression of five or six fields, as a sentence; undefined if all are valid. */
export function invalidField(cron: string): string | undefined {
  const fields = fieldsOf(cron)
  const known = FIELDS.slice(-fields.length)
  for (const [index, [name, values]] of known.entries()) {
    const field = fields[index] ?? ''
    const alone = known.map((_, other) => (other === index ? field : '*')).join(' ')
    if (!isValid(alone)) return `"${field}" is not a valid ${name}. Use ${values}.`
  }
  return isValid(fields.join(' ')) ? undefined : 'These fields cannot be combined.'
}

/** Parses a valid expression. Throws if the expression or time zone is invalid. */
export function parseCron({ cron, timeZone }: Timing): Cron {
  const plain = plainCron(cron)
  const [, , dayOfMonth = '', , weekday = ''] = fieldsOf(plain).slice(-5)
  return new Cron(plain, {
    timezone: timeZone,
    mode: '5-or-6-parts',
    // As in Vixie cron, lists of hours such as 2,14 are also fixed times.
    fixedTimeRule: 'no-wildcard',
    // As in Vixie cron, a match of either day is enough only if neither field begins with a star. */2 begins with one.
    domAndDow: /^[*?]/.test(dayOfMonth) || /^[*?]/.test(weekday),
    paused: true,
  })
}

function fieldsOf(cron: string): readonly string[] {
  return plainCron(cron).split(/\s+/)
}

function isValid(cron: string): boolean {
  return succeeds(() => parseCron({ cron, timeZone: 'UTC' }))
}
