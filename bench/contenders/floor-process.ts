// Forwards small GET requests with Node's HTTP server and undici, and checks nothing. The argument is a URL or a unix socket.
import { createServer } from 'node:http'
import { Pool } from 'undici'
import { listen } from '../../src/gateway/listen.ts'
import { afterReads } from '../../src/gateway/proxy/after-reads.ts'

const [, , next = ''] = process.argv
const pool = URL.canParse(next)
  ? new Pool(next)
  : new Pool('http://localhost', { socketPath: next })
const server = createServer(({ url: path = '/', headers }, response) => {
  let body: Buffer | undefined
  pool.dispatch(
    { method: 'GET', path, headers },
    {
      onRequestStart: () => undefined,
      onResponseStart: (_controller, status, received) => void response.writeHead(status, received),
      onResponseData: (_controller, chunk) => {
        body = body === undefined ? chunk : Buffer.concat([body, chunk])
      },
      onResponseEnd: () => afterReads(() => response.end(body)),
      onResponseError: () => void response.destroy(),
    },
  )
})
const { port } = await listen(server, '127.0.0.1', 0)
process.send?.({ port })
process.once('disconnect', () => process.exit())
