import { setTimeout as delay } from 'node:timers/promises'
import type { Test } from 'tap'
import type { ApiUser, SessionResponse } from '../../../fixtures/api.ts'
import type { TestCluster, TestNode } from '../../../fixtures/cluster.ts'
import { sessionsAt, startOnEach, untilAllSeeAll } from '../../../fixtures/clients/cluster-view.ts'
import { plainIdesIn, ideState } from '../../../fixtures/sessions/plain-ide.ts'
import { sharedCluster } from '../../../fixtures/shared-cluster.ts'
import { steadyRequests } from '../../../fixtures/clients/steady-requests.ts'
import { threeOf } from '../../../fixtures/clients/three-of.ts'
import { until } from '../../../fixtures/until.ts'

interface ErrorResponse {
  readonly error: { readonly code: string; readonly message: string }
}

/** Cuts one node off from the others and the database for at least `lastsMs`. Checks that the cluster recovers. */
export async function partition(t: Test, lastsMs: number): Promise<void> {
  const { cluster, nodes, user } = await sharedCluster()
  const [one, two, three] = nodes
  const sessions = threeOf(await startOnEach(user, cluster))
  const [first, second, third] = sessions
  const before = await Promise.all(sessions.map((session) => ideState(user, session, 'remember')))
  const epochs = await epochsOf(cluster)
  const ides = await idesOf(cluster)
  const since = nodes.map((node) => node.log().length)

  const cut = delay(lastsMs)
  three.database.cut()
  three.host?.cutFrom([one, two].flatMap(({ host }) => host?.address ?? []))
  const served = [
    ...[one, two].flatMap((node) => [first, second].map((session) => ({ through: node, session }))),
    { through: three, session: third },
  ].map(({ through, session }) =>
    steadyRequests(t, async () => void (await ideState(user.at(through.address), session))),
  )
  await Promise.all([
    ...[one, two].map((node) => tellsOf(t, { user, through: node, session: third })),
    ...[first, second].map((session) => tellsOf(t, { user, through: three, session })),
  ])
  await cut
  await until(() => served.every((each) => each.made() > 3))
  for (const { made, failures } of await Promise.all(served.map((each) => each.stop()))) {
    t.strictSame(failures, [], `each side serves its own sessions: none of ${made} requests failed`)
  }
  three.host?.heal()
  three.database.heal()

  await untilAllSeeAll(user, cluster)
  for (const [at, node] of nodes.entries()) {
    const there = user.at(node.address)
    const seen = await until(async () => {
      const all = await sessionsAt(there)
      return [...all.values()].every(({ reachable }) => reachable) && all
    })
    t.same([...seen.keys()].sort(), sessions.map(({ id }) => id).sort(), 'each session exists once')
    for (const { id, node: holder } of sessions) {
      t.match(seen.get(id), { state: 'Active', node: holder }, `as ${node.name} sees it`)
    }
    // An attempt to connect that began during the partition may fail later, so the first requests may be refused.
    const after = await until(() =>
      Promise.all(sessions.map((session) => ideState(there, session))).catch(() => undefined),
    )
    t.strictSame(
      after,
      before,
      `through ${node.name}, each session is the same process with the same data`,
    )
    const said = node.log().slice(since[at])
    t.strictSame(
      said.filter(({ msg }) => /lost$|it is stopped/.test(msg)),
      [],
      'no session was lost or stopped',
    )
  }
  t.strictSame(await epochsOf(cluster), epochs)
  t.strictSame(await idesOf(cluster), ides, 'the same IDEs still run, and no others')
}

/** Waits until a request to a session on the other side fails. Checks that the error names the session's node. */
async function tellsOf(
  t: Test,
  { user, through, session }: { user: ApiUser; through: TestNode; session: SessionResponse },
): Promise<void> {
  const there = user.at(through.address)
  const refused = await until(async () => {
    const answer = await there.request<ErrorResponse>('GET', `${session.url}api/told`)
    return answer.status !== 200 && answer
  })
  t.match(refused, { status: 503, body: { error: { code: 'NODE_UNREACHABLE' } } })
  t.match(refused.body.error.message, session.node)
  t.match(refused.headers.get('retry-after'), /^\d+$/)
}

async function epochsOf({ db }: TestCluster): Promise<readonly object[]> {
  return db.query('select id, node, epoch from atelier.sessions order by id')
}

async function idesOf({ nodes }: TestCluster): Promise<readonly (readonly number[])[]> {
  return Promise.all(nodes.map(({ directory }) => plainIdesIn(directory)))
}
