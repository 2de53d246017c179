import t from 'tap'
import { nodeStates } from '../../fixtures/clients/cluster-view.ts'
import { needs } from '../../fixtures/needs.ts'
import { sharedCluster } from '../../fixtures/shared-cluster.ts'

t.test('a node whose clock is 40 s ahead is refused', needs('faketime'), async (t) => {
  const { cluster, user } = await sharedCluster()
  const early = await cluster.add('early', {}, { secondsAhead: 40 })
  t.match(
    await early.startInVain(),
    /The clock of this server is (39|4\d) s ahead of the database's/,
  )
  t.notOk('early' in (await nodeStates(user)))
})
