import type { Transaction } from '../../connect.ts'
import type { Hint } from '../../hints.ts'
import type { RestoreRule } from '../../restore-rule.ts'

/** The same person continues with the name `to`. */
export interface Rename {
  readonly name: string
  readonly to: string
}

/** The name becomes free. The user `dataTo` gets the data, and the user `former` keeps the usage. */
export interface Release {
  readonly name: string
  readonly dataTo: string
  readonly former: string
}

/** The person's data is deleted. What must remain gets the pseudonym. */
export interface Erasure {
  readonly name: string
  readonly pseudonym: string
}

/**
 * What a change of a user does with a table: a function that runs the statements, or the reason why the rows stay. Rows that
 * the function returns are hints, which the nodes get after the commit.
 */
export type TableChange<Names> =
  | ((transaction: Transaction, names: Names) => Promise<readonly Hint[]>)
  | { readonly unchanged: string }

/** What happens to the rows of a table that names users. */
export interface PersonalTable {
  /** The columns that contain a user's name. */
  readonly columns: readonly string[]
  readonly rename: TableChange<Rename>
  readonly release: TableChange<Release>
  readonly erase: TableChange<Erasure>
  /** The text column to page by and the JSON of the row `own` without secrets, or why an export omits the table. */
  readonly export: { readonly key: string; readonly row: string } | { readonly omitted: string }
  readonly restore: RestoreRule
}
