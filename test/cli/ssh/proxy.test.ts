import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import t, { type Test } from 'tap'
import { CommandFailure } from '../../../src/cli/failure.ts'
import { runProxy } from '../../../src/cli/ssh/proxy/proxy.ts'
import { Server, Unavailable } from '../../../src/cli/ssh/proxy/server.ts'
import { fakeTimers } from '../../fixtures/fake-timers.ts'
import { replaceBuiltin } from '../../fixtures/replace-builtin.ts'
import {
  CLIENT_KEY,
  HOST_KEY,
  PRIVATE_KEY,
  Socket,
  temporaryFolder,
} from '../../ides/ssh/fixtures.ts'

const AWAY = new Unavailable('NOT_RUNNING', 'No answer.')

/** Returns the proxy of a client, and what it has done. While `failure` is set, the server opens no WebSocket. */
function newProxy(t: Test) {
  const folder = temporaryFolder(t)
  writeFileSync(join(folder, 'ssh_key'), PRIVATE_KEY)
  const { pass } = fakeTimers(t)
  const proxy = {
    pass,
    knownHosts: join(folder, 'known_hosts'),
    input: new PassThrough(),
    output: new PassThrough(),
    hostKey: HOST_KEY,
    failure: undefined as Error | undefined,
    outcome: 'runs',
    paths: [] as string[],
    attempts: [] as { session: string; query: { stream: string }; at: number }[],
    sockets: [] as Socket[],
    said: [] as string[],
    async start(host = 'thesis.atelier', user = 'ada') {
      const access = { address: 'http://127.0.0.1', token: 'token', user }
      const say = (line: string) => proxy.said.push(line)
      runProxy({
        ...proxy,
        host,
        access,
        folder,
        print: say,
        warn: (line) => say(`warning: ${line}`),
      }).then(
        () => (proxy.outcome = 'ended'),
        ({ code, message }: CommandFailure) => (proxy.outcome = `${code}: ${message}`),
      )
      await pass()
    },
    /** Breaks the WebSocket, and lets all attempts fail in this way. */
    interrupt(failure?: Error) {
      proxy.failure = failure
      proxy.sockets.at(-1)?.terminate()
    },
  }
  t.intercept(Server.prototype, 'request', {
    value: async (_method: string, path: string) => {
      proxy.paths.push(path)
      return { id: 's1', state: 'Active', user: 'ada' }
    },
  })
  t.intercept(Server.prototype, 'open', {
    value: async ({ id: session }: { id: string }, query: { stream: string }) => {
      proxy.attempts.push({ session, query, at: Date.now() })
      if (proxy.failure !== undefined) throw proxy.failure
      proxy.sockets.push(new Socket())
      return { socket: proxy.sockets.at(-1), hostKey: proxy.hostKey }
    },
  })
  return proxy
}

t.test('resumes the same connection without its key, and loses no data', async (t) => {
  const proxy = newProxy(t)
  const { attempts, sockets, input, output, pass } = proxy
  await proxy.start()
  sockets[0]?.receive(Buffer.from('one '))
  proxy.interrupt()
  input.write('meanwhile')
  await pass(50)
  sockets[1]?.receive('{"received":0}')
  sockets[1]?.receive(Buffer.from('two'))
  const stream = attempts[0]?.query.stream
  t.match(stream, /^[0-9a-f]{16}$/)
  t.strictSame(
    attempts.map(({ session, query }) => ({ session, ...query })),
    [
      { session: 's1', stream, key: CLIENT_KEY },
      { session: 's1', stream },
    ],
  )
  const printed = String(output.read(output.readableLength))
  t.strictSame([printed, sockets[1]?.pieces], ['one two', ['meanwhile']])
  t.strictSame([sockets[1]?.isPaused, proxy.said], [false, []])
})

t.test('ends after ssh has ended and the session has confirmed it', async (t) => {
  const proxy = newProxy(t)
  await proxy.start()
  const [socket] = proxy.sockets
  socket?.receive('{"received":0}')
  proxy.input.end()
  await proxy.pass()
  t.strictSame([socket?.sent.at(-1), proxy.outcome], ['{"end":""}', 'runs'])
  socket?.close(4000)
  await proxy.pass()
  t.equal(proxy.outcome, 'ended')
})

t.test('pauses between attempts double up to 2 s, less a random share', async (t) => {
  const proxy = newProxy(t)
  replaceBuiltin(t, Math, { random: () => 0.2 })
  await proxy.start()
  proxy.interrupt(AWAY)
  await proxy.pass(5000)
  const times = proxy.attempts.map(({ at }) => at)
  t.strictSame(
    times.slice(1).map((at, place) => Math.round(at - (times[place] ?? 0))),
    [30, 60, 120, 240, 480, 960, 1200, 1200],
  )
})

t.test('reports only an interruption of five seconds, once, and then its end', async (t) => {
  const proxy = newProxy(t)
  const interruptFor = async (ms: number) => {
    proxy.interrupt(AWAY)
    await proxy.pass(ms)
    proxy.failure = undefined
    await proxy.pass(2000)
  }
  await proxy.start()
  await interruptFor(4999)
  t.strictSame([proxy.sockets.length, proxy.said], [2, []])
  await interruptFor(20_000)
  t.strictSame(proxy.said, ['No answer. Waiting.', 'The connection is back.'])
})

t.test('gives up after the ten minutes for which the session waits', async (t) => {
  const proxy = newProxy(t)
  await proxy.start()
  await proxy.pass(10_000)
  proxy.interrupt(AWAY)
  await proxy.pass(600_000)
  t.equal(proxy.outcome, 'runs')
  await proxy.pass(2001)
  t.equal(proxy.outcome, 'SSH_CONNECTION_ENDED: No answer.')
})

t.test('gives up at once if the server refuses', async (t) => {
  const proxy = newProxy(t)
  await proxy.start()
  proxy.interrupt(new CommandFailure('TOKEN_INVALID', 'Revoked.'))
  await proxy.pass(50)
  t.strictSame(
    [proxy.outcome, proxy.output.writableEnded],
    ['SSH_CONNECTION_ENDED: Revoked.', true],
  )
})

t.test('finds the session with or without the ending of its host name', async (t) => {
  const proxy = newProxy(t)
  for (const host of ['my-thesis.atelier', 'my-long-thesis']) await proxy.start(host)
  t.strictSame(proxy.paths, ['/ssh-hosts/my-thesis', '/ssh-hosts/my-long-thesis'])
})

t.test('stores the host key if it is new, and refuses anything but a key', async (t) => {
  const proxy = newProxy(t)
  const stored = async (hostKey: string) => {
    await Object.assign(proxy, { hostKey }).start()
    return readFileSync(proxy.knownHosts, 'utf8')
  }
  t.equal(await stored(HOST_KEY), `atelier ecdsa-sha2-nistp256 ${HOST_KEY}\n`)
  const { ino } = statSync(proxy.knownHosts)
  await stored(HOST_KEY)
  t.equal(statSync(proxy.knownHosts).ino, ino, 'the same key is not written again')
  for (const key of [CLIENT_KEY, 'undefined'])
    t.equal(await stored(key), `atelier ecdsa-sha2-nistp256 ${CLIENT_KEY}\n`)
  t.equal(proxy.outcome, 'FAILED: The session has sent no host key.')
})

t.test('keeps a warning out of the data', async (t) => {
  const proxy = newProxy(t)
  await proxy.start()
  proxy.sockets[0]?.receive('{"warning":"Soon."}')
  t.strictSame([proxy.said, proxy.output.read()], [['warning: Soon.'], null])
})

t.test('tells a renamed user why ssh will be refused', async (t) => {
  const proxy = newProxy(t)
  await proxy.start('thesis.atelier', 'earlier-name')
  t.match(proxy.said.join(), /warning: Your user name has changed.*login.*ssh-config/)
})
