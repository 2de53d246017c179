import { randomBytes } from 'node:crypto'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { ClusterKey } from '../../../src/auth/cluster-key.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import type { TestCluster } from '../../fixtures/cluster.ts'
import { nodeStates, startOnEach, untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { ideState } from '../../fixtures/sessions/plain-ide.ts'
import { sharedCluster } from '../../fixtures/shared-cluster.ts'
import { until } from '../../fixtures/until.ts'

t.test(
  'a node that does not fit the cluster is refused with a clear error and adds no data',
  async (t) => {
    const { cluster, nodes, user } = await sharedCluster()
    const rows = () => cluster.db.query('select name, epoch from atelier.nodes order by name')
    const before = await rows()
    const leavesNothing = async (t: Test) => {
      t.same(await rows(), before)
      t.strictSame(await nodeStates(user), {
        'node-1': 'alive',
        'node-2': 'alive',
        'node-3': 'alive',
      })
    }

    await t.test('with another cluster key', async (t) => {
      const file = await keyFile(t)
      const stranger = await cluster.add('stranger', { cluster: { key_file: file } })
      const said = await stranger.startInVain()
      const own = new ClusterKey(Buffer.from(await readFile(file, 'utf8'), 'base64')).fingerprint
      const [row] = await cluster.db.query<{ key: string }>(
        'select key_fingerprint as key from atelier.cluster',
      )
      t.match(
        said,
        `The cluster key of this node (${own}) differs from the key of the cluster in this database (`,
      )
      t.match(said, String(row?.key))
      t.match(said, file)
      await leavesNothing(t)
    })

    await t.test('with the name of another node', async (t) => {
      const namesake = await cluster.add('node-1')
      const said = await namesake.startInVain()
      t.match(said, `Another server (${nodes[0].address}) already uses the node name node-1`)
      t.match(said, 'node.name')
      await leavesNothing(t)
    })

    await t.test('with clustering disabled', async (t) => {
      const loner = await cluster.add('loner', { cluster: { enabled: false } })
      t.match(await loner.startInVain(), /The node node-\d already uses this database\./)
      await leavesNothing(t)
    })
  },
)

t.test(
  'a node with a different gossip key sees no other nodes, but its sessions stay reachable',
  async (t) => {
    const { cluster, nodes, user } = await sharedCluster()
    await startOnEach(user, cluster)
    const gossip = { key_file: await keyFile(t) }
    const other = await cluster.add('other', { gossip })
    t.teardown(() => other.die())
    await other.revive()
    const there = user.at(other.address)
    const others = { 'node-1': 'failed', 'node-2': 'failed', 'node-3': 'failed' }
    t.match(await nodeStates(there), { ...others, other: 'alive' })
    const session = await there.start('jupyterlab')
    t.equal(session.node, 'other', 'the node knows no other node that accepts sessions')
    const itself = await ideState(there, session)
    for (const { address, name } of nodes) {
      const through = user.at(address)
      await until(async () => (await ideState(through, session).catch(() => undefined))?.pid)
      t.strictSame(await ideState(through, session), itself, `through ${name}`)
      t.match(await nodeStates(through), { other: 'failed', 'node-1': 'alive', 'node-2': 'alive' })
    }
    await untilRenewed(cluster, 'other')
    t.match(await user.session(session.id), { state: 'Active' }, 'the session is not lost')
    await untilAllSeeAll(user, cluster)
    await user.request('DELETE', `/api/v1/sessions/${session.id}`)
    await user.untilState(session.id, 'Stopped')
    t.equal(await other.stop(), 0)
  },
)

async function keyFile(t: Test): Promise<string> {
  const file = join(await dataDirectory(t), 'other.key')
  await writeFile(file, randomBytes(32).toString('base64'), { mode: 0o600 })
  return file
}

/** Waits for several renewals of the node's lease, so that other nodes have had time to check the lease. */
async function untilRenewed({ db }: TestCluster, name: string): Promise<void> {
  const renewals = new Set<number>()
  await until(async () => {
    const [row] = await db.query<{ at: Date }>(
      'select renewed_at as at from atelier.nodes where name = $1',
      [name],
    )
    if (row) renewals.add(row.at.getTime())
    return renewals.size > 2
  })
}

t.test('Node.js prints no warnings when nodes start', async (t) => {
  const { nodes } = await sharedCluster()
  for (const { directory } of nodes) {
    t.notMatch(await readFile(join(directory, 'node.log'), 'utf8'), /^\(node:\d+\)/m)
  }
})
