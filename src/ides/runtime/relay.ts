import { once } from 'node:events'
import type { ClientRequest, IncomingMessage, ServerResponse } from 'node:http'
import { pipeline } from 'node:stream/promises'

// The fronts of web apps and of RStudio forward requests with these two steps.

/** Returns the reply to a forwarded request, which ends if the client of `response` leaves. Rejects if the connection fails. */
export async function awaitReply(
  sent: ClientRequest,
  response: ServerResponse,
): Promise<IncomingMessage> {
  // Errors after the reply has begun also end the reply.
  sent.on('error', () => {})
  response.once('close', () => sent.destroy())
  const [reply] = (await once(sent, 'response')) as [IncomingMessage]
  return reply
}

/** Streams a reply to the client as it is. */
export function relayReply(reply: IncomingMessage, response: ServerResponse): Promise<void> {
  const { connection: _, ...headers } = reply.headers
  response.writeHead(reply.statusCode ?? 502, headers)
  // An event stream may stay silent after its headers.
  if (headers['content-length'] === undefined) response.flushHeaders()
  return pipeline(reply, response)
}
