import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import t, { type Test } from 'tap'
import { Pool } from 'undici'
import { AppHost } from '../../../src/gateway/proxy/app-host.ts'
import { withUpgradedLinks } from '../../../src/gateway/proxy/headers.ts'

const OWN = '8000--abc.apps.example.org'
const LOCAL = 'localhost:8000'

async function hostOf(t: Test, app: RequestListener): Promise<AppHost> {
  const server = createServer(app).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const pool = new Pool(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)
  t.teardown(async () => {
    await pool.destroy()
    server.close()
  })
  return new AppHost(pool, LOCAL)
}

t.test("an app that accepts any name gets the browser's, after one probe", async (t) => {
  let requests = 0
  const host = await hostOf(t, (_request, response) => {
    requests += 1
    response.writeHead(404).end()
  })
  await Promise.all([host.probe(OWN), host.probe(OWN)])
  await host.probe(`${OWN}:8443`)
  t.equal(host.headerFor(`${OWN}:8443`), `${OWN}:8443`)
  t.equal(requests, 2)
})

t.test('an app that refuses unknown names gets localhost', async (t) => {
  for (const refusal of [200, 400, 403, 421]) {
    const host = await hostOf(t, ({ headers }, response) => {
      response.writeHead(headers.host === LOCAL ? 404 : refusal).end()
    })
    await host.probe(OWN)
    t.equal(host.headerFor(OWN), LOCAL, `status ${refusal}`)
  }
})

t.test('an app that has not responded is probed again', async (t) => {
  let isReady = false
  const host = await hostOf(t, (_request, response) => {
    if (isReady) response.end()
    else response.destroy()
  })
  await host.probe(OWN)
  t.equal(host.headerFor(OWN), LOCAL)
  isReady = true
  await host.probe(OWN)
  t.equal(host.headerFor(OWN), OWN)
})

t.test('a page keeps its own policy when its links are upgraded', async (t) => {
  const page = { 'content-type': 'text/html; charset=utf-8' }
  t.strictSame(withUpgradedLinks({ ...page, 'content-security-policy': "img-src 'self'" }), {
    ...page,
    'content-security-policy': "img-src 'self', upgrade-insecure-requests",
  })
  t.strictSame(withUpgradedLinks({ 'content-type': 'text/csv' }), { 'content-type': 'text/csv' })
})
