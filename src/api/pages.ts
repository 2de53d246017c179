import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { send } from '@koa/send'
import type { Context, Middleware } from 'koa'
import type { SignIn } from '../auth/credentials.ts'
import type { PageKeys } from '../auth/page-keys.ts'
import type { SignIns } from '../auth/sign-ins.ts'
import { AtelierError } from '../errors.ts'

/** Cache header of assets. Their names contain a hash of their content, so they never change. */
export const ASSET_CACHING = 'public, max-age=31536000, immutable'

/** Location of the built pages. */
export interface PageDeps {
  /** The output folder of Vite. */
  readonly webDirectory: string
}

export interface PageKeyDeps {
  readonly signIns: Pick<SignIns, 'findSignIn'>
  readonly pageKeys: Pick<PageKeys, 'keyOf' | 'newTicket' | 'redeem'>
}

/** The end of a query with a ticket. web/api/page-key.ts removes it. */
const TICKET = /(?:^|&)page-ticket=([\w-]*)$/

/**
 * Serves the browser UI. Every path that is not a file gets the same page, whose own router shows
 * the right view.
 */
export function pages({ webDirectory }: PageDeps, keys: PageKeyDeps): Middleware {
  return async (ctx) => {
    if (ctx.path.startsWith('/api/')) throw new AtelierError('NOT_FOUND')
    if (ctx.method !== 'GET' && ctx.method !== 'HEAD') throw new AtelierError('METHOD_NOT_ALLOWED')
    const isAsset = ctx.path.startsWith('/assets/')
    const isFile = isAsset || /^\/[\w-]+\.\w+$/.test(ctx.path)
    const wantsKey = !isFile && ctx.path !== '/sign-in' && ctx.get('sec-fetch-dest') === 'document'
    const signIn = wantsKey ? await keys.signIns.findSignIn(ctx.req) : undefined
    if (signIn !== undefined) return sendWithKey(ctx, signIn, webDirectory, keys)
    // Browsers ask for this icon if an IDE or a web app has none.
    const file = ctx.path === '/favicon.ico' ? '/favicon.svg' : ctx.path
    // `send` chooses among the compressed copies that the build has written.
    if (isAsset) ctx.vary('Accept-Encoding')
    await send(ctx, isFile ? file : '/index.html', {
      root: webDirectory,
      setHeaders: (response) => {
        // The page that refers to the assets must be revalidated on each request.
        response.setHeader('Cache-Control', isAsset ? ASSET_CACHING : 'no-cache')
      },
    })
  }
}

/**
 * Sends the page with its key, but only into a window to which no other page has a handle. An opener policy alone cuts the
 * handle only if the opener has another policy, and a session's service worker can give its pages any. So the browser first
 * passes a redirect with a different policy: no opener matches both. The ticket proves that it has done so.
 */
async function sendWithKey(
  ctx: Context,
  signIn: SignIn,
  webDirectory: string,
  { pageKeys }: PageKeyDeps,
): Promise<void> {
  // The browser would follow the redirect outside of the window. After this refusal, it loads the page when it is needed.
  if (ctx.get('sec-purpose') !== '') throw new AtelierError('OWN_PAGES_ONLY')
  ctx.set('Cache-Control', 'no-store')
  const { user } = signIn
  const redeemed = pageKeys.redeem(TICKET.exec(ctx.querystring)?.[1] ?? '', ctx.headers, user)
  if (redeemed === undefined) {
    const { ticket, cookie } = pageKeys.newTicket(user)
    const query = ctx.querystring.replace(TICKET, '')
    ctx.status = 303
    return ctx.set({
      Location: `?${query}${query && '&'}page-ticket=${ticket}`,
      'Set-Cookie': cookie,
      'Cross-Origin-Opener-Policy': 'unsafe-none',
    })
  }
  const page = await readFile(join(webDirectory, 'index.html'), 'utf8')
  ctx.set('Set-Cookie', redeemed)
  ctx.type = 'html'
  ctx.body = page.replace(
    '</head>',
    `<meta name="page-key" content="${pageKeys.keyOf(signIn)}" /></head>`,
  )
}
