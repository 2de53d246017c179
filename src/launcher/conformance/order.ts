import { REQUEST, RESPONSE } from '../service/protocol.ts'
import type { Conversation } from './conversation.ts'
import { expect } from './verdict.ts'

const STREAMS: readonly number[] = [REQUEST.status, REQUEST.output, REQUEST.usage]
/** Messages without a response id. Posit's SDKs set it to 0. */
const UNCOUNTED: readonly number[] = [RESPONSE.error, RESPONSE.heartbeat, RESPONSE.metrics]

/**
 * Throws CheckFailure unless each response belongs to a request, non-streaming requests have one response, and
 * responses are numbered.
 */
export function expectOrder(conversation: Conversation): void {
  const numbers = new Set<number>()
  for (const { messageType, requestId, responseId, sequences } of conversation.messages) {
    const ids = sequences?.map((each) => each.requestId) ?? []
    for (const id of ids.length > 0 ? ids : [requestId]) {
      const isKnown = id === 0 || conversation.requests.has(id)
      expect(isKnown, `The plugin responded to request ${id}, which does not exist.`)
    }
    if (UNCOUNTED.includes(messageType)) continue
    expect(responseId !== undefined, `A response of type ${messageType} has no \`responseId\`.`)
    expect(!numbers.has(responseId), `Two responses have the \`responseId\` ${responseId}.`)
    numbers.add(responseId)
  }
  for (const [requestId, { messageType }] of conversation.requests) {
    const count = conversation.responses(requestId).length
    const isOnce = STREAMS.includes(messageType) || count <= 1
    expect(isOnce, `A request of type ${messageType} got ${count} responses instead of one.`)
  }
}
