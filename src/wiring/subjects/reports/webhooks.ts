import type { Api } from '../../../api/api.ts'
import { jobJson } from '../../../api/jobs/job-json.ts'
import { webhookRoutes } from '../../../api/jobs/webhooks.ts'
import type { KnownUsers } from '../../../auth/users/known-users.ts'
import { PostgresDeliveryStore } from '../../../database/stores/deliveries/delivery-store.ts'
import { PostgresWebhookSecrets } from '../../../database/stores/deliveries/webhook-secrets.ts'
import { PostgresScheduleStore } from '../../../database/stores/jobs/schedule-store.ts'
import { chatMessage } from '../../../deliveries/webhooks/chat-message.ts'
import { webhookQueue } from '../../../deliveries/webhooks/deliver-webhooks.ts'
import { WebhookSecrets } from '../../../deliveries/webhooks/webhook-secrets.ts'
import type { Jobs } from '../../../jobs/jobs.ts'
import { jobReport } from '../../../jobs/mail/job-report.ts'
import type { OpenedNode } from '../../joined-cluster.ts'

/** Values of an ended job that are not in its row. */
const ENDED = {
  usage: () => ({ cpuPercent: null, memoryBytes: null }),
  isReachable: () => true,
} as const

interface WebhooksDeps {
  readonly workbenchJobs: Jobs
  readonly users: KnownUsers
}

/** Webhooks, which report the end of jobs. */
export function wireWebhooks(
  { live, database, clusterKey, version, log }: OpenedNode,
  { workbenchJobs, users }: WebhooksDeps,
) {
  const deliveries = new PostgresDeliveryStore({ database })
  const schedules = new PostgresScheduleStore({ database })
  const webhookSecrets = new WebhookSecrets({
    store: new PostgresWebhookSecrets({ database }),
    clusterKey,
  })
  const deliverWebhooks = webhookQueue({
    store: deliveries,
    secrets: webhookSecrets,
    async bodyOf(id) {
      const job = await workbenchJobs.findJob(id)
      const { webhookFormat: format = 'json' } = job.notify ?? {}
      if (format === 'json') return jobJson(job, ENDED)
      const { name } = (job.schedule && (await schedules.get(job.schedule))) || job
      const site = live.config.routing.public_url
      return chatMessage(format, jobReport({ ...job, name }).text, site && `${site}/jobs/${id}`)
    },
    isLocked: (user) => users.get(user)?.lock != null,
    hosts: () => live.config.jobs.webhook_hosts,
    userAgent: `Atelier/${version}`,
    log,
  })
  return {
    /** Results of deliveries. */
    attempts: deliverWebhooks.attempts,
    routes: (api: Api) => webhookRoutes(api, { workbenchJobs, deliveries, webhookSecrets }),
    tasks: [deliverWebhooks],
  }
}
