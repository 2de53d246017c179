import t from 'tap'
import { jobOutcome } from '../../src/jobs/job-outcome.ts'

t.test('only a script that exits with 0 reads Finished', async (t) => {
  t.strictSame(
    [
      jobOutcome({ state: 'Finished', exitCode: 0, desired: 'running' }),
      jobOutcome({ state: 'Finished', exitCode: 1, desired: 'running' }),
      jobOutcome({ state: 'Finished', exitCode: 143, desired: 'stopped' }),
      jobOutcome({ state: 'Killed', exitCode: 137, desired: 'running' }),
    ],
    ['Finished', 'Failed', 'Stopped', 'Killed'],
  )
})
