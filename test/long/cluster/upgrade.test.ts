import t from 'tap'
import { upgradeNodes } from '../../fixtures/hosts/upgrade.ts'

t.test('old and new nodes share a database, and no request fails', (t) => upgradeNodes(t, 2))
