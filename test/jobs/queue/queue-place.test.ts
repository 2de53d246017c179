import t from 'tap'
import { findQueuePlace } from '../../../src/jobs/queue/queue-place.ts'
import { RunningJobs } from '../../../src/jobs/running-jobs.ts'
import type { WorkbenchJob } from '../../../src/jobs/workbench-job.ts'
import { workbenchJob } from '../../fixtures/jobs/job.ts'

const WAITS = { lacks: 'room', reason: 'Waiting.' } as const

t.test('a place counts the turns of users, and follows the jobs that leave', async (t) => {
  const queue = new RunningJobs()
  const sweep = Array.from({ length: 1000 }, (_, index) =>
    workbenchJob({
      id: `s${index}`,
      sweep: 's',
      sweepRow: { index, size: 1000, values: [] },
      ...(index === 0 && WAITS),
    }),
  )
  const later = { ...WAITS, createdAt: new Date() }
  queue.apply([
    ...sweep.toReversed(),
    workbenchJob({ id: 'single', ...later }),
    workbenchJob({ id: 'other', user: 'bob', ...later, createdAt: new Date(Date.now() + 1000) }),
  ])
  const ahead = (...ids: string[]) =>
    ids.map((id) => findQueuePlace(queue, queue.get(id) ?? workbenchJob())?.ahead)
  t.strictSame(ahead('single', 'other', 's0', 's999'), [0, 1, 2, 1001])
  t.equal(findQueuePlace(queue, sweep[999] as WorkbenchJob)?.reason, 'Waiting.')
  queue.apply([{ ...(sweep[5] as WorkbenchJob), version: 2, submittedAt: new Date() }])
  t.strictSame(
    [ahead('s5', 's999'), queue.waiting('ann'), queue.running('ann')],
    [[undefined, 1000], 1000, 1],
  )
})
