import { once } from 'node:events'
import { type IncomingMessage, request, type ServerResponse } from 'node:http'
import t from 'tap'
import { WebSocket, WebSocketServer } from 'ws'
import { BALANCERS, startBalancer } from '../../fixtures/network/balancers.ts'
import { until } from '../../fixtures/until.ts'
import { fakeNode } from './fake-node.ts'

const MIB = 1024 * 1024

for (const name of [...BALANCERS, 'nginx-single-node'] as const) {
  t.test(`${name} does not buffer requests or responses`, async (t) => {
    const node = await fakeNode(t)
    const address = await startBalancer(t, name, [node.address, node.address])
    const { host } = new URL(address)

    const seen: { request?: IncomingMessage; response?: ServerResponse; bytes: number } = {
      bytes: 0,
    }
    node.does = (request, response) => {
      Object.assign(seen, { request, response })
      request.on('data', (chunk: Buffer) => (seen.bytes += chunk.length))
    }
    const upload = request(`${address}/s/x/upload`, {
      method: 'POST',
      headers: { 'x-forwarded-host': 'elsewhere.example.org' },
    })
    upload.write(Buffer.alloc(20 * MIB))
    await until(() => seen.bytes === 20 * MIB)
    t.pass('an upload arrives while the client is still sending it')
    t.match(seen.request?.headers, {
      host,
      'x-forwarded-for': '127.0.0.1',
      'x-forwarded-proto': 'http',
      'x-forwarded-host': host,
    })
    upload.end()
    seen.response?.write('first')
    const [answer] = (await once(upload, 'response')) as [IncomingMessage]
    t.equal(String((await once(answer, 'data'))[0]), 'first', 'a response streams too')
    seen.response?.end()
    answer.resume()

    const sockets = new WebSocketServer({ server: node.server })
    t.teardown(() => sockets.close())
    sockets.on('connection', (socket) => socket.on('message', (data) => socket.send(data)))
    const socket = new WebSocket(`${address.replace('http', 'ws')}/s/x/channel`)
    await once(socket, 'open')
    socket.send('hello')
    t.equal(String((await once(socket, 'message'))[0]), 'hello', 'a WebSocket works')
    socket.terminate()
    // When Caddy stops, it closes open sockets with an unmasked frame, which ws throws as an error.
    await until(() => sockets.clients.size === 0)
  })
}
