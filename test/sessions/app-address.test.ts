import t from 'tap'
import { appAddress, appOfHost, isHostOf } from '../../src/sessions/web-apps/app-address.ts'

const DOMAIN = 'apps.example.org'
const app = { id: 'abc123abc123', port: 8050 }

t.test(
  'a host names a web app only with a valid port and id, directly below a known domain',
  (t) => {
    const cases: [host: string | undefined, found: ReturnType<typeof appOfHost>][] = [
      ['8050--abc123abc123.localhost:8787', app],
      ['8050--abc123abc123.localhost', app],
      ['8050--ABC123abc123.LocalHost:8787', app],
      ['8050--abc123abc123.apps.example.org', app],
      ['8050--abc123abc123.example.org', undefined],
      ['8050--abc123abc123.localhost.example.org', undefined],
      ['localhost:8787', undefined],
      ['atelier.localhost:8787', undefined],
      ['apps.example.org', undefined],
      ['www.apps.example.org', undefined],
      ['127.0.0.1:8787', undefined],
      ['', undefined],
      [undefined, undefined],
      ['08050--abc123abc123.localhost', 'invalid'],
      ['70000--abc123abc123.localhost', 'invalid'],
      ['0--abc123abc123.localhost', 'invalid'],
      ['8050--.localhost', 'invalid'],
      ['8050--a_b.localhost', 'invalid'],
      ['8050--abc123abc123.localhost.:8787', 'invalid'],
      ['x.8050--abc123abc123.localhost', 'invalid'],
      ['8050--abc123abc123.x.apps.example.org', 'invalid'],
    ]
    for (const [host, found] of cases) t.same(appOfHost(host, DOMAIN), found, String(host))
    t.equal(appOfHost('8050--abc123abc123.apps.example.org', undefined), undefined)
    t.end()
  },
)

t.test('the address of a web app has the scheme and port that the browser uses', (t) => {
  const label = '8050--abc123abc123'
  const cases: [scheme: 'http' | 'https', host: string | undefined, address: string | undefined][] =
    [
      ['http', 'localhost:8787', `http://${label}.localhost:8787`],
      ['http', '127.0.0.1:8787', `http://${label}.localhost:8787`],
      ['http', '[::1]:8787', `http://${label}.localhost:8787`],
      ['http', 'atelier.localhost', `http://${label}.localhost`],
      ['https', 'atelier.example.org', `https://${label}.${DOMAIN}`],
      ['https', 'atelier.example.org:8443', `https://${label}.${DOMAIN}:8443`],
      ['https', 'localhost:8787', `https://${label}.${DOMAIN}:8787`],
      ['http', 'not a host', undefined],
      ['http', undefined, undefined],
    ]
  for (const [scheme, host, address] of cases) {
    t.equal(appAddress(app, { scheme, host }, DOMAIN), address, `${scheme} ${host}`)
  }
  const outside = { scheme: 'https', host: 'atelier.example.org' } as const
  t.equal(appAddress(app, outside, undefined), undefined, 'without a domain there is no address')
  t.ok(isHostOf(app, `${label}.anything`))
  t.notOk(isHostOf(app, `x${label}.localhost`))
  t.notOk(isHostOf(app, 'localhost:8787'))
  t.notOk(isHostOf(app, undefined))
  t.end()
})
