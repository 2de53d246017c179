import type { Delivery, DeliveryTry, QueueStore } from '../../../deliveries/delivery.ts'
import { storable } from '../../storable-text.ts'
import { PostgresStore } from '../postgres-store.ts'

export const QUEUE_COLUMNS =
  'id, job, user_name as user, state, attempts, tries, next_at as "nextAt", created_at as "createdAt"'

/** The base of the stores of webhooks and mails. */
export abstract class PostgresQueueStore<T extends Delivery>
  extends PostgresStore
  implements QueueStore<T>
{
  protected abstract readonly table: string
  /** The columns of `T`. */
  protected abstract readonly columns: string

  async claim(most: number, lease: number): Promise<readonly T[]> {
    return this.database.query<T>(
      `with due as (
         select id as due_id from ${this.table}
         where state = 'waiting' and next_at <= now() and coalesce(held_until <= now(), true)
         order by next_at limit $1 for update skip locked)
       update ${this.table} set attempts = attempts + 1, held_until = now() + $2 * interval '1 ms'
       from due where id = due_id returning ${this.columns}`,
      [most, lease],
    )
  }

  async untilDue(): Promise<number | null> {
    const [row] = await this.database.query<{ ms: number | null }>(
      `select extract(epoch from min(greatest(next_at, held_until)) - now())::float8 * 1000 as ms
       from ${this.table} where state = 'waiting'`,
    )
    return row?.ms ?? null
  }

  async finish(delivery: T, state: 'delivered' | 'failed', reported: DeliveryTry): Promise<void> {
    await this.#endAttempt(delivery, reported, 'state = $4', state)
  }

  async retry(delivery: T, wait: number, reported: DeliveryTry): Promise<void> {
    await this.#endAttempt(delivery, reported, `next_at = now() + $4 * interval '1 ms'`, wait)
  }

  async #endAttempt(
    { id, attempts }: T,
    reported: DeliveryTry,
    assigned: string,
    value: string | number,
  ): Promise<void> {
    await this.database.query(
      `update ${this.table} set ${assigned}, held_until = null, tries = tries || jsonb_build_array($3::jsonb)
       where id = $1 and attempts = $2 and state = 'waiting'`,
      [id, attempts, storable(reported), value],
    )
  }
}
