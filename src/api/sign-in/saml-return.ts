import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { bodyParser } from '@koa/bodyparser'
import type { Context, Middleware } from 'koa'
import { z } from 'zod'
import { MAX_RESPONSE_BYTES, TOO_LARGE } from '../../auth/saml/response.ts'
import type { PageDeps } from '../pages.ts'
import type { SignInWays } from './sign-in-ways.ts'

/** What the sign-in page finds in its element `<meta name="saml-return">`, as JSON. */
export type SamlReturn =
  | { readonly state: string; readonly response: string }
  | { readonly problem: string }

// A form encodes some characters of base64 as three.
const readForm = bodyParser({ enableTypes: ['form'], formLimit: `${1.25 * MAX_RESPONSE_BYTES}b` })

const form = z.object({
  SAMLResponse: z.string().transform((text) => text.replaceAll(/\s/g, '')),
  RelayState: z.string().max(200).default(''),
})

/**
 * Answers the form that a SAML provider lets the browser post to /sign-in. Only this request may come from another site, so
 * it changes nothing: it gets the sign-in page with the response in it. The page sends the response to the API, and only
 * that request has the cookie of the attempt, which browsers leave out when another site posts.
 */
export function samlReturn(deps: PageDeps & { readonly ways: () => SignInWays }): Middleware {
  return async (ctx, next) => {
    const isOurs = ctx.method === 'POST' && ctx.path === '/sign-in'
    if (!isOurs || deps.ways().method !== 'saml') return next()
    const returned = await returnIn(ctx)
    ctx.set('Cache-Control', 'no-store')
    if ('response' in returned && isUnasked(returned)) {
      // A tile in the provider's portal. Nothing binds its response to this browser, so the page begins a sign-in of its own.
      ctx.status = 303
      return ctx.redirect('/sign-in')
    }
    const page = await readFile(join(deps.webDirectory, 'index.html'), 'utf8')
    const content = encodeURIComponent(JSON.stringify(returned))
    ctx.type = 'html'
    ctx.body = page.replace('</head>', `<meta name="saml-return" content="${content}" /></head>`)
  }
}

async function returnIn(ctx: Context): Promise<SamlReturn> {
  try {
    await readForm(ctx, async () => undefined)
    const { SAMLResponse: response, RelayState: state } = form.parse(ctx.request.body)
    return response.length > MAX_RESPONSE_BYTES ? { problem: TOO_LARGE } : { state, response }
  } catch (error) {
    if (error instanceof Error && 'status' in error && error.status === 413) {
      return { problem: TOO_LARGE }
    }
    return { problem: 'Your identity provider sent no SAML response. Sign in again.' }
  }
}

/** Both signs must be missing, or a provider that drops one of them would send browsers in circles. */
function isUnasked({ state, response }: { state: string; response: string }): boolean {
  return !/^_[\da-f]{40}$/.test(state) && !Buffer.from(response, 'base64').includes('InResponseTo')
}
