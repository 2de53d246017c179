import { once } from 'node:events'
import { Agent, createServer, type IncomingMessage, type RequestListener } from 'node:http'
import t from 'tap'
import { WebSocketServer } from 'ws'
import type { CommandFailure } from '../../../src/cli/failure.ts'
import { Server, Unavailable } from '../../../src/cli/ssh/proxy/server.ts'
import { OWN_NODE_HEADER } from '../../../src/nodes/peers/own-node-header.ts'
import { fakeTimers } from '../../fixtures/fake-timers.ts'
import { agentOf } from '../../ides/ssh/fixtures.ts'

const ACCESS = { address: 'http://localhost', token: 'secret' }
const SESSION = { id: 's1', node: 'node-1' }
const STREAM = { stream: 'a' }

const serverWith = (listener: RequestListener, access = {}) =>
  new Server({ ...ACCESS, ...access }, { agent: agentOf(createServer(listener)) })

/** Returns the failure of an attempt, and whether the proxy retries after it. */
async function failureOf(attempt: Promise<unknown>) {
  const error = (await attempt.catch((each: unknown) => each)) as CommandFailure
  return { code: error.code, message: error.message, isRetried: error instanceof Unavailable }
}

t.test('a request has the token, and names its own node only on a server', async (t) => {
  const echo: RequestListener = ({ method, url, headers }, response) =>
    response.end(JSON.stringify([method, url, headers.authorization, headers[OWN_NODE_HEADER]]))
  const sent = ['POST', '/api/v1/a', 'Bearer secret']
  t.strictSame(await serverWith(echo).request('POST', '/a'), [...sent, null])
  t.strictSame(await serverWith(echo, { isLocal: true }).request('POST', '/a'), [...sent, 'yes'])
})

t.test(
  'a WebSocket comes with the host key, keeps early data, and has no time limit',
  async (t) => {
    const { pass, count } = fakeTimers(t)
    const server = createServer()
    const sockets = new WebSocketServer({ server, perMessageDeflate: true })
    const requests: IncomingMessage[] = []
    sockets.on('headers', (lines) => lines.push('ssh-host-key: KEY'))
    sockets.on('connection', (socket, request) => {
      requests.push(request)
      socket.send('early')
    })
    const opening = new Server(ACCESS, { agent: agentOf(server) }).open(SESSION, {
      stream: 'a',
      key: '+',
    })
    const { socket, hostKey } = await opening
    await pass()
    const url = '/s/s1/.atelier/ssh?stream=a&key=%2B'
    t.has(requests[0]?.headers, { authorization: 'Bearer secret', cookie: 'atelier-node=node-1' })
    t.strictSame([requests[0]?.url, hostKey, socket.extensions, count()], [url, 'KEY', '', 0])
    socket.resume()
    t.equal(String((await once(socket, 'message'))[0]), 'early')
  },
)

t.test('retries only what may pass: outages, rate limits and a moved session', async (t) => {
  fakeTimers(t)
  for (const [status, code, isRetried] of [
    [500, 'INTERNAL', true],
    [503, 'NODE_UNREACHABLE', true],
    [429, 'TOO_MANY_REQUESTS', true],
    [409, 'SESSION_MOVED', true],
    [300, 'CHOICES', false],
    [403, 'SSH_NOT_ALLOWED', false],
    [410, 'SSH_CONNECTION_ENDED', false],
  ] as const) {
    const body = JSON.stringify({ error: { code, message: 'No.' } })
    const server = serverWith((_request, response) => response.writeHead(status).end(body))
    for (const attempt of [() => server.open(SESSION, STREAM), () => server.request('GET', '/')])
      t.strictSame(await failureOf(attempt()), { code, message: 'No.', isRetried })
  }
})

t.test('an invalid token is final, and the user learns how to sign in', async (t) => {
  const body = JSON.stringify({ error: { code: 'TOKEN_INVALID', message: 'No.' } })
  const server = serverWith((_request, response) => response.writeHead(401).end(body))
  t.match(await failureOf(server.request('GET', '/')), {
    message: /^No\. Run: .* login http:\/\/localhost$/,
    isRetried: false,
  })
})

t.test('retries if something else answers, such as a balancer', async (t) => {
  fakeTimers(t)
  for (const body of ['<html>', '{}', '{"error":{"code":"A"}}', '{"error":{"message":"No."}}']) {
    const server = serverWith((_request, response) => response.writeHead(403).end(body))
    t.strictSame(await failureOf(server.open(SESSION, STREAM)), {
      code: 'NOT_ATELIER',
      message: 'http://localhost responded with status 403, and not as an Atelier server.',
      isRetried: true,
    })
  }
})

t.test('retries without a network, and behind an untrusted certificate', async (t) => {
  fakeTimers(t)
  for (const [code, message] of [
    ['ENETUNREACH', 'Atelier does not answer at http://localhost (reason).'],
    ['CERT_HAS_EXPIRED', 'The certificate of http://localhost is not trusted: reason.'],
  ]) {
    const createConnection = (_options: unknown, done: (error: Error) => void) =>
      done(Object.assign(new Error('reason'), { code }))
    const server = new Server(ACCESS, { agent: Object.assign(new Agent(), { createConnection }) })
    for (const attempt of [() => server.open(SESSION, STREAM), () => server.request('GET', '/')])
      t.strictSame(await failureOf(attempt()), { code: 'NOT_RUNNING', message, isRetried: true })
  }
})

t.test('waits 10 s to resume, and 40 s for a first WebSocket', async (t) => {
  const { pass } = fakeTimers(t)
  const silent = serverWith(() => {})
  for (const [query, limit] of [
    [STREAM, 10_000],
    [{ ...STREAM, key: 'k' }, 40_000],
  ] as const) {
    const retried: boolean[] = []
    failureOf(silent.open(SESSION, query)).then(({ isRetried }) => retried.push(isRetried))
    await pass(limit - 1)
    t.strictSame(retried, [])
    await pass(1)
    t.strictSame(retried, [true])
  }
})
