import type Router from '@koa/router'
import { type Needs, readiness } from '../nodes/node-checks.ts'
import type { FallbackNode } from '../nodes/peers/peer-client.ts'

export interface HealthDeps {
  readonly ready: Needs
  readonly fallbackNode: Pick<FallbackNode, 'release'>
}

/**
 * `/health`: the process responds. `/ready`: the database and the Launcher respond too, and the
 * server passes its checks, so new sessions can start.
 */
export function healthRoutes(router: Router, { ready, fallbackNode }: HealthDeps): void {
  router.get('/health', (ctx) => {
    ctx.body = { status: 'ok' }
  })

  router.get('/ready', async (ctx) => {
    const usable = Object.entries(await readiness(ready))
    const all = usable.every(([, isUsable]) => isUsable)
    // A rolling restart waits for this response before it stops the next node, so stop relying on a
    // fallback node first.
    if (all) await fallbackNode.release()
    const checks = usable.map(([name, isUsable]) => [name, isUsable ? 'ok' : 'unavailable'])
    ctx.status = all ? 200 : 503
    ctx.body = { status: all ? 'ok' : 'unavailable', ...Object.fromEntries(checks) }
  })
}
