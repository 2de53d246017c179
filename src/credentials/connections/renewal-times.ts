import type { OAuthTokens } from '../../auth/oauth/oauth-client.ts'
import type { KeptContent } from '../kept-credentials.ts'

/** The most that is left of a token's life at its renewal. At some services, a renewal ends the token that a job still uses. */
const MARGIN_SECONDS = 300
/** The longest time between two renewals. Gitea's refresh tokens last 30 days, and its answer does not say so. */
const KEEP_ALIVE_SECONDS = 7 * 86_400

/** Returns when tokens that have arrived at `now` need a renewal, or end. */
export function renewalTimes(tokens: OAuthTokens, now: number): Omit<KeptContent, 'sealed'> {
  const { expires_in: life, refresh_token_expires_in: refreshLife = Infinity } = tokens
  const after = (seconds: number | undefined) =>
    seconds === undefined ? null : new Date(now + seconds * 1000)
  if (!tokens.refresh_token) return { renewAt: null, keepAliveAt: null, endsAt: after(life) }
  return {
    renewAt: after(life && life - Math.min(life / 10, MARGIN_SECONDS)),
    keepAliveAt: after(Math.min(refreshLife / 2, KEEP_ALIVE_SECONDS)),
    endsAt: null,
  }
}
