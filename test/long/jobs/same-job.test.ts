import t from 'tap'
import { runsTheSameJobs } from '../../fixtures/jobs/same-job.ts'

t.test('jobs on this server run as everywhere', (t) => runsTheSameJobs(t, { keepsOrder: true }))
