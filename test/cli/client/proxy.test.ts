import { readFileSync } from 'node:fs'
import t from 'tap'
import { clientWith, namedAtelier } from '../../../src/cli/client/connect.ts'
import { createTransport, send } from '../../../src/cli/client/transport.ts'
import { authority } from '../../fixtures/network/authority.ts'
import { siteProxy } from '../../fixtures/network/site-proxy.ts'

t.test('behind a proxy', async (t) => {
  const site = authority(t)
  const files = site.sign('site', 'DNS:atelier.test,IP:192.0.2.1')
  const proxy = await siteProxy(t, files, (_request, response) => response.end('"hello"'))
  const environment = { HTTPS_PROXY: proxy.url, HTTP_PROXY: proxy.url }
  const authorities = readFileSync(site.file, 'utf8')
  const get = (address: string, more: object = { authorities }) =>
    clientWith({ address, token: 'x', ...more }, environment)
      .waitingUpTo(600_000)
      .request('GET', '/')

  for (const address of ['https://atelier.test', 'https://192.0.2.1', 'http://atelier.test'])
    t.equal(await get(address), 'hello', address)
  await t.rejects(get('https://atelier.test', {}), { code: 'CERTIFICATE', message: /--ca FILE/ })
  await t.rejects(get('https://other.test'), { code: 'CERTIFICATE' })
  await t.rejects(get('https://blocked.test'), {
    code: 'NOT_RUNNING',
    message: /through the proxy 127\.0\.0\.1:\d+ \(status 403\).* add blocked\.test to NO_PROXY/,
  })

  const forSsh = async (address: string) => {
    const transport = await createTransport({ address, authorities }, environment)
    const sent = { method: 'GET', headers: {}, signal: new AbortController().signal }
    return (await send(transport, new URL(address), sent)).resume().statusCode
  }
  t.equal(await forSsh('https://atelier.test'), 200)
  t.equal(await forSsh('https://192.0.2.1'), 200)
  await t.rejects(forSsh('https://192.0.2.2'), { code: 'ERR_TLS_CERT_ALTNAME_INVALID' })
})

t.test('a session reaches its own cluster without the proxy', async (t) => {
  const proxyFor = async (ATELIER_TOKEN: string) => {
    const named = namedAtelier({ ATELIER_ADDRESS: 'http://node.test', ATELIER_TOKEN })
    return named && (await createTransport(named, { HTTP_PROXY: 'proxy.test' })).agent
  }
  t.ok(await proxyFor(`atl_${'a'.repeat(43)}`))
  t.notOk(await proxyFor(`atl_session.abc.1.${'a'.repeat(43)}`))
})
