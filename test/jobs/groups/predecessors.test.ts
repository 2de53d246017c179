import t from 'tap'
import { judgePredecessor } from '../../../src/jobs/groups/predecessors.ts'
import type { JobState } from '../../../src/jobs/workbench-job.ts'

const sweepOf = (...ends: (JobState | number)[]) =>
  judgePredecessor(
    's',
    ends.map((end, index) => ({
      id: `j${index}`,
      name: 'fit',
      sweep: 's',
      sweepRow: { index, size: 2, values: [] },
      ...(typeof end === 'number'
        ? { state: 'Finished', exitCode: end }
        : { state: end, exitCode: null }),
    })),
  )?.sentence

t.test('a step starts only after every job of a sweep has succeeded', async (t) => {
  t.equal(sweepOf(0, 0), undefined)
  t.equal(sweepOf(1, 'Running'), 'Waiting for the sweep fit (s).')
  t.match(sweepOf(0, 1), /1 job of the sweep fit \(s\) did not succeed.* run-again s --failed$/)
  t.match(sweepOf('Canceled', 'Killed'), /2 jobs of the sweep/)
  t.match(sweepOf(0, 'Lost'), /whose server is lost/)
  for (const remaining of [sweepOf(0), sweepOf()]) t.match(remaining, /has left the history/)
})
