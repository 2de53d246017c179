import { randomUUID } from 'node:crypto'
import t from 'tap'
import type { SessionResponse } from '../../fixtures/api.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { FaithfulSocket } from '../../fixtures/network/faithful-socket.ts'
import { execute, startKernel } from '../../fixtures/sessions/kernel.ts'
import { startNginx } from '../../fixtures/network/nginx.ts'
import { rollNodes, traces, unexpected } from '../../fixtures/hosts/rolling.ts'
import { type LoadRequest, steadyLoad } from '../../fixtures/clients/steady-load.ts'
import { until } from '../../fixtures/until.ts'

// A slow machine must sustain this rate while nodes start, because this test does not cover overload.
const PER_SECOND = 10
const SOCKETS = 20
// Writes the pid as one message. `print` would send the line break as a second message.
const PRINT_PID = 'import os, sys; _ = sys.stdout.write(str(os.getpid()))'
const EVENT = JSON.stringify({
  schema_id: 'https://events.jupyter.org/jupyter_server/contents_service/v1',
  version: '1',
  data: { action: 'get', path: 'load' },
})

t.test('no request fails during a rolling restart behind nginx under load', async (t) => {
  const cluster = await startTestCluster(t, {
    networked: true,
    settings: { api: { requests_per_minute: 1_000_000 } },
  })
  const { nodes, db, network } = cluster
  const [first] = nodes
  if (first === undefined || network === undefined) throw new Error('there is no node')
  const nginx = await startNginx(t, {
    host: network.own,
    nodes: nodes.map(({ address }) => new URL(address).host),
    isPatient: true,
  })
  const user = (await cluster.signIn(first)).at(nginx.address)
  await untilAllSeeAll(user, cluster)
  const sessions: SessionResponse[] = []
  for (const _ of nodes) sessions.push(await user.start('jupyterlab'))
  t.equal(new Set(sessions.map(({ node }) => node)).size, 3, 'each node has a session')
  const kernels = await Promise.all(
    sessions.map(async ({ url }) => {
      const kernel = await startKernel(user, url)
      const pid = await kernel.run(PRINT_PID)
      return { kernel, pid, channels: `${url}api/kernels/${kernel.id}/channels` }
    }),
  )

  const sockets = Array.from({ length: SOCKETS }, (_, at) => {
    const events = `${sessions[at % 3]?.url}api/events/subscribe`
    const isEvents = at % 5 === 0
    const path = isEvents ? events : (kernels[at % 3]?.channels ?? '')
    return { at, isEvents, socket: new FaithfulSocket({ user, path }) }
  })
  for (const { socket } of sockets) socket.start(t)
  await until(() => sockets.every(({ socket }) => socket.isOpen))
  const before = await traces(db, cluster)

  const load = steadyLoad(t, {
    perSecond: PER_SECOND,
    headers: { cookie: user.cookie },
    next: (count) => loadRequest(nginx.address, sessions, count),
  })
  const someRequests = (count = load.answered + 2 * PER_SECOND) =>
    until(() => load.answered > count)
  await someRequests()
  const slow = await rollNodes(cluster, user, () => someRequests().then(() => undefined))
  const rate = await load.stop()

  t.strictSame(unexpected(load.failures, slow).slice(0, 10), [], 'no request failed')
  t.strictSame(await traces(db, cluster), before, 'all sessions still run in the same processes')
  for (const { kernel, pid } of kernels) {
    t.equal(await kernel.run(PRINT_PID), pid, 'the session has the same kernel')
  }
  for (const { at, isEvents, socket } of sockets) {
    await until(() => socket.isOpen)
    if (isEvents) continue
    const id = randomUUID()
    const answer = await socket.ask(
      execute(id, PRINT_PID),
      (message) => message.includes(id) && message.includes('"stream"'),
    )
    const { content } = JSON.parse(answer) as { content: { text: string } }
    if (content.text !== kernels[at % 3]?.pid) t.fail(`${at} reached another kernel: ${answer}`)
  }
  const again = sockets.reduce((sum, { socket }) => sum + socket.opened - 1, 0)
  t.ok(again > 0, 'WebSockets have reconnected to the same kernels')

  const lines = await nginx.log()
  const hidden = lines.filter(({ tries }) => tries.length > 1)
  t.comment(
    `${load.answered} requests, ${rate.toFixed(0)} in a second, ${load.failures.length} failed`,
  )
  t.comment(
    `nodes that were away for longer than requests wait: ${[...slow.keys()].join(', ') || 'none'}`,
  )
  t.comment(`nginx has tried the next node for ${hidden.length} requests`)
  t.comment(`the slowest request took ${load.slowest.toFixed(0)} ms`)
  const away = Math.max(...sockets.map(({ socket }) => socket.maxAwayMs))
  t.comment(`${again} WebSockets were opened again, the longest was away for ${away.toFixed(0)} ms`)
})

/** Returns a mix of requests to sessions and to the API. Some are POST requests, which must not be retried. */
function loadRequest(
  address: string,
  sessions: readonly SessionResponse[],
  count: number,
): LoadRequest {
  const session = `${address}${sessions[count % sessions.length]?.url}`
  if (count % 10 === 0) return { method: 'POST', url: `${session}api/events`, body: EVENT }
  if (count % 10 < 4) return { method: 'GET', url: `${address}/api/v1/sessions` }
  return { method: 'GET', url: `${session}api/status` }
}
