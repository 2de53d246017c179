import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { connect as connectTls, createServer as createTlsServer } from 'node:tls'
import t from 'tap'
import { passBytes } from '../../../src/gateway/proxy/pass-bytes.ts'
import { until } from '../../fixtures/until.ts'
import type { Teardown } from './stage.ts'

/** More than the buffers of four TCP sockets hold. */
const MUCH = 24 * 1024 * 1024

/** Returns both ends of a connection. */
async function pair(t: Teardown): Promise<[Socket, Socket]> {
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const client = connect({ port, host: '127.0.0.1', allowHalfOpen: true })
  const [[accepted]] = await Promise.all([once(server, 'connection'), once(client, 'connect')])
  server.close()
  const ends: [Socket, Socket] = [client, accepted as Socket]
  t.teardown(() => ends.forEach((end) => end.destroy()))
  return ends
}

/** Returns both ends of a connection with TLS. A shared key replaces the certificate. */
async function securePair(t: Teardown): Promise<[Socket, Socket]> {
  const [client, accepted] = await pair(t)
  const psk = randomBytes(32)
  const server = createTlsServer({ pskCallback: () => psk, ciphers: 'PSK+HIGH' })
  server.emit('connection', accepted)
  const secure = connectTls({
    socket: client,
    ciphers: 'PSK+HIGH',
    pskCallback: () => ({ psk, identity: 'test' }),
    checkServerIdentity: () => undefined,
  })
  const [other] = (await once(server, 'secureConnection')) as [Socket]
  return [secure, other]
}

async function line(t: Teardown) {
  const [[sender, from], [to, receiver]] = await Promise.all([pair(t), pair(t)])
  return { sender, from, to, receiver }
}

function hashOf(data: Buffer): string {
  return createHash('sha1').update(data).digest('hex')
}

async function received(socket: Socket): Promise<Buffer> {
  return Buffer.concat((await socket.toArray()) as Buffer[])
}

t.test('data that waits for a slow reader never mixes with that of other tunnels', async (t) => {
  const lines = await Promise.all([line(t), line(t)])
  const sent = lines.map(({ sender, from, to }) => {
    const data = Buffer.alloc(MUCH, randomBytes(100_003))
    const seen = createHash('sha1')
    passBytes(from, to, (chunk) => void seen.update(chunk))
    sender.end(data)
    return { hash: hashOf(data), seen }
  })
  await until(() => lines.every(({ to }) => to.writableNeedDrain))
  for (const [index, { to, receiver }] of lines.entries()) {
    t.ok(to.writableLength < 1024 * 1024, 'the rest stays with the sender')
    t.equal(hashOf(await received(receiver)), sent[index]?.hash)
    t.equal(sent[index]?.seen.digest('hex'), sent[index]?.hash, 'the observer sees each byte once')
  }
})

t.test('data enters and leaves connections with TLS intact', async (t) => {
  const data = randomBytes(1024 * 1024)
  for (const [first, second] of [
    [pair, securePair],
    [securePair, pair],
  ] as const) {
    const [[sender, from], [to, receiver]] = await Promise.all([first(t), second(t)])
    let seen = 0
    passBytes(from, to, (chunk) => (seen += chunk.length))
    sender.end(data)
    t.ok((await received(receiver)).equals(data))
    t.equal(seen, data.length)
  }
})

t.test('this version of Node lets all tunnels read into one buffer', async (t) => {
  const memories = new Set<ArrayBufferLike>()
  for (const { sender, from, to, receiver } of [await line(t), await line(t)]) {
    passBytes(from, to, (chunk) => void memories.add(chunk.buffer))
    sender.end('x')
    await received(receiver)
  }
  t.equal(memories.size, 1)
})

t.test('data that was read or written before comes first', async (t) => {
  const { sender, from, to, receiver } = await line(t)
  sender.write('read ')
  await until(() => from.readableLength > 0)
  const written = Buffer.alloc(MUCH, 'w')
  to.write(written)
  passBytes(from, to)
  sender.end('new')
  const all = await received(receiver)
  t.ok(all.subarray(0, MUCH).equals(written))
  t.equal(String(all.subarray(MUCH)), 'read new')
})

t.test('an end that has arrived before is forwarded', async (t) => {
  const { sender, from, to, receiver } = await line(t)
  sender.end()
  await once(from, 'end')
  passBytes(from, to)
  t.equal((await received(receiver)).length, 0)
})

t.test('a write to a broken connection closes its socket', async (t) => {
  const { sender, from, to, receiver } = await line(t)
  to.on('error', () => {})
  // Only a write can notice the reset.
  receiver.end()
  await once(to, 'end')
  receiver.destroy()
  passBytes(from, to)
  await until(() => {
    sender.write('x')
    return to.destroyed
  })
  t.match(to.errored, { code: /^(?:EPIPE|ECONNRESET)$/ })
})

t.test('no data reaches a connection that has the descriptor of a closed one', async (t) => {
  const { sender, from, to } = await line(t)
  let seen = 0
  passBytes(from, to, (chunk) => (seen += chunk.length))
  to.destroy()
  await once(to, 'close')
  const others = (await Promise.all([pair(t), pair(t), pair(t)])).flat()
  sender.write('secret')
  await until(() => seen > 0)
  const all = await Promise.all(others.map((other) => received(other.end())))
  t.equal(Buffer.concat(all).length, 0)
})
