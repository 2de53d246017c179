import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { bodyParser } from '@koa/bodyparser'
import Koa from 'koa'
import t, { type Test } from 'tap'
import { z } from 'zod'
import type { Scope } from '../../src/auth/api-token.ts'
import { apiDocument } from '../../src/api/api-document.ts'
import { Api } from '../../src/api/api.ts'
import { errorMiddleware } from '../../src/api/middleware.ts'
import { OpenStreams } from '../../src/api/event-stream.ts'
import { queryInteger, queryList } from '../../src/api/request-fields.ts'
import { AtelierError } from '../../src/errors.ts'
import { ApiContract, type ApiDocument } from '../fixtures/clients/api-document.ts'
import { silent } from '../fixtures/silent-log.ts'
import { strictly } from '../fixtures/strictly.ts'

const book = z.object({ title: z.string() }).meta({ id: 'Book' })

/** A test API for books. The header `scopes` sets the scopes of a request. */
function books(): Api {
  const api = new Api({
    signedIn: async (ctx, next) => {
      if (ctx.get('scopes') === '') throw new AtelierError('NOT_SIGNED_IN')
      const scopes = String(ctx.get('scopes')).split(',') as Scope[]
      const role = ctx.get('role') === 'administrator' ? 'administrator' : 'user'
      ctx.state = { user: 'ann', role, scopes, mayUsePower: true, expiresAt: null, session: null }
      await next()
    },
    limited: (_ctx, next) => next(),
    limitedUploads: (_ctx, next) => next(),
    atHolder: (_ctx, next) => next(),
    atJobsNode: (_ctx, next) => next(),
    atFallbackNode: (_ctx, next) => next(),
    readBody: (_ctx, next) => next(),
    audited: () => (_ctx, next) => next(),
    requireTerms: async () => undefined,
    openStreams: new OpenStreams({ most: 1 }),
    stopping: new AbortController().signal,
  })
  api.add(
    'sessions',
    {
      id: 'writeBook',
      method: 'post',
      path: '/shelves/{shelf}',
      summary: 'Write a book',
      params: { shelf: z.string().max(3) },
      query: { copies: queryInteger(1, 9, 1), in: queryList(['en', 'de']).optional() },
      headers: { 'if-match': z.string().regex(/^"/).optional() },
      body: book,
      responses: { 201: { description: 'Written.', headers: { Location: 'Where.' }, body: book } },
    },
    ({ user, params, query, headers, body }) => {
      const title = [body.title, user, params.shelf, query.copies, query.in, headers['if-match']]
      return { status: 201, headers: { Location: '/here' }, body: { title: title.join(' ') } }
    },
  )
  api.addOpen(
    {
      id: 'burnBooks',
      method: 'delete',
      path: '/shelves/{shelf}',
      summary: 'Burn all books',
      params: { shelf: z.string() },
      responses: { 204: { description: 'Burnt.' } },
    },
    () => ({ status: 204 }),
  )
  api.addStream(
    'read',
    {
      id: 'followBooks',
      method: 'get',
      path: '/books',
      summary: 'Each new book',
      query: { from: queryInteger(0, 9, 0) },
      events: { book },
    },
    ({ query }) =>
      (stream) => {
        stream.send('book', { title: `number ${query.from}` })
        stream.end()
      },
  )
  return api
}

async function serve(t: Test): Promise<(path: string, init?: RequestInit) => Promise<Response>> {
  const app = new Koa().use(errorMiddleware(silent)).use(bodyParser({ enableTypes: ['json'] }))
  for (const middleware of books().middleware()) app.use(middleware)
  const server = app.listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => void server.close())
  const { port } = server.address() as AddressInfo
  return (path, init) => fetch(`http://127.0.0.1:${port}/api/v1${path}`, init)
}

t.test('validates requests with the schemas of their operation', async (t) => {
  const ask = await serve(t)
  const cases: [
    path: string,
    init: { title?: unknown; ifMatch?: string; scopes?: string },
    RegExp,
  ][] = [
    ['/shelves/a', {}, /^201 .*"it ann a 1  "/],
    ['/shelves/a?copies=3&in=en,de', { ifMatch: '"x"' }, /^201 .*"it ann a 3 en,de \\"x\\""/],
    ['/shelves/a?in=en&in=de&more=1', {}, /^201 .* en,de /],
    ['/shelves/%61', {}, /^201 .* ann a /],
    ['/shelves/long', {}, /^400 .*shelf: /],
    ['/shelves/a?copies=10', {}, /^400 .*copies: /],
    ['/shelves/a?copies=1e0', {}, /^400 .*copies: /],
    ['/shelves/a?copies=', {}, /^400 .*copies: /],
    ['/shelves/a?copies=1&copies=2', {}, /^400 .*copies: /],
    ['/shelves/a?in=en,fr', {}, /^400 .*in\.1: .*de/],
    ['/shelves/a', { ifMatch: 'x' }, /^400 .*if-match: /],
    ['/shelves/a', { title: 7 }, /^400 .*title: /],
    [
      '/shelves/a',
      { title: Object.fromEntries(Array.from({ length: 10_001 }, (_, key) => [key, 0])) },
      /^400 .*title: Too big/,
    ],
    ['/shelves/a', { scopes: 'read,admin' }, /^403 .*FORBIDDEN_SCOPE.*the scope \\"sessions\\"/],
    ['/shelves/long', { scopes: 'read' }, /^403 /],
    ['/shelves/a', { scopes: '' }, /^401 .*NOT_SIGNED_IN/],
    ['/nothing', {}, /^404 .*NOT_FOUND/],
  ]
  for (const [path, { title = 'it', ifMatch, scopes = 'sessions' }, wanted] of cases) {
    const headers = {
      scopes,
      'content-type': 'application/json',
      ...(ifMatch && { 'if-match': ifMatch }),
    }
    const answer = await ask(path, { method: 'POST', headers, body: JSON.stringify({ title }) })
    t.match(`${answer.status} ${await answer.text()}`, wanted, path)
  }
})

t.test(
  'lists the allowed methods for a wrong one, and needs no sign-in for an open operation',
  async (t) => {
    const ask = await serve(t)
    const put = await ask('/shelves/a', { method: 'PUT' })
    t.match(await put.json(), { error: { code: 'METHOD_NOT_ALLOWED' } })
    t.equal(put.headers.get('allow'), 'POST, DELETE')
    t.equal((await ask('/shelves/a', { method: 'DELETE' })).status, 204)
  },
)

t.test('rejects an invalid request before its stream starts', async (t) => {
  const ask = await serve(t)
  const headers = { scopes: 'read' }
  t.equal((await ask('/books?from=x', { headers })).status, 400)
  const stream = await ask('/books?from=3', { headers })
  t.match(stream.headers.get('content-type'), /^text\/event-stream/)
  t.match(await stream.text(), 'event: book\ndata: {"title":"number 3"}\n\n')
})

t.test('the OpenAPI document describes every operation', (t) => {
  const document = apiDocument(books().operations, { version: '1', cookieName: 'c' })
  const plain = JSON.parse(JSON.stringify(document)) as ApiDocument
  t.strictSame(new ApiContract(plain).formProblems(), [])
  t.match(
    plain.paths['/shelves/{shelf}']?.['post'],
    strictly({
      operationId: 'writeBook',
      security: [{ signIn: [] }, { accessToken: ['sessions'] }],
      parameters: [
        { name: 'shelf', in: 'path', required: true, schema: { type: 'string', maxLength: 3 } },
        { name: 'copies', in: 'query', required: false, schema: { minimum: 1, default: 1 } },
        { name: 'in', explode: false, schema: { type: 'array', items: { enum: ['en', 'de'] } } },
        { name: 'if-match', in: 'header', required: false },
      ],
      requestBody: {
        content: { 'application/json': { schema: { $ref: '#/components/schemas/Book' } } },
      },
      responses: {
        201: { headers: { Location: Object } },
        400: Object,
        401: Object,
        403: Object,
        413: Object,
        429: Object,
      },
    }),
  )
  t.strictSame(plain.paths['/shelves/{shelf}']?.['delete']?.security, [])
  t.match(plain.paths['/books']?.['get']?.responses[200]?.content?.['text/event-stream'], {
    'x-events': { book: { $ref: '#/components/schemas/Book' } },
  })
  t.throws(() => {
    const other = z.object({}).meta({ id: 'Book' })
    const answers = { 200: { description: 'x', body: other } }
    const operation = {
      id: 'x',
      method: 'get',
      path: '/x',
      summary: 'x',
      responses: answers,
      scope: null,
    } as const
    apiDocument([...books().operations, operation], { version: '1', cookieName: 'c' })
  }, /two API schemas have the id Book/)
  t.end()
})
