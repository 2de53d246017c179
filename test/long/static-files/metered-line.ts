import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import type { Test } from 'tap'

/** A way to a server that counts what browsers really request and receive, without what their cache answers. */
export interface MeteredLine {
  readonly address: string
  /** Returns the bytes of responses and of WebSockets, and the requested paths, since the last call. */
  take(): {
    readonly bytes: number
    readonly socketBytes: number
    readonly paths: readonly string[]
  }
}

/** Opens a line to the server at `address`, and closes it when the test ends. */
export async function meteredLine(t: Test, address: string): Promise<MeteredLine> {
  const { hostname, port } = new URL(address)
  const closed = new AbortController()
  let count = { bytes: 0, socketBytes: 0, paths: [] as string[] }
  const server = createServer((browser) => {
    const node = connect(Number(port), hostname)
    const end = () => [browser, node].forEach((socket) => socket.destroy())
    for (const socket of [browser, node]) socket.on('error', end).setNoDelay()
    closed.signal.addEventListener('abort', end)
    browser.once('close', () => closed.signal.removeEventListener('abort', end))
    let kind: 'bytes' | 'socketBytes' = 'bytes'
    browser.on('data', (data) => {
      const text = data.toString('latin1')
      if (/^upgrade: websocket/im.test(text)) kind = 'socketBytes'
      const path = /^[A-Z]+ (\/\S*) HTTP/.exec(text)?.[1]
      if (path !== undefined) count.paths.push(path)
    })
    node.on('data', (data) => (count[kind] += data.length))
    browser.pipe(node).pipe(browser)
  })
  await once(server.listen(0, hostname), 'listening')
  t.teardown(() => {
    server.close()
    closed.abort()
  })
  return {
    address: `http://${hostname}:${(server.address() as AddressInfo).port}`,
    take() {
      const taken = count
      count = { bytes: 0, socketBytes: 0, paths: [] }
      return taken
    },
  }
}
