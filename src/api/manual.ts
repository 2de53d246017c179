import { join } from 'node:path'
import { send } from '@koa/send'
import type { Middleware } from 'koa'
import type { PageDeps } from './pages.ts'

const PREFIX = '/manual'
const NOT_FOUND = '/not-found.html'

/** Serves the manual of this version. It has no data of the site, so it needs no sign-in. */
export function manual({ webDirectory }: PageDeps): Middleware {
  return async (ctx, next) => {
    const isRead = ctx.method === 'GET' || ctx.method === 'HEAD'
    if (!isRead || !`${ctx.path}/`.startsWith(`${PREFIX}/`)) return next()
    // The search is a WebAssembly program.
    const policy = String(ctx.response.get('Content-Security-Policy'))
    ctx.set('Content-Security-Policy', `${policy};script-src 'self' 'wasm-unsafe-eval'`)
    const sendFile = (path: string) =>
      send(ctx, path, {
        root: join(webDirectory, 'manual'),
        index: 'index.html',
        setHeaders: (response) => response.setHeader('Cache-Control', 'no-cache'),
      })
    try {
      await sendFile(ctx.path.slice(PREFIX.length) || '/')
      // Browsers would download these files instead of showing them.
      if (ctx.path.startsWith(`${PREFIX}/examples/`)) ctx.type = 'text/plain'
    } catch (error) {
      if (!(error instanceof Error && 'status' in error && error.status === 404)) throw error
      await sendFile(NOT_FOUND)
      ctx.status = 404
    }
  }
}
