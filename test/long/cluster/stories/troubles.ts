import type { Test } from 'tap'
import type { ApiUser, SessionResponse } from '../../../fixtures/api.ts'
import { BALANCERS, startBalancer } from '../../../fixtures/network/balancers.ts'
import type { LogLine, TestNode } from '../../../fixtures/cluster.ts'
import { startOnEach, untilAllSeeAll } from '../../../fixtures/clients/cluster-view.ts'
import { FaithfulSocket } from '../../../fixtures/network/faithful-socket.ts'
import { ideState } from '../../../fixtures/sessions/plain-ide.ts'
import { sharedCluster } from '../../../fixtures/shared-cluster.ts'
import { steadyLoad } from '../../../fixtures/clients/steady-load.ts'
import { until } from '../../../fixtures/until.ts'

const PER_SECOND = 5
const SOCKETS = 2
/** A working node responds much faster, even on a busy machine. A hanging node never responds. */
const SOON_MS = 15_000
/** A balancer needs several failed requests to detect a broken node. */
const FOUND_OUT_MS = 180_000

/** A failure of a node, with functions that begin and end it. */
interface Trouble {
  readonly name: string
  readonly begins: (node: TestNode) => unknown
  readonly ends: (node: TestNode) => unknown
}

export const TROUBLES: readonly Trouble[] = [
  { name: 'is killed', begins: (node) => node.kill(), ends: (node) => node.start() },
  {
    name: 'cannot reach its database',
    async begins(node) {
      const before = node.log().length
      node.database.cut()
      const isHelped = ({ msg }: LogLine) => msg === 'forwarding API requests to a fallback node'
      await until(() => node.log().slice(before).some(isHelped))
    },
    ends: (node) => node.database.heal(),
  },
  {
    name: 'hangs until its watchdog kills it',
    begins: (node) => process.kill(node.pid, 'SIGSTOP'),
    ends: (node) => node.kill().then(() => node.start()),
  },
  { name: 'shuts down', begins: (node) => node.stop(), ends: (node) => node.start() },
]

/** Causes each of these failures on a node behind all balancers and checks that clients see no errors. */
export async function nobodyNotices(t: Test, troubles: readonly Trouble[]): Promise<void> {
  const { cluster, nodes: all, user } = await sharedCluster()
  const [well, sick] = all
  const sessions = await startOnEach(user, cluster)
  const [here] = sessions
  const nodes = [new URL(well.address).host, new URL(sick.address).host] as const
  const fronts = await Promise.all(
    BALANCERS.map(async (name) => {
      const there = user.at(await startBalancer(t, name, nodes))
      const sockets = Array.from({ length: SOCKETS }, (_, at) => {
        return new FaithfulSocket({ user: there, path: `${sessions[at % 2]?.url}api/echo` })
      })
      for (const socket of sockets) socket.start(t)
      return { name, user: there, sockets }
    }),
  )
  const allOpen = () => fronts.every(({ sockets }) => sockets.every(({ isOpen }) => isOpen))
  await until(allOpen)
  const before = await Promise.all(sessions.map((session) => ideState(user, session)))

  for (const { name, begins, ends } of troubles) {
    await t.test(`a node ${name}`, async (t) => {
      const paths = ['/', '/api/v1/sessions', `${here?.url}api/status`, '/api/v1/jobs']
      const loads = fronts.map(({ user: { address, cookie } }) =>
        steadyLoad(t, {
          perSecond: PER_SECOND,
          headers: { cookie },
          next: (count) => ({ method: 'GET', url: address + paths[count % paths.length] }),
        }),
      )
      const someRequests = async () => {
        const counts = loads.map(({ answered }) => answered + PER_SECOND)
        await until(() => loads.every(({ answered }, at) => answered > (counts[at] ?? 0)))
      }
      await someRequests()
      await begins(sick)
      for (const { name, user } of fronts) {
        await until(() => answersSoon(user), FOUND_OUT_MS)
        t.strictSame(await startAndStop(user), [201, 201], `sessions start through ${name}`)
      }
      await ends(sick)
      await untilAllSeeAll(user, cluster)
      await someRequests()
      await until(allOpen)
      for (const [at, { name }] of fronts.entries()) {
        const load = loads[at]
        await load?.stop()
        t.strictSame(load?.failures.slice(0, 5), [], `no request through ${name} failed`)
        t.comment(`${name}: ${load?.answered} requests, the slowest ${load?.slowest.toFixed(0)} ms`)
      }
    })
  }
  t.strictSame(
    await Promise.all(sessions.map((session) => ideState(user, session))),
    before,
    'the sessions are the same',
  )
  for (const { name, sockets } of fronts) {
    const away = Math.max(...sockets.map(({ maxAwayMs }) => maxAwayMs))
    const refused = sockets.reduce((sum, socket) => sum + socket.refused, 0)
    t.comment(
      `${name}: WebSockets were closed for ${away.toFixed(0)} ms at most, refused ${refused}`,
    )
  }
}

/** Returns whether ten POST requests in a row get a fast response, so none was sent to the broken node. */
async function answersSoon(user: ApiUser): Promise<boolean> {
  for (let at = 0; at < 10; at++) {
    const signal = AbortSignal.timeout(SOON_MS)
    const answer = user.fetch('/api/v1/sessions', { method: 'POST', body: 'no JSON', signal })
    const status = await answer.then(({ status }) => status).catch(() => undefined)
    if (status === undefined || status >= 500) return false
  }
  return true
}

/** Starts two sessions, ends them, and returns the response statuses of the starts. */
async function startAndStop(user: ApiUser): Promise<readonly number[]> {
  const statuses: number[] = []
  for (let at = 0; at < 2; at++) {
    const wanted = { ide: 'jupyterlab' }
    const start = () => user.request<SessionResponse>('POST', '/api/v1/sessions', wanted)
    // HAProxy may close a reused connection without a response. Browsers then retry the request.
    const { status, body } = await start().catch(start)
    statuses.push(status)
    if (status === 201) await user.request('DELETE', `/api/v1/sessions/${body.id}?force=true`)
  }
  return statuses
}
