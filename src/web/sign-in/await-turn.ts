import type { SignInWait } from '../../api/sign-in/sign-in-wait.ts'
import { type Api, ApiError } from '../api/api.ts'

const RETRY_MS = 2000
/** Enough for the restart of a node. */
const MAX_FAILURES = 60
/** The codes of requests that have not reached the queue. UNKNOWN comes from a load balancer. */
const UNREACHED = new Set(['NETWORK', 'UNKNOWN', 'NODE_UNREACHABLE', 'NODE_STOPPING'])

/**
 * Waits until a first sign-in has finished, also while no node responds. `onAhead` gets the number of earlier ones. Throws
 * SIGN_IN_TIMED_OUT if a restart has emptied the queue.
 */
export async function awaitTurn(
  api: Pick<Api, 'request'>,
  first: SignInWait,
  onAhead: (ahead: number) => void,
): Promise<void> {
  let wait: SignInWait | null = first
  let failures = 0
  while (wait !== null) {
    onAhead(wait.ahead)
    const path: string = `/sign-in/queue?node=${encodeURIComponent(wait.node)}`
    try {
      wait = await api.request<SignInWait | null>('POST', path, { body: { ticket: wait.ticket } })
      failures = 0
    } catch (error) {
      const isUnreached = error instanceof ApiError && UNREACHED.has(error.code)
      if (!isUnreached || ++failures > MAX_FAILURES) throw error
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS))
    }
  }
}
