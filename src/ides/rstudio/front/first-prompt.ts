import type { IncomingMessage, ServerResponse } from 'node:http'
import { json } from 'node:stream/consumers'
import type { Call } from './calls.ts'
import type { ClientEvent } from './events.ts'
import { pathOf, sendJson } from './forward.ts'

/** What R sends at the end of a command. Only the prompt hides the console's stop sign. */
const IDLE: readonly ClientEvent[] = [
  { type: 'busy', data: { value: false } },
  { type: 'console_prompt', data: { prompt: '> ', history: true, default: true, language: 'R' } },
]

/**
 * Resets the console of a page that stayed open while its session started again. The page may still wait for the end of a
 * command, and an R that resumes sends no prompt. The returned function responds to the first poll of such a page, and
 * returns false for all other requests.
 */
export function firstPrompt(): (
  request: IncomingMessage,
  response: ServerResponse,
) => Promise<boolean> {
  let isDue = true
  return async (request, response) => {
    const path = pathOf(request)
    // A page that loads gets the state of the console from R.
    if (path === '/rpc/client_init') isDue = false
    if (!isDue || path !== '/events/get_events') return false
    isDue = false
    const { params } = (await json(request)) as Partial<Call>
    // The page acknowledges events by their ids, so a new id would make it miss one of R's.
    const [id] = params ?? []
    sendJson(response, { result: IDLE.map((event) => ({ id, ...event })) })
    return true
  }
}
