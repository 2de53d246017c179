// Requests through the user's proxy and with the site's authorities, neither of which Node's `fetch` can do.
import http, { type Agent, type IncomingMessage } from 'node:http'
import type { PeerCertificate, SecureContext } from 'node:tls'
import { errorMessage, systemCode } from '../../errors.ts'
import { CommandFailure } from '../failure.ts'
import type { Route } from './login.ts'
import { ownCommand } from '../../system/own-command.ts'
import { findProxy } from '../../system/proxy-variables.ts'

/** How long an idle connection stays open, in ms. It is shorter than the limits of common servers. */
const IDLE_MS = 4000

const UNKNOWN_AUTHORITY = /^(UNABLE_TO_(VERIFY_LEAF|GET_ISSUER)|.*SELF_SIGNED)/

/** The options of requests and WebSockets for one server. */
export interface Transport {
  readonly agent?: Agent
  readonly secureContext?: SecureContext
}

export interface Sent {
  readonly method: string
  readonly headers: Readonly<Record<string, string>>
  readonly body?: string
  readonly signal: AbortSignal
}

/** Returns the proxy of a route, if it has one. Throws a CommandFailure if its variable is invalid. */
export function proxyOf(
  { address, isDirect }: Route,
  environment: NodeJS.ProcessEnv,
): URL | undefined {
  try {
    return isDirect ? undefined : findProxy(address, environment)
  } catch (error) {
    throw new CommandFailure('ENVIRONMENT', errorMessage(error))
  }
}

/** Returns the authorities of this system together with those of the route. */
export async function trustOf({ authorities }: Route): Promise<SecureContext> {
  const { createSecureContext } = await import('node:tls')
  const { trustedCertificates, trustedContext } =
    await import('../../system/trusted-certificates.ts')
  if (authorities === undefined) return trustedContext()
  return createSecureContext({ ca: [...trustedCertificates(), authorities] })
}

/** Returns the transport for a route. Throws like `proxyOf`. */
export async function createTransport(
  route: Route,
  environment: NodeJS.ProcessEnv,
): Promise<Transport> {
  const proxy = proxyOf(route, environment)
  const { protocol, hostname } = new URL(route.address)
  const trust = [protocol, proxy?.protocol].includes('https:') && {
    secureContext: await trustOf(route),
  }
  if (proxy === undefined) return { ...trust }
  if (!proxy.protocol.startsWith('http')) {
    const message = `SSH needs an HTTP proxy, but ${proxy.host} is a SOCKS proxy. Set HTTPS_PROXY to an HTTP proxy, or add ${hostname} to NO_PROXY.`
    throw new CommandFailure('ENVIRONMENT', message)
  }
  const { HttpsProxyAgent } = await import('https-proxy-agent')
  const { checkServerIdentity } = await import('node:tls')
  // If the server has an IP address, the agent would compare its certificate with the name of the proxy.
  const identity = {
    checkServerIdentity: (_: string, peer: PeerCertificate) =>
      checkServerIdentity(hostname.replace(/[[\]]/g, ''), peer),
  }
  return { ...trust, ...identity, agent: new HttpsProxyAgent(proxy, { ...trust }) }
}

/** Returns a transport without a proxy, which keeps its connections open between requests. */
export async function directTransport(route: Route, { protocol }: URL): Promise<Transport> {
  const options = { keepAlive: true, timeout: IDLE_MS }
  if (protocol === 'http:') return { agent: new http.Agent(options) }
  const https = await import('node:https')
  return { agent: new https.Agent(options), secureContext: await trustOf(route) }
}

/** Sends a request, and returns the response without following a redirect. */
export async function send(transport: Transport, url: URL, sent: Sent): Promise<IncomingMessage> {
  const { body, ...options } = sent
  const { request } = url.protocol === 'https:' ? await import('node:https') : http
  // Node adds no length to the body of a DELETE.
  const length = body !== undefined && { 'content-length': Buffer.byteLength(body) }
  const headers = { ...options.headers, ...length }
  return new Promise((resolve, reject) => {
    request(url, { ...transport, ...options, headers }, resolve)
      .on('error', reject)
      .end(body)
  })
}

/** Returns the failure for an error about the server's certificate; undefined for other errors. */
export function certificateFailure(address: string, error: unknown): CommandFailure | undefined {
  const code = systemCode(error) ?? ''
  const advice = UNKNOWN_AUTHORITY.test(code)
    ? ` If your site has its own certificate authority, add it to this system, name its file in NODE_EXTRA_CA_CERTS, or run: ${ownCommand(`login ${address} --ca FILE`)}`
    : ''
  if (advice === '' && !code.includes('CERT')) return undefined
  const message = `The certificate of ${address} is not trusted: ${(error as Error).message}.${advice}`
  return new CommandFailure('CERTIFICATE', message)
}

/** Returns the failure for a request through a proxy. `cause` is an error, or the status of the proxy's refusal. */
export function proxyFailure(address: string, proxy: URL, cause: unknown): CommandFailure {
  const reason = typeof cause === 'number' ? `status ${cause}` : errorMessage(cause)
  return new CommandFailure(
    'NOT_RUNNING',
    `Atelier does not answer at ${address} through the proxy ${proxy.host} (${reason}). If this server needs no proxy, add ${new URL(address).hostname} to NO_PROXY.`,
    { cause },
  )
}
