import type { IncomingMessage } from 'node:http'
import type { ProxiedUser } from '../../auth/clients.ts'
import { AtelierError } from '../../errors.ts'
import type { Api } from '../api.ts'
import { MAY_QUEUE, type QueueDeps, signInInTurn } from './queued-sign-in.ts'
import { describeArrival } from './sign-in-ways.ts'

export interface ProxiedDeps extends QueueDeps {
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
        'TOO_MANY_REQUESTS',
        'NAME_SERVICE_UNAVAILABLE',
      ],
      ...MAY_QUEUE,
    },
    async ({ ctx }) => {
      if (ways().method !== 'proxied') throw new AtelierError('SIGN_IN_OTHERWISE')
      const proxied = proxiedUser(ctx.req)
      if (proxied.kind !== 'user') {
        log.warn({ reason: proxied.kind }, 'the authenticating proxy sent no valid user name')
        throw proxied.kind === 'none' ? nobody() : contradiction()
      }
      const { user } = proxied
      const arrival = describeArrival(ctx.req, 'proxied', deps)
      return signInInTurn(ctx, deps, user, async () => {
        const cookie = await arrivals.asAccount(user, arrival)
        log.info({ user }, 'signed in through the authenticating proxy')
        return cookie
      })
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
