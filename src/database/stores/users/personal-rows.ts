import type { PersonalRows } from '../../../auth/users/personal-data.ts'
import { storableText } from '../../storable-text.ts'
import { PostgresStore } from '../postgres-store.ts'

const BATCH = 1000

/** Replaces the values of variables, which administrators cannot read, with a list of the names. */
const names = (variables: string) =>
  `jsonb_build_object('environment', array(select jsonb_object_keys(coalesce(${variables}, '{}'))))`

/** The tables that an export reads, with their key and the row without its secrets. */
export const PERSONAL_TABLES: Readonly<Record<string, readonly [key: string, row: string]>> = {
  users: ['user_name', `to_jsonb(own) - 'refresh_token'`],
  openid_users: ['user_name', 'to_jsonb(own)'],
  openid_sign_ins: ['id', `to_jsonb(own) - 'id_token' - 'id'`],
  api_tokens: ['id', `to_jsonb(own) - 'token_hash'`],
  kept_credentials: ['id', `to_jsonb(own) - 'sealed'`],
  sessions: ['id', `to_jsonb(own) - 'log_tail' - 'location' - 'site_app'`],
  session_history: ['id', 'to_jsonb(own)'],
  jobs: ['id', `to_jsonb(own) - 'batch' - 'webhook' || ${names('environment')}`],
  schedules: [
    'id',
    `jsonb_set(to_jsonb(own), '{request}', request - 'webhook' || ${names(`request -> 'environment'`)})`,
  ],
  team_members: ['team', 'to_jsonb(own)'],
  webhook_deliveries: ['id', `to_jsonb(own) - 'url'`],
}

export class PostgresPersonalRows extends PostgresStore implements PersonalRows {
  recordsOf(name: string): ReturnType<PersonalRows['recordsOf']> {
    return Object.entries(PERSONAL_TABLES).map(([table, [key, row]]) => [
      table,
      this.#batches(
        `select ${key} as key, ${row} as row from atelier.${table} as own
         where user_name = $1 and ${key} > $2 order by ${key} limit ${BATCH}`,
        storableText(name),
      ),
    ])
  }

  async *#batches(statement: string, name: string): AsyncGenerator<readonly object[]> {
    for (let after: string | undefined = ''; after !== undefined;) {
      const values: unknown[] = [name, after]
      const rows = await this.database.query<{ key: string; row: object }>(statement, values)
      yield rows.map(({ row }) => row)
      after = rows.at(BATCH - 1)?.key
    }
  }
}
