import t from 'tap'
import { upgradeNodes } from '../fixtures/hosts/upgrade.ts'

t.test('an old and a new node share one database without failed requests', (t) =>
  upgradeNodes(t, 1),
)
