import type { Log } from '../../log.ts'
import { DeliveryQueue } from '../delivery-queue.ts'
import { OF_LOCKED_USER } from '../delivery.ts'
import type { DeliveryStore, WebhookDelivery } from './delivery-store.ts'
import { sendWebhook } from './send-webhook.ts'
import type { WebhookSecrets } from './webhook-secrets.ts'

const AT_ONCE = 8
const LEASE_MS = 30_000
/** The receiver does not want this webhook any more (RFC 9110, 15.5.11). */
const GONE = 410

interface WebhookDeps {
  readonly store: DeliveryStore
  readonly secrets: Pick<WebhookSecrets, 'of'>
  /** Returns the JSON to send for a job. */
  readonly bodyOf: (job: string) => Promise<object>
  /** Returns the hosts that administrators have allowed; read each time. */
  readonly hosts: () => readonly string[]
  readonly isLocked: (user: string) => boolean
  readonly userAgent: string
  readonly log: Log
}

/** Returns the task that notifies webhooks that jobs have ended. */
export function webhookQueue({
  store,
  secrets,
  bodyOf,
  hosts,
  isLocked,
  userAgent,
  log,
}: WebhookDeps): DeliveryQueue<WebhookDelivery> {
  return new DeliveryQueue({
    name: 'deliver-webhooks',
    noun: 'webhook',
    leaseMs: LEASE_MS,
    atOnce: AT_ONCE,
    store,
    async attempt({ id, job, user, url }, signal) {
      if (isLocked(user)) return OF_LOCKED_USER
      const message = { id, body: JSON.stringify(await bodyOf(job)), sentAt: new Date() }
      const sent = await sendWebhook({
        url,
        message,
        secrets: await secrets.of(user),
        hosts: hosts(),
        userAgent,
        signal,
      })
      return { ...sent, isFinal: sent.status === GONE }
    },
    log,
  })
}
