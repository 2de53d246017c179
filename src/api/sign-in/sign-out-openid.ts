import { createHash } from 'node:crypto'
import { bodyParser } from '@koa/bodyparser'
import type { Context } from 'koa'
import { z } from 'zod'
import { describeFailure } from '../../auth/openid/failures.ts'
import { AtelierError } from '../../errors.ts'
import type { Api } from '../api.ts'
import { unreadableBody } from '../middleware.ts'
import { addressOf, type OpenIdDeps, SIGN_OUT_PATH } from './sign-in-openid.ts'
import { PROVIDER_SIGN_OUT } from './sign-in-ways.ts'

/** nginx refuses a response whose headers exceed 4 kB, and an ID token with hundreds of groups is longer. */
const MAX_LOCATION_LENGTH = 3000
const SUBMIT = 'document.forms[0].submit()'
const FORM_POLICY = `default-src 'none'; script-src 'sha256-${createHash('sha256').update(SUBMIT).digest('base64')}'; frame-ancestors 'none'`

const readForm = bodyParser({ enableTypes: ['form'], formLimit: '100kb', onError: unreadableBody })
const logoutForm = z.object({ logout_token: z.string() })

const signOutAtProvider = {
  id: 'signOutOfOpenId',
  method: 'get',
  path: PROVIDER_SIGN_OUT,
  summary: 'Sign out at the identity provider',
  description: 'For browsers. It does not end the sign-in here.',
  errors: ['SIGN_IN_OTHERWISE'],
  responses: {
    200: {
      description: 'The ID token is too long for an address.',
      texts: { 'text/html': 'A form that sends itself to the sign-out page of the provider.' },
    },
    302: {
      description: 'Leads to the sign-out page of the provider, or to the sign-in page.',
      headers: { Location: 'The page.' },
    },
  },
} as const

const signOutByProvider = {
  id: 'signOutByOpenId',
  method: 'post',
  path: '/sign-in/openid/back-channel-logout',
  summary: 'End the sign-ins that the identity provider names',
  description: 'For the provider: OpenID Connect Back-Channel Logout 1.0.',
  upload: 'A form (application/x-www-form-urlencoded) with the field logout_token.',
  errors: ['BAD_REQUEST', 'SIGN_IN_OTHERWISE', 'SIGN_IN_UNAVAILABLE', 'DATABASE_UNAVAILABLE'],
  responses: { 200: { description: 'The sign-ins have ended on all nodes.' } },
} as const

/** Routes that end a sign-in at the identity provider, and that let the provider end one here. */
export function openIdSignOutRoutes(api: Api, deps: OpenIdDeps): void {
  const { openIdSignOut, ways, isSecure, audit, log } = deps
  const begin = (ctx: Context): void => {
    if (ways().method !== 'openid') throw new AtelierError('SIGN_IN_OTHERWISE')
    ctx.set('Cache-Control', 'no-store')
  }

  api.addOpen(signOutAtProvider, async ({ ctx }) => {
    begin(ctx)
    const secure = isSecure(ctx.req)
    const page = await openIdSignOut.page(ctx.req.headers, addressOf(ctx, secure))
    ctx.append('Set-Cookie', openIdSignOut.clear({ secure, path: SIGN_OUT_PATH }))
    if (page.length <= MAX_LOCATION_LENGTH) return { status: 302, headers: { Location: page } }
    ctx.set('Content-Security-Policy', FORM_POLICY)
    return { status: 200, text: { type: 'text/html', content: formFor(new URL(page)) } }
  })

  api.addOpen(signOutByProvider, async ({ ctx }) => {
    begin(ctx)
    await readForm(ctx, async () => undefined)
    const token = logoutForm.safeParse(ctx.request.body).data?.logout_token
    if (token === undefined) {
      throw new AtelierError('BAD_REQUEST', 'Send a form with the field logout_token.')
    }
    const users = await openIdSignOut.byProvider(token).catch((error: unknown) => {
      log.warn({ reason: describeFailure(error) }, 'a sign-out by the identity provider failed')
      throw error
    })
    for (const user of users) audit.record({ action: 'sign-out.provider', user })
    return { status: 200 }
  })
}

/** Returns a page that sends the query of `page` to it by POST, which providers must accept too. */
function formFor({ origin, pathname, searchParams }: URL): string {
  const fields = [...searchParams].map(
    ([name, value]) => `<input type="hidden" name="${asText(name)}" value="${asText(value)}">`,
  )
  return `<!doctype html><html lang="en"><meta name="color-scheme" content="light dark"><title>Signing out</title>
<form method="post" action="${asText(origin + pathname)}">${fields.join('')}<button>Sign out</button></form>
<script>${SUBMIT}</script></html>`
}

function asText(text: string): string {
  return text.replaceAll(/["&<>]/g, (character) => `&#${character.codePointAt(0)};`)
}
