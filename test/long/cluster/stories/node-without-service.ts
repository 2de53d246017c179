import { randomBytes } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Test } from 'tap'
import type { ApiUser, SessionResponse } from '../../../fixtures/api.ts'
import { dataDirectory } from '../../../fixtures/atelier.ts'
import { type BALANCERS, startBalancer } from '../../../fixtures/network/balancers.ts'
import type { TestNode } from '../../../fixtures/cluster.ts'
import { untilSeen } from '../../../fixtures/clients/cluster-view.ts'
import { FaithfulSocket } from '../../../fixtures/network/faithful-socket.ts'
import { sharedCluster } from '../../../fixtures/shared-cluster.ts'
import { longestSilence, seconds } from '../../../fixtures/network/socket-silence.ts'
import { type SteadyLoad, steadyLoad } from '../../../fixtures/clients/steady-load.ts'
import { until } from '../../../fixtures/until.ts'

const PER_SECOND = 5
const SOCKETS = 4
/** RestartSec of atelier.service. */
const RESTART_MS = 1000

type Balancer = (typeof BALANCERS)[number]

/** A load balancer with its clients. */
interface Front {
  readonly balancer: Balancer
  readonly there: ApiUser
  readonly sockets: FaithfulSocket[]
  readonly silence: ReturnType<typeof longestSilence>
  readonly load: SteadyLoad
}

/** A reason why a node cannot serve although systemd holds its port. */
interface Obstacle {
  readonly name: string
  readonly settings?: (t: Test) => Promise<object>
  /** Starts the node, which cannot serve, and keeps it responding until `during.end` has resolved. */
  readonly play: (node: TestNode, during: Requests) => Promise<void>
}

/** The requests of the clients while a node cannot serve. */
interface Requests {
  /** Sends requests for some time. */
  readonly send: () => Promise<void>
  /** Waits for the last responses. */
  readonly end: () => Promise<unknown>
}

export const OBSTACLES: readonly Obstacle[] = [
  {
    name: 'has another cluster key',
    async settings(t) {
      const file = join(await dataDirectory(t), 'other.key')
      await writeFile(file, randomBytes(32).toString('base64'), { mode: 0o600 })
      return { cluster: { key_file: file } }
    },
    async play(node, { send, end }) {
      let isDone = false
      const restarts = async () => {
        while (!isDone) {
          await node.startInVain()
          await delay(RESTART_MS)
        }
      }
      const restarting = restarts()
      try {
        for (let times = 0; times < 5; times++) await send()
        await end()
      } finally {
        isDone = true
        await restarting
      }
    },
  },
  {
    name: 'waits for its database',
    async play(node, { send, end }) {
      node.database.cut()
      const started = node.start()
      await send()
      node.database.heal()
      await started
      await send()
      await end()
    },
  },
]

/**
 * Adds a node that cannot serve to each load balancer, and checks that the sessions of two other nodes are not affected:
 * each request gets a response, and WebSockets open through any load balancer.
 */
export async function nodeWithoutService(
  t: Test,
  obstacles: readonly Obstacle[],
  balancers: readonly Balancer[],
): Promise<void> {
  const { cluster, nodes, user } = await sharedCluster()
  const [one, two] = nodes
  const sessions = [
    await user.start('jupyterlab', 'Active', { node: one.name }),
    await user.start('jupyterlab', 'Active', { node: two.name }),
  ]
  for (const { name, settings, play } of obstacles) {
    await t.test(`a node ${name}`, async (t) => {
      const sick = await cluster.add('sick', await settings?.(t), { inheriting: true })
      t.teardown(() => sick.die())
      const places = [new URL(one.address).host, new URL(sick.address).host] as const
      const fronts: Front[] = []
      const begin = async (balancer: Balancer) => {
        const there = user.at(await startBalancer(t, balancer, places, { isPatient: true }))
        const sockets = openSockets(t, there, sessions)
        await until(() => sockets.every(({ isOpen }) => isOpen))
        const silence = longestSilence(t, sockets)
        fronts.push({ balancer, there, sockets, silence, load: loadOf(t, there, sessions) })
      }
      const send = async () => {
        if (fronts.length === 0) await Promise.all(balancers.map(begin))
        for (const { there, sockets } of fronts) sockets.push(...openSockets(t, there, sessions))
        await someMore(fronts.map(({ load }) => load))
        await until(() => fronts.every(({ sockets }) => sockets.every(({ isOpen }) => isOpen)))
      }
      await play(sick, { send, end: () => Promise.all(fronts.map(({ load }) => load.stop())) })
      for (const { balancer, sockets, silence, load } of fronts) {
        t.strictSame(load.failures.slice(0, 5), [], `no request through ${balancer} failed`)
        const refused = sockets.reduce((sum, socket) => sum + socket.refused, 0)
        const closed = sockets.reduce((sum, socket) => sum + socket.opened - 1, 0)
        t.comment(
          `${balancer}, a node ${name}: ${load.failures.length} of ${load.answered} requests failed, the slowest took ${seconds(load.slowest)}; ${refused} of ${sockets.length} WebSockets were refused and ${closed} closed, longest silence ${seconds(await silence.stop())}`,
        )
      }
      await sick.stop()
      if (name === 'waits for its database') await untilSeen(user, nodes, 'sick', 'offline')
    })
  }
}

function openSockets(
  t: Test,
  user: ApiUser,
  sessions: readonly SessionResponse[],
): FaithfulSocket[] {
  return Array.from({ length: SOCKETS }, (_, at) => {
    const path = `${sessions[at % sessions.length]?.url}api/echo`
    const socket = new FaithfulSocket({ user, path })
    socket.start(t)
    return socket
  })
}

function loadOf(t: Test, { address, cookie }: ApiUser, sessions: readonly SessionResponse[]) {
  const paths = ['/', '/api/v1/sessions', ...sessions.map(({ url }) => `${url}api/status`)]
  return steadyLoad(t, {
    perSecond: PER_SECOND,
    headers: { cookie },
    next: (count) => ({ method: 'GET', url: address + paths[count % paths.length] }),
  })
}

/** Waits until each load has had responses for five seconds' worth of requests. */
async function someMore(loads: readonly SteadyLoad[]): Promise<void> {
  const enough = loads.map(({ answered }) => answered + 5 * PER_SECOND)
  await until(() => loads.every(({ answered }, at) => answered > (enough[at] ?? 0)))
}
