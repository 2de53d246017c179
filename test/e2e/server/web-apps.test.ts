import { once } from 'node:events'
import { copyFile } from 'node:fs/promises'
import { type IncomingMessage, request as httpRequest } from 'node:http'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { WebSocket } from 'ws'
import { type SessionResponse, signIn } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { endSession, sharedAtelier } from '../../fixtures/shared-atelier.ts'

const SOURCE = fileURLToPath(new URL('../../fixtures/sessions/web-app.py', import.meta.url))
const NAVIGATION = {
  accept: 'text/html',
  'sec-fetch-mode': 'navigate',
  'sec-fetch-dest': 'document',
}

t.test('web apps at their own addresses', async (t) => {
  const { atelier, user } = await sharedAtelier()
  const { port: nodePort } = new URL(atelier.address)
  const program = join(await dataDirectory(t), 'web-app.py')
  await copyFile(SOURCE, program)
  const session = await user.start('jupyterlab')
  const startApp = async (of: SessionResponse, mark: string): Promise<number> => {
    const body = `/usr/bin/python3 '${program}' 0 ${mark}`
    const response = await user.fetch(`${of.url}api/run`, { method: 'POST', body })
    const reader = response.body?.getReader()
    const [port] = Buffer.from((await reader?.read())?.value ?? [])
      .toString()
      .split(' ')
    await reader?.cancel()
    return Number(port)
  }
  const port = await startApp(session, 'one')
  const host = `${port}--${session.id}.localhost:${nodePort}`
  /** Sends a request to this node with any Host header, as a browser that resolves the name to this machine. */
  const ask = async (path: string, headers: Record<string, string> = {}, method = 'GET') => {
    const request = httpRequest({
      host: '127.0.0.1',
      port: nodePort,
      path,
      method,
      headers: { host, ...headers },
    })
    request.end()
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    const chunks: Buffer[] = []
    for await (const chunk of response) chunks.push(chunk as Buffer)
    return {
      status: response.statusCode,
      headers: response.headers,
      body: String(Buffer.concat(chunks)),
    }
  }
  const cookieOf = (headers: IncomingMessage['headers']) =>
    headers['set-cookie']?.[0]?.split(';')[0] ?? ''
  /** Opens the app like the link in the list of web apps. */
  const open = async (of = host, rest = '/') => {
    const [at, id] = of.split('.')[0]?.split('--') ?? []
    const opened = await user.fetch(`/apps/${id}/${at}${rest}`)
    return new URL(opened.headers.get('location') ?? '', user.address)
  }
  let cookie = ''

  await t.test('a one-time code signs the browser in at the address of the app', async (t) => {
    const code = await open(host, '/deep?x=1')
    t.equal(code.host, host)
    const first = await ask(code.pathname + code.search)
    t.same([first.status, first.headers.location], [302, `http://${host}/deep?x=1`])
    t.notMatch(first.headers['set-cookie']?.[0], /domain/i)
    cookie = cookieOf(first.headers)
    const again = await ask(code.pathname + code.search)
    t.same([again.status, again.headers['set-cookie']], [302, undefined], 'it works only once')
  })

  await t.test('the app gets every path, its own host name, and none of our cookies', async (t) => {
    for (const path of ['/', '/api/v1/me', '/s/x/', '/health', '/assets/x.js', '/sign-in']) {
      const { status, body } = await ask(path, {
        cookie: `${cookie}; mine=1`,
        origin: `http://${host}`,
      })
      t.equal(status, 200)
      const told = JSON.parse(body) as { path: string; headers: Record<string, string> }
      t.equal(told.path, path)
      const seen = Object.fromEntries(
        Object.entries(told.headers).map(([name, value]) => [name.toLowerCase(), value]),
      )
      t.match(seen, {
        cookie: /^mine=1$/,
        host,
        origin: `http://${host}`,
        'x-forwarded-host': host,
      })
      t.notOk('x-forwarded-prefix' in seen)
    }
  })

  await t.test('a WebSocket works from a page of the app, and from no other page', async (t) => {
    const connect = (origin: string) => {
      const socket = new WebSocket(`ws://127.0.0.1:${nodePort}/echo`, {
        headers: { host, cookie, origin },
      })
      socket.on('error', () => undefined)
      return socket
    }
    const socket = connect(`http://${host}`)
    await once(socket, 'open')
    socket.send('hello')
    t.equal(String((await once(socket, 'message'))[0]), 'hello')
    socket.close()
    for (const origin of [atelier.address, `http://1--${session.id}.localhost:${nodePort}`]) {
      const [, refused] = await once(connect(origin), 'unexpected-response')
      t.equal((refused as IncomingMessage).statusCode, 404, origin)
    }
  })

  await t.test(
    'pages of other apps get nothing, although the browser sends the cookie',
    async (t) => {
      const site = { cookie, 'sec-fetch-site': 'same-site' }
      t.equal((await ask('/', { ...site, 'sec-fetch-mode': 'cors' })).status, 404)
      const frame = { ...site, ...NAVIGATION, 'sec-fetch-dest': 'iframe' }
      t.equal((await ask('/', frame)).status, 404)
      t.equal((await ask('/', { cookie, origin: 'http://evil.localhost' }, 'POST')).status, 404)
      t.equal((await ask('/', { ...site, ...NAVIGATION })).status, 200, 'a link opens the app')
    },
  )

  await t.test(
    'without a cookie, a page leads to Atelier and back, and scripts get 404',
    async (t) => {
      const { status, headers } = await ask('/deep?x=1', NAVIGATION)
      const opening = `${atelier.address}/apps/${session.id}/${port}/deep?x=1`
      t.same([status, headers.location], [302, opening])
      t.equal((await ask('/deep')).status, 404)
      const { cookie: atAtelier } = user
      t.equal(
        (await ask('/', { cookie: atAtelier })).status,
        404,
        "Atelier's cookie is useless here",
      )
    },
  )

  await t.test('the cookie of an app opens neither Atelier nor another app', async (t) => {
    const at = (wanted: string, path: string) => ask(path, { host: wanted, cookie })
    const own = new URL(atelier.address).host
    t.equal((await at(own, '/api/v1/me')).status, 401)
    t.equal((await at(own, `/s/${session.id}/`)).status, 404)
    t.equal((await at(own, `/s/${session.id}/.app/${port}/`)).status, 404)
    t.equal(
      (await at(`${await startApp(session, 'two')}--${session.id}.localhost`, '/')).status,
      404,
    )
    t.equal((await at(`0--${session.id}.localhost`, '/')).status, 404, 'an invalid name')
  })

  await t.test('errors of an app are pages that lead to Atelier', async (t) => {
    const code = await open(`1--${session.id}.localhost`)
    const signedIn = await ask(code.pathname + code.search, { host: code.host })
    const headers = { ...NAVIGATION, host: code.host, cookie: cookieOf(signedIn.headers) }
    const { status, body } = await ask('/', headers)
    t.equal(status, 404)
    t.match(body, 'No program in this session listens on port 1.')
    t.match(body, `<a href="${atelier.address}/">My sessions</a>`)
  })

  await t.test(
    'browsers that do not know names below localhost get the app below a path',
    async (t) => {
      const safari =
        'Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/26.0 Safari/605.1.15'
      const headers = { 'user-agent': safari }
      const { status, headers: led } = await user.fetch(`/apps/${session.id}/${port}/x`, {
        headers,
      })
      t.same([status, led.get('location')], [302, `/s/${session.id}/p/${port}/x`])
    },
  )

  await t.test('the API lists the address of the app', async (t) => {
    const { body } = await user.request<{ items: { port: number; address: string }[] }>(
      'GET',
      `/api/v1/sessions/${session.id}/ports`,
    )
    t.equal(body.items.find((each) => each.port === port)?.address, `http://${host}/`)
  })

  await t.test('a sign-out ends the access to the app', async (t) => {
    const { url } = await new TestCli(atelier).json<{ url: string }>('sign-in')
    const second = await signIn(url)
    const code = new URL(
      (await second.fetch(`/apps/${session.id}/${port}/`)).headers.get('location') ?? '',
    )
    const own = { cookie: cookieOf((await ask(code.pathname + code.search)).headers) }
    t.equal((await ask('/', own)).status, 200)
    await second.request('POST', '/api/v1/sign-out')
    t.equal((await ask('/', own)).status, 404)
    t.equal((await ask('/', { cookie })).status, 200, 'other sign-ins stay valid')
  })
  await endSession(user, session)
})
