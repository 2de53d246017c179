import t from 'tap'
import { BALANCERS } from '../../fixtures/network/balancers.ts'
import { nodeWithoutService, OBSTACLES } from './stories/node-without-service.ts'

t.test('users behind any load balancer do not notice a node that cannot serve', (t) =>
  nodeWithoutService(t, OBSTACLES, BALANCERS),
)
