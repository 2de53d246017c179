import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import t, { type Test } from 'tap'
import { ConnectionLimits } from '../../src/gateway/client-limits.ts'
import { closeServer, listen } from '../../src/gateway/listen.ts'
import { createHttpServer, createSecureServer } from '../../src/gateway/http-server.ts'
import { connectPlanes } from '../../src/gateway/request-guard.ts'
import { readCertificatePair } from '../../src/gateway/certificate-pair.ts'
import { authority } from '../fixtures/network/authority.ts'
import { silent } from '../fixtures/silent-log.ts'
import { until } from '../fixtures/until.ts'

const REQUEST = 'GET / HTTP/1.1\r\nHost: x\r\n\r\n'

/** Starts a server with these limits. `open` connects from an address and collects the received data. */
async function limited(t: Test, allowed: { all: number; perClient: number }, secure = false) {
  const pair = secure ? readCertificatePair(authority(t).sign('a', 'DNS:a.example')) : undefined
  const server = pair ? createSecureServer(pair) : createHttpServer()
  const limits = new ConnectionLimits({
    allowed: () => allowed,
    isTrusted: (address) => address === '127.0.0.9',
    log: silent,
  })
  limits.watch(server)
  const dataPlane = { handle: () => undefined, upgrade: () => undefined }
  connectPlanes(server, (_request, response) => void response.end('hello'), dataPlane, {
    refusalOf: ({ socket }) => limits.refusalOf(socket),
  })
  const { port } = await listen(server, '127.0.0.1', 0)
  t.teardown(() => closeServer(server, 0))
  const open = async (localAddress: string) => {
    const plain = connect({ port, host: '127.0.0.1', localAddress })
    const socket: Socket = pair
      ? connectTls({
          socket: plain,
          servername: 'a.example',
          ca: pair.cert,
          checkServerIdentity: () => undefined,
          rejectUnauthorized: false,
        })
      : plain
    const got = { text: '', closed: false }
    socket.setEncoding('utf8').on('error', () => undefined)
    socket.on('data', (text: string) => (got.text += text)).on('close', () => (got.closed = true))
    t.teardown(() => socket.destroy())
    await once(socket, pair ? 'secureConnect' : 'connect')
    const ask = async (): Promise<string> => {
      got.text = ''
      socket.write(REQUEST)
      await until(() => got.closed || /hello$|\}$/.test(got.text))
      return got.text
    }
    return { socket, got, ask }
  }
  return { limits, open }
}

for (const secure of [false, true]) {
  t.test(
    `one client address cannot use all connections, ${secure ? 'with' : 'without'} TLS`,
    async (t) => {
      const { limits, open } = await limited(t, { all: 9, perClient: 2 }, secure)
      const [one, two] = [await open('127.0.0.1'), await open('127.0.0.1')]
      t.match(await one.ask(), /200 OK/)
      t.match(await two.ask(), /200 OK/)
      const third = await open('127.0.0.1')
      t.match(
        await third.ask(),
        /503 .*Connection: close.*TOO_MANY_CONNECTIONS.*limit of 2 open connections/s,
      )
      await until(() => third.got.closed)
      t.match(await (await open('127.0.0.2')).ask(), /200 OK/, 'other addresses can still connect')
      for (let more = 0; more < 3; more++) t.match(await (await open('127.0.0.9')).ask(), /200 OK/)
      one.socket.destroy()
      await until(async () => /200 OK/.test(await (await open('127.0.0.1')).ask()))
      limits.nodes.add('127.0.0.1')
      t.match(
        await (await open('127.0.0.1')).ask(),
        /200 OK/,
        'the limit does not apply to nodes, which forward many clients',
      )
    },
  )
}

t.test('the total limit also applies to trusted addresses', async (t) => {
  const { open } = await limited(t, { all: 2, perClient: 9 })
  const first = await open('127.0.0.1')
  t.match(await first.ask(), /200 OK/)
  t.match(await (await open('127.0.0.2')).ask(), /200 OK/)
  t.match(await (await open('127.0.0.9')).ask(), /503 .*limit of 2 open connections/s)
  t.match(await first.ask(), /200 OK/, 'existing connections still work')
})

t.test('connections far above the limit are closed without a response', async (t) => {
  const { open } = await limited(t, { all: 999, perClient: 1 })
  const first = await open('127.0.0.1')
  const more = await Promise.all(Array.from({ length: 150 }, () => open('127.0.0.1')))
  await until(() => more.filter(({ got }) => got.closed).length >= 50)
  t.match(await first.ask(), /200 OK/)
  t.match(await (await open('127.0.0.2')).ask(), /200 OK/)
})
