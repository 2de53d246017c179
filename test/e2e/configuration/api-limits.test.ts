import t from 'tap'
import { ApiUser, type SessionResponse } from '../../fixtures/api.ts'
import { configurableAtelier } from '../../fixtures/configurable-atelier.ts'
import { endSession } from '../../fixtures/shared-atelier.ts'
import { until } from '../../fixtures/until.ts'

t.test('idempotency keys and rate limits', async (t) => {
  const { atelier, user, configure } = await configurableAtelier()
  await configure('')
  const post = async (key: string, body: object) => {
    const response = await user.fetch('/api/v1/sessions', {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'idempotency-key': key },
      body: JSON.stringify(body),
    })
    const { status, headers } = response
    return { status, headers, body: (await response.json()) as SessionResponse }
  }

  await t.test(
    'a repeated start creates one session, even after a restart of the node',
    async (t) => {
      const first = await post('one', { ide: 'jupyterlab', name: 'x' })
      t.equal(first.status, 201)
      t.equal(first.headers.get('idempotency-replayed'), null)
      t.equal(first.headers.get('etag'), `"${first.body.version}"`)
      await atelier.kill('node')
      const again = await until(async () => {
        const answer = await post('one', { name: 'x', ide: 'jupyterlab' }).catch(() => undefined)
        return answer?.status === 201 && answer
      })
      t.equal(again.headers.get('idempotency-replayed'), 'true')
      t.equal(again.body.id, first.body.id)
      t.match(await post('one', { ide: 'jupyterlab' }), {
        status: 422,
        body: { error: { code: 'IDEMPOTENCY_KEY_REUSED' } },
      })
      const races = await Promise.all([1, 2, 3].map(() => post('two', { ide: 'jupyterlab' })))
      t.equal(new Set(races.map(({ body }) => body.id)).size, 1)
      t.strictSame([...new Set(races.map(({ status }) => status))], [201])
      const { body } = await user.request<{ items: SessionResponse[] }>('GET', '/api/v1/sessions')
      t.equal(body.items.length, 2)
      for (const session of body.items) await endSession(user, session)
    },
  )

  await t.test('request limits apply and can be changed without a restart', async (t) => {
    await configure('[api]\nrequests_per_minute = 5\nsign_ins_per_minute = 2\n')
    const refused = await until(async () => {
      const answer = await user.request<object>('GET', '/api/v1/me')
      return answer.status === 429 && answer
    })
    t.match(refused.body, { error: { code: 'TOO_MANY_REQUESTS', message: /more than 5 requests/ } })
    t.ok(Number(refused.headers.get('retry-after')) > 0)
    t.equal(refused.headers.get('ratelimit-limit'), '5')
    const upload = await user.request('POST', '/api/v1/files/uploads?folder=/', {})
    t.equal(upload.status, 400, 'uploads count apart')
    const nobody = new ApiUser({ address: atelier.address, cookie: '' })
    const guess = () => nobody.request<object>('POST', '/api/v1/sign-in', { token: 'guess' })
    t.strictSame([(await guess()).status, (await guess()).status], [401, 401])
    t.match(await guess(), { status: 429, body: { error: { code: 'TOO_MANY_REQUESTS' } } })
    t.equal((await nobody.request('GET', '/api/v1/openapi.json')).status, 200)
    await configure('')
  })
})
