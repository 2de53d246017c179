import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import t, { type Test } from 'tap'
import { ClusterKey } from '../../src/auth/cluster-key.ts'
import { beginAuthorization } from '../../src/auth/oauth/oauth-client.ts'
import { SealedText } from '../../src/auth/sealed-text.ts'
import { Connections } from '../../src/credentials/connections/connections.ts'
import { renewalTimes } from '../../src/credentials/connections/renewal-times.ts'
import { keptStore } from '../../src/database/stores/credentials/credential-stores.ts'
import { sharedDatabase } from '../fixtures/database.ts'

const database = await sharedDatabase(t)
const store = keptStore(database)
const RENEWABLE = { refresh_token: 'refresh', expires_in: 3600 }
const makeDue = (column: string) =>
  database.query(`update atelier.kept_credentials set ${column} = now() - interval '1 minute'`)

/** Connects a user to a stand-in for a service, which takes its client only by HTTP Basic and adds these fields to its tokens. */
async function connected(t: Test, fields: object) {
  const service = { count: 0, status: 200, error: '', revoked: '' }
  const server = createServer((request, response) => {
    void request.toArray().then((chunks) => {
      const form = new URLSearchParams(chunks.join(''))
      const send = (status: number, body: object) =>
        response.writeHead(status).end(JSON.stringify(body))
      if (request.headers.authorization !== `Basic ${btoa('c:s')}`)
        return send(401, { error: 'invalid_client' })
      if (service.error) return send(service.status, { error: service.error })
      service.revoked = form.get('token') ?? ''
      return send(200, { access_token: `token-${++service.count}`, id_token: 'unknown', ...fields })
    })
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => server.close().closeAllConnections())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const table = {
    kind: 'oauth',
    client_id: 'c',
    client_secret: 's',
    authorize_url: `${url}/?access_type=offline`,
    token_url: url,
    revoke_url: url,
  } as const
  const named = ['drive', table] as const
  const seal = new SealedText({ clusterKey: new ClusterKey(Buffer.alloc(32)) })
  const connections = new Connections({
    store,
    seal,
    services: () => [named],
    audit: { record() {} },
    log: { warn() {} },
  })
  const { attempt, url: page } = beginAuthorization(table, {
    redirectUri: 'https://a.example.org',
    scopes: [],
  })
  await connections.connect('eve', named, attempt, 'code')
  t.teardown(() => store.remove('eve', 'drive'))
  const token = (refused = '') =>
    connections.tokenOf(
      'eve',
      named,
      createHash('sha256').update(refused).digest('hex').slice(0, 8),
    )
  return { service, connections, page, token }
}

t.test('a service may need HTTP Basic and a query, and gets its tokens back', async (t) => {
  const { page, token, connections, service } = await connected(t, RENEWABLE)
  t.match(page, '?access_type=offline&response_type=code')
  t.equal(await token(), 'token-1')
  const kept = await store.find('eve', 'drive')
  if (kept === undefined) throw new Error('the connection is missing')
  await connections.revoke(kept)
  t.equal(service.revoked, 'refresh')
  Object.assign(service, { status: 503, error: 'busy' })
  await t.rejects(connections.revoke(kept), /could not revoke them: .* status 503/)
})

t.test('a token is renewed late, and an unused refresh token early', async (t) => {
  const seconds = (fields: object) =>
    Object.values(renewalTimes({ access_token: 'a', ...fields }, 0)).map(
      (at) => at && Number(at) / 1000,
    )
  t.strictSame(seconds(RENEWABLE), [3300, 604_800, null])
  t.strictSame(seconds({ ...RENEWABLE, expires_in: 20, refresh_token_expires_in: 40 }), [
    18,
    20,
    null,
  ])
  t.strictSame(seconds({ expires_in: 20 }), [null, null, 20])
  const { connections, service } = await connected(t, RENEWABLE)
  await makeDue('keep_alive_at')
  await connections.run(new AbortController().signal)
  await connections.run(new AbortController().signal)
  t.equal(service.count, 2)
})

t.test('a failed renewal keeps a valid token, and a refused one ends the connection', async (t) => {
  const { token, service } = await connected(t, RENEWABLE)
  await makeDue('renew_at')
  Object.assign(service, { status: 503, error: 'busy' })
  t.equal(await token(), 'token-1')
  await t.rejects(token('token-1'), { code: 'SERVICE_FAILED' })
  Object.assign(service, { status: 200, error: 'bad_refresh_token' })
  await t.rejects(token(), { code: 'CONNECTION_LAPSED' })
})

t.test('a token that Git reports as refused is renewed once, or lapses', async (t) => {
  const { token } = await connected(t, { refresh_token: 'refresh' })
  t.strictSame([await token('token-1'), await token('token-1')], ['token-2', 'token-2'])
  await t.rejects((await connected(t, {})).token('token-1'), { code: 'CONNECTION_LAPSED' })
})
