import type Router from '@koa/router'
import type { Context } from 'koa'
import { usesSource } from '../../config/tables/credentials-table.ts'
import { discoveryDocument, DOCUMENTS, issuerOf } from '../../credentials/issuer/issuer.ts'
import { AtelierError } from '../../errors.ts'
import type { CredentialDeps } from './credentials.ts'

/** Adds what other services and the shells of runs fetch. It is outside the API, because every node answers it from memory. */
export function runRoutes(router: Router, deps: CredentialDeps): void {
  const { live, credentials, signingKeys, clientOf } = deps
  const publish = (make: () => Promise<object> | object) => async (ctx: Context) => {
    if (!usesSource(live.config, 'issuer')) throw new AtelierError('NOT_FOUND')
    ctx.body = await make()
    ctx.set('Cache-Control', 'max-age=300')
  }
  router.get(
    `/credentials${DOCUMENTS.discovery}`,
    publish(() => discoveryDocument(issuerOf(live.config))),
  )
  router.get(
    `/credentials${DOCUMENTS.keys}`,
    publish(async () => ({ keys: await signingKeys.published() })),
  )
  router.get('/credentials/files/:name', async (ctx) => {
    const name = ctx.params['name'] ?? ''
    const refused = ctx.query['refused']?.toString()
    ctx.body = await credentials.read(
      ctx.get('authorization'),
      name,
      clientOf(ctx.req).address,
      refused,
    )
    ctx.set('Cache-Control', 'no-store')
  })
}
