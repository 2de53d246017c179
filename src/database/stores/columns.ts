import { storable } from '../storable-text.ts'

type SnakeCase<Name> = Name extends `${infer First}${infer Rest}`
  ? `${First extends Lowercase<First> ? First : `_${Lowercase<First>}`}${SnakeCase<Rest>}`
  : ''

/** The fields of `T` as the columns of a row: `stateAt` is `state_at`, `user` is `user_name`, and a missing field is null. */
export type Columns<T> = {
  readonly [
    Field in keyof T as Field extends 'user' ? 'user_name' : SnakeCase<Field>
  ]-?: undefined extends T[Field] ? NonNullable<T[Field]> | null : T[Field]
}

/** Builds the assignments of an UPDATE, with values numbered from `first`. A new state also sets `state_at`. */
export function toAssignments<Field extends string>(
  columns: Readonly<Record<Field, string>>,
  changes: Readonly<Partial<Record<NoInfer<Field>, unknown>>>,
  first: number,
): { readonly sql: string; readonly values: readonly unknown[] } {
  const parts = ['version = version + 1']
  const values: unknown[] = []
  for (const field of Object.keys(columns) as Field[]) {
    if (changes[field] === undefined) continue
    const place = `$${first + values.length}`
    values.push(storable(changes[field]))
    parts.push(`${columns[field]} = ${place}`)
    if (field === 'state') {
      parts.push(`state_at = case when state = ${place} then state_at else now() end`)
    }
  }
  return { sql: parts.join(', '), values }
}
