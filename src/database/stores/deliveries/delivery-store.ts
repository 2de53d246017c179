import type { Delivery, DeliveryStore, DeliveryTry } from '../../../deliveries/webhooks/delivery-store.ts'
import { storableText } from '../../storable-text.ts'
import { PostgresStore } from '../postgres-store.ts'

const COLUMNS = `id, delivery.job, user_name as user, url, state, attempts, tries, next_at as "nextAt",
  created_at as "createdAt"`

/** Stores webhook deliveries, which a trigger inserts. */
export class PostgresDeliveryStore extends PostgresStore implements DeliveryStore {
  async claim(most: number, lease: number): Promise<readonly Delivery[]> {
    return this.database.query<Delivery>(
      `with due as (
         select job from atelier.webhook_deliveries
         where state = 'waiting' and next_at <= now() and coalesce(held_until <= now(), true)
         order by next_at limit $1 for update skip locked)
       update atelier.webhook_deliveries as delivery
       set attempts = attempts + 1, held_until = now() + $2 * interval '1 ms'
       from due where delivery.job = due.job returning ${COLUMNS}`,
      [most, lease],
    )
  }

  async untilDue(): Promise<number | null> {
    const [row] = await this.database.query<{ ms: number | null }>(
      `select extract(epoch from min(greatest(next_at, held_until)) - now())::float8 * 1000 as ms
       from atelier.webhook_deliveries where state = 'waiting'`,
    )
    return row?.ms ?? null
  }

  async finish(
    { job, attempts }: Delivery,
    state: 'delivered' | 'failed',
    reported: DeliveryTry,
  ): Promise<void> {
    await this.database.query(
      `update atelier.webhook_deliveries set state = $3, held_until = null, tries = tries || $4::jsonb
       where job = $1 and attempts = $2 and state = 'waiting'`,
      [job, attempts, state, JSON.stringify([reported])],
    )
  }

  async retry({ job, attempts }: Delivery, wait: number, reported: DeliveryTry): Promise<void> {
    await this.database.query(
      `update atelier.webhook_deliveries set held_until = null, tries = tries || $4::jsonb,
         next_at = now() + $3 * interval '1 ms'
       where job = $1 and attempts = $2 and state = 'waiting'`,
      [job, attempts, wait, JSON.stringify([reported])],
    )
  }

  async ofJob(job: string): Promise<readonly Delivery[]> {
    return this.database.query<Delivery>(
      `select ${COLUMNS} from atelier.webhook_deliveries as delivery where job = $1`,
      [storableText(job)],
    )
  }
}
