import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import type { Test } from 'tap'
import type { ApiUser, SessionResponse } from '../../../fixtures/api.ts'
import { type BALANCERS, startBalancer } from '../../../fixtures/network/balancers.ts'
import type { TestCluster, TestNode } from '../../../fixtures/cluster.ts'
import { startOnEach } from '../../../fixtures/clients/cluster-view.ts'
import { FaithfulSocket } from '../../../fixtures/network/faithful-socket.ts'
import { commandOn, type TestHost } from '../../../fixtures/network/network.ts'
import { ideState } from '../../../fixtures/sessions/plain-ide.ts'
import { sharedCluster } from '../../../fixtures/shared-cluster.ts'
import { longestSilence, seconds } from '../../../fixtures/network/socket-silence.ts'
import { steadyLoad } from '../../../fixtures/clients/steady-load.ts'
import { until } from '../../../fixtures/until.ts'

/** Load balancers spread so many WebSockets over both nodes. */
const SOCKETS = 6
const PER_SECOND = 5
const SYSCTL = fileURLToPath(
  new URL('../../../../nginx/sysctl.d/60-atelier-balancer.conf', import.meta.url),
)

type Balancer = (typeof BALANCERS)[number]

/**
 * Takes the cable out of a node through which load balancers have led WebSockets to sessions of other nodes, and checks that these
 * WebSockets are closed and opened again, also idle ones.
 */
export async function vanishedServer(t: Test, balancers: readonly Balancer[]): Promise<void> {
  const { cluster, nodes, user } = await sharedCluster()
  const [well, vanishing] = nodes
  const [here, inside, elsewhere] = await startOnEach(user, cluster)
  const fronts = await startFronts(t, { cluster, user, nodes: [well, vanishing], balancers })
  const sessions = [here, elsewhere].filter((each) => each !== undefined)
  const dead = vanishing.host
  if (dead === undefined) throw new Error('this needs a network')
  const watched = fronts.map((front) => {
    const sockets = Array.from({ length: SOCKETS }, (_, at) => {
      const path = `${sessions[at % 2]?.url}api/echo`
      return new FaithfulSocket({ user: front.user, path })
    })
    for (const socket of sockets) socket.start(t)
    return { ...front, sockets }
  })
  const through = (balancer: Balancer) => connectionsTo(front(cluster), dead, balancer)
  await until(() => watched.every(({ sockets }) => sockets.every(({ isOpen }) => isOpen)))
  for (const { name } of watched) t.ok(through(name) > 0, `${name} has connections to the node`)

  // Its own session is gone, and the healthy node must not leave the browser waiting.
  const path = `${inside?.url}api/echo`
  const orphan = new FaithfulSocket({ user: user.at(well.address), path })
  orphan.start(t)
  await until(() => orphan.isOpen)

  const loads = watched.map(({ user }) => loadOf(t, user, sessions))
  const began = performance.now()
  dead.unplug()
  t.teardown(() => dead.plug())
  const orphaned = until(() => !orphan.isOpen).then(() => performance.now() - began)
  const silences = await Promise.all(
    watched.map(async ({ name, sockets }) => {
      const talking = longestSilence(
        t,
        sockets.filter((_, at) => at >= SOCKETS / 2),
      )
      await until(() => through(name) === 0, 300_000, `${name} closes its dead connections`)
      const closed = performance.now() - began
      await until(() => sockets.every(({ isOpen }) => isOpen))
      return { closed, talking: await talking.stop() }
    }),
  )
  t.comment(`a WebSocket to the vanished server itself was closed after ${seconds(await orphaned)}`)
  dead.plug()
  for (const [at, { name }] of watched.entries()) {
    const load = loads[at]
    await load?.stop()
    const { closed = 0, talking = 0 } = silences[at] ?? {}
    // HAProxy closes the connections of requests that wait for a failed server.
    const isExpected = (failure: string) => name === 'haproxy' && failure.includes('closed')
    const unexpected = load?.failures.filter((failure) => !isExpected(failure))
    t.strictSame(unexpected?.slice(0, 5), [], `no request by ${name} got an error`)
    t.comment(
      `vanished server, ${name}: ${load?.failures.length} of ${load?.answered} requests failed, the slowest took ${seconds(load?.slowest)}; dead connections closed after ${seconds(closed)}, longest silence of a WebSocket in use ${seconds(talking)}`,
    )
  }
}

/** Cuts two nodes from each other, which both reach the third, and checks that each still serves the sessions of the other. */
export async function nodesApart(t: Test, balancers: readonly Balancer[]): Promise<void> {
  const { cluster, nodes, user } = await sharedCluster()
  const [one, two] = nodes
  const sessions = await startOnEach(user, cluster)
  const before = await Promise.all(sessions.map((session) => ideState(user, session, 'remember')))
  const fronts = await startFronts(t, { cluster, user, nodes: [one, two], balancers })
  const sockets = fronts.map((front) =>
    Array.from({ length: SOCKETS }, (_, at) => {
      const path = `${sessions[at % 2]?.url}api/echo`
      return new FaithfulSocket({ user: front.user, path })
    }),
  )
  for (const socket of sockets.flat()) socket.start(t)
  await until(() => sockets.flat().every(({ isOpen }) => isOpen))

  const silences = sockets.map((each) => longestSilence(t, each))
  const loads = fronts.map((front) => loadOf(t, front.user, sessions))
  one.host?.cutFrom([two.host?.address ?? ''])
  t.teardown(() => one.host?.heal())
  for (const { address, name } of nodes) {
    await until(
      async () => (await apart(user.at(address))) === 'node-1: node-2; node-2: node-1',
      300_000,
      `${name} names both nodes`,
    )
  }
  for (const { address, name } of [one, two]) {
    const there = user.at(address)
    const now = await Promise.all(sessions.map((session) => ideState(there, session)))
    t.strictSame(now, before, `${name} reaches all sessions`)
  }
  await until(() => sockets.flat().every(({ isOpen }) => isOpen))
  for (const [at, { name }] of fronts.entries()) {
    const load = loads[at]
    await load?.stop()
    const silence = await silences[at]?.stop()
    t.strictSame(load?.failures.slice(0, 5), [], `no request by ${name} failed`)
    t.comment(
      `nodes apart, ${name}: ${load?.failures.length} of ${load?.answered} requests failed, the slowest took ${seconds(load?.slowest)}; longest silence of a WebSocket ${seconds(silence)}`,
    )
  }
  one.host?.heal()
  await until(async () => (await apart(user)) === '')
}

/** The pairs of nodes without a connection, as the node tells that is asked. */
async function apart(user: ApiUser): Promise<string> {
  interface Nodes {
    readonly items: readonly { readonly name: string; readonly unreachable: readonly string[] }[]
  }
  const { body } = await user.request<Nodes>('GET', '/api/v1/nodes')
  return body.items
    .filter(({ unreachable }) => unreachable.length > 0)
    .map(({ name, unreachable }) => `${name}: ${unreachable.join()}`)
    .join('; ')
}

/** The host of the network on which no node runs. */
function front({ network }: TestCluster): TestHost {
  const host = network?.hosts.at(-1)
  if (host === undefined) throw new Error('this needs a network')
  return host
}

/** Starts load balancers on a server of their own, with the system settings that we ship. */
async function startFronts(
  t: Test,
  deps: {
    readonly cluster: TestCluster
    readonly user: ApiUser
    readonly nodes: readonly [TestNode, TestNode]
    readonly balancers: readonly Balancer[]
  },
) {
  const { cluster, user, nodes, balancers } = deps
  const host = front(cluster)
  const [program = '', ...args] = commandOn(host, ['/usr/sbin/sysctl', '--load', SYSCTL])
  execFileSync(program, args, { stdio: 'pipe' })
  const [one, two] = nodes
  const places = [new URL(one.address).host, new URL(two.address).host] as const
  return Promise.all(
    balancers.map(async (name) => ({
      name,
      user: user.at(await startBalancer(t, name, places, { on: host })),
    })),
  )
}

/** The number of open connections of a load balancer to this host. */
function connectionsTo(from: TestHost, to: TestHost, balancer: Balancer): number {
  const filter = ['state', 'established', 'dst', to.address]
  const [program = '', ...args] = commandOn(from, ['ss', '--no-header', '-tnp', ...filter])
  const lines = execFileSync(program, args, { encoding: 'utf8' }).split('\n')
  return lines.filter((line) => line.includes(`"${balancer}"`)).length
}

function loadOf(t: Test, { address, cookie }: ApiUser, sessions: readonly SessionResponse[]) {
  const paths = ['/', '/api/v1/sessions', ...sessions.map(({ url }) => `${url}api/status`)]
  return steadyLoad(t, {
    perSecond: PER_SECOND,
    headers: { cookie },
    next: (count) => ({ method: 'GET', url: address + paths[count % paths.length] }),
  })
}
