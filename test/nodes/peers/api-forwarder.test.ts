import { once } from 'node:events'
import { type IncomingMessage, request as httpRequest, type RequestListener } from 'node:http'
import Koa from 'koa'
import t from 'tap'
import { z } from 'zod'
import type { Scope } from '../../../src/auth/api-token.ts'
import { Api } from '../../../src/api/api.ts'
import {
  type ApiForwarder,
  atHolder,
  errorMiddleware,
  genuineHops,
} from '../../../src/api/middleware.ts'
import { OpenStreams } from '../../../src/api/event-stream.ts'
import { AtelierError } from '../../../src/errors.ts'
import { type PeerTls, readPeerTls } from '../../../src/nodes/peers/peer-tls.ts'
import type { SealedHops } from '../../../src/nodes/peers/sealed-hops.ts'
import type { Session } from '../../../src/sessions/session.ts'
import type { Sessions } from '../../../src/sessions/sessions.ts'
import { authority } from '../../fixtures/network/authority.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { ask, session, until } from '../../gateway/proxy/stage.ts'
import { hopFrom, TestNodes } from './nodes.ts'

const LOOK = {
  id: 'look',
  method: 'get',
  path: '/sessions/{id}/look',
  summary: 'Who holds it',
  params: { id: z.string() },
  query: { x: z.string().optional() },
  responses: { 200: { description: 'It.', body: z.object({ node: z.string(), x: z.string() }) } },
  atHolder: true,
} as const
const WATCH = {
  id: 'watch',
  method: 'get',
  path: '/sessions/{id}/watch',
  summary: 'What happens',
  params: { id: z.string() },
  events: { message: z.object({ node: z.string() }) },
  atHolder: true,
} as const

/** Test nodes with an API. The header x-scopes contains the scopes of a request. */
class ApiNodes extends TestNodes {
  /** The node names of all API requests, in order. */
  readonly requested: string[] = []
  readonly streams = new Set<string>()
  /** Sessions in the database, of which not every node has heard. */
  readonly rows = new Map<string, Session>()

  async startApi(
    name: string,
    sessions: readonly Session[],
    tls: { tls?: PeerTls; peerTls?: PeerTls } = {},
  ) {
    const known = new Map(sessions.map((each) => [each.id, each]))
    const findSession = async (user: string, id: string): Promise<Session> => {
      const row = this.rows.get(id)
      if (row !== undefined && !known.has(id)) known.set(id, row)
      return getSession(user, id)
    }
    const getSession = (user: string, id: string): Session => {
      const found = known.get(id)
      if (found?.user !== user) throw new AtelierError('SESSION_NOT_FOUND')
      return found
    }
    const node = await this.start(name, sessions, {
      ...tls,
      control: (apiForwarder, hops) =>
        this.#api(name, { findSession, getSession }, apiForwarder, hops),
    })
    return { ...node, known }
  }

  #api(
    name: string,
    sessions: Pick<Sessions, 'findSession' | 'getSession'>,
    apiForwarder: ApiForwarder,
    hops: SealedHops,
  ) {
    const api = new Api({
      signedIn: async (ctx, next) => {
        this.requested.push(name)
        const user = String(ctx.get('x-user')) || 'ada'
        const scopes = String(ctx.get('x-scopes')).split(',') as Scope[]
        ctx.state = {
          user,
          role: 'user',
          scopes,
          mayUsePower: true,
          expiresAt: null,
          session: null,
        }
        await next()
      },
      limited: (_ctx, next) => next(),
      limitedUploads: (_ctx, next) => next(),
      atHolder: atHolder({ sessions, apiForwarder }),
      atJobsNode: (_ctx, next) => next(),
      atFallbackNode: (_ctx, next) => next(),
      readBody: (_ctx, next) => next(),
      audited: () => (_ctx, next) => next(),
      requireTerms: async () => undefined,
      openStreams: new OpenStreams({ most: 1 }),
      stopping: new AbortController().signal,
    })
    api.add('read', LOOK, ({ query }) => {
      return { status: 200, body: { node: name, x: query.x ?? '' } }
    })
    api.addStream('read', WATCH, () => (stream) => {
      this.streams.add(name)
      stream.signal.addEventListener('abort', () => this.streams.delete(name))
      stream.send('message', { node: name })
    })
    const app = new Koa()
    app.silent = true
    app.use(errorMiddleware(silent))
    app.use(genuineHops({ isFromPeer: (request) => hops.open(request) !== undefined }))
    for (const middleware of api.middleware()) app.use(middleware)
    const answer = app.callback()
    const listener: RequestListener = (request, response) => void answer(request, response)
    return listener
  }
}

const READ = { 'x-scopes': 'read' }
const PATH = '/api/v1/sessions/one/look?x=1'
const there = session('one', '/x', { node: 'b' })
const json = ({ body }: { body: Buffer }): unknown => JSON.parse(String(body))

t.test('every node forwards a request to the node that runs the session', async (t) => {
  const nodes = new ApiNodes(t)
  const [a, b] = [await nodes.startApi('a', [there]), await nodes.startApi('b', [there])]
  for (const { port } of [a, b]) {
    const answer = await ask(port, PATH, { headers: READ })
    t.equal(answer.status, 200)
    t.match(answer.headers['content-type'], 'application/json')
    t.same(json(answer), { node: 'b', x: '1' })
  }
  t.same(nodes.requested, ['a', 'b', 'b'])
})

t.test('a node forwards requests for a session that another one has just started', async (t) => {
  const nodes = new ApiNodes(t)
  const [a] = [await nodes.startApi('a', []), await nodes.startApi('b', [there])]
  nodes.rows.set('one', there)
  t.same(json(await ask(a.port, PATH, { headers: READ })), { node: 'b', x: '1' })
})

t.test('an event stream is forwarded immediately, until the browser disconnects', async (t) => {
  const nodes = new ApiNodes(t)
  const [a] = [await nodes.startApi('a', [there]), await nodes.startApi('b', [there])]
  const path = '/api/v1/sessions/one/watch'
  const browser = httpRequest({ port: a.port, path, headers: READ, agent: false }).end()
  const [response] = (await once(browser, 'response')) as [IncomingMessage]
  t.match(response.headers['content-type'], 'text/event-stream')
  let text = ''
  response.on('data', (chunk) => (text += String(chunk))).on('error', () => {})
  await until('an event has arrived', () => text.includes('data: {"node":"b"}'))
  t.same([...nodes.streams], ['b'])
  browser.destroy()
  await until('the stream has ended', () => nodes.streams.size === 0)
})

t.test('both nodes check the user and the scopes of a request', async (t) => {
  const nodes = new ApiNodes(t)
  const [a, b] = [await nodes.startApi('a', [there]), await nodes.startApi('b', [there])]
  const hop = hopFrom('a', { url: PATH }, { session: 'one', to: 'b' })
  const hopped = { ...READ, ...hop }
  t.equal((await ask(a.port, PATH, { headers: { 'x-scopes': 'sessions' } })).status, 403)
  t.equal((await ask(a.port, PATH, { headers: { ...READ, 'x-user': 'eve' } })).status, 404)
  t.same(nodes.requested, ['a', 'a'], 'no request was forwarded')
  t.equal((await ask(b.port, PATH, { headers: { ...hop, 'x-scopes': 'sessions' } })).status, 403)
  t.equal((await ask(b.port, PATH, { headers: { ...hopped, 'x-user': 'eve' } })).status, 404)
  t.equal((await ask(b.port, PATH, { headers: hopped })).status, 200)
})

t.test('a forged hop header is refused for every path', async (t) => {
  const nodes = new ApiNodes(t)
  const b = await nodes.startApi('b', [there])
  const forged = { ...READ, 'x-atelier-hop': 'nonsense' }
  for (const path of [PATH, '/api/v1/me', '/']) {
    const answer = await ask(b.port, path, { headers: forged })
    t.equal(answer.status, 403)
    t.match(json(answer), { error: { code: 'HOP_REFUSED' } })
  }
  const other = hopFrom('a', { url: PATH }, { session: 'two', to: 'b' })
  t.equal((await ask(b.port, PATH, { headers: { ...READ, ...other } })).status, 403)
  t.same(nodes.requested, ['b'])
})

t.test('a request is forwarded once, and once more if the session has moved', async (t) => {
  const nodes = new ApiNodes(t)
  const a = await nodes.startApi('a', [there])
  await nodes.startApi('b', [{ ...there, node: 'a' }])
  const answer = await ask(a.port, PATH, { headers: READ })
  t.equal(answer.status, 421)
  t.match(json(answer), { error: { code: 'SESSION_MOVED' } })
  t.same(nodes.requested, ['a', 'b', 'b'])
  t.notMatch(Object.keys(answer.headers).join(), 'x-atelier')
  await nodes.startApi('c', [{ ...there, node: 'c' }])
  nodes.onRefresh = () => a.known.set('one', { ...there, node: 'c' })
  t.match(json(await ask(a.port, PATH, { headers: READ })), { node: 'c' })
})

t.test('a third node relays API requests between two that have no connection', async (t) => {
  const nodes = new ApiNodes(t)
  const a = await nodes.startApi('a', [there])
  await nodes.startApi('b', [there])
  const c = await nodes.startApi('c', [there])
  nodes.own.set('a', { name: 'b', url: `http://127.0.0.1:${c.port}`, via: 'c', failed: false })
  t.match(json(await ask(a.port, PATH, { headers: READ })), { node: 'b' })
  t.same(nodes.requested, ['a', 'c', 'b'])
})

t.test('nodes with certificates forward API requests to each other', async (t) => {
  const own = authority(t)
  const sign = (name: string, names: string): PeerTls => {
    const tls = readPeerTls({ peer: { port: 1, ca_file: own.file, ...own.sign(name, names) } })
    if (tls === undefined) throw new Error('readPeerTls returned nothing')
    return tls
  }
  const nodes = new ApiNodes(t)
  const b = await nodes.startApi('b', [there], { tls: sign('b', 'IP:127.0.0.1') })
  nodes.knows('b', b.port, { url: `https://127.0.0.1:${b.port}` })
  const a = await nodes.startApi('a', [there], { peerTls: sign('a', 'DNS:a.example.com') })
  const headers = { ...READ, host: 'workbench.example.com' }
  t.same(json(await ask(a.port, PATH, { headers })), { node: 'b', x: '1' })
})

t.test(
  'if the node of a session is unreachable, the API returns its usual error format',
  async (t) => {
    const nodes = new ApiNodes(t)
    const a = await nodes.startApi('a', [there, { ...there, id: 'two', state: 'Lost' }])
    const headers = { ...READ, accept: 'text/html' }
    const answer = await ask(a.port, PATH, { headers })
    t.equal(answer.status, 503)
    t.match(json(answer), { error: { code: 'NODE_UNREACHABLE' } })
    const lost = await ask(a.port, '/api/v1/sessions/two/look', { headers })
    t.match(json(lost), { error: { code: 'SESSION_LOST' } })
    const gone = await nodes.startApi('b', [there])
    gone.server.close()
    gone.server.closeAllConnections()
    const waiting = ask(a.port, PATH, { headers })
    await until('the peer refuses connections', () => !gone.server.listening)
    nodes.knows('b', gone.port, { failed: true })
    t.match(json(await waiting), { error: { code: 'NODE_UNREACHABLE' } })
  },
)
