import { createHmac } from 'node:crypto'

/** The signed parts of a message. */
export interface SignedMessage {
  /** The same for each attempt. */
  readonly id: string
  readonly sentAt: Date
  readonly body: string
}

/**
 * Returns the headers with which a receiver verifies the message (Standard Webhooks, HMAC-SHA256).
 * There is one signature per secret, and one of them must match.
 */
export function signatureHeaders(
  { id, sentAt, body }: SignedMessage,
  secrets: readonly Buffer[],
): Readonly<Record<string, string>> {
  const timestamp = String(Math.floor(sentAt.getTime() / 1000))
  const signatures = secrets.map(
    (secret) =>
      `v1,${createHmac('sha256', secret).update(`${id}.${timestamp}.${body}`).digest('base64')}`,
  )
  return {
    'webhook-id': id,
    'webhook-timestamp': timestamp,
    'webhook-signature': signatures.join(' '),
  }
}

/** Formats a secret for its owner, as Standard Webhooks libraries expect it. */
export function shownSecret(secret: Buffer): string {
  return `whsec_${secret.toString('base64')}`
}
