import { env } from 'node:process'
import { type Dispatcher, request } from 'undici'
import { AtelierError, systemCode } from '../../errors.ts'
import { outgoingAgent, proxyRefusal } from '../../system/outgoing-agent.ts'
import { findProxy, InvalidProxy } from '../../system/proxy-variables.ts'
import { guardedAgent, type Lookup, refuseKnownPrivate } from './guarded-agent.ts'
import { parseRetryAfter } from './retry-after.ts'
import { signatureHeaders, type SignedMessage } from './signature.ts'
import { isListed, webhookProblem } from './webhook-url.ts'

const TIMEOUT_MS = 10_000

export interface SentWebhook {
  /** The HTTP status of the response; null if there was none. */
  readonly status: number | null
  /** What went wrong, as a sentence; null if the webhook was delivered. */
  readonly problem: string | null
  /** How long the receiver asks to wait before the next attempt, in ms. */
  readonly retryAfterMs?: number
}

/**
 * Sends a signed message once, with a timeout of 10 s and without following redirects. The body
 * of the response is not read. Throws only the reason of `signal`.
 */
export async function sendWebhook(deps: {
  readonly url: string
  readonly message: SignedMessage
  readonly secrets: readonly Buffer[]
  /** Hosts that administrators have allowed; see webhookProblem. */
  readonly hosts: readonly string[]
  readonly userAgent: string
  readonly signal: AbortSignal
  /** The variables that name the proxy. */
  readonly environment?: NodeJS.ProcessEnv
  readonly lookup?: Lookup
  readonly timeout?: number
}): Promise<SentWebhook> {
  const { url: text, message, secrets, hosts, signal, timeout = TIMEOUT_MS } = deps
  // An administrator may have removed the host from the list since the job was submitted.
  const problem = webhookProblem(text, hosts)
  if (problem !== undefined) return { status: null, problem: `The webhook ${problem}.` }
  const url = new URL(text)
  const guard = isListed(url, hosts)
    ? undefined
    : { timeout, ...(deps.lookup && { lookup: deps.lookup }) }
  let proxy: URL | undefined
  let agent: Dispatcher | undefined
  let limit: AbortSignal | undefined
  try {
    proxy = findProxy(url, deps.environment ?? env)
    if (guard && proxy) await refuseKnownPrivate(url, guard, signal)
    agent = guard && !proxy ? guardedAgent(guard) : outgoingAgent(() => proxy)
    limit = AbortSignal.timeout(timeout)
    const { statusCode: status, headers } = await request(text, {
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
    if (status >= 200 && status < 300) return { status, problem: null }
    const retryAfterMs = parseRetryAfter(headers['retry-after'], Date.now())
    return { status, problem: refused(status), ...(retryAfterMs && { retryAfterMs }) }
  } catch (error) {
    signal.throwIfAborted()
    return { status: null, problem: limit?.aborted ? lateSentence(timeout) : reason(error, proxy) }
  } finally {
    // Discard the rest of the response.
    agent?.destroy().catch(() => undefined)
  }
}

function refused(status: number): string {
  const isRedirect = status >= 300 && status < 400
  return `The receiver responded with status ${status}${isRedirect ? ', a redirect, which is not followed' : ''}.`
}

function lateSentence(timeout: number): string {
  return `The receiver did not respond within ${timeout / 1000} seconds.`
}

/** Users read this, so it does not name the proxy. */
function reason(error: unknown, proxy: URL | undefined): string {
  if (error instanceof AtelierError) return error.message
  if (error instanceof InvalidProxy) return `The node's variable ${error.message}`
  const status = proxyRefusal(error)
  if (status !== undefined) return `The site's proxy refused the connection with status ${status}.`
  const code = systemCode(error)
  const way = proxy === undefined ? '' : " through the site's proxy"
  return `The receiver is unreachable${way}${code === undefined ? '' : ` (${code})`}.`
}
