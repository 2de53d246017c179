import { z } from 'zod'
import { imageCopy, type ImageStore, type ImageVersion } from '../../../images/image-store.ts'
import type { Database } from '../../connect.ts'
import { storable, storableText } from '../../storable-text.ts'

/** Returns the images in Postgres. */
export function imageStore(database: Pick<Database, 'query' | 'transaction'>): ImageStore {
  return {
    async versions() {
      const rows = await database.query<Omit<ImageVersion, 'requestedAt'> & { requested_at: Date }>(
        'select name, digest, source, requested_at from atelier.images order by name, requested_at desc',
      )
      return rows.map(({ requested_at: time, ...row }) => ({
        ...row,
        requestedAt: time.toISOString(),
      }))
    },

    put: ({ name, digest, source }, { isNew }) =>
      database.transaction(async ({ query }) => {
        // A new name has no row to lock.
        await query('lock table atelier.images in share row exclusive mode')
        const existing = await query('select from atelier.images where name = $1', [name])
        if (isNew !== (existing.length === 0)) return false
        await query(
          `insert into atelier.images (name, digest, source) values ($1, $2, $3)
           on conflict (name, digest) do update set source = excluded.source, requested_at = excluded.requested_at`,
          [name, digest, storableText(source)],
        )
        return true
      }),

    async remove(name) {
      const sql = 'delete from atelier.images where name = $1 returning name'
      return (await database.query(sql, [storableText(name)])).length > 0
    },

    async nodes() {
      const rows = await database.query<{ name: string; images: unknown; is_online: boolean }>(
        `select name, images, lease_until > now() and left_at is null as is_online
         from atelier.nodes order by name`,
      )
      return rows.map((row) => ({
        node: row.name,
        isOnline: row.is_online,
        copies: z.array(imageCopy).safeParse(row.images).data ?? [],
      }))
    },

    async report(node, copies) {
      await database.query('update atelier.nodes set images = $2::jsonb where name = $1', [
        storableText(node),
        storable(copies),
      ])
    },
  }
}
