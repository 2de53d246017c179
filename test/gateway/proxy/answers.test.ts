import t from 'tap'
import { isNavigation } from '../../../src/gateway/proxy/navigation.ts'
import { AtelierError } from '../../../src/errors.ts'
import { nodeUnreachable, sessionLost } from '../../../src/nodes/peers/known-peers.ts'
import { errorResponse } from '../../../src/gateway/proxy/error-responses.ts'
import { upstreamError } from '../../../src/gateway/proxy/target.ts'

const page = { method: 'GET', url: '/s/abc/lab', headers: { 'sec-fetch-mode': 'navigate' } }
const script = {
  method: 'GET',
  url: '/s/abc/api',
  headers: { 'sec-fetch-mode': 'cors', accept: 'text/html' },
}

t.test('distinguishes page visits from requests of scripts', async (t) => {
  t.ok(isNavigation(page))
  t.ok(isNavigation({ method: 'GET', headers: { accept: 'text/html,*/*' } }))
  t.notOk(isNavigation(script))
  t.notOk(isNavigation({ method: 'GET', headers: { accept: '*/*' } }))
  t.notOk(isNavigation({ method: 'POST', headers: page.headers }))
})

t.test(
  'if a session is starting or has ended, its pages redirect to its status page',
  async (t) => {
    for (const code of ['SESSION_NOT_READY', 'SESSION_ENDED'] as const) {
      const answer = errorResponse(new AtelierError(code), page)
      t.match(answer, { status: 302, headers: { location: '/sessions/abc' } })
    }
  },
)

t.test('scripts get errors as JSON, with a Retry-After header', async (t) => {
  const answer = errorResponse(new AtelierError('SESSION_NOT_READY'), script)
  t.match(answer, { status: 503, headers: { 'retry-after': '1' } })
  t.match(JSON.parse(answer.body), { error: { code: 'SESSION_NOT_READY' } })
})

t.test('JupyterLab gets an answer that it shows if the session has ended', async (t) => {
  const { status, body } = errorResponse(new AtelierError('SESSION_ENDED'), script)
  t.equal(status, 424)
  const message = 'This session has ended. Start it again to continue.'
  t.strictSame(JSON.parse(body), { error: { code: 'SESSION_ENDED', message }, message })
  const app = { ...script, url: '/s/abc/p/8050/data' }
  t.equal(errorResponse(new AtelierError('SESSION_ENDED'), app).status, 410, 'web apps get 410')
})

t.test('users to whom a web app is not open learn that its owner may have closed it', async (t) => {
  for (const url of ['/apps/abc/8050/', '/s/abc/.app/8050/']) {
    const { status, body } = errorResponse(new AtelierError('SESSION_NOT_FOUND'), { ...page, url })
    t.equal(status, 404)
    t.match(body, /<h1>This web app [^<]* not open for you/)
  }
  t.match(errorResponse(new AtelierError('SESSION_NOT_FOUND'), page).body, '<h1>This session')
})

t.test('an error page contains the escaped message and no internal details', async (t) => {
  const error = new AtelierError('IDE_UNREACHABLE', '<script>"a"</script>', { cause: 'secret' })
  const { status, headers, body } = errorResponse(error, { ...page, url: '/s/abc/<b>' })
  t.equal(status, 502)
  t.match(headers['content-type'], 'text/html')
  t.match(body, '&#60;script&#62;')
  t.notMatch(body, /<script|<b>|secret/)
})

t.test('an error page shows the problem as its title and the advice below', async (t) => {
  const error = new AtelierError(
    'PORT_NOT_SERVED',
    'Nothing listens on port 1.5. Start it. Reload.',
  )
  const { body } = errorResponse(error, page)
  t.match(body, '<title>Nothing listens on port 1.5. · Atelier</title>')
  t.match(body, '<p>Start it. Reload.</p>')
  t.match(errorResponse(new AtelierError('IDE_TIMEOUT'), page).body, '<p>A long computation')
})

t.test('an error page about a node names the node and reloads without a script', async (t) => {
  const since = new Date('2026-11-24T12:04:00Z')
  const unreachable = nodeUnreachable('node-2', since, new Error('connect 10.0.0.2:8787'))
  for (const [error, heading, next] of [
    [
      unreachable,
      'The server node-2, which runs this session, has not responded since 2026-11-24 12:04 UTC.',
      'It may be restarting or unreachable. The session itself may still be running.',
    ],
    [
      sessionLost({ node: 'node-2', stateAt: since }),
      'The server node-2 of this session has been lost since 2026-11-24 12:04 UTC.',
      'The session continues if its server returns. You can also restart it on another server from your sessions page.',
    ],
    [
      new AtelierError('NODE_STOPPING'),
      'This server is restarting.',
      'Your session keeps running. Try again shortly.',
    ],
  ] as const) {
    const { status, headers, body } = errorResponse(error, page)
    t.equal(status, 503)
    t.equal(headers['retry-after'], '1')
    t.match(body, `<h1>${heading}</h1>`)
    t.match(body, `<p>${next}</p>`)
    t.match(body, '<p>This page reloads every 5 seconds.</p>')
    t.match(body, '<meta http-equiv="refresh" content="5">')
    t.match(body, '<a href="/">My sessions</a>')
    t.notMatch(body, '10.0.0.2')
  }
  t.notMatch(errorResponse(new AtelierError('IDE_TIMEOUT'), page).body, 'http-equiv')
})

t.test('the API returns errors as JSON, even to browsers', async (t) => {
  const answer = errorResponse(new AtelierError('NODE_UNREACHABLE'), { ...page, url: '/api/v1/x' })
  t.match(JSON.parse(answer.body), { error: { code: 'NODE_UNREACHABLE' } })
})

t.test('translates connection errors to error codes of the API', async (t) => {
  const cases: [code: string, seen: string][] = [
    ['ECONNREFUSED', 'IDE_UNREACHABLE'],
    ['ENOENT', 'IDE_UNREACHABLE'],
    ['ECONNRESET', 'IDE_UNREACHABLE'],
    ['EACCES', 'IDE_UNREACHABLE'],
    ['ENOTFOUND', 'IDE_UNREACHABLE'],
    ['EHOSTUNREACH', 'IDE_UNREACHABLE'],
    ['UND_ERR_SOCKET', 'IDE_UNREACHABLE'],
    ['HPE_INVALID_CONSTANT', 'IDE_UNREACHABLE'],
    ['UND_ERR_CONNECT_TIMEOUT', 'IDE_TIMEOUT'],
    ['ETIMEDOUT', 'IDE_TIMEOUT'],
    ['ERR_ASSERTION', 'INTERNAL'],
  ]
  for (const [code, seen] of cases) {
    t.equal(upstreamError(Object.assign(new Error(code), { code })).code, seen, code)
  }
})
