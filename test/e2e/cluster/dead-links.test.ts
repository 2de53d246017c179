import t from 'tap'
import { NEEDS_NETWORK } from '../../fixtures/shared-cluster.ts'
import { nodesApart, vanishedServer } from './stories/dead-links.ts'

t.test('a server vanishes, and nginx closes the WebSockets through it', NEEDS_NETWORK, (t) =>
  vanishedServer(t, ['nginx']),
)

t.test('two nodes without a connection serve each other’s sessions', NEEDS_NETWORK, (t) =>
  nodesApart(t, ['haproxy']),
)
