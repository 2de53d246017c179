import t from 'tap'
import { readCertificatePair } from '../../src/gateway/certificate-pair.ts'
import { isFromHere, toHttps } from '../../src/gateway/redirects.ts'
import { authority } from '../fixtures/network/authority.ts'

t.test('browsers are redirected to HTTPS only at a host that the certificate covers', async (t) => {
  const names =
    'DNS:*.bench.example,DNS:bench.example,DNS:other.example,IP:192.0.2.5,IP:2001:db8::5'
  const certificate = readCertificatePair(authority(t).sign('a', names))
  const lead = (host: string | undefined, url = '/', port = 443, publicUrl?: string) =>
    toHttps({ url, headers: { host } }, { publicUrl, port, certificate })
  const cases: [host: string | undefined, url: string][] = [
    ['bench.example', 'https://bench.example/'],
    ['BENCH.example:80', 'https://bench.example/'],
    ['other.example', 'https://other.example/'],
    ['a.bench.example', 'https://a.bench.example/'],
    ['192.0.2.5', 'https://192.0.2.5/'],
    ['[2001:db8::5]:80', 'https://[2001:db8::5]/'],
    ['evil.example', 'https://bench.example/'],
    ['bench.example.evil.example', 'https://bench.example/'],
    ['bench.example@evil.example', 'https://bench.example/'],
    ['evil.example#bench.example', 'https://bench.example/'],
    ['evil.example/bench.example', 'https://bench.example/'],
    ['', 'https://bench.example/'],
    [undefined, 'https://bench.example/'],
  ]
  for (const [host, url] of cases) t.equal(lead(host), url, String(host))
  t.equal(lead('bench.example', '/s/x/?a=%20b', 8443), 'https://bench.example:8443/s/x/?a=%20b')
  t.equal(new URL(lead('bench.example', '//evil.example/') ?? '').host, 'bench.example')
  t.equal(new URL(lead('bench.example', '/\\evil.example/') ?? '').host, 'bench.example')
  t.equal(lead('bench.example', 'http://evil.example/'), undefined)
  t.equal(lead('bench.example', '*'), undefined)
  t.equal(lead('evil.example', '/x', 8443, 'https://public.example'), 'https://public.example/x')
  t.equal(lead('bench.example', '/x', 443, 'http://plain.example'), 'https://bench.example/x')
  const parts = { publicUrl: 'https://public.example:8443', port: 443, certificate }
  const ofApp = (host: string) =>
    toHttps({ url: '/x', headers: { host } }, { ...parts, appDomain: 'apps.example' })
  t.equal(ofApp('8050--abc.apps.example:80'), 'https://8050--abc.apps.example:8443/x')
  t.equal(ofApp('x--y.apps.example'), undefined, 'a host that names no app')
})

t.test('if the certificate has only a wildcard name, other hosts are not redirected', async (t) => {
  const certificate = readCertificatePair(authority(t).sign('a', 'DNS:*.bench.example'))
  const place = { publicUrl: undefined, port: 443, certificate }
  t.equal(toHttps({ url: '/', headers: { host: 'evil.example' } }, place), undefined)
})

t.test('detects connections from this machine by their local and remote address', async (t) => {
  t.ok(isFromHere({ remoteAddress: '127.0.0.1', localAddress: '127.0.0.2' }))
  t.ok(isFromHere({ remoteAddress: '::ffff:127.0.0.1', localAddress: '::ffff:127.0.0.1' }))
  t.ok(isFromHere({ remoteAddress: '::1', localAddress: '::1' }))
  t.ok(isFromHere({ remoteAddress: '10.0.0.5', localAddress: '10.0.0.5' }))
  t.notOk(isFromHere({ remoteAddress: '10.0.0.6', localAddress: '10.0.0.5' }))
  t.notOk(isFromHere({}))
})
