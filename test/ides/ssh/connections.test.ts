import { readFileSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import type { Socket } from 'node:net'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { Connections } from '../../../src/ides/ssh/front/connections.ts'
import { fakeTimers } from '../../fixtures/fake-timers.ts'
import { Client, CLIENT_KEY, HOST_KEY, machineWithSshd, temporaryFolder } from './fixtures.ts'

const TEN_MINUTES = 600_000
const ID = 'stream01'
const ENDED = { status: 410, type: 'application/json', code: 'SSH_CONNECTION_ENDED' }

function newFront(t: Test) {
  const directory = temporaryFolder(t)
  const machine = machineWithSshd(t)
  const timers = fakeTimers(t)
  const counts: number[] = []
  const { environment } = machine
  const connections = new Connections({ directory, environment, onCount: (n) => counts.push(n) })
  const sockets: Socket[] = []
  const server = createServer().on('upgrade', (request, socket: Socket, head) => {
    sockets.push(socket)
    connections.upgrade(request, socket, head)
  })
  const connect = async (query: Record<string, string>, forwards: boolean) => {
    const client = new Client(server, query, { forwards })
    await timers.pass()
    return client
  }
  return {
    ...timers,
    directory,
    machine,
    counts,
    server,
    sockets,
    connect,
    open: (stream = ID, forwards = true) => connect({ stream, key: CLIENT_KEY }, forwards),
    resume: (stream = ID, forwards = true) => connect({ stream }, forwards),
  }
}

t.test('a connection continues with the same sshd on another WebSocket', async (t) => {
  const { open, resume, pass, machine, counts } = newFront(t)
  const first = await open()
  const [sshd] = machine.started
  first.socket.send(Buffer.from('one '))
  await pass()
  first.socket.terminate()
  await pass()
  sshd?.stdout.write('meanwhile')
  const second = await resume()
  second.socket.send(Buffer.from('two'))
  await pass()
  const input = sshd?.stdin.read(sshd.stdin.readableLength)
  t.strictSame([String(input), second.pieces], ['one two', ['meanwhile']])
  t.strictSame([first.hostKey, second.hostKey], [HOST_KEY, HOST_KEY])
  t.strictSame([machine.started.length, counts], [1, [1]])
})

t.test('a connection waits ten minutes for its client, and then ends its sshd', async (t) => {
  const { open, resume, pass, machine, counts } = newFront(t)
  ;(await open()).socket.terminate()
  await pass(TEN_MINUTES - 1)
  t.strictSame([counts, machine.started[0]?.stdin.writableEnded], [[1], false])
  await pass(1)
  t.strictSame([counts, machine.started[0]?.stdin.writableEnded], [[1, 0], true])
  t.match((await resume()).refusal, ENDED)
})

t.test('a connection with a client outlasts the time limit, also after it resumed', async (t) => {
  const { open, resume, pass, counts } = newFront(t)
  const first = await open()
  await pass(TEN_MINUTES)
  t.ok(first.isOpen)
  first.socket.terminate()
  await pass(TEN_MINUTES - 1)
  const second = await resume()
  await pass(TEN_MINUTES)
  t.strictSame([second.isOpen, counts], [true, [1]])
})

t.test('a connection whose first WebSocket never opens ends too', async (t) => {
  const { server, pass, counts } = newFront(t)
  server.prependListener('upgrade', (request) => delete request.headers['sec-websocket-key'])
  new Client(server, { stream: ID, key: CLIENT_KEY }).socket.removeAllListeners(
    'unexpected-response',
  )
  await pass(TEN_MINUTES)
  t.strictSame(counts, [1, 0])
})

t.test('the client learns why sshd has ended, and no timer remains', async (t) => {
  const { open, pass, count, machine, counts } = newFront(t)
  const client = await open()
  machine.started[0]?.stderr.write('No memory.')
  await pass()
  machine.started[0]?.emit('close')
  await pass()
  t.strictSame(client.controls.at(-1), { end: 'sshd has ended: No memory.' })
  client.socket.close(4000)
  await pass()
  t.strictSame([counts, count()], [[1, 0], 0])
})

t.test('a connection with forwarding does not resume once forwarding is off', async (t) => {
  const { open, resume, pass, count, counts } = newFront(t)
  ;(await open()).socket.terminate()
  await pass()
  t.match((await resume(ID, false)).refusal, { ...ENDED, message: /switched off forwarding/ })
  t.strictSame([counts, count()], [[1, 0], 0])
})

t.test('a connection without forwarding resumes under both rules, and never gets it', async (t) => {
  const { open, resume, directory } = newFront(t)
  await open(ID, false)
  for (const forwards of [false, true]) t.ok((await resume(ID, forwards)).isOpen)
  for (const kind of ['AllowTcp', 'AllowStreamLocal', 'AllowAgent', 'X11'])
    t.match(readFileSync(join(directory, `ssh-${ID}/config`), 'utf8'), `\n${kind}Forwarding no\n`)
})

t.test('refuses an id that is taken or invalid, and an invalid key', async (t) => {
  const { open, connect, machine, sockets } = newFront(t)
  const first = await open()
  for (const stream of [ID, 'short', 'x'.repeat(33), '../stream02', 'stream02/..'])
    t.equal((await open(stream)).refusal?.code, 'BAD_REQUEST', stream)
  for (const query of [{ key: CLIENT_KEY }, { stream: 'stream02', key: `${CLIENT_KEY}\nmore` }])
    t.equal((await connect(query, true)).refusal?.code, 'BAD_REQUEST')
  t.strictSame([first.isOpen, machine.started.length], [true, 1])
  t.ok(sockets[1]?.writableEnded, 'the front closes a refused socket')
  t.doesNotThrow(() => sockets[1]?.emit('error', new Error('reset')))
})

t.test('says why it cannot start sshd', async (t) => {
  const { open, machine, directory, counts } = newFront(t)
  const refusal = async () => (await open()).refusal
  const unavailable = (message: RegExp) => ({ code: 'SSH_UNAVAILABLE', message })
  machine.shell = '/bin/gone'
  t.match(await refusal(), unavailable(/^Your login shell \/bin\/gone does not exist/))
  machine.shell = ''
  rmSync(directory, { recursive: true })
  t.match(await refusal(), unavailable(/^The session cannot start sshd\. ENOENT/))
  machine.files = []
  t.match(await refusal(), unavailable(/^There is no sshd on .* openssh-server/))
  t.strictSame(counts, [])
})

t.test('a session has at most 64 connections, which can still resume', async (t) => {
  const { open, resume } = newFront(t)
  for (let count = 0; count < 64; count++) await open(`stream__${count}`)
  t.match((await open()).refusal, { code: 'SSH_UNAVAILABLE', message: /64 SSH connections/ })
  t.ok((await resume('stream__63')).isOpen)
})
