import type { RuntimeStore } from '../../../sessions/runtimes.ts'
import type { Database } from '../../connect.ts'

/** Longer than a session waits in any queue. */
const KEPT_DAYS = 30

export function runtimeStore(database: Pick<Database, 'query'>): RuntimeStore {
  return {
    async noteUse(id, archive) {
      await database.query(
        `with unused as (delete from atelier.runtimes where id <> $1 and used_at < now() - make_interval(days => $3))
         insert into atelier.runtimes (id, archive) values ($1, $2) on conflict (id) do update set used_at = now()`,
        [id, archive, KEPT_DAYS],
      )
    },
    async get(id) {
      const select = 'select archive from atelier.runtimes where id = $1'
      const [row] = await database.query<{ archive: Buffer }>(select, [id])
      return row?.archive
    },
  }
}
