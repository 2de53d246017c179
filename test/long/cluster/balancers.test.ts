import t from 'tap'
import { nobodyNotices, TROUBLES } from './stories/troubles.ts'

t.test('each load balancer hides the failure of a node from users', (t) =>
  nobodyNotices(t, TROUBLES),
)
