import { setTimeout as delay } from 'node:timers/promises'
import type { JobStore } from '../../jobs/job-store.ts'
import type { WorkbenchJob } from '../../jobs/workbench-job.ts'
import type { Log } from '../../log.ts'
import { Tally } from '../../system/tally.ts'
import type { Delivery, DeliveryStore } from './delivery-store.ts'
import type { sendWebhook, SentWebhook } from './send-webhook.ts'
import type { WebhookSecrets } from './webhook-secrets.ts'
import type { Task } from '../../system/task.ts'

const SECOND = 1000
const MINUTE = 60 * SECOND
const HOUR = 60 * MINUTE
const WAITS = [
  5 * SECOND,
  30 * SECOND,
  2 * MINUTE,
  10 * MINUTE,
  30 * MINUTE,
  HOUR,
  3 * HOUR,
  6 * HOUR,
  12 * HOUR,
]

/**
 * Returns the delay in ms before the next attempt; null after ten attempts, which take about a day.
 * `random`, from 0 to 1, adds up to a tenth, so that simultaneous failures are not retried at the
 * same time.
 */
export function retryWait(attempts: number, random: number): number | null {
  const wait = WAITS[attempts - 1]
  return wait === undefined ? null : Math.round(wait * (1 + random / 10))
}

/**
 * Maximum number of parallel requests, so that a receiver that does not respond does not block
 * others.
 */
const AT_ONCE = 8
/** Longer than a request can take. After that time, another node repeats it. */
const LEASE_MS = 30_000
const LONGEST_PERIOD_MS = 5000
/** Interval for checking for more deliveries while some are in progress. */
const LOOK_AGAIN_MS = 500
/** The receiver does not want this webhook any more (RFC 9110, 15.5.11). */
const GONE = 410

interface DeliverWebhooksParts {
  readonly store: DeliveryStore
  readonly jobs: Pick<JobStore, 'get'>
  readonly secrets: Pick<WebhookSecrets, 'of'>
  readonly send: typeof sendWebhook
  /** Returns the JSON to send for a job. */
  readonly body: (job: WorkbenchJob) => object
  /** Returns the hosts that administrators have allowed; read each time. */
  readonly hosts: () => readonly string[]
  readonly userAgent: string
  readonly log: Log
}

/**
 * Notifies webhooks at least once that jobs have ended. Any node can do it, and only one node
 * handles each delivery at a time.
 */
export class DeliverWebhooks implements Task {
  readonly name = 'deliver-webhooks'
  /** Results of attempts: delivered, postponed for a retry, or failed for good. */
  readonly attempts = new Tally(['delivered', 'postponed', 'failed'])
  readonly #parts: DeliverWebhooksParts
  #period = LONGEST_PERIOD_MS

  constructor(parts: DeliverWebhooksParts) {
    this.#parts = parts
  }

  /** Time until the next delivery is due, as far as known. */
  get period(): number {
    return this.#period
  }

  /** Sends all due deliveries, including those that become due in the meantime. */
  async activate(signal: AbortSignal): Promise<void> {
    const sending = new Set<Promise<void>>()
    try {
      for (;;) {
        for (const delivery of await this.#claim(AT_ONCE - sending.size, signal)) {
          const one: Promise<void> = this.#deliver(delivery, signal)
            .catch((error: unknown) => this.#say(delivery, error, signal))
            .finally(() => sending.delete(one))
          sending.add(one)
        }
        if (sending.size === 0) break
        await Promise.race([...sending, delay(LOOK_AGAIN_MS)])
      }
    } finally {
      await Promise.all(sending)
    }
    const wait = (await this.#parts.store.untilDue()) ?? LONGEST_PERIOD_MS
    this.#period = Math.min(Math.max(wait, 50), LONGEST_PERIOD_MS)
  }

  async #claim(most: number, signal: AbortSignal): Promise<readonly Delivery[]> {
    if (most === 0 || signal.aborted) return []
    return this.#parts.store.claim(most, LEASE_MS)
  }

  async #deliver(delivery: Delivery, signal: AbortSignal): Promise<void> {
    const job = await this.#parts.jobs.get(delivery.job)
    // The delivery's row is deleted together with its job.
    if (job === undefined) return
    const sentAt = new Date()
    const sent = await this.#parts.send({
      url: delivery.url,
      message: { id: delivery.id, sentAt, body: JSON.stringify(this.#parts.body(job)) },
      secrets: await this.#parts.secrets.of(delivery.user),
      hosts: this.#parts.hosts(),
      userAgent: this.#parts.userAgent,
      signal,
    })
    await this.#note(delivery, sentAt, sent)
  }

  async #note(delivery: Delivery, sentAt: Date, sent: SentWebhook): Promise<void> {
    const { job, attempts } = delivery
    const reported = { at: sentAt.toISOString(), ...sent }
    if (sent.problem === null) {
      this.attempts.add('delivered')
      return this.#parts.store.finish(delivery, 'delivered', reported)
    }
    const wait = sent.status === GONE ? null : retryWait(attempts, Math.random())
    this.attempts.add(wait === null ? 'failed' : 'postponed')
    this.#parts.log.info({ job, attempts, ...sent, again_ms: wait }, 'a webhook was not delivered')
    if (wait === null) return this.#parts.store.finish(delivery, 'failed', reported)
    return this.#parts.store.retry(delivery, wait, reported)
  }

  // The reservation expires, and then this or another node tries again.
  #say(delivery: Delivery, error: unknown, signal: AbortSignal): void {
    if (signal.aborted) return
    this.#parts.log.warn({ err: error, job: delivery.job }, 'cannot send a webhook')
  }
}
