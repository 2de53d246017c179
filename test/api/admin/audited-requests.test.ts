import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { bodyParser } from '@koa/bodyparser'
import Koa from 'koa'
import t from 'tap'
import { z } from 'zod'
import { auditedRequests } from '../../../src/api/admin/audited-requests.ts'
import { Api } from '../../../src/api/api.ts'
import { OpenStreams } from '../../../src/api/event-stream.ts'
import { errorMiddleware } from '../../../src/api/middleware.ts'
import { amongAll } from '../../../src/api/others.ts'
import type { AuditEvent } from '../../../src/audit/audit-event.ts'
import { silent } from '../../fixtures/silent-log.ts'

const pass: Koa.Middleware = (_ctx, next) => next()
const common = { summary: '', params: { id: z.string() }, responses: { 204: { description: '' } } }

/** An API whose routes know nothing of the audit log. The id of a book is the name of its owner. */
function library(events: AuditEvent[]): Koa {
  const api = new Api({
    signedIn: (ctx, next) => {
      const user = String(ctx.get('user'))
      const role = user === 'boss' ? 'administrator' : 'user'
      ctx.state = {
        user,
        role,
        scopes: ['admin'],
        mayUsePower: true,
        expiresAt: null,
        session: null,
      }
      return next()
    },
    audited: auditedRequests({
      audit: { record: (event) => void events.push(event) },
      clientOf: () => ({ address: '192.0.2.1' }),
    }),
    limited: pass,
    limitedUploads: pass,
    atHolder: pass,
    atJobsNode: pass,
    atFallbackNode: pass,
    readBody: bodyParser(),
    requireTerms: async () => undefined,
    openStreams: new OpenStreams({ most: 1 }),
    stopping: new AbortController().signal,
  })
  const done = () => ({ status: 204 }) as const
  const shelf = { ...common, path: '/shelves/{id}', administrators: true } as const
  const body = z.object({ title: z.string() })
  api.add('admin', { ...shelf, id: 'changeShelf', method: 'put', body }, done)
  api.add('admin', { ...shelf, id: 'getShelf', method: 'get' }, done)
  api.add(
    'admin',
    { ...shelf, id: 'getSafe', method: 'get', path: '/safes/{id}', audited: true },
    done,
  )
  for (const method of ['get', 'delete'] as const) {
    api.add(
      'admin',
      { ...common, id: `${method}Book`, method, path: '/books/{id}' },
      async (request) => {
        await amongAll(request, async () => ({ id: request.params.id, user: request.params.id }))
        return done()
      },
    )
  }
  const app = new Koa().use(errorMiddleware(silent))
  for (const middleware of api.middleware()) app.use(middleware)
  return app
}

t.test('what administrators do is recorded without any code in the route', async (t) => {
  const events: AuditEvent[] = []
  const server = library(events).listen(0, '127.0.0.1')
  t.teardown(() => server.close())
  await once(server, 'listening')
  const recorded = async (line: string, body?: object) => {
    const [user = '', method = '', path = ''] = line.split(' ')
    await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}/api/v1${path}`, {
      method,
      headers: { user, 'content-type': 'application/json', connection: 'close' },
      ...(body && { body: JSON.stringify(body) }),
    })
    return events.splice(0)
  }
  const body = {
    title: 'Poems',
    clientSecret: 'hidden',
    valueBase64: 'hidden',
    environment: { A: 'hidden' },
  }
  t.strictSame(await recorded('boss PUT /shelves/7?other=hidden', body), [
    {
      actor: 'boss',
      address: '192.0.2.1',
      action: 'admin.request',
      user: undefined,
      details: { title: 'Poems', id: '7', operation: 'changeShelf', result: 204, means: 'browser' },
    },
  ])
  for (const [line, ...wanted] of [
    ['boss PUT /shelves/7', 'admin.request - BAD_REQUEST'],
    ['ann PUT /shelves/7', 'admin.refused - ADMINISTRATORS_ONLY'],
    ['boss GET /shelves/7'],
    ['boss GET /safes/7', 'admin.request - 204'],
    ['boss DELETE /books/ann', 'admin.request ann 204'],
    ['boss DELETE /books/boss'],
    ['ann DELETE /books/ann'],
    ['boss GET /books/ann', 'admin.request ann 204'],
    ['boss GET /books/ann'],
    ['boss GET /books/bob', 'admin.request bob 204'],
  ] as const) {
    const entries = (await recorded(line)).map(({ action, user = '-', details }) =>
      [action, user, details?.['result']].join(' '),
    )
    t.strictSame(entries, wanted, line)
  }
})

t.test('no route checks the role itself, which would bypass the audit log', async (t) => {
  const folder = new URL('../../../src/api/', import.meta.url)
  const checking = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .filter((file) => /\brole [!=]==/.test(readFileSync(new URL(file, folder), 'utf8')))
  // The second only chooses the code of a refusal.
  t.strictSame(checking.toSorted(), ['others.ts', 'sign-in/signed-in.ts'])
})
