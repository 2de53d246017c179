import { Readable } from 'node:stream'
import type { Config } from '../../config.ts'
import { errorMessage } from '../../errors.ts'
import type { Attempt } from '../delivery.ts'
import { connectionOptions } from './connection-options.ts'
import { adviceFor, finalCause, type Refusal } from './refusals.ts'

export interface Attachment {
  readonly filename: string
  readonly content: Buffer
}

/** A mail in plain text for one recipient. */
export interface Message {
  readonly id: string
  readonly to: string
  readonly replyTo?: string | undefined
  readonly date: Date
  readonly subject: string
  readonly text: string
  readonly attachments?: readonly Attachment[]
}

/** Hands a mail to the SMTP server. Never throws. */
export async function sendMail(
  config: Pick<Config, 'mail' | 'site'>,
  { id, attachments = [], ...message }: Message,
): Promise<Attempt & { readonly isTooLarge: boolean }> {
  const { from = '' } = config.mail
  try {
    const { createTransport } = await import('nodemailer')
    await createTransport({
      ...(await connectionOptions(config)),
      disableFileAccess: true,
      disableUrlAccess: true,
    }).sendMail({
      ...message,
      from: { name: config.site.name ?? 'Atelier', address: from },
      messageId: `<${id}@${from.split('@')[1]}>`,
      // Keeps out-of-office replies away (RFC 3834).
      headers: { 'Auto-Submitted': 'auto-generated' },
      attachments: attachments.map((file) => ({ ...file, contentTransferEncoding: 'base64' })),
    })
    return { status: 250, problem: null, isTooLarge: false }
  } catch (error) {
    const cause = finalCause(error as Refusal)
    return {
      status: (error as { responseCode?: number }).responseCode ?? null,
      problem: describeFailure(error),
      isFinal: cause !== undefined,
      isTooLarge: cause === 'too large',
    }
  }
}

/**
 * Begins a mail to this address, and disconnects when the server asks for the content, so that the server discards it. Returns
 * the problem, if any. An unknown recipient is none, because the caller only needs an address of the right domain.
 */
export async function tryEnvelope(
  config: Pick<Config, 'mail'>,
  to: string,
): Promise<string | undefined> {
  try {
    await offerEnvelope(config, to)
    return undefined
  } catch (error) {
    return finalCause(error as Refusal) === 'unknown recipient' ? undefined : describeFailure(error)
  }
}

async function offerEnvelope(config: Pick<Config, 'mail'>, to: string): Promise<void> {
  const { auth, ...options } = await connectionOptions(config)
  const { default: SMTPConnection } = await import('nodemailer/lib/smtp-connection')
  const connection = new SMTPConnection(options)
  await new Promise<void>((resolve, reject) => {
    const andThen = (next: () => void) => (error?: Error | null) => (error ? reject(error) : next())
    // nodemailer reads the content only after the server has accepted DATA. This content never ends, so no mail results.
    const content = new Readable({ read: () => resolve() })
    const send = () => connection.send({ from: config.mail.from ?? '', to }, content, reject)
    connection.on('error', reject)
    connection.on('end', () => setImmediate(reject, new Error('Connection closed')))
    connection.connect(
      andThen(() =>
        auth !== undefined && connection.allowsAuth
          ? connection.login(auth, andThen(send))
          : send(),
      ),
    )
  }).finally(() => connection.close())
}

function describeFailure(error: unknown): string {
  const message = errorMessage(error)
    .replaceAll(/\p{Cc}+/gu, ' ')
    .slice(0, 300)
  const advice = adviceFor(error as Refusal)
  return `Sending through the mail server failed: ${message}${advice === undefined ? '' : ` (${advice})`}`
}
