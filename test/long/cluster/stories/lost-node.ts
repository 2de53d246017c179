import type { Test } from 'tap'
import { ApiUser, type SessionResponse } from '../../../fixtures/api.ts'
import { TestCli } from '../../../fixtures/cli.ts'
import type { TestCluster, TestNode } from '../../../fixtures/cluster.ts'
import { sessionsAt, untilSeen, untilStateAt } from '../../../fixtures/clients/cluster-view.ts'
import { FaithfulSocket } from '../../../fixtures/network/faithful-socket.ts'
import { endedGently, plainIdesIn, ideState } from '../../../fixtures/sessions/plain-ide.ts'
import { type SharedCluster, sharedCluster } from '../../../fixtures/shared-cluster.ts'
import { until } from '../../../fixtures/until.ts'

const LEASE_SECONDS = 10

interface Stage extends SharedCluster {
  /** A fourth node with a short lease. */
  readonly far: TestNode
}

/** Adds a node with a short lease, cuts it off for `leasesCut` leases, kills its process, and kills its server. */
export async function lostNode(t: Test, leasesCut: number): Promise<void> {
  const shared = await sharedCluster()
  const { cluster, nodes, user } = shared
  const far = await cluster.add('far', { cluster: { lease_seconds: LEASE_SECONDS } })
  t.teardown(() => far.die())
  await far.revive()
  await untilSeen(user, [...nodes, far], 'far', 'alive')
  const stage = { ...shared, far }
  await t.test('a node that reaches the database is not lost, even if it is cut off', (t) =>
    cutOff(t, stage, leasesCut),
  )
  await t.test('other nodes close the WebSockets to a lost session', (t) => tunnelsEnd(t, stage))
  await t.test('a browser that has reached the restarted session does not reach the old IDE', (t) =>
    oldIdeIsFenced(t, stage),
  )
  await t.test('a node that returns after its lease has expired keeps its sessions', (t) =>
    processAway(t, stage),
  )
  await t.test('sessions of a dead server are lost and can be restarted on other nodes', (t) =>
    serverDies(t, stage),
  )
  t.equal(await far.stop(), 0)
  await untilSeen(user, nodes, 'far', 'offline')
}

async function cutOff(t: Test, { cluster, nodes, user, far }: Stage, leases: number) {
  const session = await startOn(user, far)
  const kept = await ideState(user, session, 'remember')
  const [before] = await renewalOf(cluster, far)
  far.host?.cutFrom(nodes.flatMap(({ host }) => host?.address ?? []))
  await untilSeen(user, nodes, 'far', 'failed')
  // Uses the clock of the database, as all nodes do.
  await until(async () => {
    const [last] = await renewalOf(cluster, far)
    return Number(last?.at) - Number(before?.at) > leases * LEASE_SECONDS * 1000
  })
  for (const node of [...nodes, far]) {
    const seen = await sessionsAt(user.at(node.address))
    t.match(seen.get(session.id), { state: 'Active' }, `at ${node.name}`)
  }
  t.strictSame(await ideState(user.at(far.address), session), kept)
  far.host?.heal()
  await untilSeen(user, nodes, 'far', 'alive')
  t.strictSame(await until(() => ideState(user, session).catch(() => undefined)), kept)
  await remove(user, session)
}

/** Matches packets that begin with "GET /peer", as gossip over TCP does. Their TCP header has 256 bits with its timestamps. */
const PEER_REQUESTS = 'meta l4proto tcp @th,256,72 0x474554202f70656572'

/** Cuts a node from its database and from all gossip, but not from pages and WebSockets. Returns a function that ends this. */
function silence(t: Test, far: TestNode, others: readonly TestNode[]): () => void {
  const heal = () => {
    for (const { host } of [far, ...others]) host?.heal()
    if (far.database.isCut) far.database.heal()
  }
  t.teardown(heal)
  far.database.cut()
  for (const gossip of ['meta l4proto udp', PEER_REQUESTS]) {
    far.host?.drop(gossip)
    for (const { host } of others) host?.drop(`ip saddr ${far.host?.address} ${gossip}`)
  }
  return heal
}

/** The server still accepts connections, so only the state of the session can end its WebSockets. */
async function tunnelsEnd(t: Test, { nodes, user, far }: Stage) {
  const session = await startOn(user, far)
  const [one] = nodes
  const socket = new FaithfulSocket({ user: user.at(one.address), path: `${session.url}api/echo` })
  socket.start(t)
  await until(() => socket.isOpen)
  const heal = silence(t, far, nodes)
  await untilStateAt(user, nodes, session, 'Lost')
  await until(() => socket.refused > 0)
  t.equal((await fetch(`${far.address}/health`)).status, 200, 'the server responds')
  heal()
  await untilStateAt(user, [...nodes, far], session, 'Active')
  await until(() => socket.isOpen)
  await remove(user, session)
}

async function oldIdeIsFenced(t: Test, { nodes, user, far }: Stage) {
  const session = await startOn(user, far)
  const old = await ideState(user, session)
  const socket = new FaithfulSocket({ user: user.at(far.address), path: `${session.url}api/echo` })
  socket.start(t)
  await until(() => socket.isOpen)
  const heal = silence(t, far, nodes)
  await untilStateAt(user, nodes, session, 'Lost')
  await startAgain(t, user, session)
  const response = await user.fetch(`${session.url}api/told`)
  const [epoch] = response.headers.getSetCookie().map((line) => line.split(';')[0])
  const browser = new ApiUser({ address: far.address, cookie: `${user.cookie}; ${epoch}` })
  t.equal((await browser.fetch(`${session.url}api/told`)).status, 503)
  await until(() => socket.opened > 1)
  heal()
  t.not((await until(() => ideState(browser, session).catch(() => undefined))).pid, old.pid)
  await untilSeen(user, nodes, 'far', 'alive')
  await remove(user, session)
  await until(async () => (await plainIdesIn(far.directory)).length === 0)
}

async function processAway(t: Test, { cluster, nodes, user, far, ides }: Stage) {
  const [again, left] = [await startOn(user, far), await startOn(user, far)]
  const kept = await ideState(user, left, 'remember')
  const old = await ideState(user, again)
  await far.kill()
  for (const session of [again, left]) await untilStateAt(user, nodes, session, 'Lost')
  const moved = await startAgain(t, user, again)
  const { pid } = await ideState(user, moved)
  t.not(pid, old.pid)

  await far.start()
  await untilStateAt(user, [...nodes, far], left, 'Active')
  const through = user.at(nodes[1].address)
  t.strictSame(
    await ideState(through, left),
    kept,
    'the session is the same process with the same data',
  )
  t.match(await user.session(left.id), { node: 'far', reason: null })
  t.equal(await epochOf(cluster, left), 1)
  await until(async () => (await plainIdesIn(far.directory)).length === 1)
  t.strictSame(await plainIdesIn(far.directory), [kept.pid], 'the replaced process has ended')
  t.ok(
    (await endedGently(ides)).includes(old.pid),
    'the replaced process was terminated, not killed',
  )
  t.match(await user.session(again.id), { state: 'Active', node: moved.node })
  t.equal(await epochOf(cluster, again), 2)
  t.match(await ideState(user.at(far.address), again), { pid }, 'the new process still runs')
  t.same(await allPlainIdes([...nodes, far]), sorted([kept.pid, pid]), 'each session runs once')
  for (const session of [again, left]) await remove(user, session)
}

async function serverDies(t: Test, { cluster, nodes, user, far }: Stage) {
  const [again, left] = [await startOn(user, far), await startOn(user, far)]
  await far.die()
  for (const session of [again, left]) {
    await untilStateAt(user, nodes, session, 'Lost')
    t.match((await user.session(session.id)).reason, 'The server far is lost.')
  }
  await untilSeen(user, nodes, 'far', 'lost')
  const there = user.at(nodes[1].address)
  const page = await there.fetch(left.url, { headers: { accept: 'text/html' } })
  t.equal(page.status, 503)
  t.match(
    await page.text(),
    /The server far of this session has been lost since \d{4}-\d\d-\d\d \d\d:\d\d UTC/,
  )

  const moved = await startAgainByCommand(user, again)
  t.match(moved, { id: again.id, state: 'Active' })
  t.not(moved.node, 'far')
  const { pid } = await ideState(there, moved)
  t.equal(await epochOf(cluster, again), 2)
  t.match(await user.session(left.id), { state: 'Lost', node: 'far' })

  await far.revive()
  await untilSeen(user, nodes, 'far', 'alive')
  await until(async () => (await user.session(left.id)).state === 'Failed')
  t.match(await user.session(left.id), {
    node: 'far',
    reason: /^It ended while .+ lost\. The job was killed from outside/,
  })
  t.match(await user.session(again.id), { state: 'Active', node: moved.node })
  const same = await until(() => ideState(user.at(far.address), again).catch(() => undefined))
  t.strictSame(same, { pid, remembered: 0 })
  t.same(
    await allPlainIdes([...nodes, far]),
    [pid],
    'one process serves the session, and no other is left',
  )
}

function startOn(user: ApiUser, { name }: TestNode): Promise<SessionResponse> {
  return user.start('jupyterlab', 'Active', { node: name })
}

/** Restarts a session of a lost node on another node. */
async function startAgain(
  t: Test,
  user: ApiUser,
  { id }: SessionResponse,
): Promise<SessionResponse> {
  const { status } = await user.request('POST', `/api/v1/sessions/${id}/restart`)
  t.equal(status, 202)
  return user.untilState(id, 'Active')
}

/** Restarts a session of a lost node with `atelier session restart`. */
async function startAgainByCommand(
  user: ApiUser,
  { id }: SessionResponse,
): Promise<SessionResponse> {
  const wanted = { name: 'command line', scopes: ['read', 'sessions'], expiresInDays: 1 }
  const { body } = await user.request<{ token: string }>('POST', '/api/v1/tokens', wanted)
  const environment = { ATELIER_ADDRESS: user.address, ATELIER_TOKEN: body.token }
  const cli = new TestCli({ directory: '/nonexistent', environment })
  return cli.json<SessionResponse>('session', 'restart', id, '--wait')
}

async function remove(user: ApiUser, { id }: SessionResponse): Promise<void> {
  await until(async () => {
    const { status } = await user.request('DELETE', `/api/v1/sessions/${id}?force=true`)
    return status === 404
  })
}

async function epochOf({ db }: TestCluster, { id }: SessionResponse): Promise<number | undefined> {
  const rows = await db.query<{ epoch: number }>(
    'select epoch from atelier.sessions where id = $1',
    [id],
  )
  return rows[0]?.epoch
}

function renewalOf({ db }: TestCluster, { name }: TestNode) {
  return db.query<{ at: Date }>('select renewed_at as at from atelier.nodes where name = $1', [
    name,
  ])
}

async function allPlainIdes(nodes: readonly TestNode[]): Promise<readonly number[]> {
  return sorted((await Promise.all(nodes.map(({ directory }) => plainIdesIn(directory)))).flat())
}

function sorted(pids: readonly number[]): readonly number[] {
  return [...pids].sort((a, b) => a - b)
}
