import type { IncomingMessage, ServerResponse } from 'node:http'
import { connect } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import t, { type Test } from 'tap'
import { closeServer, listen } from '../../src/gateway/listen.ts'
import { createHttpServer, createSecureServer } from '../../src/gateway/http-server.ts'
import { connectPlanes } from '../../src/gateway/request-guard.ts'
import { StalledBodies } from '../../src/gateway/client-limits.ts'
import { readCertificatePair } from '../../src/gateway/certificate-pair.ts'
import { authority } from '../fixtures/network/authority.ts'
import { until } from '../fixtures/until.ts'

const LIMIT_MS = 1000

/** Starts a server with timeouts of 1 s. Returns a function that connects to it and collects the received data. */
async function impatient(
  t: Test,
  answer: (request: IncomingMessage, response: ServerResponse) => void,
) {
  const server = createHttpServer({ headMs: LIMIT_MS })
  const bodies = new StalledBodies({ maxMs: LIMIT_MS })
  bodies.start()
  const dataPlane = { handle: () => undefined, upgrade: () => undefined }
  connectPlanes(server, answer, dataPlane, {
    refusalOf(request) {
      bodies.watch(request)
      return undefined
    },
  })
  const { port } = await listen(server, '127.0.0.1', 0)
  t.teardown(async () => {
    bodies.stop()
    await closeServer(server, 0)
  })
  return (first: string) => {
    const socket = connect(port, '127.0.0.1').setEncoding('utf8')
    const got = { text: '', closed: false }
    socket.on('data', (text: string) => (got.text += text)).on('close', () => (got.closed = true))
    socket.on('error', () => undefined).write(first)
    t.teardown(() => socket.destroy())
    return { socket, got }
  }
}

const POST = 'POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 30\r\n\r\n'
const drain = (request: IncomingMessage, response: ServerResponse): void => {
  request.resume().on('end', () => response.end('thanks'))
}

t.test('a request times out if its headers arrive too slowly or not at all', async (t) => {
  const open = await impatient(t, drain)
  const slow = open('GET / HTTP/1.1\r\n')
  const dripping = setInterval(() => slow.socket.write('a: b\r\n'), 50)
  t.teardown(() => clearInterval(dripping))
  const silent = open('')
  await until(() => slow.got.closed && silent.got.closed)
  t.match(slow.got.text, /^HTTP\/1\.1 408 .*REQUEST_TIMEOUT/s)
})

t.test('a request times out with a clear error if its body stops arriving', async (t) => {
  const open = await impatient(t, drain)
  const { got } = open(`${POST}half of it`)
  await until(() => got.closed)
  t.match(got.text, /^HTTP\/1\.1 408 .*arrived for 1 seconds/s)
})

t.test('a slow upload can take longer than the timeout', async (t) => {
  const open = await impatient(t, drain)
  const { socket, got } = open(POST)
  for (let sent = 0; sent < 30; sent++) {
    await delay(LIMIT_MS / 10)
    socket.write('x')
  }
  await until(() => got.text.includes('thanks'))
})

t.test('the server can take longer than the timeout to read a body and to respond', async (t) => {
  const held: [IncomingMessage, ServerResponse][] = []
  const open = await impatient(t, (...both) => void held.push(both))
  const poll = open(`${POST}${'x'.repeat(30)}`)
  const length = 3_000_000
  const upload = open(`POST / HTTP/1.1\r\nHost: x\r\nContent-Length: ${length}\r\n\r\n`)
  upload.socket.write('x'.repeat(length))
  await until(() => held.length === 2)
  await delay(LIMIT_MS * 3)
  for (const [request, response] of held) drain(request, response)
  await until(() => poll.got.text.includes('thanks') && upload.got.text.includes('thanks'))
})

t.test('connections without a complete TLS handshake time out', async (t) => {
  const pair = readCertificatePair(authority(t).sign('a', 'DNS:a.example'))
  const server = createSecureServer(pair, { headMs: LIMIT_MS })
  const { port } = await listen(server, '127.0.0.1', 0)
  t.teardown(() => closeServer(server, 0))
  // An incomplete TLS record, no data, and an incomplete plain HTTP request.
  const begun = ['\x16\x03\x01\x02\0\x01', '', 'GET / HTTP/1.1\r\n'].map((first) => {
    const socket = connect(port, '127.0.0.1').on('error', () => undefined)
    socket.write(first, 'latin1')
    socket.resume()
    return socket
  })
  await until(() => begun.every(({ closed }) => closed))
  t.pass('all are closed')
})
