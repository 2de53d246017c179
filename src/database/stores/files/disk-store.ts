import type { Database } from '../../connect.ts'

/** Stores the last reading of each user's disk use, so that all nodes share it. */
export function diskStore<Use>(database: Pick<Database, 'query'>) {
  return {
    /** Returns the reading of one user, or those of all users, newest first. */
    list: (user: string | null) =>
      database.query<{ user: string; use: Use; at: Date; ageMs: number }>(
        `select user_name as user, disk as use, disk_read_at as at, date_part('epoch', now() - disk_read_at) * 1000 as "ageMs"
         from atelier.users where disk is not null and ($1::text is null or user_name = $1) order by at desc`,
        [user],
      ),
    async put(user: string, use: Use): Promise<void> {
      const update = 'update atelier.users set disk = $2, disk_read_at = now() where user_name = $1'
      await database.query(update, [user, JSON.stringify(use)])
    },
  }
}
