import { once } from 'node:events'
import { type IncomingMessage, request as httpRequest, type RequestListener } from 'node:http'
import { type AddressInfo, createServer } from 'node:net'
import { PassThrough, Readable } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import Router from '@koa/router'
import Koa from 'koa'
import t, { type Test } from 'tap'
import type { Member } from '../../../cluster/index.ts'
import type { Visitor } from '../../../src/auth/sign-ins.ts'
import { atFallbackNode, errorMiddleware } from '../../../src/api/middleware.ts'
import { healthRoutes } from '../../../src/api/health.ts'
import { AtelierError } from '../../../src/errors.ts'
import { FallbackNode } from '../../../src/nodes/peers/peer-client.ts'
import { memberOf } from '../../cluster/cluster-of.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { ask, until } from '../../gateway/proxy/stage.ts'
import { TestNodes } from './nodes.ts'

const ok = async () => undefined
const away = () => Promise.reject(new Error('away'))

function fallbackFor(members: readonly Member[], ready: ReadonlySet<string>, catchUp = ok) {
  const needs = { database: ok, launcher: ok } as Record<string, () => Promise<void>>
  const fallbackNode = new FallbackNode({
    needs,
    membership: { members: () => members, local: memberOf('a') },
    isReady: async ({ name }) => ready.has(name),
    catchUp,
    log: silent,
  })
  return { needs, fallbackNode }
}

t.test('a node without its database or Launcher finds a ready node', async (t) => {
  const ready = new Set(['a', 'c', 'd', 'goes'])
  const members = ['a', 'b', 'c', 'd'].map((name) => memberOf(name))
  const all = [memberOf('goes', { state: 'leaving' }), ...members]
  const { needs, fallbackNode } = fallbackFor(all, ready)
  const found = async () => {
    await fallbackNode.find()
    return fallbackNode.name
  }
  t.equal(await found(), undefined, 'no fallback node is needed')
  needs['database'] = away
  t.equal(await found(), 'c')
  ready.add('b')
  t.equal(await found(), 'c', 'the fallback node does not change while it is ready')
  ready.delete('c')
  t.equal(await found(), 'b')
  ready.clear()
  t.equal(await found(), undefined, 'no other node is ready')
  ready.add('d')
  t.equal(await found(), 'd')
  needs['database'] = ok
  t.equal(await found(), undefined)
})

t.test('a node answers again only after it has read what it missed', async (t) => {
  let read: () => Promise<undefined> = away
  const members = [memberOf('a'), memberOf('b')]
  const { needs, fallbackNode } = fallbackFor(members, new Set(['b']), () => read())
  needs['database'] = away
  await fallbackNode.find()
  needs['database'] = ok
  await fallbackNode.find()
  t.equal(fallbackNode.name, 'b', 'the read has failed')
  read = async () => void t.equal(fallbackNode.name, 'b', 'during the read')
  await fallbackNode.find()
  t.equal(fallbackNode.name, undefined)
})

t.test('a node that reports ready uses no fallback node', async (t) => {
  const { needs, fallbackNode } = fallbackFor([memberOf('a'), memberOf('b')], new Set(['b']))
  const router = new Router()
  healthRoutes(router, { ready: needs, fallbackNode })
  const server = new Koa().use(router.routes()).listen(0, '127.0.0.1')
  t.teardown(() => server.close())
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  needs['launcher'] = away
  await fallbackNode.find()
  t.equal((await ask(port, '/ready')).status, 503)
  t.equal(fallbackNode.name, 'b')
  needs['launcher'] = ok
  t.equal((await ask(port, '/ready')).status, 200)
  t.equal(fallbackNode.name, undefined)

  let fail = () => {}
  needs['launcher'] = () => new Promise((_resolve, reject) => (fail = reject))
  const earlier = fallbackNode.find()
  needs['launcher'] = ok
  t.equal((await ask(port, '/ready')).status, 200)
  fail()
  await earlier
  t.equal(fallbackNode.name, undefined, 'the late result of an earlier check changes nothing')
})

const visitor: Visitor = {
  user: 'ada',
  role: 'user',
  signIn: { id: 'x', user: 'ada', at: 0, renewedAt: 0, end: 0 },
}

t.test('requests are forwarded to the fallback node', async (t) => {
  const { nodes, ready, needs, a, b } = await twoNodes(t)
  const headers = { cookie: 'of somebody' }
  const post = { method: 'POST', body: 'a body', headers }
  t.equal(String((await ask(a, '/api/x', post)).body), 'a: a body')

  needs['database'] = away
  nodes.fails = 'a'
  const get = await ask(a, '/api/x', { headers })
  t.strictSame(
    [get.status, String(get.body)],
    [200, 'b: '],
    'a request that changes nothing is forwarded immediately',
  )
  t.equal(String((await ask(a, '/api/x', post)).body), 'b: a body')
  t.equal(String((await ask(b, '/api/x', post)).body), 'b: a body')

  const signedOut = await ask(a, '/api/x', { method: 'POST' })
  t.equal(signedOut.status, 503, 'a request without a sign-in is not forwarded')
  const byToken = { method: 'POST', headers: { authorization: 'Bearer atl_x' } }
  t.equal(String((await ask(a, '/api/x', byToken)).body), 'b: ')

  nodes.fails = 'ab'
  t.equal((await ask(a, '/api/x', { headers })).status, 503, 'a request is forwarded only once')
  ready.clear()
  t.equal((await ask(b, '/api/x')).status, 503)
})

t.test('a request waits for a fallback node that restarts, with its body', async (t) => {
  const { nodes, needs, fallbackNode, a } = await twoNodes(t)
  needs['database'] = away
  await fallbackNode.find()
  const b = nodes.peers.get('b')
  const closed = createServer().listen(0, '127.0.0.1')
  await once(closed, 'listening')
  const { port } = closed.address() as AddressInfo
  closed.close()
  await once(closed, 'close')
  nodes.knows('b', port)
  const headers = { cookie: 'of somebody', 'content-type': 'application/json' }
  const body = JSON.stringify({ text: 'x'.repeat(90_000) })
  const asked = [
    ask(a, '/api/x', { method: 'POST', body, headers }),
    ask(a, '/api/x?y=%2F&z', { method: 'DELETE', headers: { cookie: 'of somebody' } }),
  ]
  await delay(100)
  if (b) nodes.peers.set('b', b)
  const [post, remove] = await Promise.all(asked)
  t.equal(String(post?.body), `b: ${body}`)
  t.equal(String(remove?.body), 'b: ')
  const tooLarge = { method: 'POST', body: 'x'.repeat(1024 * 1024 + 1), headers }
  t.equal((await ask(a, '/api/x', tooLarge)).status, 413)
  nodes.knows('b', port, { failed: true })
  const refused = await ask(a, '/api/x', { headers })
  t.match(JSON.parse(String(refused.body)), {
    error: { code: 'NODE_UNREACHABLE', message: /^The server b does not respond\./ },
  })
})

t.test('a large response is forwarded as fast as the client reads', async (t) => {
  const { nodes, needs, fallbackNode, a } = await twoNodes(t)
  needs['database'] = away
  await fallbackNode.find()
  const MIB = 1024 * 1024
  const chunk = Buffer.alloc(MIB, 'x')
  let sent = 0
  nodes.download = () =>
    Readable.from(
      (function* () {
        for (; sent < 100; sent++) yield chunk
      })(),
      { objectMode: false },
    )
  const headers = { cookie: 'of somebody' }
  const request = httpRequest({ port: a, path: '/api/x', headers, agent: false }).end()
  const [response] = (await once(request, 'response')) as [IncomingMessage]
  await delay(500)
  t.ok(sent < 60, `${sent} MiB were sent to a client that has read nothing`)
  let bytes = 0
  for await (const part of response) bytes += (part as Buffer).length
  t.equal(bytes, 100 * MIB)
})

t.test('if the client disconnects, the request to the fallback node is aborted', async (t) => {
  const { nodes, needs, fallbackNode, a } = await twoNodes(t)
  needs['database'] = away
  await fallbackNode.find()
  const silence = new PassThrough()
  let isAsked = false
  nodes.download = () => {
    isAsked = true
    return silence
  }
  const headers = { cookie: 'of somebody' }
  const request = httpRequest({ port: a, path: '/api/x', headers, agent: false }).end()
  request.on('error', () => {})
  await until('the fallback node has received the request', () => isAsked)
  request.destroy()
  await until('the request to the fallback node is aborted', () => silence.destroyed)
})

/** Starts two nodes that respond with their name and the request body. Nodes in `fails` have no database. */
async function twoNodes(t: Test) {
  class Failing extends TestNodes {
    fails = ''
    download: (() => Readable) | undefined
  }
  const nodes = new Failing(t)
  const ready = new Set(['b'])
  const { needs, fallbackNode } = fallbackFor([memberOf('a'), memberOf('b')], ready)
  const none = fallbackFor([memberOf('b')], new Set()).fallbackNode
  const start = async (name: string) => {
    const { port } = await nodes.start(name, [], {
      control: (apiForwarder, hops) => {
        const app = new Koa()
        app.silent = true
        app.use(errorMiddleware(silent))
        app.use(
          atFallbackNode({
            fallbackNode: name === 'a' ? fallbackNode : none,
            isFromPeer: (request) => hops.open(request) !== undefined,
            apiForwarder,
            signIns: {
              visitor: async ({ headers }) => (headers.cookie === undefined ? undefined : visitor),
              follow: () => () => undefined,
            },
          }),
        )
        app.use(async (ctx) => {
          if (nodes.fails.includes(name)) throw new AtelierError('DATABASE_UNAVAILABLE')
          if (nodes.download) return void (ctx.body = nodes.download())
          const chunks: Buffer[] = []
          for await (const chunk of ctx.req) chunks.push(chunk as Buffer)
          ctx.body = `${name}: ${Buffer.concat(chunks).toString()}`
        })
        const answer = app.callback()
        const listener: RequestListener = (request, response) => void answer(request, response)
        return listener
      },
    })
    return port
  }
  return { nodes, ready, needs, fallbackNode, a: await start('a'), b: await start('b') }
}
