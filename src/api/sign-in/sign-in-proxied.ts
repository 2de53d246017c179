import type { IncomingMessage } from 'node:http'
import type { ProxiedUser } from '../../auth/clients.ts'
import { AtelierError } from '../../errors.ts'
import type { Api } from '../api.ts'
import { describeArrival, type SignInDeps } from './sign-in-ways.ts'
import { SIGNED_IN } from './sign-in.ts'

export interface ProxiedDeps extends SignInDeps {
  /** Returns the user that a trusted proxy has authenticated. */
  readonly proxiedUser: (request: IncomingMessage) => ProxiedUser
}

/** `POST /sign-in/proxied`: signs in the user that the proxy names. */
export function proxiedRoutes(api: Api, deps: ProxiedDeps): void {
  const { arrivals, proxiedUser, ways, log } = deps

  api.addOpen(
    {
      id: 'signInByProxy',
      method: 'post',
      path: '/sign-in/proxied',
      summary: 'Sign in as the user that the authenticating proxy names',
      errors: [
        'NOT_SIGNED_IN',
        'SIGN_IN_FAILED',
        'ACCOUNT_REFUSED',
        'SIGN_IN_OTHERWISE',
        'NAME_SERVICE_UNAVAILABLE',
      ],
      responses: SIGNED_IN,
    },
    async ({ ctx }) => {
      if (ways().method !== 'proxied') throw new AtelierError('SIGN_IN_OTHERWISE')
      const proxied = proxiedUser(ctx.req)
      if (proxied.kind !== 'user') {
        log.warn({ reason: proxied.kind }, 'the authenticating proxy sent no valid user name')
        throw proxied.kind === 'none' ? nobody() : contradiction()
      }
      const cookie = await arrivals.asAccount(
        proxied.user,
        describeArrival(ctx.req, 'proxied', deps),
      )
      log.info({ user: proxied.user }, 'signed in through the authenticating proxy')
      return { status: 204, headers: { 'Set-Cookie': cookie } }
    },
  )
}

function nobody(): AtelierError {
  const message =
    'You are not signed in at the proxy in front of Atelier, or your request did not come through it.'
  return new AtelierError('NOT_SIGNED_IN', message)
}

function contradiction(): AtelierError {
  const message =
    'The proxy in front of Atelier did not send exactly one user name. Contact your administrator.'
  return new AtelierError('SIGN_IN_FAILED', message)
}
