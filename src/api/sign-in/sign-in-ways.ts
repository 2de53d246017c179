import { z } from 'zod'
import { SIGN_IN_METHODS } from '../../config/tables/auth-table.ts'

/** How users sign in on this server. */
export const waysAnswer = z
  .object({
    method: z
      .enum(SIGN_IN_METHODS)
      .describe(
        'link: with a one-time link. pam: with user name and password. proxied: through an authenticating proxy. openid: at an identity provider.',
      ),
    signInUrl: z
      .string()
      .nullable()
      .describe('The sign-in page of the proxy; null if not configured.'),
    signOutUrl: z
      .string()
      .nullable()
      .describe('The page to open after signing out; null for the sign-in page.'),
    linkCommand: z.string().describe('The command that prints a new one-time link on the server.'),
  })
  .meta({ id: 'SignInWays', description: 'How users sign in.' })

/** `waysAnswer` as a type. */
export type SignInWays = Readonly<z.input<typeof waysAnswer>>

/** The path that ends the sign-in at the identity provider too, below /api/v1. */
export const PROVIDER_SIGN_OUT = '/sign-in/openid/sign-out'

/** Adds where the browser goes after signing out if users sign in at an identity provider. */
export function withProvider(ways: SignInWays): SignInWays {
  if (ways.method !== 'openid' || ways.signOutUrl !== null) return ways
  return { ...ways, signOutUrl: `/api/v1${PROVIDER_SIGN_OUT}` }
}
