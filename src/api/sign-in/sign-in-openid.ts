import type { Context } from 'koa'
import { z } from 'zod'
import type { Audit } from '../../audit/audit-event.ts'
import type { ProviderProof } from '../../auth/arrivals.ts'
import { describeFailure, OfflineRefused } from '../../auth/openid/failures.ts'
import type { OpenIdSignIn } from '../../auth/openid/openid-sign-in.ts'
import type { OpenIdSignOut } from '../../auth/openid/openid-sign-out.ts'
import type { SignIns } from '../../auth/sign-ins.ts'
import { AtelierError } from '../../errors.ts'
import type { Log } from '../../log.ts'
import type { Api } from '../api.ts'
import type { FailureLimit } from '../rate-limit.ts'
import { MAY_QUEUE, type QueueDeps, signInInTurn } from './queued-sign-in.ts'
import { describeArrival, PROVIDER_SIGN_OUT } from './sign-in-ways.ts'

export interface OpenIdDeps extends QueueDeps {
  readonly openId: OpenIdSignIn
  readonly openIdSignOut: OpenIdSignOut
  readonly signIns: Pick<SignIns, 'reader'>
  readonly audit: Audit
  /** Failed attempts by client address. */
  readonly failures: FailureLimit
}

/** The request that begins a sign-in at an identity provider. */
const nextBody = z
  .strictObject({
    next: z
      .string()
      .max(2000)
      .startsWith('/')
      .optional()
      .describe('The path that the user wants to open after signing in.'),
    mayChange: z
      .boolean()
      .default(false)
      .describe('Whether the user may want another account than the last one.'),
  })
  .meta({ id: 'BeginOpenIdSignIn' })

/** What the operations that begin such a sign-in have in common. */
export const BEGINNING = {
  body: nextBody,
  errors: ['SIGN_IN_OTHERWISE', 'SIGN_IN_UNAVAILABLE'],
  responses: {
    200: {
      description: 'The page that the browser must open next.',
      headers: { 'Set-Cookie': 'The encrypted state of this attempt.' },
      body: z.object({ url: z.string() }),
    },
  },
} as const

/** What the operations that finish a sign-in at a provider have in common. */
export const FINISHING = {
  errors: [
    'SIGN_IN_FAILED',
    'ACCOUNT_REFUSED',
    'SIGN_IN_OTHERWISE',
    'SIGN_IN_UNAVAILABLE',
    'TOO_MANY_REQUESTS',
    'DATABASE_UNAVAILABLE',
    'NAME_SERVICE_UNAVAILABLE',
  ],
  ...MAY_QUEUE,
} as const

const answerBody = z
  .strictObject({
    query: z
      .string()
      .min(1)
      .max(16_000)
      .describe('The query with which the provider has sent the browser back to /sign-in.'),
  })
  .meta({ id: 'OpenIdSignIn' })

/** The only path that needs the cookie for signing out at the provider. */
export const SIGN_OUT_PATH = `/api/v1${PROVIDER_SIGN_OUT}`

const EXPIRED = 'This sign-in has expired, or it began in another browser. Sign in again.'

export function openIdRoutes(api: Api, deps: OpenIdDeps): void {
  const { openId, openIdSignOut, signIns, ways, isSecure, log } = deps

  const browserOf = ({ req }: Context) => {
    if (ways().method !== 'openid') throw new AtelierError('SIGN_IN_OTHERWISE')
    return { headers: req.headers, secure: isSecure(req) }
  }
  const logged = loggingFailure(log)

  api.addOpen(
    {
      id: 'beginOpenIdSignIn',
      method: 'post',
      path: '/sign-in/openid/begin',
      summary: 'Begin to sign in at the identity provider',
      ...BEGINNING,
    },
    async ({ body, ctx }) => {
      const browser = browserOf(ctx)
      const { next, mayChange } = body
      const wanted = { address: addressOf(ctx, browser.secure), next, mayChange }
      const { url, cookies } = await openId.begin(browser, wanted).catch(logged)
      for (const cookie of cookies) ctx.append('Set-Cookie', cookie)
      return { status: 200, body: { url } }
    },
  )

  api.addOpen(
    {
      id: 'signInByOpenId',
      method: 'post',
      path: '/sign-in/openid',
      summary: 'Sign in with the answer of the identity provider',
      body: answerBody,
      ...FINISHING,
      responses: {
        ...FINISHING.responses,
        200: {
          ...BEGINNING.responses[200],
          description:
            'The provider has refused offline_access. The sign-in continues on this page.',
        },
      },
    },
    async ({ body, ctx }) => {
      const browser = browserOf(ctx)
      const { secure } = browser
      const query = new URLSearchParams(body.query)
      const attempt = await openId.findAttempt(browser, query)
      if (attempt === undefined) {
        // With the back button, users return to an answer that this browser has already used.
        if ((await signIns.reader(ctx.req)) !== undefined) return { status: 204 }
        throw new AtelierError('SIGN_IN_FAILED', EXPIRED)
      }
      ctx.append('Set-Cookie', openId.clear(attempt, secure))
      const prove = () =>
        openId.finish(attempt, query).catch((error: unknown) => {
          if (error instanceof OfflineRefused) return error
          throw error
        })
      const proof = await countingFailure(ctx, 'openid', deps, prove).catch(logged)
      if (proof instanceof OfflineRefused) {
        log.warn('the identity provider refuses offline_access, so a sign-in continues without it')
        const address = addressOf(ctx, secure)
        const wanted = { address, next: undefined, mayChange: false, isRetry: true }
        const { url, cookies } = await openId.begin(browser, wanted).catch(logged)
        for (const cookie of cookies) ctx.append('Set-Cookie', cookie)
        return { status: 200, body: { url } }
      }
      const { signIn: id, identity, sid, idToken } = proof
      const { user } = identity
      // Also for users without access, so that they can sign out there and use another account.
      const place = { secure, path: SIGN_OUT_PATH }
      ctx.append('Set-Cookie', await openIdSignOut.prepare({ id, user, sid, idToken }, place))
      return signInFromProvider(ctx, 'openid', deps, proof)
    },
  )
}

/** Finishes an attempt, and counts it as a failed sign-in of this client if the provider does not confirm the user. */
export async function countingFailure<Proof>(
  ctx: Context,
  method: string,
  deps: QueueDeps & { readonly failures: FailureLimit },
  finish: () => Promise<Proof>,
): Promise<Proof> {
  let refusal: unknown
  const attempt = async () => {
    try {
      return await finish()
    } catch (error) {
      deps.arrivals.refused(error, describeArrival(ctx.req, method, deps))
      if (!(error instanceof AtelierError) || error.code !== 'SIGN_IN_FAILED') throw error
      refusal = error
      return undefined
    }
  }
  const proven = await deps.queue.confirm(() => deps.failures.guard(ctx, attempt))
  if (proven === undefined) throw refusal
  return proven
}

/** Signs in the user that a provider has confirmed. */
export function signInFromProvider(
  ctx: Context,
  method: string,
  deps: QueueDeps,
  proof: ProviderProof,
) {
  const { arrivals, log } = deps
  const { user } = proof.identity
  const arrival = describeArrival(ctx.req, method, deps)
  return signInInTurn(ctx, deps, user, async () => {
    const cookie = await arrivals.fromProvider(proof, arrival).catch(loggingFailure(log))
    log.info({ user }, 'signed in at the identity provider')
    return cookie
  })
}

/** Returns a function that logs why a sign-in at a provider has failed, and throws the error again. */
export function loggingFailure(log: Log): (error: unknown) => never {
  return (error) => {
    log.warn({ reason: describeFailure(error) }, 'sign-in at the identity provider failed')
    throw error
  }
}

/** Returns the address at which the browser sees this server. The check of the origin has compared it with the host. */
export function addressOf({ req }: Context, secure: boolean): string {
  return req.headers.origin ?? `${secure ? 'https' : 'http'}://${req.headers.host ?? ''}`
}
