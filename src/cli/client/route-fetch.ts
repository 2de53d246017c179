import type { Dispatcher } from 'undici'
import type { Route } from './login.ts'
import { certificateFailure, proxyFailure, proxyOf, type Sent, trustOf } from './transport.ts'

/**
 * Returns a `fetch` for `ApiClient`, with the authorities and the proxy of a route. It follows no redirects, and throws
 * a CommandFailure if the certificate or the proxy is the cause.
 */
export function fetchAlong(
  route: Route,
  environment: NodeJS.ProcessEnv,
): (url: URL, sent: Sent) => Promise<Response> {
  let dispatcher: Dispatcher | undefined
  return async (url, sent) => {
    const proxy = proxyOf(route, environment)
    const init = { ...sent, redirect: 'manual' } as const
    // Node's own client loads faster, and commands in sessions need no more.
    if (proxy === undefined && url.protocol === 'http:') return fetch(url, init)
    const { fetchThrough, outgoingAgent, proxyRefusal } =
      await import('../../system/outgoing-agent.ts')
    dispatcher ??= outgoingAgent(
      () => proxy,
      () => trustOf(route),
    )
    try {
      return await fetchThrough(dispatcher, url, init)
    } catch (error) {
      const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error
      const failure =
        certificateFailure(url.origin, cause) ??
        (proxy && proxyFailure(url.origin, proxy, proxyRefusal(error) ?? cause))
      throw failure ?? error
    }
  }
}
