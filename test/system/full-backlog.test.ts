import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import t from 'tap'
import { AppAddress } from '../../src/ides/apps/front/app-address.ts'
import { tryConnect } from '../../src/ides/rstudio/front/forward.ts'
import { retryFullBacklog } from '../../src/system/full-backlog.ts'
import { dataDirectory } from '../fixtures/atelier.ts'

const FRONTS: Record<string, (path: string) => Promise<Socket | undefined>> = {
  'an app': (socket) => new AppAddress({ socket, port: 0, uid: 0 }).connect(),
  RStudio: tryConnect,
}

for (const [name, connect] of Object.entries(FRONTS)) {
  t.test(`the front of ${name} waits while the backlog of its socket is full`, async (t) => {
    const path = join(await dataDirectory(t), 'app.sock')
    const server = createServer((socket) => socket.end('hello')).listen({ path, backlog: 1 })
    t.teardown(() => void server.close())
    await once(server, 'listening')
    // The server runs in this process, so it accepts nothing before all have tried.
    const answers = Array.from({ length: 10 }, () =>
      connect(path).then((socket) => socket && text(socket)),
    )
    t.strictSame(new Set(await Promise.all(answers)), new Set(['hello']))
  })
}

t.test('the wait ends, and other errors are not retried', async (t) => {
  const failing = (code: string) => () => Promise.reject(Object.assign(new Error(code), { code }))
  await t.rejects(retryFullBacklog(failing('EAGAIN'), 50), { code: 'EAGAIN' })
  await t.rejects(retryFullBacklog(failing('ENOENT'), Infinity), { code: 'ENOENT' })
})
