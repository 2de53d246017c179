import { createCipheriv, createHash } from 'node:crypto'
import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import t from 'tap'
import { appRequestUrl } from '../../../src/gateway/proxy/route.ts'
import { SessionAgents } from '../../../src/sessions/external/session-agents.ts'
import { SessionPorts } from '../../../src/sessions/web-apps/session-ports.ts'
import { until } from '../../fixtures/until.ts'
import { startAgent, untilReady } from '../../launcher/agent/fixtures/running-agent.ts'
import { AGENT_KEY, ask, session, stage } from './stage.ts'

/** An IDE on its socket, and a web app of the same session. Both answer with their name and the path. */
const PROGRAMS = `
  const { createServer } = require('node:http')
  const serve = (name) => createServer((asked, response) => response.end(name + asked.url))
  serve('ide ').listen(process.env.ATELIER_SOCKET)
  const app = serve('app ').listen(0, '127.0.0.1', () => console.log('port', app.address().port))`

t.test('every node reaches a session on another host through its agent', async (t) => {
  const agent = startAgent(t, [process.execPath, '-e', PROGRAMS], { key: AGENT_KEY })
  const place = await untilReady(agent)
  const port = Number(await until(() => /port (\d+)/.exec(agent.output())?.[1]))
  const location = { kind: 'address', ...place } as const
  const changes = { location, node: 'another node', cluster: 'hpc', jobId: 'hpc:1' }
  const agents = new SessionAgents({ keyOf: () => AGENT_KEY })
  const launcher = { ports: () => Promise.reject(new Error('the Launcher is not asked')) }
  const ports = new SessionPorts({ launcher, agents })
  const { port: at } = await stage(t, {
    sessions: [session('one', '', changes)],
    apps: {
      find: (each, number) => ports.find(each, number),
      connect: (each, number) => agents.connectToApp(ports, each, number),
    },
  })
  t.match(await ask(at, '/s/one/files?x=1'), { status: 200, body: Buffer.from('ide /files?x=1') })
  t.match(await ask(at, `/s/one/p/${port}/plot`), { status: 200, body: Buffer.from('app /plot') })
  const own = await ask(at, appRequestUrl({ id: 'one', port }, '/plot'))
  t.match(own, { status: 200, body: Buffer.from('app /plot') }, "the app's own address")
  t.match(await ask(at, '/s/one/p/1/'), { status: 404 }, 'a port that the session does not serve')
  agent.process.kill('SIGTERM')
  await agent.ended
  t.match(await ask(at, '/s/one/files'), { status: 502 })
})

/** An IDE whose responses have 16 MiB, different for each path. */
const LARGE_IDE = `
  const { createCipheriv, createHash } = require('node:crypto')
  const { createServer } = require('node:http')
  const dataOf = ${String(dataOf)}
  createServer((asked, response) => response.end(dataOf(asked.url))).listen(process.env.ATELIER_SOCKET)`

function dataOf(path: string): Buffer {
  const key = createHash('sha256').update(path).digest()
  return createCipheriv('aes-256-ctr', key, Buffer.alloc(16)).update(Buffer.alloc(16_777_216))
}

t.test(
  'large downloads at the same time arrive unchanged, however slow browsers are',
  async (t) => {
    const agent = startAgent(t, [process.execPath, '-e', LARGE_IDE], { key: AGENT_KEY })
    const location = { kind: 'address', ...(await untilReady(agent)) } as const
    const { port } = await stage(t, { sessions: [session('one', '', { location })] })
    const isUnchanged = async (path: string, pauseMs: number) => {
      const asked = request({ port, host: '127.0.0.1', path: `/s/one${path}` }).end()
      const [response] = (await once(asked, 'response')) as [IncomingMessage]
      const received = createHash('sha256')
      for await (const chunk of response) {
        received.update(chunk as Buffer)
        if (pauseMs > 0) await delay(pauseMs)
      }
      return received.digest('hex') === createHash('sha256').update(dataOf(path)).digest('hex')
    }
    const downloads = [0, 0, 1, 1].map((pauseMs, index) => isUnchanged(`/${index}`, pauseMs))
    t.same(await Promise.all(downloads), [true, true, true, true])
  },
)
