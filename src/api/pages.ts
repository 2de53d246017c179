import { send } from '@koa/send'
import type { Middleware } from 'koa'
import { AtelierError } from '../errors.ts'

/** Cache header of assets. Their names contain a hash of their content, so they never change. */
export const ASSET_CACHING = 'public, max-age=31536000, immutable'

/** Location of the built pages. */
export interface PageParts {
  /** The output folder of Vite. */
  readonly webDirectory: string
}

/**
 * Serves the browser UI. Every path that is not a file gets the same page, whose own router shows
 * the right view.
 */
export function pages({ webDirectory }: PageParts): Middleware {
  return async (ctx) => {
    if (ctx.path.startsWith('/api/')) throw new AtelierError('NOT_FOUND')
    if (ctx.method !== 'GET' && ctx.method !== 'HEAD') throw new AtelierError('METHOD_NOT_ALLOWED')
    const isAsset = ctx.path.startsWith('/assets/')
    const isFile = isAsset || /^\/[\w-]+\.\w+$/.test(ctx.path)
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
