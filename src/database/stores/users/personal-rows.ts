import type { PersonalRows } from '../../../auth/users/personal-data.ts'
import { storableText } from '../../storable-text.ts'
import { PostgresStore } from '../postgres-store.ts'
import { PERSONAL_TABLES } from './personal-tables.ts'

const BATCH = 1000

export class PostgresPersonalRows extends PostgresStore implements PersonalRows {
  recordsOf(name: string): ReturnType<PersonalRows['recordsOf']> {
    const exported = Object.entries(PERSONAL_TABLES).flatMap(([table, rules]) =>
      'omitted' in rules.export ? [] : [{ table, ...rules.export }],
    )
    return exported.map(({ table, key, row }) => [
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
