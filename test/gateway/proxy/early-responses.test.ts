import { once } from 'node:events'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { connect, createServer, type Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import { promisify } from 'node:util'
import t, { type Test } from 'tap'
import { TestNodes } from '../../nodes/peers/nodes.ts'
import { session, stage, until, upstream } from './stage.ts'

const MIB = 1024 * 1024
/** More than the kernel buffers on a connection. */
const UPLOAD = Buffer.alloc(24 * MIB)

/** Sends the headers of an upload. The connection reads nothing, and stays writable after the node has ended its side. */
function beginUpload(t: Test, port: number, path: string): Socket {
  const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true }).pause()
  t.teardown(() => socket.destroy())
  socket.on('error', () => {})
  socket.write(`PUT ${path} HTTP/1.1\r\nHost: h\r\nContent-Length: ${UPLOAD.length}\r\n\r\n`)
  return socket
}

/** Uploads like a browser, which reads the response only after it has sent the whole body. */
async function upload(t: Test, port: number, path: string) {
  const socket = beginUpload(t, port, path)
  await promisify<Buffer, void>(socket.write.bind(socket))(UPLOAD)
  const [head = '', body = ''] = (await text(socket)).split('\r\n\r\n')
  return { status: Number(head.split(' ')[1]), body }
}

/** Starts an IDE that responds at once and discards the body. The path ends with the status and the size of the response. */
async function hastyIde(t: Test): Promise<string> {
  const ide = await upstream(t)
  ide.server.on('request', (request: IncomingMessage, response: ServerResponse) => {
    const { url = '' } = request.resume()
    const [status = 0, size = 0] = url.split('/').slice(-2).map(Number)
    response.writeHead(status, { 'content-length': size }).end(Buffer.alloc(size, 'x'))
  })
  return ide.path
}

t.test(
  'if the IDE responds before the end of an upload, the browser gets the whole response',
  async (t) => {
    const nodes = new TestNodes(t)
    const sessions = [session('one', await hastyIde(t), { node: 'holder' })]
    for (const node of ['holder', 'other']) {
      const { port } = await nodes.start(node, sessions)
      for (const [status, size] of [
        [200, 10],
        [413, MIB],
      ]) {
        const got = await upload(t, port, `/s/one/${status}/${size}`)
        t.strictSame([got.status, got.body.length], [status, size], `at the node ${node}`)
      }
    }
  },
)

t.test('if the node refuses an upload, the browser gets the reason', async (t) => {
  const { port } = await stage(t, { sessions: [session('gone', '/nonexistent/ide.sock')] })
  t.match(await upload(t, port, '/s/unknown/'), { status: 404, body: /SESSION_NOT_FOUND/ })
  t.match(await upload(t, port, '/s/gone/'), { status: 502, body: /IDE_UNREACHABLE/ })
})

t.test(
  'if the IDE refuses an upload and closes the connection, the browser gets its response',
  async (t) => {
    const refusal = 'HTTP/1.1 413 Too Large\r\nContent-Length: 9\r\n\r\ntoo large'
    const ide = await upstream(t, createServer())
    const { port, server } = await stage(t, { sessions: [session('one', ide.path)] })
    const asked = once(server, 'request') as Promise<[IncomingMessage]>
    const uploading = upload(t, port, '/s/one/')
    const [socket] = (await once(ide.server, 'connection')) as [Socket]
    const [request] = await asked
    await once(socket, 'data')
    // Just before the node forwards a piece, so that it writes to the closed connection before it reads the response.
    request.prependOnceListener('data', () => {
      socket.write(refusal)
      socket.destroy()
    })
    t.strictSame(await uploading, { status: 413, body: 'too large' })
  },
)

t.test('the node closes the connection of a refused upload that does not end', async (t) => {
  const { port, server } = await stage(t, { sessions: [], lingerMs: 1 })
  const accepted = once(server, 'connection') as Promise<[Socket]>
  beginUpload(t, port, '/s/unknown/')
  const [socket] = await accepted
  await until('the connection is closed', () => socket.closed)
})
