import t from 'tap'
import { databaseAway } from './stories/database-away.ts'
import { hostileDatagrams } from './stories/hostile-datagrams.ts'
import { lostDatagrams } from './stories/lost-datagrams.ts'
import { lostNode } from './stories/lost-node.ts'
import { partition } from './stories/partition.ts'

t.test('the cluster recovers from a partition of 30 s', (t) => partition(t, 30_000))

t.test('no node is marked as failed if 20 % of datagrams are lost for 60 s', (t) =>
  lostDatagrams(t, 60_000),
)

t.test('open sessions keep working while the database is unavailable for 60 s', (t) =>
  databaseAway(t, 60_000),
)

t.test('100,000 hostile datagrams neither crash nor stop a node', (t) =>
  hostileDatagrams(t, 100_000),
)

t.test('a node that is cut off for two leases is marked as lost only if its server dies', (t) =>
  lostNode(t, 2.2),
)
