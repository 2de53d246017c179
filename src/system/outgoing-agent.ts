import type { SecureContext } from 'node:tls'
import { Agent, type Dispatcher, fetch, Pool, ProxyAgent } from 'undici'
import { trustedContext } from './trusted-certificates.ts'

/**
 * Returns an agent for HTTP to other services. It trusts the authorities of this system, or those of `trust`, and uses
 * the proxy that `proxyFor` returns for each server.
 */
export function outgoingAgent(
  proxyFor: (origin: URL) => URL | undefined,
  trust: () => SecureContext = trustedContext,
): Dispatcher {
  const tlsFor = ({ protocol }: URL) => (protocol === 'https:' ? { secureContext: trust() } : {})
  return new Agent({
    factory(address) {
      const origin = new URL(address)
      const proxy = proxyFor(origin)
      if (proxy === undefined) return new Pool(origin, { connect: tlsFor(origin), allowH2: false })
      return new ProxyAgent({
        uri: proxy.href,
        allowH2: false,
        requestTls: tlsFor(origin),
        proxyTls: tlsFor(proxy),
        // Like curl, it asks for a tunnel only for HTTPS, because proxies usually refuse tunnels to other ports.
        proxyTunnel: false,
      })
    },
  })
}

/** Does the same as the global `fetch`, with an agent of `outgoingAgent`. */
export async function fetchThrough(
  dispatcher: Dispatcher,
  url: string | URL,
  init: object,
): Promise<Response> {
  // Node's own types come from another version of undici.
  return (await fetch(url, { ...init, dispatcher })) as unknown as Response
}

/** Returns the status with which a proxy has refused a request of `outgoingAgent`; undefined for other errors. */
export function proxyRefusal(error: unknown): number | undefined {
  if (!(error instanceof Error)) return undefined
  // undici has the status only in its messages.
  const [, status] =
    /^Proxy (?:response|Authentication Required) \((\d+)\)/.exec(error.message) ?? []
  return status === undefined ? proxyRefusal(error.cause) : Number(status)
}
