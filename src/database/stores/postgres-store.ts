import type { Database } from '../connect.ts'

/** The base of the stores, which need only `query` of the database. */
export abstract class PostgresStore {
  protected readonly database: Pick<Database, 'query'>

  constructor(options: { readonly database: Pick<Database, 'query'> }) {
    this.database = options.database
  }
}
