import { promisify } from 'node:util'
import type Router from '@koa/router'
import Koa from 'koa'
import helmet from 'helmet'
import { samlReturn } from './sign-in/saml-return.ts'
import type { SignInWays } from './sign-in/sign-in-ways.ts'
import type { Log } from '../log.ts'
import type { Api } from './api.ts'
import { type AssetDeps, assetsElsewhere } from './assets-elsewhere.ts'
import { manual } from './manual.ts'
import { sandbox } from './sandbox.ts'
import { errorMiddleware, genuineHops, ownOrigin } from './middleware.ts'
import { type PageKeyDeps, type PageDeps, pages } from './pages.ts'

interface ControlDeps extends AssetDeps, PageDeps, PageKeyDeps {
  readonly api: Pick<Api, 'middleware'>
  /** The routes outside the API, which need no sign-in. */
  readonly openRouter: Router
  /** The routes for other nodes. */
  readonly peerRouter: Router
  readonly ways: () => SignInWays
  readonly log: Log
}

/**
 * Builds the control plane (pages and API). The middleware is listed in the order in which requests
 * pass through it.
 */
export function controlApp(deps: ControlDeps): Koa {
  const { api, openRouter, peerRouter, peerAssets, webDirectory, log } = deps
  const { isFromPeer, clientOf, ways, signIns, pageKeys } = deps
  const app = new Koa()
  app.silent = true

  app.use(errorMiddleware(log))
  app.use(securityHeaders())
  app.use(genuineHops({ isFromPeer }))
  app.use(openRouter.routes())
  app.use(peerRouter.routes())

  app.use(samlReturn({ webDirectory, ways }))
  app.use(ownOrigin())
  for (const middleware of api.middleware()) app.use(middleware)
  app.use(assetsElsewhere({ peerAssets, isFromPeer, clientOf }))
  app.use(sandbox())
  app.use(manual({ webDirectory }))
  app.use(pages({ webDirectory }, { signIns, pageKeys }))
  return app
}

// Mantine creates style elements at run time, so inline styles are allowed and inline scripts are
// not.
function securityHeaders(): Koa.Middleware {
  const setHeaders = helmet({
    contentSecurityPolicy: {
      useDefaults: false,
      directives: {
        defaultSrc: ["'self'"],
        styleSrc: ["'self'", "'unsafe-inline'"],
        imgSrc: ["'self'", 'data:'],
        frameAncestors: ["'none'"],
        baseUri: ["'none'"],
        formAction: ["'self'"],
        objectSrc: ["'none'"],
      },
    },
    strictTransportSecurity: false,
    // Session pages open in their own tabs and must not access the page that opened them.
    crossOriginOpenerPolicy: { policy: 'same-origin' },
    referrerPolicy: { policy: 'same-origin' },
  })
  return async ({ req, res }, next) => {
    await promisify(setHeaders)(req, res)
    await next()
  }
}
