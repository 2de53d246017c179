import t from 'tap'
import { NEEDS_NETWORK } from '../../fixtures/shared-cluster.ts'
import { nodeWithoutService, OBSTACLES } from './stories/node-without-service.ts'

t.test('users behind nginx do not notice a node that cannot serve', NEEDS_NETWORK, (t) =>
  nodeWithoutService(
    t,
    OBSTACLES.filter(({ name }) => name === 'waits for its database'),
    ['nginx'],
  ),
)
