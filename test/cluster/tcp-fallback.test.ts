import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import t from 'tap'
import { listens } from '../../cluster/index.ts'
import { WAIT_LIMIT_MS } from '../fixtures/until.ts'

t.test('a silent server listens, and a closed port does not', async (t) => {
  const server = createServer().listen(0, '::1')
  await once(server, 'listening')
  const url = `http://[::1]:${(server.address() as AddressInfo).port}`
  t.ok(await listens(url, WAIT_LIMIT_MS))
  await once(server.close(), 'close')
  t.notOk(await listens(url, WAIT_LIMIT_MS))
  t.notOk(await listens('http://[::1]:99999', WAIT_LIMIT_MS))
})
