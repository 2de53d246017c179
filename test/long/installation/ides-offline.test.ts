import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import t from 'tap'
import { getsNotebookOfDebian, offline } from '../../ides/fixtures/offline.ts'

t.test('Notebook is installed from Debian if pip cannot reach its index', async (t) => {
  // The address of an index that is unavailable.
  const index = createServer().listen(0, '127.0.0.1')
  await once(index, 'listening')
  const { port } = index.address() as AddressInfo
  index.close()
  await once(index, 'close')
  await getsNotebookOfDebian(t, await offline(t, { PIP_INDEX_URL: `http://127.0.0.1:${port}/` }))
})
