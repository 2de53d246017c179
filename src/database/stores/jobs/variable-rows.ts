import type { VariableCodec } from '../../../credentials/secrets/stored-variables.ts'
import { ENCRYPTED, type Variables } from '../../../jobs/requests/job-variables.ts'
import type { Database } from '../../connect.ts'
import { PostgresStore } from '../postgres-store.ts'

const PAGE_ROWS = 200

/** Where each table has its variables, and how it takes new ones. */
const PLACES = {
  jobs: { read: 'environment', write: 'environment = next.after' },
  schedules: {
    read: `request -> 'environment'`,
    write: `request = jsonb_set(request, '{environment}', next.after)`,
  },
}

const UNCHANGED: VariableCodec = { stored: (request) => request, opened: (request) => request }

/** The base of the stores whose rows have variables. Without `variables`, they stay as they are. */
export abstract class StoreWithVariables extends PostgresStore {
  protected readonly variables: VariableCodec

  constructor(options: {
    readonly database: Pick<Database, 'query'>
    readonly variables?: VariableCodec
  }) {
    super(options)
    this.variables = options.variables ?? UNCHANGED
  }
}

/** Replaces the variables of the jobs and schedules that have some in this form. Versions stay, because the values do. */
export async function rewriteVariables(
  database: Pick<Database, 'query'>,
  form: 'clear' | 'encrypted',
  change: (variables: Variables) => Variables,
  signal?: AbortSignal,
): Promise<void> {
  for (const [table, { read, write }] of Object.entries(PLACES)) {
    for (let last: string | undefined = ''; last !== undefined;) {
      signal?.throwIfAborted()
      const rows: readonly { id: string; before: Variables }[] = await database.query(
        `select id, ${read} as before from atelier.${table}
         where id > $1 and ${read} <> '{}' and exists (select from jsonb_object_keys(${read}) as key where (key like $2) = $3)
         order by id limit ${PAGE_ROWS}`,
        [last, `%${ENCRYPTED}`, form === 'encrypted'],
      )
      last = rows.at(-1)?.id
      if (last === undefined) break
      await database.query(
        `update atelier.${table} set ${write} from jsonb_to_recordset($1) as next (id text, before jsonb, after jsonb)
         where ${table}.id = next.id and ${read} = next.before`,
        [JSON.stringify(rows.map((row) => ({ ...row, after: change(row.before) })))],
      )
    }
  }
}
