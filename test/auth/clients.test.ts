import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import t from 'tap'
import {
  identifyClient,
  forwardedHost,
  identifyClients,
  proxiedUser,
} from '../../src/auth/clients.ts'
import type { Config } from '../../src/config.ts'
import { addressesIn } from '../../src/config/networks.ts'

const isTrusted = addressesIn(['127.0.0.0/8', '::1', '10.0.0.0/24', 'fd00::/8'])

const from = (remoteAddress: string, headers: IncomingHttpHeaders, encrypted = false) => {
  const socket = { remoteAddress, ...(encrypted && { encrypted }) } as IncomingMessage['socket']
  const { address, scheme } = identifyClient({ headers, socket }, undefined, isTrusted)
  return `${scheme} ${address}`
}

t.test('takes the client address from X-Forwarded-For only behind trusted proxies', async (t) => {
  const cases: [remote: string, forwardedFor: string | undefined, client: string][] = [
    ['192.0.2.9', undefined, '192.0.2.9'],
    ['192.0.2.9', '198.51.100.7', '192.0.2.9'],
    ['10.0.0.5', undefined, '10.0.0.5'],
    ['10.0.0.5', '198.51.100.7', '198.51.100.7'],
    ['::ffff:10.0.0.5', '198.51.100.7', '198.51.100.7'],
    // Addresses that the browser sent itself are on the left.
    ['10.0.0.5', '1.1.1.1, 198.51.100.7', '198.51.100.7'],
    ['10.0.0.5', '127.0.0.1, 198.51.100.7', '198.51.100.7'],
    ['10.0.0.5', '1.1.1.1, 198.51.100.7, 10.0.0.6', '198.51.100.7'],
    ['10.0.0.5', '10.0.0.7,10.0.0.6', '10.0.0.7'],
    ['10.0.0.5', '198.51.100.7:51234', '198.51.100.7'],
    ['10.0.0.5', '[2001:db8::7]:51234', '2001:db8::7'],
    ['10.0.0.5', '[2001:db8::7]', '2001:db8::7'],
    ['10.0.0.5', '::ffff:198.51.100.7:80', '10.0.0.5'],
    ['10.0.0.5', '198.51.100.7:80x', '10.0.0.5'],
    ['fd00::5', '2001:db8::7', '2001:db8::7'],
    ['10.0.0.5', '198.51.100.7, unknown', '10.0.0.5'],
    ['10.0.0.5', '198.51.100.7, <script>, 10.0.0.6', '10.0.0.6'],
    ['10.0.0.5', '198.51.100.7,', '10.0.0.5'],
    ['10.0.0.5', '', '10.0.0.5'],
  ]
  for (const [remote, forwardedFor, client] of cases) {
    const headers = forwardedFor === undefined ? {} : { 'x-forwarded-for': forwardedFor }
    t.equal(from(remote, headers), `http ${client}`, `${remote}: ${forwardedFor}`)
  }
})

t.test('takes the scheme from X-Forwarded-Proto only behind trusted proxies', async (t) => {
  const cases: [remote: string, proto: string, encrypted: boolean, scheme: string][] = [
    ['192.0.2.9', 'https', false, 'http'],
    ['192.0.2.9', 'http', true, 'https'],
    ['10.0.0.5', 'https', false, 'https'],
    ['10.0.0.5', 'http, HTTPS', false, 'https'],
    ['10.0.0.5', 'https, http', false, 'http'],
    ['10.0.0.5', 'http', true, 'http'],
    ['10.0.0.5', 'wss', true, 'https'],
    ['10.0.0.5', 'wss', false, 'http'],
  ]
  for (const [remote, proto, encrypted, scheme] of cases) {
    const seen = from(remote, { 'x-forwarded-proto': proto }, encrypted)
    t.equal(seen, `${scheme} ${remote}`, `${remote}: ${proto}, ${encrypted}`)
  }
})

t.test('uses the client that another node reports in a forwarded request', async (t) => {
  const client = { address: '198.51.100.7', scheme: 'https' } as const
  const headers = { 'x-forwarded-for': '1.1.1.1', 'x-forwarded-proto': 'http' }
  const socket = { remoteAddress: '10.0.0.5' } as IncomingMessage['socket']
  t.same(identifyClient({ headers, socket }, { client }, isTrusted), client)
})

t.test('accepts only a valid host in X-Forwarded-Host', async (t) => {
  const cases: [told: string | undefined, host: string | undefined][] = [
    [undefined, undefined],
    ['', undefined],
    ['bench.example', 'bench.example'],
    ['bench.example:8443', 'bench.example:8443'],
    ['[2001:db8::7]:8443', '[2001:db8::7]:8443'],
    ['evil.example, bench.example', 'bench.example'],
    ['bench.example/path', undefined],
    ['user@bench.example', undefined],
    ['bench.example:x', undefined],
    ['bench example', undefined],
    ['"><script>', undefined],
  ]
  for (const [told, host] of cases) {
    t.equal(forwardedHost({ 'x-forwarded-host': told }), host, String(told))
  }
})

const header = {
  name: 'X-Atelier-User',
  isTrusted: (address: string) => address === '10.0.0.5',
  secret: 'a-secret-of-the-proxy',
}
const shown = ['X-Atelier-Proxy-Secret', header.secret]

t.test('accepts the user header only once, and only from the proxy with its secret', (t) => {
  const cases: [rawHeaders: string[], address: string, said: object][] = [
    [['x-atelier-user', 'ann'], '10.0.0.5', { kind: 'user', user: 'ann' }],
    [['X-ATELIER-USER', ' ann '], '10.0.0.5', { kind: 'user', user: 'ann' }],
    [['x-atelier-user', 'ann'], '10.0.0.6', { kind: 'none' }],
    [['x-atelier-user', 'ann', 'x-atelier-user', 'bob'], '10.0.0.6', { kind: 'none' }],
    [['x-atelier-users', 'ann'], '10.0.0.5', { kind: 'none' }],
    [['host', 'x-atelier-user'], '10.0.0.5', { kind: 'none' }],
    [['host', 'x-atelier-user', 'ann', 'x'], '10.0.0.5', { kind: 'none' }],
    [[], '10.0.0.5', { kind: 'none' }],
    [['x-atelier-user', 'ann', 'X-Atelier-User', 'bob'], '10.0.0.5', { kind: 'contradiction' }],
    [['x-atelier-user', 'ann', 'x-atelier-user', 'ann'], '10.0.0.5', { kind: 'contradiction' }],
    [['x-atelier-user', 'ann, bob'], '10.0.0.5', { kind: 'contradiction' }],
    [['x-atelier-user', ''], '10.0.0.5', { kind: 'contradiction' }],
  ]
  for (const [rawHeaders, address, said] of cases) {
    const withSecret = { rawHeaders: [...shown, ...rawHeaders] }
    t.strictSame(proxiedUser(withSecret, address, header), said, rawHeaders.join(' '))
    const none = { kind: 'none' }
    t.strictSame(proxiedUser({ rawHeaders }, address, header), none, 'without the secret')
    const wrong = { rawHeaders: ['x-atelier-proxy-secret', 'x', ...rawHeaders] }
    t.strictSame(proxiedUser(wrong, address, header), none, 'with another secret')
    const twice = { rawHeaders: [...shown, ...shown, ...rawHeaders] }
    t.strictSame(proxiedUser(twice, address, header), none, 'with the secret twice')
  }
  t.end()
})

/** Returns the functions of a node behind a load balancer (10.0.0.6) and a proxy that signs users in (10.0.0.5). */
function clientsOf(auth: Partial<Config['auth']> = {}) {
  const { name: proxied_header, secret: proxied_secret } = header
  const config = {
    auth: {
      method: 'proxied',
      proxied_from: ['10.0.0.5'],
      proxied_header,
      proxied_secret,
      ...auth,
    },
    server: { trusted_proxies: ['10.0.0.6'] },
  } as Config
  const client = { address: '198.51.100.7', scheme: 'https' } as const
  const hop = { session: '-', from: 'there', to: 'here', hop: 1, time: 0, client }
  return identifyClients(config, { open: ({ headers }) => (headers['hop'] ? hop : undefined) })
}

const requestFrom = (remoteAddress: string, headers: IncomingHttpHeaders = {}) =>
  ({
    socket: { remoteAddress },
    headers,
    rawHeaders: [...shown, header.name, 'ann'],
  }) as IncomingMessage

t.test('both kinds of proxies and other nodes can report the client', async (t) => {
  const clients = clientsOf()
  const proxied = { 'x-forwarded-for': '198.51.100.7', 'x-forwarded-proto': 'https' }
  const cases: [IncomingMessage, address: string, isSecure: boolean, isFromPeer: boolean][] = [
    [requestFrom('10.0.0.5', proxied), '198.51.100.7', true, false],
    [requestFrom('10.0.0.6', proxied), '198.51.100.7', true, false],
    [requestFrom('10.0.0.7', proxied), '10.0.0.7', false, false],
    [requestFrom('10.0.0.8', { hop: 'sealed' }), '198.51.100.7', true, true],
  ]
  for (const [each, ...wanted] of cases) {
    const seen = [clients.clientOf(each).address, clients.isSecure(each), clients.isFromPeer(each)]
    t.strictSame(seen, wanted, `from ${each.socket.remoteAddress}`)
  }
  t.equal(
    identifyClient(requestFrom('10.0.0.5', proxied)).address,
    '10.0.0.5',
    'no proxy by default',
  )
})

t.test('only a connection from auth.proxied_from names a user', async (t) => {
  const fromProxy = requestFrom('10.0.0.5')
  t.strictSame(clientsOf().proxiedUser(fromProxy), { kind: 'user', user: 'ann' })
  const cases: [what: string, IncomingMessage, auth?: Partial<Config['auth']>][] = [
    ['another proxy', requestFrom('10.0.0.6', { 'x-forwarded-for': '10.0.0.5' })],
    ['a node on the host of the proxy', requestFrom('10.0.0.5', { hop: 'sealed' })],
    ['another method', fromProxy, { method: 'pam' }],
    ['no secret is configured', fromProxy, { proxied_secret: undefined }],
  ]
  for (const [what, request, auth] of cases) {
    t.strictSame(clientsOf(auth).proxiedUser(request), { kind: 'none' }, what)
  }
})
