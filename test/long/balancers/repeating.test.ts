import t from 'tap'
import { Agent, request } from 'undici'
import { BALANCERS, startBalancer } from '../../fixtures/network/balancers.ts'
import { type Doing, fakeNode } from './fake-node.ts'

const dies: Doing = (request) => void request.socket.destroy()
const works: Doing = (_request, response) => void response.end('done')

for (const name of BALANCERS) {
  t.test(`${name} retries only requests that are safe to repeat`, async (t) => {
    const nodes = [await fakeNode(t), await fakeNode(t)] as const
    const [one, other] = nodes
    const address = await startBalancer(t, name, [one.address, other.address])
    const asked = () => one.requestCount + other.requestCount
    // Each request uses a new connection, because HAProxy does not retry requests on a reused connection.
    const dispatcher = new Agent({ pipelining: 0 })
    t.teardown(() => dispatcher.close())
    for (const path of ['/api/v1/sessions', '/s/x/run']) {
      for (const method of ['POST', 'PATCH'] as const) {
        const before = asked()
        one.does = other.does = dies
        const answer = await request(address + path, { dispatcher, method, body: '{}' })
        await answer.body.dump()
        t.ok(answer.statusCode >= 500, `${method} ${path}: ${answer.statusCode}`)
        t.equal(asked(), before + 1, `${method} ${path} is sent once`)
      }
      one.does = dies
      other.does = works
      for (let at = 0; at < 6; at++) {
        const answer = await request(address + path, { dispatcher })
        t.strictSame([answer.statusCode, await answer.body.text()], [200, 'done'], `GET ${path}`)
      }
      one.does = works
    }
  })
}
