import type { LiveConfig } from '../../config/live-config.ts'
import { PlainProvider } from '../oauth/plain-provider.ts'
import { OpenIdProvider, type Provider } from './provider.ts'

/** Returns the provider of the method openid. */
export function configuredProvider(deps: { readonly live: Pick<LiveConfig, 'config'> }): Provider {
  const isPlain = deps.live.config.auth.oauth_service !== undefined
  return isPlain ? new PlainProvider(deps) : new OpenIdProvider(deps)
}
