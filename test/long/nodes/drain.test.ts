import t from 'tap'
import type { ApiUser, SessionResponse } from '../../fixtures/api.ts'
import { TestCli } from '../../fixtures/cli.ts'
import type { TestCluster, TestNode } from '../../fixtures/cluster.ts'
import { nodeStates, startOnEach, untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { ideState } from '../../fixtures/sessions/plain-ide.ts'
import { sharedCluster } from '../../fixtures/shared-cluster.ts'
import { until } from '../../fixtures/until.ts'

const JUPYTERLAB = { ide: 'jupyterlab' }

t.test('new sessions are spread evenly, and a drained node gets none', async (t) => {
  const { cluster, nodes, user } = await sharedCluster()
  const [one, two, three] = nodes
  const cli = await commandLine(t.testdirName, user, three)
  const sessions = [...(await startOnEach(user, cluster))]
  for (const node of nodes) sessions.push(await user.at(node.address).start('jupyterlab'))
  t.strictSame(
    await placed(cluster),
    { 'node-1': 2, 'node-2': 2, 'node-3': 2 },
    'every node spreads new sessions evenly',
  )
  const before = await Promise.all(sessions.map((session) => ideState(user, session)))

  for (const by of ['the API', 'the command line'] as const) {
    if (by === 'the API') {
      const { status, body } = await user.request('POST', '/api/v1/nodes/node-2/drain')
      t.match({ status, body }, { status: 200, body: { name: 'node-2', draining: true } })
    } else {
      t.match(await cli.json('node', 'drain', 'node-2'), { name: 'node-2', draining: true })
      t.match((await cli.run('node', 'list')).stdout, /^node-2 +draining .* 2 /m)
    }
    // One node spreads simultaneous starts, so node-2 would get one of them if it were not drained.
    const asked = by === 'the API' ? one : two
    const answers = await Promise.all(nodes.map(() => startAt(user, asked)))
    t.strictSame([...new Set(answers.map(({ status }) => status))], [201], 'all were started')
    const names = answers.map(({ body }) => body.node)
    t.notOk(
      names.includes('node-2'),
      `drained by ${by}, node-2 got none of the new sessions: ${names.join(' ')}`,
    )
    t.equal((await placed(cluster))['node-2'], 2, 'the database shows no new session either')
    await Promise.all(answers.map(({ body }) => end(user, body)))
    if (by === 'the API') {
      const { body } = await user.request('POST', '/api/v1/nodes/node-2/undrain')
      t.match(body, { name: 'node-2', draining: false })
    } else {
      t.match(await cli.json('node', 'undrain', 'node-2'), { name: 'node-2', draining: false })
      t.match((await cli.run('node', 'list')).stdout, /^node-2 +ready +\d/m)
    }
  }
  const after = await Promise.all(sessions.map((session) => ideState(user, session)))
  t.strictSame(after, before, 'existing sessions keep running')

  const drain = (name: string) => user.request('POST', `/api/v1/nodes/${name}/drain`)
  for (const name of ['node-1', 'node-3']) await drain(name)
  await until(async () => (await startAt(user, three)).body.node === 'node-2')
  await drain('node-2')
  const refused = await startAt(user, one)
  t.match(refused, { status: 503, body: { error: { code: 'NO_NODE' } } }, 'all are drained')

  const tried = await cli.json('session', 'start', 'jupyterlab', '--node', 'node-2', '--wait')
  t.match(
    tried,
    { node: 'node-2', state: 'Active' },
    'a drained node still accepts a session that names it',
  )
  t.match(await cli.run('session', 'start', 'jupyterlab', '--node', 'node-9'), {
    code: 1,
    stderr: /The node node-9 is not online/,
  })
})

t.test('a node that has shut down is offline and can be removed', async (t) => {
  const { cluster, nodes, user } = await sharedCluster()
  const [one, two, three] = nodes
  const since = nodes.map((node) => node.log().length)
  const cli = await commandLine(t.testdirName, user, one)
  const refused = await user.request('DELETE', '/api/v1/nodes/node-3')
  t.match(refused, { status: 409, body: { error: { code: 'NODE_ONLINE' } } })
  const { code, stderr } = await cli.run('node', 'remove', 'node-3')
  t.match({ code, stderr }, { code: 1, stderr: /This node is online/ })

  t.equal(await three.stop(), 0)
  for (const [at, node] of [one, two].entries()) {
    const seen = new Set<string | undefined>()
    await until(async () => {
      const state = (await nodeStates(user.at(node.address)))['node-3']
      seen.add(state)
      return state === 'offline'
    })
    seen.delete('leaving')
    t.strictSame([...seen], ['offline'], `${node.name} never saw the node as failed`)
    const said = node.log().slice(since[at])
    t.strictSame(
      said.filter(({ msg }) => msg === 'a node does not respond'),
      [],
    )
  }
  t.match((await cli.run('node', 'list')).stdout, /^node-3 +(restarting|off) /m)
  t.match(await cli.json('node', 'remove', 'node-3'), { name: 'node-3', removed: true })
  for (const node of [one, two]) {
    t.notOk(
      'node-3' in (await nodeStates(user.at(node.address))),
      `${node.name} does not list the removed node`,
    )
  }
  t.match(await user.request('DELETE', '/api/v1/nodes/node-3'), { status: 404 })

  await three.start()
  await untilAllSeeAll(user, cluster)
  t.equal((await startAt(user, three)).status, 201, 'the restarted node accepts sessions')
})

/** Creates a command line client that connects to this node with the token of an administrator. */
async function commandLine(directory: string, user: ApiUser, node: TestNode): Promise<TestCli> {
  const scopes = ['read', 'sessions', 'admin']
  const wanted = { name: 'drain', scopes, expiresInDays: 1 }
  const { status, body } = await user.request<{ token: string }>('POST', '/api/v1/tokens', wanted)
  if (status !== 201) throw new Error(`POST tokens: ${status} ${JSON.stringify(body)}`)
  const environment = { ATELIER_ADDRESS: node.address, ATELIER_TOKEN: body.token }
  return new TestCli({ directory, environment })
}

function startAt(user: ApiUser, { address }: TestNode) {
  return user.at(address).request<SessionResponse>('POST', '/api/v1/sessions', JUPYTERLAB)
}

/** Stops a session and waits until it has stopped. */
async function end(user: ApiUser, { id }: Pick<SessionResponse, 'id'>): Promise<void> {
  await until(async () => (await user.request('DELETE', `/api/v1/sessions/${id}`)).status === 202)
  await user.untilState(id, 'Stopped')
}

/** Returns the number of running sessions of each node, according to the database. */
async function placed({ db }: TestCluster): Promise<Readonly<Record<string, number>>> {
  const rows = await db.query<{ node: string; count: number }>(
    `select node, count(*)::int as count from atelier.sessions
     where state in ('Starting', 'Active', 'Idle') group by node order by node`,
  )
  return Object.fromEntries(rows.map(({ node, count }) => [node, count]))
}
