import t from 'tap'
import { WebSocket } from 'ws'
import { ApiUser, signIn, type SessionResponse } from '../../fixtures/api.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { endSession, sharedAtelier } from '../../fixtures/shared-atelier.ts'
import { until } from '../../fixtures/until.ts'
import { strictly } from '../../fixtures/strictly.ts'

interface ErrorResponse {
  readonly error: { readonly code: string; readonly message: string }
}

t.test('the API of one server', async (t) => {
  const { atelier, user } = await sharedAtelier()
  const { address } = atelier
  const nobody = new ApiUser({ address, cookie: '' })

  await t.test('a sign-in link works once', async (t) => {
    await t.rejects(
      signIn(atelier.signInLink),
      /401.*SIGN_IN_LINK_INVALID.* npm run atelier -- sign-in/,
    )
    await t.rejects(signIn(`${address}/sign-in#rubbish`), /401.*SIGN_IN_LINK_INVALID/)
  })

  await t.test('health and readiness need no sign-in', async (t) => {
    t.match(await nobody.request('GET', '/health'), { status: 200, body: { status: 'ok' } })
    const body = { status: 'ok', database: 'ok', launcher: 'ok' }
    t.match(await nobody.request('GET', '/ready'), { status: 200, body })
  })

  await t.test(
    'pages without an icon, such as those of some IDEs, get that of Atelier',
    async (t) => {
      const icon = await nobody.fetch('/favicon.ico')
      t.match([icon.status, icon.headers.get('content-type')], strictly([200, 'image/svg+xml']))
    },
  )

  await t.test('invalid requests get a clear error and create no session', async (t) => {
    const sessions = async () => (await user.request<object>('GET', '/api/v1/sessions')).body
    const before = await sessions()
    const cases: [method: string, path: string, body: unknown, status: number, message: RegExp][] =
      [
        ['POST', '/sessions', {}, 400, /^ide: .*jupyterlab/],
        ['POST', '/sessions', { ide: 'emacs' }, 400, /^ide: .*"vscode"/],
        ['POST', '/sessions', { ide: 'vscode', name: 'x'.repeat(101) }, 400, /^name: .*100/],
        ['POST', '/sessions', { ide: 'vscode', name: 'a\u0000b' }, 400, /^name: .*control/],
        ['POST', '/sessions', { ide: 'vscode', name: '\ud800' }, 400, /^name/],
        ['POST', '/sessions', { ide: 'vscode', user: 'root' }, 400, /user/],
        ['POST', '/sessions', ['vscode'], 400, /object/],
        ['POST', '/sessions', { name: 'x'.repeat(200_000) }, 413, /too large/],
        ['POST', '/sign-in', { token: 7 }, 400, /^token: /],
        ['GET', '/sessions/none', undefined, 404, /session does not exist/],
        ['PATCH', '/sessions/none', { name: 'x' }, 404, /session does not exist/],
        ['DELETE', '/sessions/none', undefined, 404, /session does not exist/],
        ['DELETE', '/sessions/none?force=maybe', undefined, 400, /^force: /],
        ['GET', '/sessions/%00', undefined, 404, /session does not exist/],
        ['GET', '/sessions/none/output', undefined, 404, /session does not exist/],
        ['GET', '/nothing', undefined, 404, /no page or resource at this address/],
      ]
    for (const [method, path, body, status, message] of cases) {
      const answer = await user.request<ErrorResponse>(method, `/api/v1${path}`, body)
      t.match(
        { status: answer.status, message: answer.body.error.message },
        { status, message },
        `${method} ${path}`,
      )
    }
    const raw = await user.fetch('/api/v1/sessions', {
      method: 'POST',
      body: '{"ide":',
      headers: { 'content-type': 'application/json' },
    })
    t.match({ status: raw.status, text: await raw.text() }, { status: 400, text: /must be JSON/ })
    t.strictSame(await sessions(), before)
  })

  await t.test('requests from another website are refused', async (t) => {
    const headers = { origin: 'http://evil.example', 'content-type': 'application/json' }
    const body = JSON.stringify({ ide: 'jupyterlab' })
    const response = await user.fetch('/api/v1/sessions', { method: 'POST', headers, body })
    t.equal(response.status, 403)
  })

  await t.test('a session from its start to its removal', async (t) => {
    const events: string[] = []
    const watching = new AbortController()
    t.teardown(() => watching.abort())
    const stream = await user.fetch('/api/v1/events', { signal: watching.signal })
    void (async () => {
      for await (const chunk of stream.body ?? []) events.push(Buffer.from(chunk).toString())
    })().catch(() => undefined)

    const wanted = { ide: 'jupyterlab', name: '  first  ' }
    const { status, headers, body } = await user.request<SessionResponse>(
      'POST',
      '/api/v1/sessions',
      wanted,
    )
    t.match({ status, body }, { status: 201, body: { state: 'Starting', name: 'first' } })
    t.equal(headers.get('location'), `/api/v1/sessions/${body.id}`)
    t.equal(body.url, `/s/${body.id}/`)
    const early = await user.fetch(`${body.url}api/status`)
    const { state } = await user.session(body.id)
    // If the IDE has become ready in the meantime, the request may have come before or after.
    if (state === 'Starting')
      t.equal(early.status, 503, 'the session responds with 503 until it is ready')

    const active = await user.untilState(body.id, 'Active')
    t.notMatch(
      JSON.stringify(active),
      /atelier-test|\.sock|token/,
      'the response contains no internal data',
    )
    t.equal((await user.fetch(`${body.url}api/status`)).status, 200)
    t.match(events.join(''), new RegExp(`event: session\ndata: .*"id":"${body.id}"`))

    const stale = await user.request<ErrorResponse>('PATCH', `/api/v1/sessions/${body.id}`, {
      name: 'x',
      version: 1,
    })
    t.match(stale, { status: 409, body: { error: { code: 'VERSION_CONFLICT' } } })
    const renamed = await user.request<SessionResponse>('PATCH', `/api/v1/sessions/${body.id}`, {
      name: 'second',
    })
    t.match(renamed, { status: 200, body: { name: 'second' } })

    const used = await until(async () => {
      const session = await user.session(body.id)
      return session.memoryBytes !== null && session
    })
    t.ok((used.memoryBytes ?? 0) > 20e6, 'its memory is measured')

    const output = await user.fetch(`/api/v1/sessions/${body.id}/output`)
    const reader = output.body?.getReader()
    let log = ''
    await until(async () => {
      log += Buffer.from((await reader?.read())?.value ?? []).toString()
      return log.includes('listens')
    })
    await reader?.cancel()

    t.equal((await user.request('DELETE', `/api/v1/sessions/${body.id}`)).status, 202)
    t.match(await user.untilState(body.id, 'Stopped'), { reason: 'Stopped by its owner.' })
    t.equal((await user.fetch(`${body.url}api/status`)).status, 424)
    t.equal((await user.request('DELETE', `/api/v1/sessions/${body.id}`)).status, 204)
    t.equal((await user.request('GET', `/api/v1/sessions/${body.id}`)).status, 404)
    await until(() => events.join('').includes('event: removed'))
  })

  await t.test('several sessions run at once and can be killed', async (t) => {
    const both = await Promise.all([user.start('jupyterlab'), user.start('jupyterlab')])
    t.not(both[0].id, both[1].id)
    for (const { id } of both) {
      t.equal((await user.request('DELETE', `/api/v1/sessions/${id}?force=true`)).status, 202)
      t.match(await user.untilState(id, 'Stopped'), { reason: 'Killed by its owner.' })
      await user.request('DELETE', `/api/v1/sessions/${id}`)
    }
  })

  await t.test('requests and upgrades from anyone but the owner get 404', async (t) => {
    const session = await user.start('jupyterlab')
    const { url } = session
    t.equal((await user.fetch(`${url}api/status`)).status, 200)
    const answers = {
      'no cookie': (await nobody.fetch(url)).status,
      'a forged cookie': (await new ApiUser({ address, cookie: `${user.cookie}x` }).fetch(url))
        .status,
      'a foreign page': (
        await user.fetch(url, { method: 'POST', headers: { origin: 'http://evil.example' } })
      ).status,
      'no such session': (await user.fetch('/s/aaaaaaaaaaaa/')).status,
      'upgrade without cookie': await upgrade({ origin: address }),
      'upgrade from a foreign page': await upgrade({
        origin: 'http://evil.example',
        cookie: user.cookie,
      }),
      'upgrade without Origin': await upgrade({ cookie: user.cookie }),
    }
    for (const [who, status] of Object.entries(answers)) t.equal(status, 404, who)
    await endSession(user, session)

    function upgrade(headers: Record<string, string>): Promise<number> {
      const socket = new WebSocket(`${address.replace('http', 'ws')}${url}`, { headers })
      return new Promise((resolve, reject) => {
        socket.on('unexpected-response', (_, { statusCode }) => resolve(statusCode ?? 0))
        socket.on('open', () => reject(new Error('the server accepted the upgrade')))
        socket.on('error', reject)
      })
    }
  })

  await t.test('a sign-out ends only that sign-in', async (t) => {
    const { url } = await new TestCli(atelier).json<{ url: string }>('sign-in')
    const other = await signIn(url)
    const response = await other.fetch('/api/v1/sign-out', { method: 'POST' })
    t.equal(response.status, 204)
    t.match(response.headers.getSetCookie()[0], /Max-Age=0/)
    t.equal((await other.request('GET', '/api/v1/me')).status, 401, 'the cookie is invalid')
    t.equal((await user.request('GET', '/api/v1/me')).status, 200, 'other sign-ins stay valid')
  })
})
