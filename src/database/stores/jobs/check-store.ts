import type { Checks, CheckStore } from '../../../jobs/take-back/take-back-jobs.ts'
import { storableText } from '../../storable-text.ts'
import { PostgresStore } from '../postgres-store.ts'

/** Stores which nodes have compared the database with their Launcher. */
export class PostgresCheckStore extends PostgresStore implements CheckStore {
  /** Omits nodes that never checked, because they have had no work. */
  async checks(): Promise<Checks> {
    const [row] = await this.database.query<Checks>(
      `select atelier.incarnation() as incarnation,
         coalesce(json_agg(json_build_object('name', name, 'isLost', lost_at is not null)), '[]') as behind
       from atelier.nodes where checked_in <> atelier.incarnation()`,
    )
    if (row === undefined) throw new Error('an aggregate returned no row')
    return row
  }

  async checked(): Promise<readonly string[]> {
    const rows = await this.database.query<{ name: string }>(
      'select name from atelier.nodes where checked_in = atelier.incarnation()',
    )
    return rows.map(({ name }) => name)
  }

  async unchecked(node: string): Promise<string | undefined> {
    const [row] = await this.database.query<{ incarnation: string }>(
      `select atelier.incarnation() as incarnation from atelier.nodes
       where name = $1 and checked_in is distinct from atelier.incarnation()`,
      [storableText(node)],
    )
    return row?.incarnation
  }

  async markChecked(node: string, incarnation: string): Promise<void> {
    await this.database.query('update atelier.nodes set checked_in = $2 where name = $1', [
      storableText(node),
      incarnation,
    ])
  }
}
