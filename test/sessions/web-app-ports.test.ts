import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import t, { type Test } from 'tap'
import type { JobPort } from '../../src/launcher/service/job.ts'
import { WebAppPorts } from '../../src/sessions/web-apps/web-app-ports.ts'
import { session } from '../fixtures/sessions/session.ts'
import { until } from '../fixtures/until.ts'

/** The start of each connection with ZeroMQ. */
const GREETING = Buffer.from('ff00000000000000007f', 'hex')

/** Starts a server that sends `greeting` to its clients, and returns its port. */
async function serve(t: Test, process: string, greeting = Buffer.alloc(0)): Promise<JobPort> {
  const server = createServer((socket) => socket.on('error', () => {}).write(greeting))
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => server.close())
  const { port } = server.address() as AddressInfo
  return { port, address: '127.0.0.1', process, listener: String(port) }
}

const one = session({ state: 'Active', jobId: 'job-1' })

t.test('the ports of a kernel are left out, but not an app in the same process', async (t) => {
  const kernel = await Promise.all([1, 2, 3, 4, 5].map(() => serve(t, 'python3', GREETING)))
  const app = await serve(t, 'python3')
  const single = await serve(t, 'nc')
  const codeium = await serve(t, 'language_server')
  const connected: number[] = []
  const ports = new WebAppPorts({
    ports: { list: async () => [...kernel, app, single, codeium] },
    async connect(_session, port) {
      connected.push(port)
      const socket = connect(port, '127.0.0.1')
      await once(socket, 'connect')
      return socket
    },
  })
  const list = async () => (await ports.list(one)).map(({ port }) => port)
  // On a busy machine, a greeting may be late once.
  await until(async () => (await list()).length === 2)
  t.notOk(connected.includes(single.port) || connected.includes(codeium.port))
  connected.length = 0
  t.same(await list(), [app.port, single.port])
  t.same(connected, [], 'a kernel and its apps get no more connections')
})

t.test('a kernel that uses unix sockets has only one port, which is left out', async (t) => {
  const title = 'train.ipynb in thesis'
  const kernel = { ...(await serve(t, 'python3', GREETING)), title }
  const app = { ...(await serve(t, 'python3')), title }
  let connections = 0
  const ports = new WebAppPorts({
    ports: { list: async () => [kernel, app] },
    async connect(_session, port) {
      connections += 1
      const socket = connect(port, '127.0.0.1')
      await once(socket, 'connect')
      return socket
    },
  })
  await until(async () => (await ports.list(one)).length === 1)
  await until(async () => {
    connections = 0
    await ports.list(one)
    return connections === 0
  })
  t.strictSame(await ports.list(one), [app])
})
