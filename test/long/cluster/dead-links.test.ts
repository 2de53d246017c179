import t from 'tap'
import { BALANCERS } from '../../fixtures/network/balancers.ts'
import { nodesApart, vanishedServer } from './stories/dead-links.ts'

t.test('behind any balancer the WebSockets through a vanished server are closed', (t) =>
  vanishedServer(t, BALANCERS),
)

t.test('behind any balancer two nodes without a connection serve all sessions', (t) =>
  nodesApart(t, BALANCERS),
)
