import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { KubeConfig } from '@kubernetes/client-node'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { KubernetesApi } from '../../../../src/launcher/plugins/kubernetes/api.ts'

/** Creates a Job at an API server that answers the attempts with these statuses, and /readyz with `ready`. */
async function createAt(t: Test, attempts: number[], ready: number): Promise<unknown> {
  const server = createServer(({ url }, response) => {
    response.writeHead(url === '/readyz' ? ready : (attempts.shift() ?? 418)).end('"created"')
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const config = new KubeConfig()
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  config.loadFromClusterAndUser(
    { name: 'test', server: address, skipTLSVerify: true },
    { name: 'launcher' },
  )
  const api = new KubernetesApi({ config })
  t.teardown(async () => {
    await api.close()
    server.close()
  })
  return api.create(api.path('apis/batch/v1', 'jobs'), {}, z.string())
}

t.test('an API server that has not yet read its roles refuses no job', async (t) => {
  for (const ready of [403, 500]) await t.rejects(createAt(t, [403], ready), { name: 'NoResponse' })
  t.equal(await createAt(t, [403, 201], 200), 'created', 'it has become ready in the meantime')
})

t.test('an API server that is ready refuses a forbidden job', async (t) => {
  // A proxy in front of the API may not forward /readyz.
  for (const ready of [200, 404]) {
    await t.rejects(createAt(t, [403, 403], ready), { name: 'ApiRefusal', status: 403 })
  }
})
