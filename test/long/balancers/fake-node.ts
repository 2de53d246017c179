import { once } from 'node:events'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Test } from 'tap'

/** Handles each request to a fake node, except health checks. */
export type Doing = (request: IncomingMessage, response: ServerResponse) => void

/** A FAKE node behind a load balancer. Tests control how it responds or fails. */
interface FakeNode {
  readonly server: Server
  /** `host:port`. */
  readonly address: string
  /** The number of requests, without health checks. */
  requestCount: number
  does: Doing
}

/** Starts a fake node that responds to all requests until the test ends. */
export async function fakeNode(t: Test): Promise<FakeNode> {
  const server = createServer((request, response) => {
    if (request.url === '/health') {
      response.end('{}')
      return
    }
    node.requestCount += 1
    node.does(request, response)
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => {
    server.close()
    server.closeAllConnections()
  })
  const node: FakeNode = {
    server,
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    requestCount: 0,
    does: (_request, response) => void response.end('done'),
  }
  return node
}
