import { Agent, request } from 'undici'
import { AtelierError, systemCode } from '../../errors.ts'
import { guardedAgent, type Lookup } from './guarded-agent.ts'
import { signatureHeaders, type SignedMessage } from './signature.ts'
import { isListed, webhookProblem } from './webhook-url.ts'

const TIMEOUT_MS = 10_000

export interface SentWebhook {
  /** The HTTP status of the response; null if there was none. */
  readonly status: number | null
  /** What went wrong, as a sentence; null if the webhook was delivered. */
  readonly problem: string | null
}

/**
 * Sends a signed message once, with a timeout of 10 s and without following redirects. Only the
 * status of the response is read. Throws only the reason of `signal`.
 */
export async function sendWebhook(deps: {
  readonly url: string
  readonly message: SignedMessage
  readonly secrets: readonly Buffer[]
  /** Hosts that administrators have allowed; see webhookProblem. */
  readonly hosts: readonly string[]
  readonly userAgent: string
  readonly signal: AbortSignal
  readonly lookup?: Lookup
  readonly timeout?: number
}): Promise<SentWebhook> {
  const { url: text, message, secrets, hosts, signal, timeout = TIMEOUT_MS } = deps
  // An administrator may have removed the host from the list since the job was submitted.
  const problem = webhookProblem(text, hosts)
  if (problem !== undefined) return { status: null, problem: `The webhook ${problem}.` }
  const agent = isListed(new URL(text), hosts)
    ? new Agent({ pipelining: 0, connect: { timeout } })
    : guardedAgent({ timeout, ...(deps.lookup && { lookup: deps.lookup }) })
  const limit = AbortSignal.timeout(timeout)
  try {
    const { statusCode: status } = await request(text, {
      method: 'POST',
      dispatcher: agent,
      signal: AbortSignal.any([signal, limit]),
      headers: {
        'content-type': 'application/json',
        'user-agent': deps.userAgent,
        ...signatureHeaders(message, secrets),
      },
      body: message.body,
    })
    const isDelivered = status >= 200 && status < 300
    return { status, problem: isDelivered ? null : refused(status) }
  } catch (error) {
    signal.throwIfAborted()
    return { status: null, problem: limit.aborted ? lateSentence(timeout) : reason(error) }
  } finally {
    // Discard the rest of the response.
    agent.destroy().catch(() => undefined)
  }
}

function refused(status: number): string {
  const isRedirect = status >= 300 && status < 400
  return `The receiver responded with status ${status}${isRedirect ? ', a redirect, which is not followed' : ''}.`
}

function lateSentence(timeout: number): string {
  return `The receiver did not respond within ${timeout / 1000} seconds.`
}

function reason(error: unknown): string {
  if (error instanceof AtelierError) return error.message
  const code = systemCode(error)
  return `The receiver is unreachable${code === undefined ? '' : ` (${code})`}.`
}
