import type { Origin } from '../../audit/audit-event.ts'
import type { Delivery, QueueStore } from '../delivery.ts'

/** The kinds of mail that users get unless they turn them off. */
export const WARNING_KINDS = [
  'schedules',
  'deadlines',
  'servers',
  'connections',
  'disks',
  'publications',
] as const

export type WarningKind = (typeof WARNING_KINDS)[number]

/** The beginning of the problem of a mail that has gone out. */
export const SENT_IN_PART = 'Sent, but not in full.'

/** A mail before it enters the queue. */
export interface NewMail {
  /** What has happened. A user gets one mail of a kind for each occasion, however often nodes queue it. */
  readonly occasion: string
  readonly user: string
  /** `jobs` and `documents` were asked for, and `unsent` is about another mail. */
  readonly kind: WarningKind | 'jobs' | 'documents' | 'unsent'
  readonly subject: string
  readonly lines: readonly string[]
  /** The path of the page with the details. */
  readonly page?: string
  /** Sends the mail to a reader instead of the user, with the document of a job. */
  readonly document?: { readonly reader: string; readonly job: string }
}

export interface MailDelivery extends Delivery {
  readonly kind: NewMail['kind']
  readonly subject: string
  readonly body: string
  readonly reader: string | null
}

export interface MailStore extends QueueStore<MailDelivery> {
  /**
   * Queues a mail, unless its id exists or its user is erased or has turned its kind off. Beyond `limit.most` mails of that kind in 24
   * hours, it fails at once with `limit.problem`. Returns its state if it is new.
   */
  add(
    mail: Pick<MailDelivery, 'id' | 'user' | 'kind' | 'subject' | 'body' | 'reader' | 'job'>,
    limit: { readonly most: number; readonly problem: string },
  ): Promise<Delivery['state'] | undefined>
  /** Returns the last mails of a user, newest first. */
  ofUser(user: string): Promise<readonly MailDelivery[]>
  /** Returns the kinds that a user has turned off, and the address from the identity provider. */
  settingsOf(
    user: string,
  ): Promise<{ readonly muted: readonly WarningKind[]; readonly email: string | null }>
  mute(user: string, kinds: readonly WarningKind[], origin?: Origin): Promise<void>
  /** Deletes the mails that are older than 30 days. */
  removeOld(): Promise<void>
}
