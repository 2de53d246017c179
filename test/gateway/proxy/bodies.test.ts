import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { request as httpRequest } from 'node:http'
import { connect, createServer, type Socket } from 'node:net'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { setTimeout as delay } from 'node:timers/promises'
import t from 'tap'
import { ask, session, stage, until, upstream } from './stage.ts'

const MIB = 1024 * 1024
const LARGE = 200 * MIB
/** The most data in transit while one side does not read: buffers of four sockets and three streams, rounded up. */
const ON_THE_WAY = 30 * MIB

const chunk = randomBytes(MIB)

/** Returns a stream of `bytes` bytes, and the number of bytes that have been read from it. */
function source(bytes: number) {
  const taken = { bytes: 0 }
  const stream = new Readable({
    read() {
      if (taken.bytes >= bytes) {
        this.push(null)
        return
      }
      taken.bytes += chunk.length
      this.push(chunk)
    },
  })
  return { taken, stream }
}

/** Resolves when the number has not grown for a while. */
async function settled(count: { readonly bytes: number }): Promise<void> {
  let before = -1
  while (before !== count.bytes || before === 0) {
    before = count.bytes
    await delay(300)
  }
}

/** Runs `work` and returns the largest increase of this process's memory, in bytes. */
async function memoryDuring(work: () => Promise<unknown>): Promise<number> {
  const before = process.memoryUsage().rss
  let most = before
  const timer = setInterval(() => (most = Math.max(most, process.memoryUsage().rss)), 20)
  await work()
  clearInterval(timer)
  return most - before
}

t.test('a body is forwarded unchanged, with any content type or none', async (t) => {
  const ide = await upstream(t)
  const hashes: string[] = []
  ide.server.on('request', (request: IncomingMessage, response: ServerResponse) => {
    const hash = createHash('sha256')
    request.on('data', (part: Buffer) => hash.update(part))
    request.on('end', () => {
      hashes.push(hash.digest('hex'))
      response.end(request.headers['content-type'])
    })
  })
  const { port } = await stage(t, { sessions: [session('one', ide.path)] })
  const body = randomBytes(2 * MIB)
  const hash = createHash('sha256').update(body).digest('hex')
  const types = [
    'text/plain',
    'text/plain; charset=utf-8',
    'application/json',
    ';;nonsense',
    'x',
    '',
  ]
  for (const type of types) {
    for (const framing of [
      { 'content-length': `${body.length}` },
      { 'transfer-encoding': 'chunked' },
    ]) {
      const headers = { ...framing, ...(type ? { 'content-type': type } : {}) }
      const seen = await ask(port, '/s/one/up', { method: 'POST', headers, body })
      t.equal(seen.status, 200)
      t.equal(String(seen.body), type)
      t.equal(hashes.pop(), hash, type)
    }
  }
})

t.test('large bodies are streamed in both directions without using much memory', async (t) => {
  const ide = await upstream(t)
  ide.server.on('request', (request: IncomingMessage, response: ServerResponse) => {
    let bytes = 0
    request.on('data', (part: Buffer) => (bytes += part.length))
    request.on('end', () => {
      response.setHeader('x-bytes', bytes)
      if (request.method === 'GET') source(LARGE).stream.pipe(response)
      else response.end()
    })
  })
  const { port } = await stage(t, { sessions: [session('one', ide.path)] })
  const down = await memoryDuring(async () => {
    const request = httpRequest({ port, path: '/s/one/big' }).end()
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    let bytes = 0
    for await (const part of response) bytes += (part as Buffer).length
    t.equal(bytes, LARGE)
  })
  t.ok(down < 150 * MIB, `${down} bytes more for a download`)
  const up = await memoryDuring(async () => {
    const request = httpRequest({ port, path: '/s/one/big', method: 'POST' })
    const answer = once(request, 'response') as Promise<[IncomingMessage]>
    await pipeline(source(LARGE).stream, request)
    const [response] = await answer
    response.resume()
    t.equal(response.headers['x-bytes'], `${LARGE}`)
  })
  t.ok(up < 150 * MIB, `${up} bytes more for an upload`)
})

t.test('if the browser stops reading, the download pauses and can continue later', async (t) => {
  const ide = await upstream(t)
  const { taken, stream } = source(LARGE)
  ide.server.on('request', (_request, response: ServerResponse) => void stream.pipe(response))
  const { port } = await stage(t, { sessions: [session('one', ide.path)] })
  const request = httpRequest({ port, path: '/s/one/big' }).end()
  const [response] = (await once(request, 'response')) as [IncomingMessage]
  await settled(taken)
  t.ok(taken.bytes < ON_THE_WAY, `${taken.bytes} bytes were taken`)
  let bytes = 0
  for await (const part of response) bytes += (part as Buffer).length
  t.equal(bytes, LARGE)
})

t.test(
  'a download completes if the IDE closes its connection while the node waits for the browser',
  async (t) => {
    const ide = await upstream(t, createServer())
    const { port, server } = await stage(t, { sessions: [session('one', ide.path)] })
    // Like a slow browser, this takes the pieces only when the response ends, and makes the node pause.
    server.prependListener('request', (_request, response) => {
      const end = response.end.bind(response)
      const pieces: Buffer[] = []
      response.end = () => end(Buffer.concat(pieces))
      response.write = (piece: Buffer) => {
        pieces.push(piece)
        return false
      }
    })
    for (const head of ['HTTP/1.1 200 OK\r\nContent-Length: 4', 'HTTP/1.0 200 OK']) {
      const download = ask(port, '/s/one/file')
      const [socket] = (await once(ide.server, 'connection')) as [Socket]
      await once(socket, 'data')
      socket.end(`${head}\r\n\r\nfile`)
      t.equal(String((await download).body), 'file', head)
      await until('the connection to the IDE is closed', () => ide.sockets.size === 0)
    }
  },
)

t.test('if the IDE stops reading, the upload pauses', async (t) => {
  const ide = await upstream(t)
  let asked: IncomingMessage | undefined
  ide.server.on('request', (request: IncomingMessage, response: ServerResponse) => {
    asked = request
    request.on('end', () => response.end('all'))
  })
  const { port } = await stage(t, { sessions: [session('one', ide.path)] })
  const { taken, stream } = source(100 * MIB)
  const request = httpRequest({ port, path: '/s/one/up', method: 'PUT' })
  stream.pipe(request)
  await settled(taken)
  t.ok(taken.bytes < ON_THE_WAY, `${taken.bytes} bytes were taken`)
  asked?.resume()
  const [response] = (await once(request, 'response')) as [IncomingMessage]
  t.equal(String(await response.toArray()), 'all')
})

t.test(
  'if the browser disconnects during a transfer, the connection to the IDE is closed',
  async (t) => {
    const ide = await upstream(t)
    let left = 0
    ide.server.on('request', (request: IncomingMessage, response: ServerResponse) => {
      request.resume()
      response.on('close', () => (left += 1))
      if (request.method === 'GET') source(LARGE).stream.pipe(response)
    })
    const { port } = await stage(t, { sessions: [session('one', ide.path)] })
    const download = httpRequest({ port, path: '/s/one/big' }).end()
    const [response] = (await once(download, 'response')) as [IncomingMessage]
    await once(response, 'data')
    response.destroy()
    await until('the IDE connection of the download is closed', () => left === 1)
    const upload = httpRequest({ port, path: '/s/one/up', method: 'PUT' })
    upload.on('error', () => {})
    upload.write(chunk)
    await once(ide.server, 'request')
    upload.destroy()
    await until('the IDE connection of the upload is closed', () => left === 2)
  },
)

t.test('responses to requests that were sent together keep their order', async (t) => {
  const ide = await upstream(t)
  const waiting: (() => void)[] = []
  ide.server.on('request', (request: IncomingMessage, response: ServerResponse) => {
    waiting.unshift(() => response.end(`<${request.url?.at(-1)}>`))
    if (waiting.length === 3) for (const respond of waiting) respond()
  })
  const { port } = await stage(t, { sessions: [session('one', ide.path)] })
  const browser = connect(port, '127.0.0.1')
  const get = (name: string, more = '') => `GET /s/one/${name} HTTP/1.1\r\nHost: h\r\n${more}\r\n`
  browser.write(get('a') + get('b') + get('c', 'Connection: close\r\n'))
  t.strictSame((await text(browser)).match(/<.>/g), ['<a>', '<b>', '<c>'])
})
