import { randomBytes } from 'node:crypto'
import { EventEmitter, once } from 'node:events'
import { PassThrough, Writable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { setImmediate as turn } from 'node:timers/promises'
import t from 'tap'
import type { WebSocket } from 'ws'
import { ResumableStream } from '../../../src/ides/ssh/resumable-stream.ts'
import { fc, runs } from '../../fixtures/properties.ts'

/** A stand-in for one end of a WebSocket, whose messages travel only when the test says so. */
class Socket extends EventEmitter {
  readonly sent: (Buffer | string)[] = []
  #isOpen = true

  send(message: Buffer | string): void {
    this.sent.push(message)
  }
  receive(message: Buffer | string | undefined): void {
    if (message !== undefined) this.emit('message', Buffer.from(message), Buffer.isBuffer(message))
  }
  close(code = 1006): void {
    if (this.#isOpen) queueMicrotask(() => this.emit('close', code))
    this.#isOpen = false
  }
  terminate(): void {
    this.close()
  }
}

function newEnd(output: Writable = new PassThrough(), heartbeatMs = 1e9) {
  const input = new PassThrough()
  const stream = new ResumableStream({ input, output, heartbeatMs })
  const end = {
    input,
    output,
    stream,
    socket: new Socket(),
    connect: () => stream.attach((end.socket = new Socket()) as unknown as WebSocket),
  }
  end.connect()
  return end
}

t.test('all bytes arrive once and in order, wherever WebSockets break', async (t) => {
  const step = fc.tuple(
    fc.constantFrom('write', 'deliver', 'deliver', 'break'),
    fc.boolean(),
    fc.nat(300),
  )
  const { counterexample } = await fc.check(
    fc.asyncProperty(fc.array(step, { maxLength: 30 }), async (steps) => {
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
  t.equal(counterexample, null)
})

t.test('stops reading while the other end confirms nothing', async (t) => {
  const { input, socket, stream } = newEnd()
  socket.receive('{"received":0}')
  for (let count = 0; count < 10; count++) input.write(Buffer.alloc(1 << 20))
  const pieces = () => socket.sent.filter((each) => Buffer.isBuffer(each))
  await turn()
  t.equal(pieces().length, 4)
  socket.receive('{"written":1}')
  await turn()
  t.ok(pieces().length > 4)
  stream.close()
})

t.test('closes if the other end lies, or ignores the window', async (t) => {
  const flood = Array.from({ length: 6 }, () => Buffer.alloc(1 << 20))
  for (const messages of [['{"written":1}'], ['{"received":-1}'], ['null'], ['{'], flood]) {
    const { stream, socket } = newEnd(new Writable({ write: () => {} }))
    const closed = once(stream, 'closed')
    for (const message of messages) socket.receive(message)
    t.match((await closed)[0], /does not follow its protocol/)
  }
})

t.test('asks for another WebSocket after silence', async (t) => {
  const { stream, socket } = newEnd(undefined, 1)
  await once(stream, 'detached')
  t.equal(socket.sent.length, 4, 'the greeting and three heartbeats')
})
