import type { IncomingMessage } from 'node:http'
import { z } from 'zod'
import type { Audit } from '../../audit/audit-event.ts'
import type { SignIns } from '../../auth/sign-ins.ts'
import { AtelierError } from '../../errors.ts'
import type { Api } from '../api.ts'

export interface SignOutDeps {
  readonly signIns: Pick<SignIns, 'clear' | 'findSignIn' | 'signOut' | 'signOutEverywhere'>
  readonly isSecure: (request: IncomingMessage) => boolean
  readonly clientOf: (request: IncomingMessage) => { readonly address: string }
  readonly audit: Audit
}

const signOutBody = z
  .strictObject({
    everywhere: z
      .boolean()
      .default(false)
      .describe('Sign out in all your browsers. API tokens stay valid.'),
  })
  .meta({ id: 'SignOut' })
  .optional()

const UNWRITTEN =
  'You are signed out in this browser and on this server. The database is unavailable, so the other servers will sign you out when it responds again.'

/** `POST /sign-out`: signs out one browser or all of them, on every node. */
export function signOutRoutes(api: Api, deps: SignOutDeps): void {
  const { signIns, isSecure, clientOf, audit } = deps
  api.addOpen(
    {
      id: 'signOut',
      method: 'post',
      path: '/sign-out',
      summary: 'Sign out this browser, or all your browsers',
      description:
        'Within seconds, every node rejects the cookie and closes the connections that were opened with it.',
      body: signOutBody,
      responses: {
        204: { description: 'Signed out.', headers: { 'Set-Cookie': 'Deletes the cookie.' } },
      },
    },
    async ({ body, ctx }) => {
      // Clear the cookie even if an error follows: the browser must be signed out in any case.
      ctx.set('Set-Cookie', [...signIns.clear(isSecure(ctx.req))])
      const signIn = await signIns.findSignIn(ctx.req)
      if (signIn === undefined) return { status: 204 }
      const { user } = signIn
      const isEverywhere = body?.everywhere === true
      const action = isEverywhere ? 'sign-out.everywhere' : 'sign-out.browser'
      audit.record({ action, user, actor: user, address: clientOf(ctx.req).address })
      try {
        if (isEverywhere) await signIns.signOutEverywhere(user)
        else await signIns.signOut(signIn)
      } catch (error) {
        if (!(error instanceof AtelierError) || error.code !== 'DATABASE_UNAVAILABLE') throw error
        throw new AtelierError('DATABASE_UNAVAILABLE', UNWRITTEN, { cause: error })
      }
      return { status: 204 }
    },
  )
}
