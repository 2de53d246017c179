/** The result of one attempt. */
export interface DeliveryTry {
  /** ISO 8601. */
  readonly at: string
  /** The HTTP or SMTP status of the receiver; null if it did not respond. */
  readonly status: number | null
  /** What went wrong, as a sentence; null if the message was delivered. */
  readonly problem: string | null
}

/** What a sender reports. After a problem the queue retries, unless it `isFinal`, and not before `retryAfterMs`. */
export type Attempt = Omit<DeliveryTry, 'at'> & {
  readonly isFinal?: boolean
  readonly retryAfterMs?: number
}

export const OF_LOCKED_USER: Attempt = {
  status: null,
  problem: 'Its user is locked.',
  isFinal: true,
}

/** States of a delivery; the last two are final. */
export const DELIVERY_STATES = ['waiting', 'delivered', 'failed'] as const

/** A webhook or mail in its queue. */
export interface Delivery {
  /** The id of the message, the same for each attempt. */
  readonly id: string
  readonly job: string | null
  readonly user: string
  readonly state: (typeof DELIVERY_STATES)[number]
  /** Number of attempts, including those interrupted by a node failure. */
  readonly attempts: number
  readonly tries: readonly DeliveryTry[]
  /** The next attempt, unless the state is final. */
  readonly nextAt: Date
  readonly createdAt: Date
}

/** Stores a queue. Every method throws DATABASE_UNAVAILABLE. */
export interface QueueStore<T extends Delivery> {
  /** Reserves due deliveries for `lease` ms. If this node fails, they become due again. */
  claim(most: number, lease: number): Promise<readonly T[]>
  /** Returns the time in ms until the next delivery is due; null if none is waiting. */
  untilDue(): Promise<number | null>
  /** Records the final result of a delivery, if this is still its current attempt. */
  finish(delivery: T, state: 'delivered' | 'failed', reported: DeliveryTry): Promise<void>
  /** Schedules a retry in `wait` ms, if this is still its current attempt. */
  retry(delivery: T, wait: number, reported: DeliveryTry): Promise<void>
}
