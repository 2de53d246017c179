import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import { type AddressInfo, createServer as createTcpServer } from 'node:net'
import t, { type Test } from 'tap'
import { type Lookup, refuseKnownPrivate } from '../../../src/deliveries/webhooks/guarded-agent.ts'
import { parseRetryAfter } from '../../../src/deliveries/webhooks/retry-after.ts'
import { sendWebhook, type SentWebhook } from '../../../src/deliveries/webhooks/send-webhook.ts'
import { signatureHeaders } from '../../../src/deliveries/webhooks/signature.ts'
import { authority } from '../../fixtures/network/authority.ts'
import { siteProxy } from '../../fixtures/network/site-proxy.ts'
import { strictly } from '../../fixtures/strictly.ts'

const secrets = [randomBytes(32)]
const message = { id: 'msg_1', sentAt: new Date(1_700_000_000_000), body: '{"id":"j1"}' }

async function server(t: Test, listener: RequestListener): Promise<number> {
  const http = createServer(listener)
  http.listen(0, '127.0.0.1')
  await once(http, 'listening')
  t.teardown(() => {
    http.closeAllConnections()
    http.close()
  })
  return (http.address() as AddressInfo).port
}

const send = (url: string, changes: object = {}): Promise<SentWebhook> =>
  sendWebhook({
    url,
    message,
    secrets,
    hosts: ['127.0.0.1'],
    userAgent: 'Atelier/1',
    environment: {},
    signal: new AbortController().signal,
    ...changes,
  })

t.test('sends the body with signature headers', async (t) => {
  const got: Record<string, unknown>[] = []
  const port = await server(t, (request, response) => {
    let body = ''
    request.on('data', (chunk: Buffer) => (body += chunk.toString()))
    request.on('end', () => {
      got.push({ method: request.method, url: request.url, body, ...request.headers })
      response.writeHead(204).end()
    })
  })
  const sent = await send(`http://127.0.0.1:${port}/hook?a=b`)
  t.strictSame(sent, { status: 204, problem: null })
  t.match(
    got,
    strictly([
      {
        method: 'POST',
        url: '/hook?a=b',
        body: message.body,
        'content-type': 'application/json',
        'user-agent': 'Atelier/1',
        ...signatureHeaders(message, secrets),
      },
    ]),
  )
})

t.test('only a 2xx response is a success, and redirects are not followed', async (t) => {
  const asked: string[] = []
  const port = await server(t, ({ url = '' }, response) => {
    asked.push(url)
    response.writeHead(Number(url.slice(1)), { location: '/200' }).end('ignored body')
  })
  for (const [status, problem] of [
    [200, null],
    [302, /302, a redirect/],
    [307, /redirect/],
    [400, /responded with status 400/],
    [410, /410/],
    [500, /500/],
  ] as const)
    t.match(await send(`http://127.0.0.1:${port}/${status}`), { status, problem }, String(status))
  t.strictSame(asked, ['/200', '/302', '/307', '/400', '/410', '/500'])
})

t.test('reports how long Retry-After asks to wait, up to an hour', async (t) => {
  const port = await server(t, (_request, response) => {
    response.writeHead(429, { 'retry-after': '120' }).end()
  })
  t.match(await send(`http://127.0.0.1:${port}/`), { status: 429, retryAfterMs: 120_000 })
  const now = Date.UTC(2027, 0, 2, 12)
  for (const [header, wait] of [
    ['3600', 3_600_000],
    ['99999999999999999999', 3_600_000],
    ['Sat, 02 Jan 2027 12:10:00 GMT', 600_000],
    ['Saturday, 02-Jan-27 12:10:00 GMT', 600_000],
    ['Sat Jan  2 12:10:00 2027', 600_000],
    ['Sun, 03 Jan 2027 12:00:00 GMT', 3_600_000],
    ['Sat, 02 Jan 2027 11:00:00 GMT', undefined],
    ['0', undefined],
    ['-5', undefined],
    ['2028.1', undefined],
    ['soon', undefined],
    [undefined, undefined],
  ] as const)
    t.equal(parseRetryAfter(header, now), wait, String(header))
})

t.test('does not read an endless response', async (t) => {
  const port = await server(t, (_request, response) => {
    const more = () => {
      while (!response.destroyed && response.write('x'.repeat(65_536)));
      if (!response.destroyed) response.once('drain', more)
    }
    response.writeHead(200)
    more()
  })
  t.strictSame(await send(`http://127.0.0.1:${port}/`), { status: 200, problem: null })
})

t.test('reports a receiver that does not respond or is unreachable', async (t) => {
  const silent = createTcpServer(() => undefined).listen(0, '127.0.0.1')
  await once(silent, 'listening')
  t.teardown(() => silent.close())
  const { port } = silent.address() as AddressInfo
  const late = await send(`http://127.0.0.1:${port}/`, { timeout: 300 })
  t.strictSame(late, { status: null, problem: 'The receiver did not respond within 0.3 seconds.' })
  const closed = createTcpServer().listen(0, '127.0.0.1')
  await once(closed, 'listening')
  const { port: free } = closed.address() as AddressInfo
  await new Promise((resolve) => closed.close(resolve))
  t.match(await send(`http://127.0.0.1:${free}/`), { status: null, problem: /ECONNREFUSED/ })
})

t.test('does not connect to a private address, even if a public name resolves to it', async (t) => {
  let connections = 0
  const port = await server(t, (_request, response) => {
    connections++
    response.end()
  })
  const leadsTo = (...addresses: string[]): Lookup =>
    ((_name: string, _options: object, callback: (...args: unknown[]) => void) =>
      callback(
        null,
        addresses.map((address) => ({ address, family: address.includes(':') ? 6 : 4 })),
      )) as unknown as Lookup
  const refused = { status: null, problem: /private address/ }
  const name = `https://hooks.example.org:${port}/`
  for (const addresses of [
    ['127.0.0.1'],
    ['::1'],
    ['::ffff:127.0.0.1'],
    ['169.254.169.254'],
    ['8.8.8.8', '127.0.0.1'],
    ['127.0.0.1', '8.8.8.8'],
    [],
  ])
    t.match(
      await send(name, { lookup: leadsTo(...addresses), hosts: [] }),
      refused,
      addresses.join(),
    )
  for (const url of [
    `https://127.0.0.1:${port}/`,
    `https://localhost:${port}/`,
    `https://[::ffff:127.0.0.1]:${port}/`,
    `https://2130706433:${port}/`,
  ])
    t.match(await send(url, { hosts: [] }), refused, url)
  t.match(await send(`http://127.0.0.1:${port}/`, { hosts: [] }), { problem: /https/ })
  t.equal(connections, 0)
})

t.test('checks the address of every connection, so DNS rebinding does not work', async (t) => {
  let asked = 0
  const rebinding = ((_n: string, _o: object, callback: (...args: unknown[]) => void) => {
    asked++
    callback(null, [{ address: asked === 1 ? '192.0.2.1' : '127.0.0.1', family: 4 }])
  }) as unknown as Lookup
  for (let round = 0; round < 2; round++) {
    const sent = await send('https://hooks.example.org/', { lookup: rebinding, hosts: [] })
    t.match(sent, { problem: /private address/ })
  }
  t.equal(asked, 2, 'each connection looks the name up once and uses that address')
})

t.test('behind a proxy', async (t) => {
  const files = authority(t).sign('site', 'DNS:hooks.test')
  const proxy = await siteProxy(t, files, (_request, response) => response.end())
  const environment = { HTTPS_PROXY: proxy.url, HTTP_PROXY: proxy.url }
  /** The name service answers with addresses, with the code of an error, or never. */
  const through = async (url: string, answer?: string | string[], changes: object = {}) => {
    const lookup = (name: string, _options: object, done: (...args: unknown[]) => void) => {
      const known = name.endsWith('.') ? 'ENOTFOUND' : answer
      if (typeof known === 'string') done(Object.assign(new Error(known), { code: known }))
      else if (known)
        done(
          null,
          known.map((address) => ({ address, family: 4 })),
        )
    }
    const { problem } = await send(url, { hosts: [], environment, lookup, ...changes })
    return { problem, asked: proxy.asked.splice(0).join() }
  }

  await t.test('the proxy gets names that are public or unknown to the node', async (t) => {
    for (const answer of [['8.8.8.8'], 'ENOTFOUND', 'EAI_AGAIN'])
      t.strictSame(await through('https://blocked.test/', answer), {
        problem: "The site's proxy refused the connection with status 403.",
        asked: 'CONNECT blocked.test:443',
      })
    await t.resolves(
      refuseKnownPrivate(
        new URL('https://a.test'),
        {
          timeout: 1,
          lookup: (() => undefined) as never,
        },
        new AbortController().signal,
      ),
      'a silent name service',
    )
  })

  await t.test('the proxy gets nothing that the node knows to be private', async (t) => {
    for (const [url, answer, problem] of [
      ['https://hooks.test/', ['10.0.0.1'], /private address/],
      ['https://hooks.test./', ['10.0.0.1'], /private address/],
      ['https://hooks.test/', ['8.8.8.8', '10.0.0.1'], /private address/],
      ['https://hooks.test/', 'EMFILE', /EMFILE/],
      ['https://10.0.0.1/', 'ENOTFOUND', /private address/],
      ['https://intranet/', 'ENOTFOUND', /without a domain/],
      ['https://intranet./', 'ENOTFOUND', /without a domain/],
      ['http://hooks.test/', 'ENOTFOUND', /must begin with https/],
    ] as [string, string | string[], RegExp][])
      t.match(await through(url, answer), { problem, asked: /^$/ }, url)
    const excepted = { environment: { ...environment, NO_PROXY: 'hooks.test' } }
    t.match(
      await through('https://hooks.test/', ['127.0.0.1'], excepted),
      { problem: /private address/, asked: /^$/ },
      'NO_PROXY allows nothing',
    )
  })

  await t.test('a receiver needs a trusted certificate', async (t) => {
    t.match(await through('https://hooks.test/', 'ENOTFOUND'), { problem: /UNABLE_TO_VERIFY/ })
  })

  await t.test('a listed host uses the proxy too, and plain HTTP needs no tunnel', async (t) => {
    const hosts = ['hooks.test']
    t.strictSame(await through('http://hooks.test/a', undefined, { hosts }), {
      problem: null,
      asked: 'POST http://hooks.test/a',
    })
    const environment = { HTTP_PROXY: proxy.url.replace('sesame', 'wrong') }
    t.match(await through('http://hooks.test/a', undefined, { hosts, environment }), {
      problem: /407/,
    })
  })

  await t.test('an invalid variable sends nothing, and stays secret', async (t) => {
    const environment = { HTTPS_PROXY: 'ftp://me:secret@proxy.test' }
    t.strictSame(await through('https://hooks.test/', 'ENOTFOUND', { environment }), {
      problem:
        "The node's variable HTTPS_PROXY is not the address of a proxy. Use the form http://proxy.example.org:3128",
      asked: '',
    })
  })
})

t.test('cancels the request if the node shuts down', async (t) => {
  const stopping = new AbortController()
  const port = await server(t, () => stopping.abort(new Error('stopping')))
  await t.rejects(send(`http://127.0.0.1:${port}/`, { signal: stopping.signal }), /stopping/)
})
