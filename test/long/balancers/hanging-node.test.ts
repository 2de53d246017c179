import { setTimeout as delay } from 'node:timers/promises'
import { execa } from 'execa'
import t, { type Test } from 'tap'
import { request } from 'undici'
import { needs } from '../../fixtures/needs.ts'
import { startNginx } from '../../fixtures/network/nginx.ts'
import { until } from '../../fixtures/until.ts'
import { fakeNode } from './fake-node.ts'

/** Starts nginx before two nodes that echo each body, and refuse /api/away. After `hang`, one of them only listens. */
async function startSite(t: Test) {
  const [sick, well] = [await fakeNode(t), await fakeNode(t)]
  sick.does = well.does = (asked, response) => {
    if (asked.url === '/api/away') response.statusCode = 503
    asked.pipe(response)
  }
  const nodes = [sick.address, well.address]
  const { address } = await startNginx(t, { host: '127.0.0.1', nodes })
  const heard = new Set<string>()
  const hang = () => {
    sick.server.removeAllListeners('request')
    sick.server.on('request', ({ method, url }) => heard.add(`${method} ${url}`))
  }
  /** Sends a request with each path as its body, and checks that only the other node gets them. */
  const avoids = async (paths: readonly string[], headers: Record<string, string> = {}) => {
    let answers: string[] | undefined
    const send = async (path: string) =>
      (await request(address + path, { method: 'POST', body: path, headers })).body.text()
    void Promise.all(paths.map(send)).then(
      (all) => (answers = all),
      () => (answers = []),
    )
    await until(() => answers ?? [...heard].some((line) => line !== 'HEAD /health'))
    t.strictSame([...heard], ['HEAD /health'], 'the node gets only probes')
    t.strictSame(answers, paths, 'the other node answers, and gets each body')
  }
  return { address, sick, well, hang, avoids }
}

t.test('nginx sends no request to a node that hangs', needs('nginx'), async (t) => {
  const { hang, avoids } = await startSite(t)
  hang()
  await avoids(Array.from({ length: 40 }, (_, at) => (at % 2 ? '/s/x/run' : '/api/v1/jobs')))
})

for (const [what, path, host] of [
  ['sessions', '/s/x/run', 'atelier.example.org'],
  ['web apps', '/run', 'x.apps.example.org'],
] as const) {
  t.test(`${what} avoid that node after an error of all nodes`, needs('nginx'), async (t) => {
    const { address, hang, avoids } = await startSite(t)
    t.equal((await fetch(`${address}/api/away`)).status, 503)
    hang()
    await avoids(Array<string>(40).fill(path), { host })
  })
}

t.test(
  'with a hint, nginx probes rarely, and still avoids a node that hangs',
  needs('nginx'),
  async (t) => {
    const { address, sick, well, hang, avoids } = await startSite(t)
    const headers = { cookie: 'a=b; atelier-node=node-1; c=d' }
    const post = async () => {
      const response = await fetch(`${address}/s/x/a%2Fb?c`, { method: 'POST', body: 'x', headers })
      return response.text()
    }
    const urls: (string | undefined)[] = []
    sick.server.on('request', ({ url }) => urls.push(url))
    // nginx keeps a result for at most two seconds.
    await until(async () => {
      urls.length = 0
      for (let at = 0; at < 10; at++) await post()
      return urls.length === 10
    })
    t.strictSame([new Set(urls), well.requestCount], [new Set(['/s/x/a%2Fb?c']), 0])

    await delay(2100)
    hang()
    await avoids(Array<string>(40).fill('/s/x/run'), headers)
  },
)

t.test(
  'with a hint for a node that has just died, another one answers',
  needs('nginx'),
  async (t) => {
    const { address, sick } = await startSite(t)
    const headers = { cookie: 'atelier-node=node-1' }
    for (const body of ['before', 'between two probes', 'after a probe']) {
      const response = await fetch(`${address}/s/x/`, { method: 'PUT', body, headers })
      t.equal(await response.text(), body)
      sick.server.close().closeAllConnections()
      await delay(body === 'before' ? 100 : 2100)
    }
  },
)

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
