import { readFile } from 'node:fs/promises'
import type { Config } from '../../config.ts'
import { errorMessage } from '../../errors.ts'
import type { Attempt } from '../delivery.ts'

const CONNECT_MS = 10_000
/** A server may scan a large mail before it answers. */
const SILENCE_MS = 60_000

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
  readonly attachment?: Attachment | undefined
}

/** Hands a mail to the SMTP server. Never throws. */
export async function sendMail(
  config: Pick<Config, 'mail' | 'site'>,
  { id, attachment, ...message }: Message,
): Promise<Attempt> {
  const { from = '' } = config.mail
  try {
    await (
      await transportOf(config)
    ).sendMail({
      ...message,
      from: { name: config.site.name ?? 'Atelier', address: from },
      messageId: `<${id}@${from.split('@')[1]}>`,
      // Keeps out-of-office replies away (RFC 3834).
      headers: { 'Auto-Submitted': 'auto-generated' },
      attachments: attachment ? [{ ...attachment, contentTransferEncoding: 'base64' }] : [],
    })
    return { status: 250, problem: null }
  } catch (error) {
    const { responseCode: status = null, command } = error as {
      responseCode?: number
      command?: string
    }
    // A refused password or sender is a mistake of the site, so the mail waits for its correction.
    const isFinal = Number(status) >= 500 && (command === 'RCPT TO' || command === 'DATA')
    return { status, problem: problemOf(error), isFinal }
  }
}

/** Connects and signs in without sending a mail. Returns the problem, if any. */
export async function tryConnection(config: Pick<Config, 'mail'>): Promise<string | undefined> {
  return transportOf(config)
    .then((transport) => transport.verify())
    .then(() => undefined, problemOf)
}

async function transportOf(config: Pick<Config, 'mail'>) {
  const { host, port, tls, ca_file, user, password } = config.mail
  // Otherwise nodemailer would connect to localhost.
  if (host === undefined) throw new Error('mail.host is not set')
  const { createTransport } = await import('nodemailer')
  return createTransport({
    host,
    port,
    secure: tls === 'implicit',
    requireTLS: tls === 'starttls',
    ignoreTLS: tls === 'off',
    ...(ca_file !== undefined && { tls: { ca: await readFile(ca_file) } }),
    ...(user !== undefined && { auth: { user, pass: password ?? '' } }),
    connectionTimeout: CONNECT_MS,
    socketTimeout: SILENCE_MS,
    disableFileAccess: true,
    disableUrlAccess: true,
  })
}

function problemOf(error: unknown): string {
  return `Sending through the mail server failed: ${errorMessage(error)
    .replaceAll(/\p{Cc}+/gu, ' ')
    .slice(0, 300)}`
}
