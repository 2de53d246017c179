import { type AddressInfo, createServer, type Socket } from 'node:net'
import { execa } from 'execa'
import t from 'tap'
import { needs } from '../fixtures/needs.ts'
import { startNginx } from '../fixtures/network/nginx.ts'
import { until } from '../fixtures/until.ts'
import { fakeNode } from './fake-node.ts'

t.test('nginx sends no request to a node that hangs', needs('nginx'), async (t) => {
  const well = await fakeNode(t)
  well.does = (request, response) => void request.pipe(response)
  // The kernel of a node that hangs still accepts connections and data.
  const heard: string[] = []
  const sockets: Socket[] = []
  const hanging = createServer((socket) => {
    sockets.push(socket.on('error', () => {}))
    socket.once('data', (head) => heard.push(String(head).split(' HTTP/')[0] ?? ''))
  })
  await new Promise<void>((resolve) => hanging.listen(0, '127.0.0.1', resolve))
  t.teardown(() => {
    for (const socket of sockets) socket.destroy()
    hanging.close()
  })
  const nodes = [`127.0.0.1:${(hanging.address() as AddressInfo).port}`, well.address]
  const { address } = await startNginx(t, { host: '127.0.0.1', nodes })

  const paths = Array.from({ length: 40 }, (_, at) => (at % 2 ? '/s/x/run' : '/api/v1/jobs'))
  let answers: string[] | undefined
  void Promise.all(
    paths.map(async (path) => (await fetch(address + path, { method: 'POST', body: path })).text()),
  ).then((all) => (answers = all))
  await until(() => answers ?? heard.some((line) => line !== 'HEAD /health'))
  t.strictSame([...new Set(heard)], ['HEAD /health'], 'the node gets only probes')
  t.strictSame(answers, paths, 'the other node answers, and gets each body')
})

t.test('nginx watches connections that a probe has opened', needs('nginx', 'ss'), async (t) => {
  const node = await fakeNode(t)
  const { address } = await startNginx(t, { host: '127.0.0.1', nodes: [node.address] })
  await (await fetch(`${address}/s/x/`)).text()
  const list = async () =>
    (await execa('ss', ['-Htno', 'state', 'established', 'dst', node.address])).stdout
  // While data is under way, ss shows the timer of retransmissions instead.
  const connections = await until(async () => {
    const text = await list()
    return !text.includes('timer:(on') && text.split('\n')
  })
  for (const connection of connections) t.match(connection, /timer:\(keepalive/)
})

t.test('nginx reports the error of the request if no node answers', needs('nginx'), async (t) => {
  const nodes = [await fakeNode(t), await fakeNode(t)]
  for (const { server } of nodes) server.close()
  const places = nodes.map(({ address }) => address)
  const { address } = await startNginx(t, { host: '127.0.0.1', nodes: places })
  t.equal((await fetch(`${address}/s/x/`)).status, 502)

  const [, back] = nodes
  await new Promise<void>((resolve) =>
    back?.server.listen(Number(back.address.split(':')[1]), '127.0.0.1', resolve),
  )
  t.equal(await (await fetch(`${address}/s/x/`)).text(), 'done', 'it tries failed nodes again')
})
