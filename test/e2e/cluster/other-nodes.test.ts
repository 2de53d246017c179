import t from 'tap'
import { auditEntries } from '../../fixtures/audit.ts'
import { echoSocket } from '../../fixtures/network/echo-socket.ts'
import { ideState } from '../../fixtures/sessions/plain-ide.ts'
import { sharedCluster } from '../../fixtures/shared-cluster.ts'
import { until } from '../../fixtures/until.ts'

t.test('a session is reachable through every node', async (t) => {
  const { nodes, user } = await sharedCluster()
  const session = await user.start('jupyterlab')
  t.match(session, { node: /^node-[123]$/, reachable: true })
  const itself = await ideState(user, session)
  for (const node of nodes) {
    const there = user.at(node.address)
    t.strictSame(await ideState(there, session), itself, node.name)
    const socket = await echoSocket(there, session)
    await t.resolves(socket.echo('here'), `a WebSocket through ${node.name}`)
    socket.close()
    t.equal((await there.request('GET', `/api/v1/sessions/${session.id}/ports`)).status, 200)
  }
})

t.test('other nodes know a new session immediately', async (t) => {
  const { nodes, user } = await sharedCluster()
  const there = user.at(nodes[1].address)
  for (let at = 0; at < 6; at++) {
    const { body } = await user.request<{ id: string }>('POST', '/api/v1/sessions', {
      ide: 'jupyterlab',
    })
    const path = `/api/v1/sessions/${body.id}`
    if (at % 2 === 0) t.equal((await there.request('GET', path)).status, 200)
    t.equal((await there.request('DELETE', `${path}?force=true`)).status, 202)
  }
})

t.test('a node without its database forwards API requests to another node', async (t) => {
  const { nodes, user } = await sharedCluster()
  const session = await user.start('jupyterlab')
  const since = nodes[2].log().length
  const there = user.at(nodes[2].address)
  nodes[2].database.cut()
  await until(() => {
    const said = nodes[2].log().slice(since)
    return said.some(({ msg }) => msg === 'forwarding API requests to a fallback node')
  })
  t.match(await there.untilState(session.id, 'Active'), { id: session.id })

  const wanted = { name: 'origin', scopes: ['read'], expiresInDays: 1 }
  for (const client of [user, there]) await client.request('POST', '/api/v1/tokens', wanted)
  const [direct, forwarded] = await auditEntries(user, { action: 'token', search: 'origin' }, 2)
  t.equal(
    forwarded?.address,
    String(direct?.address),
    'the audit log has the address of the client',
  )
})
