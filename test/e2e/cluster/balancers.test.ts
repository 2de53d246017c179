import t from 'tap'
import { NEEDS_NETWORK } from '../../fixtures/shared-cluster.ts'
import { nobodyNotices, TROUBLES } from './stories/troubles.ts'

t.test('clients behind any load balancer see no errors when a node restarts', NEEDS_NETWORK, (t) =>
  nobodyNotices(
    t,
    TROUBLES.filter(({ name }) => name === 'shuts down'),
  ),
)
