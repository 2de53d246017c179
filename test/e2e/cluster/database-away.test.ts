import t from 'tap'
import { databaseAway } from './stories/database-away.ts'

t.test('a database outage does not affect open sessions', (t) => databaseAway(t, 0))
