import { once } from 'node:events'
import { readdirSync, statSync, writeFileSync } from 'node:fs'
import http, { get, type IncomingMessage, type RequestListener, type Server } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import t, { type Test } from 'tap'
import { runFront } from '../../../src/ides/ssh/front/front.ts'
import { fakeTimers } from '../../fixtures/fake-timers.ts'
import { replaceBuiltin } from '../../fixtures/replace-builtin.ts'
import { agentOf, Client, CLIENT_KEY, machineWithSshd, temporaryFolder } from './fixtures.ts'

const MINUTE = 60_000

/** Returns a session whose front has not started. `servers` gets the server for SSH, and then that for the steps. */
function newSession(t: Test) {
  const directory = temporaryFolder(t)
  const machine = machineWithSshd(t)
  const { pass } = fakeTimers(t)
  const servers: Server[] = []
  const { createServer } = http
  replaceBuiltin(t, http, {
    createServer: (listener: RequestListener) =>
      servers[servers.push(createServer(listener).unref()) - 1],
  })
  t.teardown(() => servers.forEach((server) => server.close()))
  const front = { outcome: 'runs' }
  const start = async (sessionId?: string) => {
    const places = { ATELIER_DIRECTORY: directory, ATELIER_SOCKET: join(directory, 'ide.sock') }
    runFront({ ...machine.environment, ...places }, sessionId).then(
      () => (front.outcome = 'ended'),
      (error: Error) => (front.outcome = error.message),
    )
    await pass()
    return servers as [Server, Server]
  }
  return { directory, machine, pass, front, start }
}

async function pageOf(server: Server) {
  const [response] = (await once(get({ agent: agentOf(server) }), 'response')) as [IncomingMessage]
  const { statusCode: status, headers } = response
  return { status, type: headers['content-type'], body: await text(response) }
}

t.test('beside an IDE, the front ends after five minutes without a connection', async (t) => {
  const { directory, pass, front, start } = newSession(t)
  writeFileSync(join(directory, 'ssh.sock'), 'what a killed front has left')
  const [server] = await start()
  t.strictSame(readdirSync(directory), ['ssh.sock'])
  t.equal(statSync(join(directory, 'ssh.sock')).mode & 0o777, 0o660)
  t.equal((await pageOf(server)).status, 404)
  await pass(5 * MINUTE - 1)
  t.equal(front.outcome, 'runs')
  await pass(1)
  t.equal(front.outcome, 'ended')
})

t.test('the front stays while a connection waits for its client', async (t) => {
  const { pass, front, start } = newSession(t)
  const [server] = await start()
  const client = new Client(server, { stream: 'stream01', key: CLIENT_KEY })
  await pass()
  client.socket.terminate()
  await pass(15 * MINUTE - 1)
  t.equal(front.outcome, 'runs')
  await pass(1)
  t.equal(front.outcome, 'ended')
})

t.test('without an IDE, the front never ends, and sends browsers to the steps', async (t) => {
  const { directory, pass, front, start } = newSession(t)
  const [, steps] = await start('s1')
  await pass(60 * MINUTE)
  t.strictSame(
    [front.outcome, readdirSync(directory).toSorted()],
    ['runs', ['ide.sock', 'ssh.sock']],
  )
  t.match(await pageOf(steps), { status: 200, type: 'text/html', body: 'url=/sessions/s1/ssh"' })
})

t.test('without an IDE and without sshd, the front fails at once', async (t) => {
  const { machine, front, start } = newSession(t)
  machine.files = []
  await start('s1')
  t.match(front.outcome, /^There is no sshd/)
})
