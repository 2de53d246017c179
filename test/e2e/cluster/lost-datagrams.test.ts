import t from 'tap'
import { NEEDS_NETWORK } from '../../fixtures/shared-cluster.ts'
import { lostDatagrams } from './stories/lost-datagrams.ts'

t.test('no node is marked as failed for long at 20 % datagram loss', NEEDS_NETWORK, (t) =>
  lostDatagrams(t, 0),
)
