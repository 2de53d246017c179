import { env } from 'node:process'
import type { CustomFetch } from 'openid-client'
import type { Dispatcher } from 'undici'
import { fetchThrough, outgoingAgent } from '../../system/outgoing-agent.ts'
import { findProxy } from '../../system/proxy-variables.ts'

let agent: Dispatcher | undefined

/** Does the same as the global `fetch`, but with the authorities of this system and the proxy of the environment. */
export const fetchFromProvider: CustomFetch = async (url, init) => {
  // Unlike curl, this uses HTTP_PROXY for HTTPS too, as the manual promises.
  const fallback = env['http_proxy'] || env['HTTP_PROXY'] || env['all_proxy']
  agent ??= outgoingAgent((origin) => findProxy(origin, { ...env, all_proxy: fallback }))
  return fetchThrough(agent, url, init)
}
