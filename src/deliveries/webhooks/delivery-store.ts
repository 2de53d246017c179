export interface DeliveryTry {
  /** ISO 8601. */
  readonly at: string
  /** The HTTP status of the receiver; null if it did not respond. */
  readonly status: number | null
  /** What went wrong, as a sentence; null if the webhook was delivered. */
  readonly problem: string | null
}

/** States of a delivery; the last two are final. */
export const DELIVERY_STATES = ['waiting', 'delivered', 'failed'] as const

/**
 * The notification of a webhook that a job has ended. The row is created in the same transaction as
 * the end of the job.
 */
export interface Delivery {
  /** The id of the message, the same for each attempt. */
  readonly id: string
  readonly job: string
  readonly user: string
  readonly url: string
  readonly state: (typeof DELIVERY_STATES)[number]
  /** Number of attempts, including those interrupted by a node failure. */
  readonly attempts: number
  readonly tries: readonly DeliveryTry[]
  /** The next attempt, unless the state is final. */
  readonly nextAt: Date
  readonly createdAt: Date
}

/**
 * Stores the deliveries. Every method throws DATABASE_UNAVAILABLE if the database does not respond.
 */
export interface DeliveryStore {
  /** Reserves due deliveries for `lease` ms. If this node fails, they become due again. */
  claim(most: number, lease: number): Promise<readonly Delivery[]>
  /** Returns the time in ms until the next delivery is due; null if none is waiting. */
  untilDue(): Promise<number | null>
  /**
   * Records the final result of a delivery, if this is still its current attempt (compare-and-set).
   */
  finish(delivery: Delivery, state: 'delivered' | 'failed', reported: DeliveryTry): Promise<void>
  /** Schedules a retry in `wait` ms, if this is still its current attempt (compare-and-set). */
  retry(delivery: Delivery, wait: number, reported: DeliveryTry): Promise<void>
  ofJob(job: string): Promise<readonly Delivery[]>
}
