import { Readable } from 'node:stream'
import t from 'tap'
import { Api, ApiError } from '../../../src/web/api/api.ts'
import { ServerClock } from '../../../src/web/api/server-clock.ts'

function answering(response: () => Response): { api: Api; signedOut: () => number } {
  let count = 0
  const api = new Api({
    fetch: async () => response(),
    clock: new ServerClock({ localNow: () => 0 }),
    isPersonHere: () => false,
    onNotSignedIn: () => {
      count += 1
    },
  })
  return { api, signedOut: () => count }
}

const problem = (status: number, code: string): Response =>
  Response.json({ error: { code, message: `About ${code}.` } }, { status })

t.test('returns null for a response without a body', async (t) => {
  const { api } = answering(() => new Response(null, { status: 204 }))
  t.equal(await api.request('DELETE', '/sessions/a'), null)
})

t.test('an API error has the code and message of the server', async (t) => {
  const { api } = answering(() => problem(409, 'IDE_MISSING'))
  await t.rejects(api.request('POST', '/sessions', { body: {} }), {
    code: 'IDE_MISSING',
    status: 409,
    message: 'About IDE_MISSING.',
  })
})

t.test('reports a response that is not from Atelier with its status', async (t) => {
  const { api } = answering(() => new Response('<h1>Bad gateway</h1>', { status: 502 }))
  await t.rejects(api.request('GET', '/me'), { code: 'UNKNOWN', message: /status 502/ })
})

t.test('reports a network error if there is no response', async (t) => {
  const { api } = answering(() => {
    throw new TypeError('fetch failed')
  })
  await t.rejects(api.request('GET', '/me'), { code: 'NETWORK', status: 0 })
})

t.test('notifies the page of a missing sign-in, but not of an invalid sign-in link', async (t) => {
  const missing = answering(() => problem(401, 'NOT_SIGNED_IN'))
  await t.rejects(missing.api.request('GET', '/me'), ApiError)
  t.equal(missing.signedOut(), 1)
  const bad = answering(() => problem(401, 'SIGN_IN_LINK_INVALID'))
  await t.rejects(bad.api.request('POST', '/sign-in'), ApiError)
  t.equal(bad.signedOut(), 0)
})

t.test('sends no request whose id leads to another operation', async (t) => {
  const { api } = answering(() => new Response(null, { status: 204 }))
  for (const id of ['../users/bob/lock#', '%2E./users', '..\\users', '.\t./users', '..']) {
    await t.rejects(api.request('POST', `/jobs/${id}/stop`), { code: 'BAD_REQUEST' }, id)
  }
  t.equal(await api.request('GET', '/files?path=/a/../b\\c'), null)
})

t.test('reads events in any pieces, and reports the end of their stream', async (t) => {
  const pieces = [':\n\nevent: si', 'ze\nid: 1\ndata: "a\u2028b"\n', '\nevent: size\ndata: 2\n\n']
  const body = Readable.toWeb(Readable.from(pieces.map((piece) => Buffer.from(piece))))
  const source = answering(() => new Response(body as never)).api.events('/events')
  const seen: unknown[] = []
  source.addEventListener('open', () => seen.push('open'))
  source.addEventListener('size', ({ data }) => seen.push(data))
  await new Promise((resolve) => source.addEventListener('error', resolve))
  t.strictSame(seen, ['open', '"a\u2028b"', '2'])
})
