import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { WebSocket, WebSocketServer } from 'ws'
import { AppAddress } from '../../../src/ides/apps/front/app-address.ts'
import { respondsWithoutSecret } from '../../../src/ides/apps/front/open-port.ts'
import { webBackend } from '../../../src/ides/apps/front/web-backend.ts'

const uid = process.getuid?.() ?? 0

async function listen(t: Test, server: Server, port = 0): Promise<number> {
  await once(server.listen(port, '127.0.0.1'), 'listening')
  t.teardown(() => void server.close().closeAllConnections())
  return (server.address() as AddressInfo).port
}

async function frontOf(t: Test, app: Server, more = {}) {
  const address = new AppAddress({
    socket: join(t.testdir(), 'none'),
    port: await listen(t, app),
    uid,
  })
  const refusals: number[] = []
  const settings = { sessionId: 'i', title: '', isDesktop: false, prefix: '/s/i', ...more }
  const backend = webBackend({
    settings,
    address,
    secret: 's',
    onRefusal: (status) => refusals.push(status),
  })
  const port = await listen(t, createServer(backend.respond).on('upgrade', backend.upgrade))
  return { backend, refusals, host: `127.0.0.1:${port}` }
}

t.test('the front never connects to a port of another account', async (t) => {
  let connections = 0
  const port = await listen(
    t,
    createServer().on('connection', () => connections++),
  )
  await t.rejects(
    new AppAddress({ socket: '/none', port, uid: uid + 1 }).connect(),
    /No program of this user/,
  )
  t.equal(connections, 0)
})

t.test('any answer means ready, unless a path must succeed', async (t) => {
  let status = 503
  const app = () =>
    createServer(({ url }, response) => response.writeHead(url === '/s/i/up' ? status : 404).end())
  t.ok(await (await frontOf(t, app())).backend.isReady())
  const { backend } = await frontOf(t, app(), { readyPath: '/up' })
  t.notOk(await backend.isReady())
  status = 302
  t.ok(await backend.isReady())
})

t.test('the front streams bodies, and follows an app that listens again', async (t) => {
  const echo = () => createServer((request, response) => request.pipe(response))
  const app = echo()
  const { host } = await frontOf(t, app)
  const { port } = app.address() as AddressInfo
  const body = 'x'.repeat(3_000_000)
  const post = () => fetch(`http://${host}/`, { method: 'POST', body })
  t.ok((await (await post()).text()) === body)
  app.close().closeAllConnections()
  t.equal((await fetch(`http://${host}/`)).status, 502)
  await listen(t, echo(), port)
  t.ok((await (await post()).text()) === body)
})

t.test('WebSockets get path and secret, and a refusal is noted', async (t) => {
  const app = createServer()
  const verifyClient = (
    { origin }: { origin: string },
    done: (ok: boolean, code: number) => void,
  ) => done(!origin, 403)
  new WebSocketServer({ server: app, verifyClient }).on('connection', (socket, { url, headers }) =>
    socket.on('message', (data: Buffer) =>
      socket.send(`${data.toString()} ${url} ${String(headers['x-token'])}`),
    ),
  )
  const { host, refusals } = await frontOf(t, app, { secretHeader: 'X-Token' })
  const socket = new WebSocket(`ws://${host}/ws`, { headers: { 'x-token': 'forged' } })
  await once(socket, 'open')
  socket.send('hello')
  t.equal(String(await once(socket, 'message')).split(',')[0], 'hello /s/i/ws s')
  socket.terminate()
  await t.rejects(once(new WebSocket(`ws://${host}/ws`, { origin: 'https://a' }), 'open'), /403/)
  t.strictSame(refusals, [403])
})

t.test('a request without the secret shows whether the app checks it', async (t) => {
  for (const [status, location, secretHeader, isOpen] of [
    [200, '', 'T', true],
    [302, 'lab', 'T', true],
    [404, '', undefined, true],
    [404, '', 'T', false],
    [401, '', undefined, false],
    [303, 'auth/login', 'T', false],
  ] as const) {
    const app = createServer(({ url }, response) =>
      (url === '/s/i/' ? response.writeHead(status, location ? { location } : {}) : response).end(),
    )
    const place = { socket: '/none', port: await listen(t, app), uid }
    t.equal(
      await respondsWithoutSecret(place, { prefix: '/s/i', secretHeader }),
      isOpen,
      `${status} ${location}`,
    )
  }
})
