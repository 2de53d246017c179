import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import t from 'tap'
import { TestCli } from '../../fixtures/cli.ts'

t.test('a list that a filter has emptied does not look like a list without failures', async (t) => {
  const node = createServer((_, response) => response.end('{"items":[],"next":null}'))
  t.teardown(() => node.close())
  await once(node.listen(0, '127.0.0.1'), 'listening')
  const environment = {
    ATELIER_ADDRESS: `http://127.0.0.1:${(node.address() as AddressInfo).port}`,
    ATELIER_TOKEN: `atl_${'a'.repeat(43)}`,
  }
  const cli = new TestCli({ directory: t.testdir(), environment })
  t.match(await cli.run('job', 'list', '--state', 'Failed'), {
    code: 0,
    stdout: /^No jobs match\.\n$/,
  })
  t.match(await cli.run('job', 'list', '--failed'), { stdout: /^No jobs match/, stderr: /^$/ })
  t.match(await cli.run('job', 'list'), { stdout: /Submit one/, stderr: /^$/ })
})
