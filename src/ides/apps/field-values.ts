import type { AppField } from '../../config/tables/apps-table.ts'

export type FieldValues = Readonly<Record<string, string>>

const MAX_LENGTH = 1000
const NUMBER = /^-?\d+(?:\.\d+)?$/

/** Returns a value for each field, which is its default or empty if none is given, and what is wrong by field. */
export function fieldValues(
  fields: readonly AppField[],
  given: FieldValues,
): { readonly values: FieldValues; readonly problems: Readonly<Record<string, string>> } {
  const entered = new Map(Object.entries(given))
  const values = new Map<string, string>()
  const problems = new Map<string, string>()
  for (const field of fields) {
    const value = entered.get(field.name) ?? defaultOf(field)
    const problem = problemOf(field, value)
    values.set(field.name, value)
    if (problem !== undefined) problems.set(field.name, problem)
  }
  const known = fields.map(({ name }) => name).join(', ') || 'none'
  for (const name of entered.keys()) {
    if (!values.has(name)) problems.set(name, `is unknown. The known fields are: ${known}`)
  }
  return { values: Object.fromEntries(values), problems: Object.fromEntries(problems) }
}

function defaultOf(field: AppField): string {
  return String(field.default ?? (field.type === 'choice' ? field.choices[0] : ''))
}

function problemOf(field: AppField, value: string): string | undefined {
  if (value === '' && field.type !== 'choice') return field.required ? 'needs a value' : undefined
  if (value.length > MAX_LENGTH) return `must have at most ${MAX_LENGTH} characters`
  if (/[\p{Cc}\p{Cs}]/u.test(value)) return 'must not contain control characters'
  switch (field.type) {
    case 'choice':
      return field.choices.includes(value)
        ? undefined
        : `must be one of: ${field.choices.join(', ')}`
    case 'number':
      if (!NUMBER.test(value)) return 'must be a number, such as 4 or 0.5'
      if (Number(value) < (field.min ?? -Infinity)) return `must be at least ${field.min}`
      return Number(value) > (field.max ?? Infinity) ? `must be at most ${field.max}` : undefined
    case 'text':
      return undefined
    default:
      return value.startsWith('/') ? undefined : 'must be an absolute path'
  }
}
