import { execa } from 'execa'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { request } from 'node:http'
import { createServer, type Server } from 'node:net'
import { text } from 'node:stream/consumers'
import t, { type Test } from 'tap'
import {
  type AgentAddress,
  queryAgent,
  connectToAgent,
  findAgent,
} from '../../../src/launcher/agent/agent-client.ts'
import { type AgentDestination, agentPorts } from '../../../src/launcher/agent/agent-protocol.ts'
import { needs } from '../../fixtures/needs.ts'
import { until, WAIT_LIMIT_MS } from '../../fixtures/until.ts'
import { pidsWith } from '../service/fixtures/launcher-fixture.ts'
import { strictly } from '../../fixtures/strictly.ts'
import { IDE, type RunningAgent, startAgent, untilReady } from './fixtures/running-agent.ts'

/** Starts a server that accepts connections and never answers. */
async function silentServer(t: Test, port = 0): Promise<number> {
  const server: Server = createServer().listen(port, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => server.close())
  const address = server.address()
  return typeof address === 'object' && address !== null ? address.port : 0
}

async function get(
  { key }: RunningAgent,
  place: AgentAddress,
  destination: AgentDestination,
  path: string,
): Promise<string> {
  const socket = await connectToAgent(place, key, destination, 30_000)
  const asked = request({ path, createConnection: () => socket }).end()
  const [answer] = await once(asked, 'response')
  return text(answer)
}

/** A web app of a session, for both loopback addresses. */
const APP = `
  const { createServer } = require('node:http')
  const server = createServer((asked, response) => response.end('app ' + asked.url))
  server.listen(0, '::1', () => {
    const { port } = server.address()
    createServer((asked, response) => response.end('other')).listen(port, '127.0.0.1')
  })`

t.test('a node reaches the web apps of the session, and no other program', async (t) => {
  const agent = startAgent(t, [process.execPath, '-e', APP])
  const place = await agent.address()
  const ports = await until(async () => {
    const found = await queryAgent(place, agent.key, '/ports', WAIT_LIMIT_MS)
    return found.length === 2 && found
  })
  const [first, second] = ports
  t.match(
    ports,
    strictly([
      { address: '127.0.0.1', process: 'node' },
      { address: '::1', process: 'node' },
    ]),
  )
  t.equal(first?.port, second?.port)
  t.not(first?.listener, second?.listener, 'each socket has its own name')
  if (first === undefined || second === undefined) return
  t.equal(await get(agent, place, first, '/'), 'other')
  t.equal(await get(agent, place, second, '/plot'), 'app /plot')

  // A program of the same account, but not of the session.
  const foreign = { address: '127.0.0.1', port: await silentServer(t) } as const
  await t.rejects(connectToAgent(place, agent.key, foreign, WAIT_LIMIT_MS), { code: 'EACCES' })
})

t.test('the agent uses the next port if other programs listen on the first ones', async (t) => {
  const taken = startAgent(t, IDE)
  await taken.address()
  const [port = 0] = agentPorts(taken.key)
  const environment = { ATELIER_AGENT_PORT: String(port) }
  const mark = `--mark=${randomUUID()}`
  const late = startAgent(t, [...IDE, mark], { environment })
  t.equal(await late.ended, 125)
  t.match(late.output(), `Other programs already listen on all ports of this session: ${port}`)
  t.same(pidsWith(`\0${mark}\0`), [], 'its IDE does not run without it')

  const key = Buffer.alloc(32, 'occupied ports')
  const [first = 0, second = 0, third] = agentPorts(key)
  await silentServer(t, first)
  await silentServer(t, second)
  const agent = startAgent(t, IDE, { key })
  t.equal((await agent.address()).port, third)
})

/** An IDE that listens when it gets SIGUSR1. */
const LATE_IDE = `
  const { createServer } = require('node:http')
  const server = createServer((asked, response) => response.end('late'))
  process.once('SIGUSR1', () => server.listen(process.env.ATELIER_SOCKET))
  setInterval(() => {}, 1000)
  console.log('ready')`

t.test('a connection waits for an IDE that is about to listen', async (t) => {
  const agent = startAgent(t, [process.execPath, '-e', LATE_IDE])
  const place = await agent.address()
  await until(() => agent.output().includes('ready'))
  const answer = get(agent, place, 'ide', '/')
  // The agent has the first connection when it answers a later one.
  await queryAgent(place, agent.key, '/health', WAIT_LIMIT_MS)
  agent.process.kill('SIGUSR1')
  t.equal(await answer, 'late')
})

t.test('500 connections at once reach the IDE', async (t) => {
  const agent = startAgent(t, IDE)
  const place = await untilReady(agent)
  const answers = Array.from({ length: 500 }, () => get(agent, place, 'ide', '/size/3'))
  t.same(new Set(await Promise.all(answers)), new Set(['xxx']))
})

t.test(
  'another user of the host can neither read the folder of a session nor connect to it',
  needs('accounts'),
  async (t) => {
    const agent = startAgent(
      t,
      ['/bin/sh', '-c', 'echo "folder=$ATELIER_DIRECTORY"; exec "$@"', 'sh', ...IDE],
      {
        account: { uid: 54_321, gid: 54_321 },
      },
    )
    const { port } = await untilReady(agent)
    const [, folder = ''] = /folder=(.*)/.exec(agent.output()) ?? []
    const asOther = async (program: string) => {
      const other = { uid: 54_322, gid: 54_322, cwd: '/', reject: false, all: true } as const
      const { all } = await execa(process.execPath, ['-e', program], other)
      return all
    }
    t.match(await asOther(`fs.readdirSync('${folder}')`), 'EACCES')
    t.match(await asOther(`net.connect('${folder}/ide.sock')`), 'EACCES')
    t.match(await asOther(`fs.readFileSync('/proc/${agent.process.pid}/environ')`), 'EACCES')
    const speak = `
      const socket = net.connect(${port}, '127.0.0.1', () => socket.write('GET / HTTP/1.1\\r\\n\\r\\n'))
      socket.on('data', (data) => console.log(data.toString('latin1')))
      socket.on('close', () => console.log('closed'))
      socket.on('error', () => {})`
    const answer = await asOther(speak)
    t.match(answer, 'closed')
    t.notMatch(answer, 'HTTP')
    t.type(
      await findAgent(['127.0.0.1'], agent.key, WAIT_LIMIT_MS),
      'object',
      'the agent still works',
    )
  },
)
