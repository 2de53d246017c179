import type { Delivery, QueueStore } from '../delivery.ts'

/** The notification of a webhook that a job has ended. The row is created in the same transaction as the end of the job. */
export interface WebhookDelivery extends Delivery {
  readonly job: string
  readonly url: string
}

export interface DeliveryStore extends QueueStore<WebhookDelivery> {
  ofJob(job: string): Promise<readonly WebhookDelivery[]>
}
