import { z } from 'zod'
import type { Jobs } from '../../jobs/jobs.ts'
import { DELIVERY_STATES, type Delivery } from '../../deliveries/delivery.ts'
import type { DeliveryStore } from '../../deliveries/webhooks/delivery-store.ts'
import { shownSecret } from '../../deliveries/webhooks/signature.ts'
import type { WebhookSecrets } from '../../deliveries/webhooks/webhook-secrets.ts'
import { textOrNull, time } from '../response-fields.ts'
import type { Api } from '../api.ts'

export interface WebhookDeps {
  readonly workbenchJobs: Pick<Jobs, 'getJob'>
  readonly deliveries: Pick<DeliveryStore, 'ofJob'>
  readonly webhookSecrets: WebhookSecrets
}

const secretResponse = z
  .object({
    secret: z
      .string()
      .describe('In the format of Standard Webhooks libraries: `whsec_` and 32 bytes in base64.'),
  })
  .meta({ id: 'WebhookSecret', description: 'The secret that signs your webhooks.' })

const deliveryResponse = z
  .object({
    id: z.string().describe('The id of the message (`webhook-id`), the same for each attempt.'),
    state: z.enum(DELIVERY_STATES).describe('delivered and failed are final.'),
    attempts: z
      .int()
      .describe('Number of attempts, including those interrupted by a server failure.'),
    nextAt: time.nullable().describe('The next attempt; null if there is none.'),
    tries: z.array(
      z.object({
        at: time,
        status: z
          .int()
          .nullable()
          .describe("The receiver's HTTP status; null if it did not respond."),
        problem: textOrNull.describe('Why the attempt failed; null if it succeeded.'),
      }),
    ),
    createdAt: time.describe('When the job ended.'),
  })
  .meta({ id: 'WebhookDelivery', description: "The notification of a job's webhook." })

const getWebhookSecret = {
  id: 'getWebhookSecret',
  method: 'get',
  path: '/webhook-secret',
  summary: 'Get the secret that signs your webhooks',
  description: 'The secret is created on first use.',
  responses: { 200: { description: 'Keep it secret.', body: secretResponse } },
} as const

const replaceWebhookSecret = {
  id: 'replaceWebhookSecret',
  method: 'post',
  path: '/webhook-secret',
  summary: 'Replace the secret that signs your webhooks',
  description:
    'For one day, webhooks are signed with both secrets, so that you can update the receivers.',
  responses: { 201: { description: 'The new secret.', body: secretResponse } },
} as const

const listDeliveries = {
  id: 'listWebhookDeliveries',
  method: 'get',
  path: '/jobs/{id}/webhook',
  summary: "Get the deliveries of a job's webhook",
  params: { id: z.string() },
  errors: ['JOB_NOT_FOUND'],
  responses: {
    200: {
      description: 'Empty until the job has ended, and for jobs without a webhook.',
      body: z.object({ items: z.array(deliveryResponse) }),
    },
  },
} as const

export function webhookRoutes(
  api: Api,
  { workbenchJobs, deliveries, webhookSecrets }: WebhookDeps,
): void {
  // Requires "jobs" instead of "read": the secret allows forging webhooks.
  api.add('jobs', getWebhookSecret, async ({ user, origin }) => {
    const [secret] = await webhookSecrets.of(user, origin)
    return { status: 200, body: { secret: shownSecret(secret) } }
  })

  api.add('jobs', replaceWebhookSecret, async ({ user, origin, record }) => {
    const [secret] = await webhookSecrets.replace(user, origin)
    record?.({ action: 'user.webhook-secret-replaced', user })
    return { status: 201, body: { secret: shownSecret(secret) } }
  })

  api.add('read', listDeliveries, async ({ user, params }) => {
    const { id } = await workbenchJobs.getJob(user, params.id)
    return { status: 200, body: { items: (await deliveries.ofJob(id)).map(deliveryJson) } }
  })
}

function deliveryJson({ id, state, attempts, tries, nextAt, createdAt }: Delivery) {
  return {
    id,
    state,
    attempts,
    tries,
    nextAt: state === 'waiting' ? nextAt.toISOString() : null,
    createdAt: createdAt.toISOString(),
  }
}
