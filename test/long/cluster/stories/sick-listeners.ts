import type { Test } from 'tap'
import type { ApiUser } from '../../../fixtures/api.ts'
import type { TestNode } from '../../../fixtures/cluster.ts'
import { GhostSessions } from '../../../fixtures/sessions/ghost-sessions.ts'
import { followSessions } from '../../../fixtures/clients/session-news.ts'
import { sharedCluster } from '../../../fixtures/shared-cluster.ts'
import { ListeningBackends } from '../../../fixtures/network/sick-listeners.ts'
import { until } from '../../../fixtures/until.ts'

/**
 * Kills, freezes and cuts the connections on which nodes listen for hints, in `count` rounds. Meanwhile, `sessions`
 * sessions start and end. Checks that each node knows all of these sessions.
 */
export async function sickListeners(t: Test, count: number, sessions: number): Promise<void> {
  const { cluster, nodes, user } = await sharedCluster()
  const { db } = cluster
  const [one, two, three] = nodes
  const { body: me } = await user.request<{ user: string }>('GET', '/api/v1/me')
  const ghosts = new GhostSessions({ db, user: me.user })
  t.teardown(() => ghosts.leave())
  await ghosts.join()
  const news = await Promise.all(nodes.map((node) => followSessions(t, user.at(node.address))))
  const backends = new ListeningBackends(t, db)

  const all: [killed: TestNode, frozen: TestNode, cut: TestNode][] = [
    [one, two, three],
    [two, three, one],
    [three, one, two],
  ]
  const rounds = all.slice(0, count)
  for (const [killed, frozen, cut] of rounds) {
    const before = await Promise.all(nodes.map(({ name }) => backends.of(name)))
    await Promise.all([ghosts.live(50), backends.kill(killed.name)])
    await Promise.all([ghosts.live(50), backends.freeze(frozen.name)])
    cut.database.cut()
    await ghosts.live(100)
    // A node that listens again has another connection.
    const isBack = async (node: TestNode, at: number) =>
      until(async () => (await backends.of(node.name)) !== before[at])
    await Promise.all([
      ghosts.live(100).then(() => cut.database.heal()),
      ...nodes.map((node, at) => isBack(node, at)),
    ])
  }
  await ghosts.live(sessions - ghosts.count)
  t.equal(ghosts.count, sessions)

  const rows = await db.query<{ id: string; node: string; version: number }>(
    'select id, node, version from atelier.sessions order by id',
  )
  t.equal(rows.length, sessions - ghosts.removed.size)
  for (const [at, node] of nodes.entries()) {
    // A ready node answers from its own memory, and not through a fallback node.
    await until(() => fetch(`${node.address}/ready`).then(({ ok }) => ok))
    const here = user.at(node.address)
    await until(
      async () => JSON.stringify(await known(here, ghosts.nodes)) === JSON.stringify(rows),
    )
    t.strictSame(
      await known(here, ghosts.nodes),
      rows,
      `${node.name} knows all sessions in the database`,
    )
    t.ok((news[at]?.removed.size ?? 0) > 0, `${node.name} reported removed sessions`)
    t.strictSame(news[at]?.returned, [], 'no removed session was reported again')
  }
  t.comment(`${sessions} sessions, ${rows.length} are left`)
}

/** Returns the sessions of these nodes that a node has in memory, sorted by id. */
async function known(user: ApiUser, names: readonly string[]): Promise<readonly object[]> {
  const held = await Promise.all(
    names.map(async (node) => {
      const path = `/api/v1/nodes/${node}/sessions`
      const { body } = await user.request<{ items: { id: string; version: number }[] }>('GET', path)
      return body.items.map(({ id, version }) => ({ id, node, version }))
    }),
  )
  return held.flat().sort((a, b) => (a.id < b.id ? -1 : 1))
}
