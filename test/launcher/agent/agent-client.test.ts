import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { request } from 'node:http'
import { createServer, type Server, type Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import t, { type Test } from 'tap'
import { queryAgent, connectToAgent, findAgent } from '../../../src/launcher/agent/agent-client.ts'
import { agentPorts, isPortRange } from '../../../src/launcher/agent/agent-protocol.ts'
import { until, WAIT_LIMIT_MS } from '../../fixtures/until.ts'
import { IDE, startAgent, untilReady } from './fixtures/running-agent.ts'

/** Sends a GET request on this connection and returns the body. */
async function get(socket: Socket, path: string): Promise<string> {
  const asked = request({ path, createConnection: () => socket }).end()
  const [answer] = await once(asked, 'response')
  return text(answer)
}

async function listening(t: Test, server: Server, port = 0): Promise<number> {
  server.listen(port, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => server.close())
  const address = server.address()
  return typeof address === 'object' && address !== null ? address.port : 0
}

t.test('a node connects to an IDE and asks about its session', async (t) => {
  const agent = startAgent(t, IDE)
  const place = await untilReady(agent)
  t.ok(agentPorts(agent.key).includes(place.port))

  const socket = await connectToAgent(place, agent.key, 'ide', WAIT_LIMIT_MS)
  t.equal(await get(socket, '/size/5'), 'xxxxx')

  const usage = await queryAgent(place, agent.key, '/usage', WAIT_LIMIT_MS)
  t.ok(usage.residentBytes > 10_000_000, 'the memory of the IDE')
  t.ok(usage.cpuSeconds > 0)
  t.equal(usage.terminalPrograms, 0)
  t.same(await queryAgent(place, agent.key, '/ports', WAIT_LIMIT_MS), [])
  t.same(await queryAgent(place, agent.key, '/health', WAIT_LIMIT_MS), { protocol: 1 })
})

t.test(
  'a connection waits for an agent without processor time, if its host responds',
  async (t) => {
    const agent = startAgent(t, IDE)
    const place = await untilReady(agent)
    agent.process.kill('SIGSTOP')
    const connecting = connectToAgent(place, agent.key, 'ide', 100, 600_000)
    // Longer than a host may take to respond.
    const first = await Promise.race([connecting.then(() => 'connected'), delay(300, 'waits')])
    t.equal(first, 'waits')
    agent.process.kill('SIGCONT')
    t.equal(await get(await connecting, '/size/5'), 'xxxxx')
  },
)

t.test('a connection fails like a direct one if the IDE does not listen', async (t) => {
  const agent = startAgent(t, ['sleep', '60'])
  const place = await agent.address()
  await t.rejects(connectToAgent(place, agent.key, 'ide', WAIT_LIMIT_MS), { code: 'ECONNREFUSED' })
})

t.test('without the key, a client gets no connection', async (t) => {
  const agent = startAgent(t, IDE)
  const place = await untilReady(agent)
  const wrong = connectToAgent(place, randomBytes(32), 'ide', WAIT_LIMIT_MS)
  await t.rejects(wrong, { code: 'ECONNREFUSED' })
})

t.test('a search tells an agent that does not run from one that is unreachable', async (t) => {
  const key = randomBytes(32)
  t.equal(await findAgent(['127.0.0.1'], key, WAIT_LIMIT_MS), 'refused')

  const [port = 0] = agentPorts(key)
  const silent = createServer()
  await listening(t, silent, port)
  t.equal(await findAgent(['127.0.0.1'], key, 200), undefined, 'a port accepts but never answers')
  await t.rejects(connectToAgent({ host: '127.0.0.1', port }, key, 'ide', 200), {
    code: 'ETIMEDOUT',
  })
  const other = startAgent(t, IDE)
  const { port: foreign } = await other.address()
  t.equal(
    await findAgent(['127.0.0.1'], key, WAIT_LIMIT_MS, [foreign]),
    'refused',
    'the agent of another session is not the one',
  )
})

t.test('large data passes unchanged in both directions, however slowly a node reads', async (t) => {
  const agent = startAgent(t, IDE)
  const place = await untilReady(agent)
  const upgraded = await connectToAgent(place, agent.key, 'ide', WAIT_LIMIT_MS)
  const headers = { connection: 'upgrade', upgrade: 'echo' }
  const asked = request({ headers, createConnection: () => upgraded }).end()
  const [, socket, head] = (await once(asked, 'upgrade')) as [unknown, Socket, Buffer]
  const sent = randomBytes(24 * 1_048_576)
  const echoed = createHash('sha256').update(head)
  let length = head.length
  let pauses = 0
  socket.on('data', (chunk: Buffer) => {
    echoed.update(chunk)
    length += chunk.length
    if (length < (pauses + 1) * 1_048_576) return
    pauses += 1
    socket.pause()
    setTimeout(() => socket.resume(), 10)
  })
  // Pieces of all sizes, around the limits of records and buffers too.
  for (let at = 0, size = 1; at < sent.length; at += size, size = (size * 7 + 3) % 300_000) {
    if (!socket.write(sent.subarray(at, at + size))) await once(socket, 'drain')
  }
  await until(() => length >= sent.length)
  t.equal(length, sent.length)
  t.equal(echoed.digest('hex'), createHash('sha256').update(sent).digest('hex'))
  socket.destroy()
})

t.test('agents choose among the ports of a range, and try all of a small one', async (t) => {
  const key = Buffer.alloc(32, 'range')
  const all = Array.from({ length: 16 }, (_, at) => 5000 + at)
  t.strictSame(new Set(agentPorts(key, '5000-5015')), new Set(all))
  t.strictSame(agentPorts(key, '5000-5000'), [5000])
  const wrong = ['5000', '5001-5000', '1023-5000', '5000-65536', ' 5000-5001']
  t.strictSame([...wrong, '1024-65535'].filter(isPortRange), ['1024-65535'])
})
