import type { RestoreRule } from '../../restore-rule.ts'

/**
 * What a change of a user does with a table: clauses for the `with` list of one statement, or why the rows stay.
 *
 * The clauses select rows by `owner`, which contains the name $1, or nothing if the change is refused. The clauses named
 * `tokens`, `sessions` and `jobs` return the rows for which nodes get hints.
 */
type Change = readonly string[] | { readonly unchanged: string }

/** What happens to the rows of a table that names users. */
export interface PersonalTable {
  /** The columns that contain a user's name. */
  readonly columns: readonly string[]
  /** The same person continues with the name $2. */
  readonly rename: Change
  /** The name becomes free. The user $2 gets the data, and the former user $3 keeps the usage. */
  readonly release: Change
  /** The person's data is deleted. What must remain gets the pseudonym $2. */
  readonly erase: Change
  /** The text column to page by and the JSON of the row `own` without secrets, or why an export omits the table. */
  readonly export: { readonly key: string; readonly row: string } | { readonly omitted: string }
  readonly restore: RestoreRule
}
