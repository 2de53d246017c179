import type { IncomingMessage } from 'node:http'
import type { Context } from 'koa'
import { z } from 'zod'
import type { AccountCache } from '../../auth/account-access.ts'
import type { ClusterKey } from '../../auth/cluster-key.ts'
import type { SignInAttempt } from '../../auth/openid/attempts.ts'
import { OpenIdSignIn, reasonOf } from '../../auth/openid/openid-sign-in.ts'
import type { SignIns } from '../../auth/sign-ins.ts'
import type { LiveConfig } from '../../config/live-config.ts'
import type { Database } from '../../database/connect.ts'
import { PostgresOpenIdUsers } from '../../database/stores/openid-users.ts'
import { AtelierError } from '../../errors.ts'
import type { Log } from '../../log.ts'
import type { Api } from '../api.ts'
import type { FailureLimit } from '../rate-limit.ts'
import { PROVIDER_SIGN_OUT, type SignInWays } from './sign-in-ways.ts'

/** Dependencies of sign-in at an identity provider. */
export interface OpenIdParts {
  readonly live: Pick<LiveConfig, 'config'>
  readonly clusterKey: ClusterKey
  readonly database: Pick<Database, 'query'>
  readonly accounts: Pick<AccountCache, 'forget'>
  readonly signIns: Pick<SignIns, 'begin' | 'visitor'>
  readonly ways: () => SignInWays
  readonly isSecure: (request: IncomingMessage) => boolean
  /** Failed attempts by client address. */
  readonly failures: FailureLimit
  readonly log: Log
}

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

const answerBody = z
  .strictObject({
    query: z
      .string()
      .min(1)
      .max(16_000)
      .describe('The query with which the provider has sent the browser back to /sign-in.'),
  })
  .meta({ id: 'OpenIdSignIn' })

/** The only path that needs the ID token, which is too long to send with every request. */
const SIGN_OUT_PATH = `/api/v1${PROVIDER_SIGN_OUT}`

const EXPIRED = 'This sign-in has expired, or it began in another browser. Sign in again.'

/** Routes that sign users in and out at an identity provider. */
export function openIdRoutes(api: Api, parts: OpenIdParts): void {
  const { live, clusterKey, database, accounts, signIns, ways, isSecure, failures, log } = parts
  let known: OpenIdSignIn | undefined
  const openId = (): OpenIdSignIn =>
    (known ??= new OpenIdSignIn({
      live,
      clusterKey,
      store: new PostgresOpenIdUsers({ database }),
      log,
    }))
  // Sessions and jobs need the accounts before the first request.
  if (live.config.auth.method === 'openid') openId().provideAccounts()

  const browserOf = ({ req }: Context) => {
    if (ways().method !== 'openid') throw new AtelierError('SIGN_IN_OTHERWISE')
    return { headers: req.headers, secure: isSecure(req) }
  }
  const logged = (error: unknown): unknown => {
    log.warn({ reason: reasonOf(error) }, 'sign-in at the identity provider failed')
    return error
  }

  api.addOpen(
    {
      id: 'beginOpenIdSignIn',
      method: 'post',
      path: '/sign-in/openid/begin',
      summary: 'Begin to sign in at the identity provider',
      body: nextBody,
      errors: ['SIGN_IN_OTHERWISE', 'SIGN_IN_UNAVAILABLE'],
      answers: {
        200: {
          description: 'The page that the browser must open next.',
          headers: { 'Set-Cookie': 'The encrypted state of this attempt.' },
          body: z.object({ url: z.string() }),
        },
      },
    },
    async ({ body, ctx }) => {
      const browser = browserOf(ctx)
      try {
        const wanted = { address: addressOf(ctx), next: body.next, mayChange: body.mayChange }
        const { url, cookies } = await openId().begin(browser, wanted)
        for (const cookie of cookies) ctx.append('Set-Cookie', cookie)
        return { status: 200, body: { url } }
      } catch (error) {
        throw logged(error)
      }
    },
  )

  /** Finishes an attempt, and counts it as a failed sign-in of this client if the provider does not confirm the user. */
  const finish = async (ctx: Context, attempt: SignInAttempt, query: URLSearchParams) => {
    let refusal: unknown
    const proven = await failures.guard(ctx, async () => {
      try {
        return await openId().finish(attempt, query)
      } catch (error) {
        if (!(error instanceof AtelierError) || error.code !== 'SIGN_IN_FAILED') throw error
        refusal = error
        return undefined
      }
    })
    if (proven === undefined) throw refusal
    return proven
  }

  api.addOpen(
    {
      id: 'signInByOpenId',
      method: 'post',
      path: '/sign-in/openid',
      summary: 'Sign in with the answer of the identity provider',
      body: answerBody,
      errors: [
        'SIGN_IN_FAILED',
        'ACCOUNT_REFUSED',
        'SIGN_IN_OTHERWISE',
        'SIGN_IN_UNAVAILABLE',
        'TOO_MANY_REQUESTS',
        'DATABASE_UNAVAILABLE',
        'NAME_SERVICE_UNAVAILABLE',
      ],
      answers: {
        204: { description: 'Signed in.', headers: { 'Set-Cookie': 'The sign-in cookie.' } },
      },
    },
    async ({ body, ctx }) => {
      const browser = browserOf(ctx)
      const { secure } = browser
      const query = new URLSearchParams(body.query)
      const attempt = await openId().attemptOf(browser, query)
      if (attempt === undefined) {
        // With the back button, users return to an answer that this browser has already used.
        if ((await signIns.visitor(ctx.req)) !== undefined) return { status: 204 }
        throw new AtelierError('SIGN_IN_FAILED', EXPIRED)
      }
      ctx.append('Set-Cookie', openId().clear(attempt, secure))
      try {
        const { user, idToken } = await finish(ctx, attempt, query)
        // Also for users without access, so that they can sign out there and use another account.
        ctx.append('Set-Cookie', openId().keepToken(idToken, { secure, path: SIGN_OUT_PATH }))
        // The groups may have changed since the last look.
        accounts.forget(user)
        await openId().requireAccount(user)
        ctx.append('Set-Cookie', await signIns.begin(user, secure))
        log.info({ user }, 'signed in at the identity provider')
        return { status: 204 }
      } catch (error) {
        throw logged(error)
      }
    },
  )

  api.addOpen(
    {
      id: 'signOutOfOpenId',
      method: 'get',
      path: PROVIDER_SIGN_OUT,
      summary: 'Sign out at the identity provider',
      description: 'For browsers. It does not end the sign-in here.',
      errors: ['SIGN_IN_OTHERWISE'],
      answers: {
        302: {
          description: 'Leads to the sign-out page of the provider, or to the sign-in page.',
          headers: { Location: 'The page.' },
        },
      },
    },
    async ({ ctx }) => {
      const browser = browserOf(ctx)
      const { secure } = browser
      const page = await openId().signOutPage(browser, addressOf(ctx))
      ctx.set('Cache-Control', 'no-store')
      ctx.append('Set-Cookie', openId().keepToken(undefined, { secure, path: SIGN_OUT_PATH }))
      return { status: 302, headers: { Location: page } }
    },
  )

  /** Returns the address at which the browser sees this server. The check of the origin has compared it with the host. */
  const addressOf = ({ req }: Context): string =>
    req.headers.origin ?? `${isSecure(req) ? 'https' : 'http'}://${req.headers.host ?? ''}`
}
