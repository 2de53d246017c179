import { setTimeout as delay } from 'node:timers/promises'
import type { Test } from 'tap'
import type { ApiUser, SessionResponse } from '../../../fixtures/api.ts'
import type { TestCluster } from '../../../fixtures/cluster.ts'
import { sessionsAt, startOnEach, untilAllSeeAll } from '../../../fixtures/clients/cluster-view.ts'
import { echoSocket } from '../../../fixtures/network/echo-socket.ts'
import { ideState } from '../../../fixtures/sessions/plain-ide.ts'
import { sharedCluster } from '../../../fixtures/shared-cluster.ts'
import { steadyRequests } from '../../../fixtures/clients/steady-requests.ts'
import { until } from '../../../fixtures/until.ts'

/** Stops the database for at least `lastsMs` and checks that open sessions are not affected. */
export async function databaseAway(t: Test, lastsMs: number): Promise<void> {
  const { cluster, user } = await sharedCluster()
  const sessions = await startOnEach(user, cluster)
  await throughout(t, { user, cluster, sessions }, async () => {
    await cluster.database.stop()
    const back = delay(lastsMs)
    for (const { address, name } of cluster.nodes) {
      const refused = await user
        .at(address)
        .request('POST', '/api/v1/sessions', { ide: 'jupyterlab' })
      t.match(
        refused,
        { status: 503, body: { error: { code: 'DATABASE_UNAVAILABLE' } } },
        `a start at ${name}`,
      )
      t.match(refused.headers.get('retry-after'), /^\d+$/)
    }
    await back
    await cluster.database.start()
  })
}

interface Stage {
  readonly user: ApiUser
  readonly cluster: TestCluster
  readonly sessions: readonly SessionResponse[]
}

/** Runs `happens` while all sessions are in use, and checks that sessions and nodes are not affected. */
async function throughout(
  t: Test,
  { user, cluster, sessions }: Stage,
  happens: () => Promise<void>,
): Promise<void> {
  // Each session through its own node and through another.
  const ways = cluster.nodes.flatMap((node, at) =>
    sessions.flatMap((session, of) => (of === (at + 2) % 3 ? [] : [{ node, session }])),
  )
  const before = await Promise.all(sessions.map((session) => ideState(user, session, 'remember')))
  const epochs = await epochsOf(cluster)
  const since = cluster.nodes.map((node) => node.log().length)
  const requests = ways.map(({ node, session }) =>
    steadyRequests(t, async () => void (await ideState(user.at(node.address), session))),
  )
  const sockets = await Promise.all(
    ways.map(({ node, session }) => echoSocket(user.at(node.address), session)),
  )
  const messages = sockets.map((socket) =>
    steadyRequests(t, () => socket.echo('here').then(() => undefined)),
  )

  await happens()

  const [back] = await until(() =>
    cluster.db.query<{ now: Date }>('select now()').catch(() => undefined),
  )
  const started = await until(async () => {
    const wanted = { ide: 'jupyterlab' }
    const { status, body } = await user.request<SessionResponse>('POST', '/api/v1/sessions', wanted)
    return status === 201 && body
  })
  await user.untilState(started.id, 'Active')
  await until(() => renewedSince(cluster, back?.now))
  await untilAllSeeAll(user, cluster)
  t.strictSame(await epochsOf(cluster), epochs, 'no node has restarted')
  for (const stream of [...requests, ...messages]) {
    const { made, failures } = await stream.stop()
    t.strictSame(failures, [], `none of ${made} failed`)
  }
  for (const socket of sockets) socket.close()
  t.strictSame(
    await Promise.all(sessions.map((session) => ideState(user, session))),
    before,
    'each session is the same process with the same data',
  )
  for (const [at, node] of cluster.nodes.entries()) {
    const seen = await sessionsAt(user.at(node.address))
    for (const { id } of sessions)
      t.match(seen.get(id), { state: 'Active', reason: null, reachable: true })
    const said = node.log().slice(since[at])
    t.notOk(
      said.some(({ msg }) => /^marked .* as lost$/.test(msg)),
      `${node.name} marked nothing as lost`,
    )
    const outage = 'the database is unavailable; open sessions continue'
    const errors = said
      .filter((line) => JSON.stringify(line).includes('DATABASE_'))
      .map(({ msg }) => msg)
    t.strictSame(
      // A statement may time out before the node can know that the database is away.
      errors.slice(errors.indexOf(outage)),
      [outage],
      `${node.name} logs the outage once`,
    )
    const end = { msg: 'the database is available again', away_seconds: Number }
    await until(() =>
      node
        .log()
        .slice(since[at])
        .some(({ msg }) => msg === end.msg),
    )
    t.match(
      node.log().findLast(({ msg }) => msg === end.msg),
      end,
    )
  }
  await user.request('DELETE', `/api/v1/sessions/${started.id}?force=true`)
}

/** True if every node has renewed its lease since then, and is not lost. */
async function renewedSince({ db, nodes }: TestCluster, back: Date | undefined): Promise<boolean> {
  const rows = await db.query(
    'select from atelier.nodes where renewed_at > $1 and left_at is null and lost_at is null',
    [back],
  )
  return rows.length === nodes.length
}

/** How often each node has started. */
async function epochsOf({ db }: TestCluster): Promise<readonly object[]> {
  return db.query('select name, epoch from atelier.nodes order by name')
}
