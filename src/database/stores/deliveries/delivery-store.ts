import type { DeliveryStore, WebhookDelivery } from '../../../deliveries/webhooks/delivery-store.ts'
import { storableText } from '../../storable-text.ts'
import { PostgresQueueStore, QUEUE_COLUMNS } from './queue-store.ts'

/** Stores webhook deliveries, which a trigger inserts. */
export class PostgresDeliveryStore
  extends PostgresQueueStore<WebhookDelivery>
  implements DeliveryStore
{
  protected readonly table = 'atelier.webhook_deliveries'
  protected readonly columns = `${QUEUE_COLUMNS}, url`

  async ofJob(job: string): Promise<readonly WebhookDelivery[]> {
    return this.database.query<WebhookDelivery>(
      `select ${this.columns} from ${this.table} where job = $1`,
      [storableText(job)],
    )
  }
}
