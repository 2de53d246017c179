import { z } from 'zod'
import { BY_OPERATOR } from '../../auth/users/user.ts'
import { AtelierError, ERRORS } from '../../errors.ts'
import { ownCommand } from '../../system/own-command.ts'
import type { Api } from '../api.ts'
import type { FailureLimit } from '../rate-limit.ts'
import { type OpenIdDeps, openIdRoutes } from './sign-in-openid.ts'
import { describeArrival, SIGNED_IN, waysResponse, withProvider } from './sign-in-ways.ts'
import { openIdSignOutRoutes } from './sign-out-openid.ts'

/** Dependencies of sign-in with a link, and at an identity provider. */
export interface LinkDeps extends Omit<OpenIdDeps, 'failures'> {
  readonly signInLinks: { redeem(token: string): Promise<string | undefined> }
}

const signInBody = z.strictObject({ token: z.string().min(1).max(200) }).meta({ id: 'SignIn' })

/**
 * Routes for the sign-in method and for one-time links. Links work for users if the method is
 * `link`, and always for root.
 */
export function signInRoutes(api: Api, deps: LinkDeps & { failures: FailureLimit }): void {
  const { arrivals, signInLinks, ways, failures } = deps

  api.addOpen(
    {
      id: 'getSignInWays',
      method: 'get',
      path: '/sign-in',
      summary: 'Get the sign-in method',
      responses: { 200: { description: 'The sign-in method of this server.', body: waysResponse } },
    },
    ({ ctx }) => {
      ctx.set('Cache-Control', 'no-store')
      return { status: 200, body: withProvider(ways()) }
    },
  )

  api.addOpen(
    {
      id: 'signIn',
      method: 'post',
      path: '/sign-in',
      summary: 'Sign in with the token of a one-time link',
      body: signInBody,
      errors: [
        'SIGN_IN_LINK_INVALID',
        'ACCOUNT_REFUSED',
        'TOO_MANY_REQUESTS',
        'NAME_SERVICE_UNAVAILABLE',
      ],
      responses: SIGNED_IN,
    },
    async ({ body, ctx }) => {
      const user = await failures.guard(ctx, () => signInLinks.redeem(body.token))
      const arrival = describeArrival(ctx.req, 'link', deps)
      if (user === undefined) {
        arrivals.refused(new AtelierError('SIGN_IN_LINK_INVALID'), arrival)
        throw invalidLink()
      }
      const isByOperator = body.token.startsWith(BY_OPERATOR)
      const cookie = await arrivals.asAccount(user, { ...arrival, isByOperator })
      return { status: 204, headers: { 'Set-Cookie': cookie } }
    },
  )
  openIdRoutes(api, deps)
  openIdSignOutRoutes(api, deps)
}

function invalidLink(): AtelierError {
  const { message } = ERRORS.SIGN_IN_LINK_INVALID
  return new AtelierError(
    'SIGN_IN_LINK_INVALID',
    `${message} Create a new one with: ${ownCommand('sign-in')}`,
  )
}
