import t from 'tap'
import { deathsOf, exactlyOnce } from '../../fixtures/jobs/exactly-once.ts'

t.test('a job runs exactly once whenever Postgres dies', (t) =>
  exactlyOnce(t, deathsOf('postgres')),
)
