import { join } from 'node:path'
import t from 'tap'
import { SESSION_ACCOUNT } from '../../../src/system/accounts/accounts.ts'
import { doctor } from '../../monitoring/doctor/doctor.ts'
import type { TestNode } from '../../fixtures/cluster.ts'
import { sharedCluster } from '../../fixtures/shared-cluster.ts'
import { until } from '../../fixtures/until.ts'

/** Runs the doctor on the host of a node, with its configuration. */
function doctorOn(node: TestNode, ...args: readonly string[]) {
  const file = join(node.directory, 'atelier.toml')
  const within = ['nsenter', `--net=/run/netns/${node.host?.namespace}`]
  return doctor(['--config', file, ...args], {}, within)
}

t.test('the doctor finds problems between the nodes of a cluster', async (t) => {
  const { cluster, nodes } = await sharedCluster()
  const [one] = nodes

  const well = await doctorOn(one, '--only', 'cluster', 'ports', 'node-answers')
  t.strictSame(well.failed, [])
  t.equal(well.code, 0)
  t.match(well.of('cluster-key'), /^ok: .*Other online nodes: node-2, node-3/)
  t.match(well.of('peers-http'), 'ok: This node and node-2 and node-3 reach each other.')
  t.match(well.of('gossip'), /^ok: /)
  t.match(well.of('peers-alike'), /^ok: /)
  t.match(well.of('peers-accounts'), `ok: ${SESSION_ACCOUNT}: the same uid on all nodes.`)
  t.match(well.of('shared-home'), /^ok: All nodes share /)

  t.comment('a firewall that lets UDP through one way only')
  one.host?.drop('udp dport 7946')
  const deaf = await doctorOn(one, '--only', 'gossip', 'peers-http')
  t.match(
    deaf.of('gossip'),
    /^failed: Gossip from node-2 does not reach node-1\. The other direction works\. Open UDP port 7946/,
  )
  t.match(deaf.of('peers-http'), /^ok: /)
  one.host?.heal()

  t.comment('a firewall that blocks connections to this node')
  one.host?.drop('tcp dport 8787 ct state new')
  await until(async () => {
    const closed = await doctorOn(one, '--only', 'peers-http')
    return /^failed: node-\d cannot reach this node .* the server does not answer\. Open TCP port 8787/.test(
      closed.of('peers-http'),
    )
  })
  one.host?.heal()

  t.comment('an unknown host name and a different configuration')
  const stranger = await cluster.add('node-4', {
    node: { url: 'http://node-4.invalid:8787' },
    sessions: { maximum_age_seconds: 1000 },
  })
  t.teardown(() => stranger.die())
  await stranger.revive()
  const strange = await doctorOn(stranger, '--only', 'peers-http', 'peers-alike')
  t.match(
    strange.of('peers-http'),
    /^failed: node-[123] cannot reach this node at http:\/\/node-4\.invalid:8787: the host name cannot be resolved\. Add node-4\.invalid to DNS/,
  )
  t.match(
    strange.of('peers-alike'),
    /^failed: node-[123] and this node have different values for sessions\.maximum_age_seconds\./,
  )
  t.equal(await stranger.stop(), 0)
})

t.test('the doctor reports a node without power once, until it is removed', async (t) => {
  const { cluster, nodes, user } = await sharedCluster()
  const [one, two, three] = nodes
  const examine = () => doctorOn(one, '--only', 'cluster')

  await two.die()
  for (const lease of ['valid', 'expired']) {
    const found = await examine()
    t.equal(found.code, 1)
    t.equal(found.failed.length, 1, `one finding while its lease is ${lease}`, { found })
    t.match(found.of('nodes'), /^failed: node-2 does not respond, and was not shut down\./)
    t.match(found.of('gossip'), 'ok: Gossip works between this node and node-3,')
    await cluster.db.query(`update atelier.nodes set lease_until = now() where name = 'node-2'`)
  }

  await user.request('DELETE', '/api/v1/nodes/node-2')
  await three.stop()
  const calm = await examine()
  t.strictSame(calm.failed, [])
  t.equal(calm.of('nodes'), 'ok: Other nodes online: none. Shut down: node-3.')
})
