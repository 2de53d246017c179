import type { LiveConfig } from '../../config/live-config.ts'
import { asAtelierError, AtelierError } from '../../errors.ts'
import type { Log } from '../../log.ts'
import { DeliveryQueue } from '../delivery-queue.ts'
import { type Attempt, OF_LOCKED_USER, type QueueStore } from '../delivery.ts'
import { NO_ADDRESS, readerProblem } from './addresses.ts'
import { type MailDelivery, SENT_IN_PART } from './mail.ts'
import type { Outbox } from './outbox.ts'
import { type Attachment, type Message, sendMail } from './smtp.ts'

/** Longer than reading and sending a document should take. */
const LEASE_MS = 180_000
/** Mail servers allow a client few connections, and each document is in memory. */
const AT_ONCE = 2
const MIB = 1024 * 1024
const MINUTE = 60_000
const HOUR = 60 * MINUTE
/** Mail waits for five days, as RFC 5321 advises, so that a mistake of the site can outlast a long weekend. */
const WAITS = [
  5000,
  30_000,
  2 * MINUTE,
  10 * MINUTE,
  30 * MINUTE,
  HOUR,
  ...Array.from({ length: 40 }, () => 3 * HOUR),
]

const WITHHELD = {
  missing: 'The job has left no document, or it was moved or deleted.',
  unwritten: 'The job has written none of the files for its readers.',
  'too many': 'The job has written more files for its readers than one mail may have.',
  changed: 'A file was changed after the end of the job.',
  shared:
    'Another job ran at the same time, and names the same files for other readers. Give each job its own names.',
  'ended early': 'The notebook ended early, so it has nothing to send.',
  'removed reader': 'The reader was removed from the schedule.',
} as const

interface Documents {
  readonly attachments: readonly Attachment[]
  /** The names of the files that the job should have written. */
  readonly unwritten: readonly string[]
}

export type ReadDocument = (
  mail: { user: string; job: string; reader: string },
  maxBytes: number,
) => Promise<Documents | keyof typeof WITHHELD | 'too large'>

interface MailDeps {
  readonly store: QueueStore<MailDelivery>
  readonly outbox: Pick<Outbox, 'add' | 'addressOf'>
  readonly live: Pick<LiveConfig, 'config'>
  readonly isLocked: (user: string) => boolean
  readonly readDocument: ReadDocument
  readonly log: Log
}

/** Returns the task that sends the queued mails. */
export function mailQueue(deps: MailDeps): DeliveryQueue<MailDelivery> {
  const { store, live, outbox, log } = deps
  return new DeliveryQueue({
    name: 'deliver-mail',
    noun: 'mail',
    leaseMs: LEASE_MS,
    atOnce: AT_ONCE,
    waits: WAITS,
    isOn: () => live.config.mail.host !== undefined,
    store,
    attempt: (mail, signal) => unlessAborted(attempt(deps, mail), signal),
    async beforeGivingUp({ id, user, job, reader, subject }, problem) {
      if (reader === null || problem === WITHHELD['ended early']) return
      const lines = [`${reader} did not get all that the job should send. ${problem}`]
      await outbox.add({
        occasion: id,
        user,
        kind: 'unsent',
        subject: `Not sent${problem?.startsWith(SENT_IN_PART) ? ' in full' : ''}: ${subject}`,
        lines,
        page: `/jobs/${job}`,
      })
    },
    log,
  })
}

async function attempt(deps: MailDeps, mail: MailDelivery): Promise<Attempt> {
  const { id, user, reader, job, subject, body: text, createdAt: date } = mail
  if (deps.isLocked(user)) return OF_LOCKED_USER
  const own = await deps.outbox.addressOf(user)
  const message = { id, date, subject, text }
  if (reader !== null && job !== null)
    return sendDocument(deps, { user, job, reader }, { ...message, to: reader, replyTo: own })
  return own === undefined ? refusal(NO_ADDRESS) : send(deps.live.config, { ...message, to: own })
}

async function sendDocument(
  { live: { config }, readDocument }: MailDeps,
  source: Parameters<ReadDocument>[0],
  message: Message,
): Promise<Attempt> {
  // An administrator may have removed the domain since the job was submitted.
  const problem = readerProblem(message.to, config)
  if (problem !== undefined) return refusal(problem)
  const limit = config.mail.document_limit_mib
  const documents = await readDocument(source, limit * MIB).catch((error: unknown) =>
    asAtelierError(error),
  )
  if (documents instanceof AtelierError)
    return { status: null, problem: `The document cannot be read. ${documents.message}` }
  if (documents !== 'too large') {
    if (typeof documents === 'string') return refusal(WITHHELD[documents])
    const { attachments, unwritten } = documents
    const lack = unwritten.length > 0 && `The job did not write ${unwritten.join(', ')}.`
    const text = lack ? `${message.text}\n\n${lack}` : message.text
    const { isTooLarge, ...sent } = await sendMail(config, { ...message, text, attachments })
    if (!isTooLarge)
      return lack && sent.problem === null ? refusal(`${SENT_IN_PART} ${lack}`) : sent
  }
  const why = `The results are larger than ${documents === 'too large' ? `${limit} MiB` : 'the mail server allows'}, so they are not attached.`
  const sent = await send(config, {
    ...message,
    text: `${message.text}\n\n${why} Ask ${source.user} for them.`,
  })
  return sent.problem === null ? refusal(`${SENT_IN_PART} ${why}`) : sent
}

async function send(...args: Parameters<typeof sendMail>): Promise<Attempt> {
  const { isTooLarge: _, ...sent } = await sendMail(...args)
  return sent
}

function refusal(problem: string): Attempt {
  return { status: null, problem, isFinal: true }
}

/** A node that shuts down does not wait for a slow mail server. Another node then repeats the mail. */
function unlessAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason as Error)
    signal.addEventListener('abort', abort)
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort))
  })
}
