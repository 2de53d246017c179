import { EventEmitter, once } from 'node:events'
import type { AddressInfo } from 'node:net'
import Koa from 'koa'
import t from 'tap'
import { Api } from '../../src/api/api.ts'
import { nodeEventRoutes } from '../../src/api/nodes/node-events.ts'
import { OpenStreams } from '../../src/api/event-stream.ts'
import { peerRoutes } from '../../src/api/nodes/peer.ts'

t.test('ends a stream that is requested while the node shuts down', async (t) => {
  const stopping = AbortSignal.abort()
  const pass: Koa.Middleware = (_ctx, next) => next()
  const api = new Api({
    signedIn: async (ctx, next) => {
      const state = { user: 'ann', role: 'administrator', scopes: ['admin'] } as const
      ctx.state = { ...state, mayUsePower: true, expiresAt: null, session: null }
      await next()
    },
    limited: pass,
    limitedUploads: pass,
    atHolder: pass,
    atJobsNode: pass,
    atFallbackNode: pass,
    readBody: pass,
    audited: () => (_ctx, next) => next(),
    requireTerms: async () => undefined,
    openStreams: new OpenStreams({ most: 1 }),
    stopping,
  })
  nodeEventRoutes(api, { nodeWatch: { listen: () => () => undefined } })
  const peer = peerRoutes({
    isFromPeer: () => true,
    reports: { own: () => [] },
    usage: new EventEmitter(),
    addressesOf: async () => [],
    gossip: { respondToProbe: () => undefined },
    examination: {
      facts: () => ({}),
      heard: () => ({}),
      reach: async () => ({}),
      account: async () => null,
      home: async () => '',
    },
    stopping,
  })
  const app = new Koa().use(peer.routes())
  for (const middleware of api.middleware()) app.use(middleware)
  const server = app.listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => server.close())
  const { port } = server.address() as AddressInfo

  for (const path of ['/peer/v1/reports', '/api/v1/nodes/events']) {
    const answer = await fetch(`http://127.0.0.1:${port}${path}`)
    t.equal(answer.status, 200)
    t.notMatch(await answer.text(), /data:/, `${path} has ended`)
  }
})
