import { setTimeout as delay } from 'node:timers/promises'
import type { Test } from 'tap'
import type { LogLine } from '../../../fixtures/cluster.ts'
import { sessionsAt, startOnEach, untilAllSeeAll } from '../../../fixtures/clients/cluster-view.ts'
import { ideState } from '../../../fixtures/sessions/plain-ide.ts'
import { sharedCluster } from '../../../fixtures/shared-cluster.ts'
import { until } from '../../../fixtures/until.ts'

const LOST_PERCENT = 20
/** The longest time that a live node may be marked as failed. */
const LASTS_MS = 15_000

/** Drops 20 % of all datagrams for at least `lastsMs` and checks that no node is marked as failed for long. */
export async function lostDatagrams(t: Test, lastsMs: number): Promise<void> {
  const { cluster, user } = await sharedCluster()
  const sessions = await startOnEach(user, cluster)
  const since = cluster.nodes.map((node) => node.log().length)
  const deathsAt = (at: number) => deathsIn(cluster.nodes[at]?.log().slice(since[at]) ?? [])
  const before = await Promise.all(sessions.map((session) => ideState(user, session, 'remember')))

  // Each node drops incoming datagrams, so that every connection is affected in both directions.
  for (const { host } of cluster.nodes) host?.loseDatagrams(LOST_PERCENT)
  await delay(lastsMs)
  await until(() => cluster.nodes.every(({ host }) => (host?.lostDatagrams() ?? 0) > 20))
  const areTakenBack = (at: number) => deathsAt(at).every(({ forMs }) => forMs < Infinity)
  await until(() => cluster.nodes.every((_, at) => areTakenBack(at)))
  for (const { host } of cluster.nodes) host?.heal()

  await untilAllSeeAll(user, cluster)
  for (const [at, node] of cluster.nodes.entries()) {
    const deaths = deathsAt(at)
    t.comment(`${node.name} marked live nodes as failed ${deaths.length} times`)
    t.strictSame(
      deaths.filter(({ forMs }) => forMs > LASTS_MS),
      [],
      'no live node was marked as failed for long',
    )
    const seen = await sessionsAt(user.at(node.address))
    for (const { id } of sessions)
      t.match(seen.get(id), { state: 'Active', reason: null, reachable: true })
  }
  t.strictSame(await Promise.all(sessions.map((session) => ideState(user, session))), before)
}

interface Death {
  readonly of: unknown
  /** How long the node was marked as failed. Infinity if it did not recover. */
  readonly forMs: number
}

/** Returns the nodes that this log reports as failed, and for how long. */
function deathsIn(lines: readonly LogLine[]): readonly Death[] {
  return lines.flatMap((line, at) => {
    if (line.msg !== 'a node does not respond') return []
    const back = lines
      .slice(at)
      .find((later) => later.msg === 'a node joined' && later['node'] === line['node'])
    const forMs = back === undefined ? Infinity : timeOf(back) - timeOf(line)
    return [{ of: line['node'], forMs }]
  })
}

function timeOf(line: LogLine): number {
  return Date.parse(String(line['time']))
}
