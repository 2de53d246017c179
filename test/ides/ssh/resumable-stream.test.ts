import { randomBytes } from 'node:crypto'
import { PassThrough, Writable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { setImmediate as turn } from 'node:timers/promises'
import t from 'tap'
import type { WebSocket } from 'ws'
import { ResumableStream } from '../../../src/ides/ssh/resumable-stream.ts'
import { fakeTimers } from '../../fixtures/fake-timers.ts'
import { fc, runs } from '../../fixtures/properties.ts'
import { Socket } from './fixtures.ts'

const MIB = 1 << 20
const FINISHED = 4000

function newEnd(output: Writable = new PassThrough()) {
  const input = new PassThrough()
  const stream = new ResumableStream({ input, output })
  /** The events of the stream: `detached`, or the reason of `closed` in a list. */
  const events: unknown[] = []
  stream.on('detached', () => events.push('detached')).on('closed', (...why) => events.push(why))
  const end = {
    input,
    output,
    stream,
    events,
    socket: new Socket(),
    connect: () => stream.attach((end.socket = new Socket()) as unknown as WebSocket),
  }
  end.connect()
  return end
}

/** Returns an output that discards its data. */
const sink = () => new Writable({ write: (_piece, _encoding, done) => done() })

t.test('sends nothing until the other end has said where to continue', async (t) => {
  const { pass } = fakeTimers(t)
  const end = newEnd()
  const write = (text: string) => (end.input.write(text), pass())
  for (const text of ['a', 'b', 'c']) await write(text)
  t.strictSame(end.socket.sent, ['{"received":0,"written":0}'])
  end.socket.receive('{"received":0}')
  end.socket.receive(Buffer.from('x'))
  await write('d')
  t.strictSame(end.socket.pieces, ['a', 'b', 'c', 'd'])
  end.connect()
  await write('e')
  t.strictSame(end.socket.sent, ['{"received":1,"written":1}'])
  end.socket.receive('{"received":3,"written":1}')
  t.strictSame(end.socket.pieces, ['d', 'e'])
})

t.test('drops the previous WebSocket, and ignores what it still delivers', async (t) => {
  const { pass } = fakeTimers(t)
  const end = newEnd()
  const old = end.socket
  end.connect()
  old.receive(Buffer.from('late'))
  old.emit('error', new Error('reset'))
  await pass()
  t.strictSame([old.closedWith, end.events, (end.output as PassThrough).read()], [1006, [], null])
})

t.test('stops reading while the other end has 4 MiB to confirm', async (t) => {
  const { pass } = fakeTimers(t)
  const { input, socket } = newEnd()
  socket.receive('{"received":0}')
  for (let count = 0; count < 8; count++) input.write(Buffer.alloc(MIB))
  const sentAfter = async (written: number) => {
    socket.receive(JSON.stringify({ written }))
    await pass()
    return socket.sent.length - 1
  }
  await pass()
  t.strictSame([await sentAfter(0), await sentAfter(1), await sentAfter(3)], [4, 5, 7])
})

t.test('confirms after each MiB, and after each 256 pieces', async (t) => {
  const { pass } = fakeTimers(t)
  const { socket } = newEnd(sink())
  for (const bytes of [MIB - 1, 1, ...Array<number>(257).fill(1)]) {
    socket.receive(Buffer.alloc(bytes))
  }
  await pass()
  t.strictSame(socket.sent.slice(1), ['{"written":2}', '{"written":258}'])
})

t.test('closes if the other end lies, or ignores the window', async (t) => {
  fakeTimers(t)
  const lies = ['{"written":1}', '{"written":"0"}', '{"received":-1}', 'null', '{']
  const window = Array<Buffer>(5).fill(Buffer.alloc(MIB))
  for (const messages of [
    ...lies.map((lie) => [lie]),
    ['{"received":0}', '{"received":0}'],
    [...window, Buffer.of(1)],
  ]) {
    const { socket, events } = newEnd(new Writable({ write: () => {} }))
    for (const message of messages.slice(0, -1)) socket.receive(message)
    t.strictSame(events, [])
    socket.receive(messages.at(-1))
    t.strictSame(events, [['The other end of the connection does not follow its protocol.']])
  }
})

t.test('closes if the other end wants a piece again that it has confirmed', async (t) => {
  const { pass } = fakeTimers(t)
  const { input, socket, events } = newEnd()
  for (const piece of ['a', 'b', 'c']) input.write(piece)
  await pass()
  socket.receive('{"received":0,"written":1}')
  t.strictSame([events.length, socket.pieces], [1, []])
})

t.test('asks for another WebSocket after three heartbeats without an answer', async (t) => {
  const { pass, count } = fakeTimers(t)
  const { socket, events } = newEnd()
  await pass(12_000)
  socket.receive('{}')
  await pass(15_999)
  t.strictSame([events, socket.sent.slice(1)], [[], Array(6).fill('{"written":0}')])
  await pass(1)
  t.strictSame([events, count()], [['detached'], 0])
})

t.test('its end follows the last piece, also across a break', async (t) => {
  const { pass } = fakeTimers(t)
  const end = newEnd(sink())
  end.socket.receive('{"received":0}')
  end.socket.close(1001)
  await pass()
  end.connect()
  end.input.write('last')
  await pass()
  end.stream.end()
  end.socket.receive('{"received":0}')
  t.strictSame(end.socket.sent.slice(1).map(String), ['last', '{"end":""}'])
  end.socket.close(FINISHED)
  await pass()
  t.strictSame([end.events, end.output.writableEnded], [['detached', ['']], true])
})

t.test('closes once with the reason of the other end, and then discards all data', async (t) => {
  const { pass } = fakeTimers(t)
  const { input, output, socket, stream, events } = newEnd()
  socket.receive('{"received":0}')
  input.write(Buffer.alloc(4 * MIB))
  await pass()
  socket.receive('{"end":"Bye."}')
  socket.receive(Buffer.from('late'))
  input.write('late')
  stream.close('Again.')
  await pass()
  t.strictSame([events, socket.closedWith, socket.sent.length], [[['Bye.']], FINISHED, 2])
  t.strictSame([input.readableLength, (output as PassThrough).read()], [0, null])
})

t.test('a closed stream asks for no WebSocket if its last one breaks', async (t) => {
  const { pass } = fakeTimers(t)
  const { socket, stream, events } = newEnd()
  socket.terminate()
  stream.close()
  await pass()
  t.strictSame(events, [['']])
})

t.test('a detached stream sends nothing, and can close', async (t) => {
  const { pass } = fakeTimers(t)
  const writes: (() => void)[] = []
  const { input, socket, stream, events } = newEnd(
    new Writable({ write: (_piece, _encoding, done) => writes.push(done) }),
  )
  socket.receive(Buffer.alloc(MIB))
  socket.terminate()
  await pass()
  input.write('a')
  writes[0]?.()
  await pass()
  stream.close()
  t.strictSame([events, socket.sent.length], [['detached', ['']], 1])
})

t.test('all bytes arrive once and in order, wherever WebSockets break', async (t) => {
  fakeTimers(t)
  const step = fc.tuple(
    fc.constantFrom('write', 'deliver', 'deliver', 'break'),
    fc.boolean(),
    fc.nat(300),
  )
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 30 }), async (steps) => {
      const [a, b] = [newEnd(), newEnd()]
      const arrived = Promise.all([b, a].map(({ output }) => buffer(output as PassThrough)))
      const written: [Buffer[], Buffer[]] = [[], []]
      for (const [what, isA, count] of steps) {
        const [one, other] = isA ? [a, b] : [b, a]
        if (what === 'break') for (const end of [a, b]) end.connect()
        for (let done = 0; done < count; done++) {
          if (what === 'deliver') other.socket.receive(one.socket.sent.shift())
          if (what !== 'write') continue
          const piece = randomBytes(3)
          written[isA ? 0 : 1].push(piece)
          one.input.write(piece)
        }
        await turn()
      }
      while (a.socket.sent.length + b.socket.sent.length > 0) {
        a.socket.receive(b.socket.sent.shift())
        b.socket.receive(a.socket.sent.shift())
      }
      for (const { stream } of [a, b]) stream.close()
      return (await arrived).every((bytes, at) => bytes.equals(Buffer.concat(written[at] ?? [])))
    }),
    { numRuns: runs(40) },
  )
})
