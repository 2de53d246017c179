import type { Dispatcher } from 'undici'
import type { Route } from './login.ts'
import {
  certificateFailure,
  directTransport,
  proxyFailure,
  proxyOf,
  send,
  type Sent,
  type Transport,
  trustOf,
} from './transport.ts'

/** A response of a server. Node's own `Response` would load all of `fetch`. */
export interface ServerResponse {
  readonly status: number
  readonly location: string | undefined
  /** The values of Set-Cookie. */
  readonly cookies: readonly string[]
  readonly body: AsyncIterable<Uint8Array> | Iterable<Uint8Array>
}

export type Fetch = (url: URL, sent: Sent) => Promise<ServerResponse>

/**
 * Returns a `fetch` for `ApiClient`, with the authorities and the proxy of a route. It follows no redirects, and throws
 * a CommandFailure if the certificate or the proxy is the cause.
 */
export function fetchAlong(route: Route, environment: NodeJS.ProcessEnv): Fetch {
  let along: Fetch | undefined
  return async (url, sent) => {
    const proxy = proxyOf(route, environment)
    along ??= proxy === undefined ? fetchDirectly(route) : fetchThroughProxy(route, proxy)
    return along(url, sent)
  }
}

function fetchDirectly(route: Route): Fetch {
  // The other nodes of a cluster may have another protocol.
  const transports: Record<string, Promise<Transport>> = {}
  return async (url, sent) => {
    const transport = await (transports[url.protocol] ??= directTransport(route, url))
    const response = await send(transport, url, sent).catch((error: unknown) => {
      throw certificateFailure(url.origin, error) ?? error
    })
    const { location, 'set-cookie': cookies = [] } = response.headers
    return { status: response.statusCode ?? 0, location, cookies, body: response }
  }
}

function fetchThroughProxy(route: Route, proxy: URL): Fetch {
  let dispatcher: Dispatcher | undefined
  return async (url, sent) => {
    const { fetchThrough, outgoingAgent, proxyRefusal } =
      await import('../../system/outgoing-agent.ts')
    if (dispatcher === undefined) {
      const trust = await trustOf(route)
      dispatcher = outgoingAgent(
        () => proxy,
        () => trust,
      )
    }
    try {
      const { status, headers, body } = await fetchThrough(dispatcher, url, {
        ...sent,
        redirect: 'manual',
      })
      const location = headers.get('location') ?? undefined
      return { status, location, cookies: headers.getSetCookie(), body: body ?? [] }
    } catch (error) {
      const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error
      throw (
        certificateFailure(url.origin, cause) ??
        proxyFailure(url.origin, proxy, proxyRefusal(error) ?? cause)
      )
    }
  }
}
