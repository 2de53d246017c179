import { once } from 'node:events'
import { constants, deflateRawSync } from 'node:zlib'
import { fc } from '../../fixtures/properties.ts'
import t from 'tap'
import { type Frame, FrameReader } from '../../../src/gateway/proxy/frame-reader.ts'
import {
  compressedIndependently,
  inflateStart,
} from '../../../src/gateway/proxy/web-socket-uses.ts'
import { ask, session, stage, until, upstream } from './stage.ts'
import { browse, webSocketIde } from './web-sockets.ts'

function encode(opcode: number, payload: Buffer, first = 0x80): Buffer {
  const { length } = payload
  const mask = Buffer.of(0x11, 0x22, 0x33, 0x44)
  const long = Buffer.alloc(length < 126 ? 0 : length < 65_536 ? 2 : 8)
  if (long.length === 2) long.writeUInt16BE(length)
  if (long.length === 8) long.writeBigUInt64BE(BigInt(length))
  const size = long.length === 0 ? length : long.length === 2 ? 126 : 127
  const masked = payload.map((byte, index) => byte ^ (mask[index % 4] ?? 0))
  return Buffer.concat([Buffer.of(first | opcode, 0x80 | size), long, mask, masked])
}

t.test('reads the wanted messages from chunks of any size, and skips the others', async () => {
  const frames = fc.array(
    fc.record({
      opcode: fc.constantFrom(0, 1, 2, 8, 9, 10),
      length: fc.oneof(fc.nat(130), fc.constantFrom(0, 125, 126, 65_535, 65_536)),
      isWanted: fc.boolean(),
    }),
    { maxLength: 8 },
  )
  const size = fc.oneof(fc.integer({ min: 1, max: 15 }), fc.integer({ min: 1, max: 5000 }))
  await fc.assert(
    fc.property(frames, fc.iterator(size, { minLength: Infinity }), (sent, sizes) => {
      const payload = (length: number) => Buffer.alloc(length, 'abcdefg')
      const bytes = Buffer.concat(sent.map(({ opcode, length }) => encode(opcode, payload(length))))
      const told: Frame[] = []
      const all = sent.filter(({ opcode }) => opcode === 1 || opcode === 2)
      let asked = 0
      const reader = new FrameReader({
        startBytes: 50,
        isWanted: () => all[asked++]?.isWanted === true,
        onFrame: (frame) => told.push(frame),
      })
      for (let at = 0; at < bytes.length;) {
        const chunk = bytes.subarray(at, at + Number(sizes.next().value))
        reader.take(chunk)
        // The caller may use the memory again.
        chunk.fill(0)
        at += chunk.length
      }
      const messages = all.filter(({ isWanted }) => isWanted)
      return (
        told.length === messages.length &&
        told.every(({ compressed, length, start }, index) => {
          const wanted = messages[index]?.length ?? -1
          const begins = payload(wanted).subarray(0, 50)
          return !compressed && length === wanted && start.equals(begins)
        })
      )
    }),
    { numRuns: 100 },
  )
})

t.test('invalid data causes no error', async () => {
  await fc.assert(
    fc.property(fc.array(fc.uint8Array({ maxLength: 40 })), (chunks) => {
      const reader = new FrameReader({
        startBytes: 16,
        isWanted: () => true,
        onFrame: () => undefined,
      })
      for (const chunk of chunks) reader.take(Buffer.from(chunk))
    }),
  )
})

t.test('the beginning of a compressed message can be read', async (t) => {
  const text = 'remoteterminal $input '.repeat(300)
  const compressed = deflateRawSync(text, { finishFlush: constants.Z_SYNC_FLUSH }).subarray(0, -4)
  t.equal(String(inflateStart(compressed)), text)
  t.ok(text.startsWith(String(inflateStart(compressed.subarray(0, 40)))))
  t.ok(
    (inflateStart(compressed.subarray(0, 40))?.length ?? 0) > 100,
    'a truncated message can be read too',
  )
  t.equal(inflateStart(Buffer.from([0xff, 0xff, 0xff])), undefined)
  const bomb = deflateRawSync(Buffer.alloc(50_000_000))
  t.equal(inflateStart(bomb), undefined, 'a message that would fill the memory is not decompressed')
})

t.test('the handshake makes browsers compress each message separately', async (t) => {
  const name = 'sec-websocket-extensions'
  for (const [agreed, wanted] of [
    ['permessage-deflate', 'permessage-deflate; client_no_context_takeover'],
    [
      'permessage-deflate; server_max_window_bits=12',
      'permessage-deflate; server_max_window_bits=12; client_no_context_takeover',
    ],
    [
      'permessage-deflate; client_no_context_takeover',
      'permessage-deflate; client_no_context_takeover',
    ],
    ['x-webkit-deflate-frame', 'x-webkit-deflate-frame'],
  ] as const) {
    t.equal(compressedIndependently({ [name]: agreed })[name], wanted)
  }
  t.same(compressedIndependently({ server: 'x' }), { server: 'x' })
})

t.test('automatic requests of a page are forwarded but do not count as use', async (t) => {
  const ide = await upstream(t)
  ide.server.on('request', (_request, response) => void response.end('ok'))
  const { port, activity } = await stage(t, { sessions: [session('one', ide.path)] })
  t.equal((await ask(port, '/s/one/poll')).status, 200)
  t.same(activity, [])
  t.equal((await ask(port, '/s/one/page')).status, 200)
  t.same(activity, ['used one'])
})

t.test(
  'automatic WebSocket messages do not count as use, even if they are compressed',
  async (t) => {
    const deflate = { perMessageDeflate: { threshold: 0 } }
    const ide = await webSocketIde(t, deflate)
    ide.webSockets.on('connection', (socket) => {
      socket.on('message', (data, binary) => socket.send(data, { binary }))
    })
    const { port, activity } = await stage(t, { sessions: [session('one', ide.path)] })
    const browser = browse(port, '/s/one/ws', [], deflate)
    await once(browser, 'open')
    t.match(browser.extensions, 'permessage-deflate')
    const echo = async (text: string) => {
      browser.send(text)
      await once(browser, 'message')
    }
    for (let times = 0; times < 3; times++) await echo('by itself')
    browser.ping()
    await once(browser, 'pong')
    t.same(activity, [])
    await echo('x'.repeat(2000))
    await until('the use is reported', () => activity.length === 1)
    t.same(activity, ['used one'])
    browser.close()
  },
)
