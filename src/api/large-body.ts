import { z } from 'zod'
// A value from `z.core` would keep all of zod in the bundles.
import { $ZodCheckMaxLength } from 'zod/v4/core'
import { badInput, type InputProblem, MAX_LISTED_PROBLEMS } from '../errors.ts'

/** No valid request has an object with more keys. The variables of a job reach their own limit with half as many. */
const MAX_KEYS = 10_000
/** A value with at most this many parts is validated at once, because all of its problems are cheap to collect. */
const MAX_SMALL_PARTS = 200

/**
 * Searches a large body for problems piece by piece, and throws BAD_REQUEST with the first ones. Zod would collect all
 * problems, which blocks the node for seconds if a body has a million. A body that passes must still be parsed.
 */
export function checkLargeBody(schema: z.ZodType, body: unknown): void {
  if (isSmall(body)) return
  const problems = findProblems(schema, body, [])
    .take(MAX_LISTED_PROBLEMS + 1)
    .toArray()
  if (problems.length > 0) throw badInput(problems)
}

function* findProblems(
  wrapped: z.core.$ZodType,
  value: unknown,
  path: readonly PropertyKey[],
): Generator<InputProblem> {
  if (isSmall(value)) return yield* parseProblems(wrapped, value, path)
  const schema = unwrap(wrapped)
  if (Array.isArray(value)) {
    // Zod refuses a list that is too long before it reads any element.
    if (!(schema instanceof z.ZodArray) || value.length > maxLengthOf(schema))
      return yield* parseProblems(schema, value, path)
    for (const [index, element] of value.entries())
      yield* findProblems(schema.element, element, [...path, index])
    return
  }
  const fields = value as Readonly<Record<string, unknown>>
  const keys = keysOf(fields)
  if (keys.length > MAX_KEYS) {
    yield { path, message: `Too big: expected object to have <=${MAX_KEYS} keys` }
  } else if (schema instanceof z.ZodObject) {
    for (const [key, field] of Object.entries<z.core.$ZodType>(schema.shape)) {
      if (Object.hasOwn(fields, key)) yield* findProblems(field, fields[key], [...path, key])
    }
  } else if (schema instanceof z.ZodRecord) {
    const entry = z.partialRecord(schema.keyType, schema.valueType)
    for (const key of keys) yield* parseProblems(entry, { [key]: fields[key] }, path)
  }
}

function parseProblems(
  schema: z.core.$ZodType,
  value: unknown,
  path: readonly PropertyKey[],
): readonly InputProblem[] {
  const issues = z.safeParse(schema, value).error?.issues ?? []
  return issues.map((issue) => ({ ...issue, path: [...path, ...issue.path] }))
}

/** Returns the schema that gets a list or an object first. */
function unwrap(schema: z.core.$ZodType): z.core.$ZodType {
  if (schema instanceof z.ZodPipe) return unwrap(schema.in)
  const isWrapper =
    schema instanceof z.ZodOptional ||
    schema instanceof z.ZodNullable ||
    schema instanceof z.ZodDefault ||
    schema instanceof z.ZodReadonly
  return isWrapper ? unwrap(schema.unwrap()) : schema
}

function maxLengthOf({ def }: z.ZodArray): number {
  const limit = def.checks?.find((check) => check instanceof $ZodCheckMaxLength)
  return limit?._zod.def.maximum ?? Infinity
}

const knownKeys = new WeakMap<object, readonly string[]>()

/** Lists the keys of an object only once, because that takes as long as parsing its JSON. */
function keysOf(object: object): readonly string[] {
  const keys = knownKeys.get(object) ?? Object.keys(object)
  knownKeys.set(object, keys)
  return keys
}

function isSmall(value: unknown): boolean {
  const parts = [value]
  for (const part of parts) {
    if (typeof part !== 'object' || part === null) continue
    const inner: readonly unknown[] = Array.isArray(part) ? part : keysOf(part)
    if (parts.length + inner.length > MAX_SMALL_PARTS) return false
    parts.push(...Object.values(part))
  }
  return true
}
