import t from 'tap'
import { nobodyNotices, TROUBLES } from '../../e2e/cluster/stories/troubles.ts'

t.test('each load balancer hides the failure of a node from users', (t) =>
  nobodyNotices(t, TROUBLES),
)
