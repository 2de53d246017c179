import t from 'tap'
import { ApiUser } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { openAt } from '../../fixtures/identity/user-access.ts'
import { placePlainIde } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'
import { strictly } from '../../fixtures/strictly.ts'

t.test('a sign-out applies to all nodes and all open connections', async (t) => {
  const ides = { directory: await placePlainIde(await dataDirectory(t)) }
  const cluster = await startTestCluster(t, { nodes: 2, settings: { ides } })
  const [one, two] = cluster.nodes
  if (one === undefined || two === undefined) throw new Error('expected two nodes')
  const user = await cluster.signIn(one)
  const session = await user.start('jupyterlab')

  await t.test('a cookie is valid on both nodes', async (t) => {
    t.match(user.cookie, /^atelier-/)
    for (const { address } of [one, two]) {
      const { status, body } = await user.at(address).request('GET', '/api/v1/me')
      t.match({ status, body }, { status: 200, body: { role: 'administrator' } })
      t.equal((await user.at(address).fetch(`${session.url}api/status`)).status, 200)
    }
  })

  await t.test('a sign-out on one node closes connections through the other node', async (t) => {
    const leaving = await cluster.signIn(one)
    const open = await openAt(t, leaving.at(two.address), session.url)
    const kept = await openAt(t, user.at(two.address), session.url)
    const { status, headers } = await leaving.request('POST', '/api/v1/sign-out')
    t.equal(status, 204)
    t.match(headers.getSetCookie(), strictly([/^atelier-\w+=; Max-Age=0;/]))
    t.equal(
      await refusal(leaving.at(one.address)),
      401,
      'the sign-out applies on this node at once',
    )
    const began = performance.now()
    await Promise.all(open.ended)
    t.comment(`ended there after ${Math.round(performance.now() - began)} ms`)
    t.equal(await refusal(leaving.at(two.address)), 401)
    t.equal((await leaving.at(two.address).fetch(`${session.url}api/status`)).status, 404)
    t.same(kept.closed, [], 'connections of other sign-ins stay open')
    t.equal(await refusal(user.at(two.address)), 200)
  })

  await t.test('opening a session without a sign-in redirects to the sign-in page', async (t) => {
    const nobody = new ApiUser({ address: two.address, cookie: '' })
    const headers = {
      accept: 'text/html',
      'sec-fetch-mode': 'navigate',
      'sec-fetch-dest': 'document',
    }
    for (const path of [`${session.url}lab?x=1`, '/s/nonesuch/']) {
      // Uses undici, because fetch sets its own sec-fetch headers.
      const { request } = await import('undici')
      const answer = await request(nobody.address + path, { headers })
      await answer.body.dump()
      t.equal(answer.statusCode, 302)
      t.equal(answer.headers['location'], `/sign-in?next=${encodeURIComponent(path)}`)
    }
  })

  await t.test('signing out everywhere ends all sign-ins and allows new ones', async (t) => {
    const [first, second] = [await cluster.signIn(one), await cluster.signIn(two)]
    const open = [
      await openAt(t, first.at(two.address), session.url),
      await openAt(t, second, session.url),
    ]
    const body = { everywhere: true }
    t.equal((await first.request('POST', '/api/v1/sign-out', body)).status, 204)
    await Promise.all(open.flatMap(({ ended }) => ended))
    for (const each of [first, second, user]) {
      t.equal(await refusal(each.at(one.address)), 401)
      t.equal(await refusal(each.at(two.address)), 401)
    }
    const again = await cluster.signIn(two)
    t.equal(await refusal(again.at(one.address)), 200)
    t.equal(await refusal(again.at(two.address)), 200)
  })

  await t.test('without the database, a sign-out is local and reaches others later', async (t) => {
    const leaving = await cluster.signIn(two)
    one.database.cut()
    // From the second request on, this node forwards API requests to the other node.
    t.equal(await refusal(leaving.at(one.address)), 200)
    const stream = await leaving.at(one.address).fetch('/api/v1/events')
    t.equal(stream.status, 200)
    const ended = stream.text().catch(() => 'broken off')
    const answer = await leaving.at(one.address).request('POST', '/api/v1/sign-out')
    t.match(answer, {
      status: 503,
      body: {
        error: {
          code: 'DATABASE_UNAVAILABLE',
          message: /other servers will sign you out when it responds/,
        },
      },
    })
    t.match(
      answer.headers.getSetCookie(),
      strictly([/Max-Age=0/]),
      'the response deletes the cookie',
    )
    t.equal(await refusal(leaving.at(one.address)), 401)
    t.equal(await refusal(leaving.at(two.address)), 200, 'the other node does not know yet')
    t.equal(await ended, 'broken off')
    one.database.heal()
    await until(async () => (await refusal(leaving.at(two.address))) === 401)
  })

  await t.test('a restarted node knows earlier sign-outs', async (t) => {
    const leaving = await cluster.signIn(one)
    await leaving.request('POST', '/api/v1/sign-out')
    await two.kill()
    await two.start()
    t.equal(await refusal(leaving.at(two.address)), 401)
  })
})

async function refusal(user: ApiUser): Promise<number> {
  return (await user.request('GET', '/api/v1/me')).status
}
