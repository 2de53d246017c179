import assert from 'node:assert/strict'
import { fc } from '../fixtures/properties.ts'
import t from 'tap'
import { comesFromUs } from '../../src/auth/clients.ts'

const host = 'work.example:8787'
const own = `http://${host}`

const requests: [
  name: string,
  method: string,
  headers: Record<string, string>,
  allowed: boolean,
][] = [
  ['a program that is not a browser', 'POST', {}, true],
  ['a page of Atelier', 'POST', { origin: own, 'sec-fetch-site': 'same-origin' }, true],
  ['a page of Atelier behind TLS', 'DELETE', { origin: `https://${host}` }, true],
  ['another site', 'POST', { origin: 'https://evil.example' }, false],
  ['another port of this host', 'POST', { origin: 'http://work.example:9999' }, false],
  ['a host name that begins with ours', 'POST', { origin: `http://${host}.evil.example` }, false],
  ['a host name that ends with ours', 'POST', { origin: `http://evil-${host}` }, false],
  ['a sandboxed page', 'POST', { origin: 'null' }, false],
  ['another site without Origin', 'POST', { 'sec-fetch-site': 'cross-site' }, false],
  ['a file', 'PATCH', { origin: 'file://work.example:8787' }, false],
  [
    'a link on another site',
    'GET',
    { 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'navigate', 'sec-fetch-dest': 'document' },
    true,
  ],
  [
    'an iframe on another site',
    'GET',
    { 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'navigate', 'sec-fetch-dest': 'iframe' },
    false,
  ],
  [
    'an image on another site',
    'GET',
    { 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'no-cors', 'sec-fetch-dest': 'image' },
    false,
  ],
  [
    'another port with no-cors',
    'GET',
    { 'sec-fetch-site': 'same-site', 'sec-fetch-mode': 'no-cors' },
    false,
  ],
  ['a script of Atelier', 'GET', { 'sec-fetch-site': 'same-origin' }, true],
  ['a preflight of a program', 'OPTIONS', { origin: 'https://evil.example' }, true],
  ['a check of a link', 'HEAD', { origin: 'https://evil.example' }, true],
  ['another scheme', 'POST', { origin: `ftp://${host}` }, false],
  [
    'a document that another site fetches',
    'GET',
    { 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'cors', 'sec-fetch-dest': 'document' },
    false,
  ],
  ['a typed address', 'GET', { 'sec-fetch-site': 'none', 'sec-fetch-mode': 'navigate' }, true],
]

t.test(
  'accepts requests only from pages of Atelier and from programs other than browsers',
  async (t) => {
    for (const [name, method, headers, allowed] of requests) {
      t.equal(comesFromUs({ method, headers: { host, ...headers } }, 'request'), allowed, name)
    }
  },
)

t.test('a WebSocket upgrade must have the origin of Atelier', async (t) => {
  const origins: [string | undefined, boolean][] = [
    [undefined, false],
    [own, true],
    [`https://${host}`, true],
    ['http://work.example', false],
    ['null', false],
    ['', false],
    ['http://work.example:8787.evil.example', false],
    ['http://user@work.example:8787', true],
    ['http://evil.example#work.example:8787', false],
    ['http://evil.example\\@work.example:8787', false],
    ['javascript:work.example:8787', false],
  ]
  for (const [origin, allowed] of origins) {
    const headers = { host, ...(origin !== undefined && { origin }) }
    t.equal(comesFromUs({ method: 'GET', headers }, 'upgrade'), allowed, origin ?? 'no Origin')
  }
  t.equal(comesFromUs({ method: 'GET', headers: { origin: own } }, 'upgrade'), false, 'no Host')
  const invalid = { host: 'a b', origin: own }
  t.equal(comesFromUs({ method: 'GET', headers: invalid }, 'upgrade'), false, 'an invalid Host')
})

t.test('ignores the default port when it compares origins', async (t) => {
  const headers = { host: 'work.example:80', origin: 'http://work.example' }
  t.equal(comesFromUs({ method: 'POST', headers }, 'request'), true)
})

t.test('rejects every origin with another host', async () => {
  const hostName = fc.domain().map((name) => name.toLowerCase())
  const piece = fc.constantFrom(
    '@',
    '#',
    '?',
    '/',
    '\\',
    ':',
    '.',
    '%40',
    '\t',
    ' ',
    host,
    'http://',
  )
  const around = fc.array(piece, { maxLength: 4 }).map((pieces) => pieces.join(''))
  await fc.assert(
    fc.property(hostName, around, around, fc.boolean(), (name, before, after, secure) => {
      const origin = `http${secure ? 's' : ''}://${before}${name}${after}`
      const named = URL.canParse(origin) ? new URL(origin).host : undefined
      if (named === host) return
      const headers = { host, origin }
      assert.equal(comesFromUs({ method: 'GET', headers }, 'upgrade'), false, origin)
      assert.equal(comesFromUs({ method: 'POST', headers }, 'request'), false, origin)
    }),
    { numRuns: 1000 },
  )
  const header = fc.string({ unit: 'binary' })
  await fc.assert(
    fc.property(header, header, (ownHost, origin) => {
      const isOurs = comesFromUs({ method: 'GET', headers: { host: ownHost, origin } }, 'upgrade')
      if (isOurs) assert.equal(new URL(origin).host, new URL(`http://${ownHost}`).host)
    }),
  )
})
