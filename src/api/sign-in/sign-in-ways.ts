import type { IncomingMessage } from 'node:http'
import { z } from 'zod'
import type { Arrival, Arrivals } from '../../auth/arrivals.ts'
import { SIGN_IN_METHODS } from '../../config/tables/auth-table.ts'
import type { Log } from '../../log.ts'
import { textOrNull } from '../response-fields.ts'

export const waysResponse = z
  .object({
    method: z
      .enum(SIGN_IN_METHODS)
      .describe(
        'link: with a one-time link. pam: with user name and password. proxied: through an authenticating proxy. openid and saml: at an identity provider.',
      ),
    signInUrl: textOrNull.describe('The sign-in page of the proxy; null if not configured.'),
    signOutUrl: textOrNull.describe(
      'The page to open after signing out; null for the sign-in page.',
    ),
    linkCommand: z.string().describe('The command that prints a new one-time link on the server.'),
  })
  .meta({ id: 'SignInWays', description: 'How users sign in.' })

export type SignInWays = Readonly<z.input<typeof waysResponse>>

/** The path that ends the sign-in at the identity provider too, below /api/v1. */
export const PROVIDER_SIGN_OUT = '/sign-in/openid/sign-out'

/** Adds where the browser goes after signing out if users sign in at an identity provider. */
export function withProvider(ways: SignInWays): SignInWays {
  if (ways.method !== 'openid' || ways.signOutUrl !== null) return ways
  return { ...ways, signOutUrl: `/api/v1${PROVIDER_SIGN_OUT}` }
}

/** The response of a successful sign-in. */
export const SIGNED_IN = {
  204: { description: 'Signed in.', headers: { 'Set-Cookie': 'The sign-in cookie.' } },
} as const

export interface SignInDeps {
  readonly arrivals: Pick<Arrivals, 'asAccount' | 'fromProvider' | 'refused' | 'hasSignedInBefore'>
  readonly ways: () => SignInWays
  readonly isSecure: (request: IncomingMessage) => boolean
  readonly clientOf: (request: IncomingMessage) => { readonly address: string }
  readonly log: Log
}

/** Describes a request that signs in by this method. */
export function describeArrival(
  request: IncomingMessage,
  method: string,
  deps: SignInDeps,
): Arrival {
  return { method, address: deps.clientOf(request).address, secure: deps.isSecure(request) }
}
