import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import t, { type Test } from 'tap'
import { ApiClient } from '../../../src/cli/client/api-client.ts'
import { databaseInTime } from '../../../src/cli/database-in-time.ts'

const LIMIT = { answerMs: 100, silenceMs: 100 }
const LATE = /^http:\/\/127\.0\.0\.1:\d+ did not answer within 0\.1 s\./

/** A server that answers may need any time on a busy machine, so only its silence is limited. */
const ANSWERS = { ...LIMIT, answerMs: 600_000 }

/** Creates a client of a server that calls `answer` for each request. `answer` may leave the response open. */
async function clientOf(t: Test, answer: (response: ServerResponse) => void, limits = LIMIT) {
  const server = createServer((_request, response) => answer(response)).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => {
    server.close()
    server.closeAllConnections()
  })
  const { port } = server.address() as AddressInfo
  return new ApiClient({ address: `http://127.0.0.1:${port}`, headers: {}, ...limits })
}

t.test('a request times out if the server hangs, and the error names the address', async (t) => {
  const hangs: Record<string, (response: ServerResponse) => void> = {
    'before the response': () => undefined,
    'within the response': (response) => response.write('{"items": ['),
  }
  for (const [when, answer] of Object.entries(hangs)) {
    const client = await clientOf(t, answer)
    const late = { code: 'NOT_RUNNING', message: LATE }
    await t.rejects(client.request('GET', '/api/v1/nodes'), late, when)
    await t.rejects(client.signIn('token'), late, `${when}, at sign-in`)
    await t.rejects(
      client.request('POST', '/api/v1/sessions', {}),
      { message: /may still take effect/ },
      `${when}, for a change`,
    )
    await t.rejects(
      client.events('/api/v1/nodes/events', new AbortController().signal).next(),
      late,
      `${when}, for a stream`,
    )
  }
})

t.test(
  'a stream times out if the server sends nothing, but not while the reader is busy',
  async (t) => {
    const client = await clientOf(
      t,
      (response) => response.write('data: 1\n\ndata: 2\n\n'),
      ANSWERS,
    )
    const events = client.events('/events', new AbortController().signal)
    t.match(await events.next(), { value: { data: '1' } })
    await delay(LIMIT.silenceMs * 3)
    t.match(await events.next(), { value: { data: '2' } })
    await t.rejects(events.next(), { code: 'NOT_RUNNING', message: LATE })
  },
)

t.test('a stream ends when the command is stopped', async (t) => {
  const client = await clientOf(t, (response) => response.write('data: 1\n\n'), ANSWERS)
  const stop = new AbortController()
  const events = client.events('/events', stop.signal)
  await events.next()
  const next = events.next()
  stop.abort(new Error('Stopped.'))
  await t.rejects(next, { message: 'Stopped.' })
})

t.test('the error names a database that does not respond', async (t) => {
  await t.rejects(databaseInTime(new Promise(() => undefined), 20), {
    code: 'DATABASE_UNAVAILABLE',
    message: /^The database did not answer within 0\.02 s\./,
  })
  t.equal(await databaseInTime(Promise.resolve('token')), 'token')
})

t.test('a quiet stream lasts while the server keeps it alive', async (t) => {
  const answer = (response: ServerResponse) => {
    response.write('data: 1\n\n')
    const keepAlive = setInterval(() => response.write(':\n\n'), 100)
    response.once('close', () => clearInterval(keepAlive))
    setTimeout(() => response.end('data: 2\n\n'), 3500)
  }
  const client = await clientOf(t, answer, { ...ANSWERS, silenceMs: 3000 })
  const events = await Array.fromAsync(client.events('/events', new AbortController().signal))
  t.equal(events.length, 2)
})
