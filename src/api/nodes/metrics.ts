import Router, { type RouterMiddleware } from '@koa/router'
import Koa from 'koa'
import { isBearerOf } from '../../auth/bearer.ts'
import { AtelierError } from '../../errors.ts'
import type { Log } from '../../log.ts'
import { errorMiddleware } from '../middleware.ts'

export interface MetricsDeps {
  readonly scrape: { readonly contentType: string; text(): Promise<string> }
  /** Returns the nodes in the format of Prometheus' service discovery. */
  readonly scrapeTargets: () => readonly object[]
  /** Returns the token that Prometheus must send; undefined if none is configured. */
  readonly metricsToken: () => string | undefined
}

/**
 * Serves `/metrics` and `/cluster/targets` from memory, so they work without the database. If no
 * token is configured, they are public if `isOpen` is true, and closed otherwise.
 */
export function metricsRoutes(
  router: Router,
  { scrape, scrapeTargets, metricsToken }: MetricsDeps,
  { isOpen }: { readonly isOpen: boolean },
): void {
  const guard: RouterMiddleware = async (ctx, next) => {
    const token = metricsToken()
    if (token === undefined && !isOpen) throw new AtelierError('NOT_FOUND')
    if (token !== undefined && !isBearerOf(ctx.get('Authorization'), token)) {
      throw new AtelierError('TOKEN_INVALID', 'This requires the metrics token (metrics.token).')
    }
    ctx.set('Cache-Control', 'no-store')
    await next()
  }
  router.get('/metrics', guard, async (ctx) => {
    ctx.body = await scrape.text()
    ctx.set('Content-Type', scrape.contentType)
  })
  router.get('/cluster/targets', guard, (ctx) => {
    ctx.body = scrapeTargets()
  })
}

/** Serves only the metrics, for a separate address that only Prometheus reaches. */
export function metricsApp(deps: MetricsDeps & { readonly log: Log }): Koa {
  const app = new Koa()
  app.silent = true
  app.use(errorMiddleware(deps.log))
  const router = new Router()
  metricsRoutes(router, deps, { isOpen: true })
  app.use(router.routes())
  return app
}
