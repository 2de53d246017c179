import { createHash } from 'node:crypto'
import { z } from 'zod'
import { AtelierError } from '../errors.ts'
import { tryJson } from '../system/fallbacks.ts'

/** Schema of the header Idempotency-Key (draft-ietf-httpapi-idempotency-key-header). */
export const idempotencyKey = z
  .string()
  .regex(/^[\x21-\x7e]{1,255}$/, 'must be 1 to 255 visible ASCII characters')
  .describe(
    'A unique text per new request. If you repeat a request with the same key within 24 hours, you get the result of the first request, unless that was removed.',
  )

/**
 * Returns a fingerprint of a JSON body that does not depend on the order of fields. The body must
 * not be deeply nested.
 */
export function fingerprintOf(body: unknown): string {
  return createHash('sha256').update(canonical(body)).digest('base64url')
}

function canonical(value: unknown): string {
  return JSON.stringify(value, (_key, part: unknown) =>
    typeof part === 'object' && part !== null && !Array.isArray(part)
      ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)))
      : part,
  )
}

/** Schema of an integer in the query, from `least` to `most`, with the default `standard`. */
export function queryInteger(least: number, most: number, standard: number) {
  return z.preprocess(
    (text) => (typeof text === 'string' && /^\d{1,15}$/.test(text) ? Number(text) : text),
    z.int().min(least).max(most).default(standard),
  )
}

/** Schema of `true` or `false` in the query, with the default `false`. */
export function queryFlag(description: string) {
  return z.enum(['true', 'false']).default('false').describe(description)
}

/** Schema of a name or a similar text of one line, without the spaces around it. */
export function lineOfText(most: number) {
  return z
    .string()
    .trim()
    .max(most)
    .regex(/^[^\p{Cc}\p{Cs}]*$/u, 'must not contain control characters')
}

/** The fields of a request that stops a session or job. */
export const stopFields = {
  force: z.boolean().default(false).describe('Kill it at once, without asking it to stop first.'),
  reason: lineOfText(200)
    .optional()
    .describe('For the work of another user: why you stop it. Its owner reads this.'),
}

/** Schema of a text that the items of a list must contain. */
export const querySearch = z.string().max(200).optional()

/** Schema of a time that a request sets, or removes with null. */
export const dateOrNull = z.iso
  .datetime({ offset: true, error: 'must be a time such as 2026-11-23T18:00:00Z, or null' })
  .transform((text) => new Date(text))
  .nullable()

/** Schema of the user whose items a list shows. */
export const queryUser = z
  .string()
  .min(1)
  .max(256)
  .optional()
  .describe('For administrators: another user, or `*` for all users.')

/** Schema of one or more of these words, separated by commas. */
export function queryList<const T extends readonly [string, ...string[]]>(words: T) {
  return z.preprocess(
    (text) => (typeof text === 'string' ? text.split(',') : text),
    z.array(z.enum(words)).min(1).max(words.length),
  )
}

/** The highest byte or line number that a request can contain. */
export const MAX_POSITION = 999_999_999_999_999

/** Schema of a byte or line number, counted from 0, with the default `standard`. */
export function queryPosition(standard = 0) {
  return queryInteger(0, MAX_POSITION, standard)
}

/** The end of a page: the last item's sort value and id. */
interface Cursor {
  readonly sort: string
  /** Milliseconds since 1970. */
  readonly time: number
  readonly id: string
}

const parts = z.tuple([z.string(), z.int(), z.string()])

/** Encodes a cursor as an opaque string. */
export function writeCursor({ sort, time, id }: Cursor): string {
  return Buffer.from(JSON.stringify([sort, time, id])).toString('base64url')
}

/**
 * Decodes a string from `writeCursor`. Throws BAD_REQUEST if it is invalid or belongs to another
 * sort order.
 */
export function readCursor(text: string, sort: string): Cursor {
  const read = parts.safeParse(tryJson(Buffer.from(text, 'base64url').toString()))
  if (!read.success) {
    throw new AtelierError('BAD_REQUEST', 'cursor: must be the "next" value of a previous page.')
  }
  const [of, time, id] = read.data
  if (of !== sort) {
    throw new AtelierError('BAD_REQUEST', `cursor: belongs to a list with sort=${of.slice(0, 40)}.`)
  }
  return { sort, time, id }
}
