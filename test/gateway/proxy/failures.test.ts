import { once } from 'node:events'
import { type IncomingMessage, request as httpRequest, type ServerResponse } from 'node:http'
import { connect, createServer as createNetServer } from 'node:net'
import { text } from 'node:stream/consumers'
import t from 'tap'
import { ask, echo, session, stage, until, upstream } from './stage.ts'
import { strictly } from '../../fixtures/strictly.ts'

t.test('a 503 response of the IDE is forwarded without a retry', async (t) => {
  const ide = await upstream(t)
  let hits = 0
  ide.server.on('request', (_request, response: ServerResponse) => {
    hits += 1
    response.writeHead(503, { 'retry-after': '7' }).end('busy')
  })
  const { port, activity } = await stage(t, { sessions: [session('one', ide.path)] })
  const { status, headers, body } = await ask(port, '/s/one/')
  t.same([status, headers['retry-after'], String(body)], [503, '7', 'busy'])
  t.equal(hits, 1)
  t.same(activity, [], 'a failed request does not count as use of the session')
})

t.test(
  'an unreachable IDE causes a 502 without internal addresses, and is logged once',
  async (t) => {
    const { port, logged } = await stage(t, { sessions: [session('one', '/tmp/no-such.sock')] })
    for (let i = 0; i < 3; i++) {
      const { status, body } = await ask(port, '/s/one/')
      t.equal(status, 502)
      t.match(JSON.parse(String(body)), { error: { code: 'IDE_UNREACHABLE' } })
      t.notMatch(String(body), /no-such|ENOENT|\/tmp/)
    }
    t.equal(logged.length, 1)
    t.match(logged[0], strictly(['warn', { code: 'IDE_UNREACHABLE', session: 'one' }]))
  },
)

t.test('an IDE that closes the connection or sends invalid HTTP causes a 502', async (t) => {
  const answers = [
    '',
    'nonsense\r\n\r\n',
    'HTTP/1.1 999999 x\r\n\r\n',
    'HTTP/1.1 101 x\r\n\r\n',
    'HTTP/1.1 700 x\r\n\r\n',
  ]
  for (const answer of answers) {
    const server = createNetServer((socket) => {
      socket.on('error', () => {})
      socket.once('data', () => socket.end(answer))
    })
    const { path } = await upstream(t, server)
    const { port } = await stage(t, { sessions: [session('one', path)] })
    const { status, body } = await ask(port, '/s/one/')
    t.equal(status, 502, answer)
    t.notMatch(String(body), path)
  }
})

t.test(
  'if the IDE closes a kept connection at the next request, only a GET is repeated',
  async (t) => {
    const ide = await upstream(t)
    const used = new Set<unknown>()
    ide.server.on('request', ({ socket, method }: IncomingMessage, response: ServerResponse) => {
      if (used.has(socket) || method === 'POST') socket.destroy()
      else response.end('ok')
      used.add(socket)
    })
    const { port } = await stage(t, { sessions: [session('one', ide.path)] })
    const statuses = []
    for (const method of ['GET', 'GET', 'GET', 'POST'])
      statuses.push((await ask(port, '/s/one/', { method })).status)
    t.strictSame(statuses, [200, 200, 200, 502])
  },
)

t.test('if the IDE interrupts a response, the browser gets a connection error', async (t) => {
  const ide = await upstream(t)
  ide.server.on('request', (_request, response: ServerResponse) => {
    response.writeHead(200, { 'content-length': 100 })
    response.write('x', () => response.destroy())
  })
  const { port } = await stage(t, { sessions: [session('one', ide.path)] })
  await t.rejects(ask(port, '/s/one/'), { code: 'ECONNRESET' })
})

t.test('if the IDE fails right after its headers, the browser still gets them', async (t) => {
  const broken = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhi\r\nno size\r\n'
  const server = createNetServer((socket) => socket.once('data', () => socket.end(broken)))
  const { path } = await upstream(t, server)
  const { port } = await stage(t, { sessions: [session('one', path)] })
  const browser = connect(port, '127.0.0.1')
  browser.write('POST /s/one/ HTTP/1.1\r\nHost: h\r\nContent-Length: 0\r\n\r\n')
  t.match(
    await text(browser),
    /^HTTP\/1.1 200 .*\r\n2\r\nhi\r\n$/s,
    'without them, the browser would repeat the request',
  )
})

t.test(
  'if the browser disconnects before the response, the request to the IDE is aborted',
  async (t) => {
    const ide = await upstream(t)
    let arrived = 0
    let left = 0
    ide.server.on('request', (request: IncomingMessage, response: ServerResponse) => {
      arrived += 1
      request.resume()
      response.on('close', () => (left += 1))
    })
    const { port, logged } = await stage(t, { sessions: [session('one', ide.path)] })
    for (const body of ['', 'x'.repeat(100_000)]) {
      const browser = connect(port, '127.0.0.1')
      browser.write(
        `POST /s/one/ HTTP/1.1\r\nHost: h\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
      )
      const before = arrived
      await until('the IDE has received the request', () => arrived === before + 1)
      browser.destroy()
      await until('the connection to the IDE is closed', () => left === arrived)
    }
    t.same(logged, [])
  },
)

t.test('events are forwarded immediately, until the browser disconnects', async (t) => {
  const ide = await upstream(t)
  let left = false
  ide.server.on('request', (_request, response: ServerResponse) => {
    response.writeHead(200, { 'content-type': 'text/event-stream' })
    response.write('data: 1\n\n')
    response.on('close', () => (left = true))
  })
  const { port } = await stage(t, { sessions: [session('one', ide.path)] })
  const browser = httpRequest({ port, path: '/s/one/events' })
  browser.end()
  const [response] = (await once(browser, 'response')) as [IncomingMessage]
  t.equal(String((await once(response, 'data'))[0]), 'data: 1\n\n')
  response.destroy()
  await until('the connection to the IDE is closed', () => left)
})

t.test('when a session moves or ends, its connections are closed', async (t) => {
  const first = await echo(t)
  const second = await echo(t)
  const { plane, port, sessions } = await stage(t, { sessions: [session('one', first.path)] })
  await ask(port, '/s/one/a')
  sessions.set('one', session('one', second.path, { epoch: 2 }))
  await ask(port, '/s/one/b')
  t.same([first.hits, second.hits], [['GET /a'], ['GET /b']])
  await until('the connections to the first IDE are closed', () => first.sockets.size === 0)
  plane.closeSession('one')
  await until('the connections to the second IDE are closed', () => second.sockets.size === 0)
})
