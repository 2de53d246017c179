import t from 'tap'
import type { ApiUser, SessionResponse } from '../../fixtures/api.ts'
import type { TestNode } from '../../fixtures/cluster.ts'
import { startOnEach, untilAllSeeAll, untilSeen } from '../../fixtures/clients/cluster-view.ts'
import { ideState } from '../../fixtures/sessions/plain-ide.ts'
import { sharedCluster } from '../../fixtures/shared-cluster.ts'
import { steadyRequests } from '../../fixtures/clients/steady-requests.ts'
import { threeOf } from '../../fixtures/clients/three-of.ts'
import { until } from '../../fixtures/until.ts'

interface ErrorResponse {
  readonly error: { readonly code: string; readonly message: string }
}

t.test('if a node is killed, only its own sessions wait until it is back', async (t) => {
  const { cluster, nodes, user } = await sharedCluster()
  const [one, two, three] = nodes
  const [first, second, third] = threeOf(await startOnEach(user, cluster))
  const kept = await ideState(user, third, 'remember')
  // Leaves the third node with the fewest sessions, so that new sessions would go there.
  for (const node of ['node-1', 'node-2']) await user.start('jupyterlab', 'Active', { node })
  const since = nodes.map((node) => node.log().length)
  const streams = [one, two].flatMap((node) =>
    [first, second].map((session) => steadyRequests(t, () => problemOf(user, node, session))),
  )
  await until(() => streams.every((each) => each.made() > 3))

  await three.kill()
  const placed: string[] = []
  const start = async (node: TestNode) => {
    const wanted = { ide: 'jupyterlab' }
    const { status, body } = await user
      .at(node.address)
      .request<SessionResponse>('POST', '/api/v1/sessions', wanted)
    placed.push(status === 201 ? body.node : `${status}`)
  }
  for (const node of [one, two]) await start(node)
  await untilSeen(user, [one, two], 'node-3', 'failed')
  await start(two)
  t.strictSame(
    placed.filter((name) => name !== 'node-1' && name !== 'node-2'),
    [],
    `new sessions went only to other nodes: ${placed.join(', ')}`,
  )
  for (const { made, failures } of await Promise.all(streams.map((stream) => stream.stop()))) {
    t.strictSame(failures, [], `none of ${made} requests failed`)
  }
  for (const [at, node] of [one, two].entries()) {
    const isNoticed = () =>
      node
        .log()
        .slice(since[at])
        .some(({ msg }) => msg === 'a node does not respond')
    await until(isNoticed)
    const there = user.at(node.address)
    // Gossip reports the failure first. The missing renewal of the lease is noticed slightly later.
    const seen = await until(async () => {
      const now = await there.session(third.id)
      return now.reachable ? undefined : now
    })
    t.match(
      seen,
      { state: 'Active', reachable: false, node: 'node-3' },
      `as ${node.name} reports it`,
    )
    const refused = await there.request<ErrorResponse>('GET', `${third.url}api/told`)
    t.match(refused, { status: 503, body: { error: { code: 'NODE_UNREACHABLE' } } })
    t.match(refused.body.error.message, 'node-3')
    t.match(refused.headers.get('retry-after'), /^\d+$/)
  }

  const meanwhile = steadyRequests(t, async () => {
    const { status, headers } = await user.fetch(`${third.url}api/told`)
    if (status === 200) return undefined
    return status === 503 && headers.has('retry-after') ? undefined : `answered ${status}`
  })
  await three.start()
  await untilAllSeeAll(user, cluster)
  t.match(await user.session(third.id), { state: 'Active', node: 'node-3', reachable: true })
  await until(async () => (await problemOf(user, two, third)) === undefined)
  t.strictSame(
    (await meanwhile.stop()).failures,
    [],
    'requests during the restart waited or got 503',
  )
  t.strictSame(
    await ideState(user, third),
    kept,
    'the session is the same process with the same data',
  )
})

async function problemOf(user: ApiUser, node: TestNode, session: SessionResponse) {
  const { status } = await user.at(node.address).fetch(`${session.url}api/told`)
  return status === 200 ? undefined : `${session.node} through ${node.name}: ${status}`
}
