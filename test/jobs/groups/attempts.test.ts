import t from 'tap'
import { type AttemptEnd, nextAttempt } from '../../../src/jobs/groups/attempts.ts'
import { stopChanges } from '../../../src/jobs/job-stops.ts'
import type { WorkbenchJob } from '../../../src/jobs/workbench-job.ts'
import { SERVER_MEMORY } from '../../../src/launcher/plugins/kit/job-record.ts'
import { workbenchJob } from '../../fixtures/jobs/job.ts'

const NOW = new Date(0)
const exit = (exitCode: number | null, more = {}): AttemptEnd => ({
  status: 'Finished',
  exitCode,
  statusMessage: '',
  ...more,
})
const isRetried = (end: AttemptEnd, job: Partial<WorkbenchJob> = {}) =>
  nextAttempt(workbenchJob({ retries: 1, ...job }), end, NOW) !== undefined

t.test('a failure, a reboot and a maintenance get a retry', async (t) => {
  t.ok(isRetried(exit(1)))
  t.ok(isRetried('refused'))
  t.ok(isRetried(exit(137, { statusCode: 'Interrupted', statusMessage: SERVER_MEMORY })))
  for (const statusCode of ['Shutdown', 'ServerFailed', 'TimeLimit', 'Preempted', 'Drained'])
    t.ok(isRetried(exit(null, { status: 'Killed', statusCode })), statusCode)
  t.ok(isRetried('stopped', { desired: 'stopped', isStoppedByLimit: true }))
})

t.test('a success and a job that a person may have stopped get none', async (t) => {
  t.notOk(isRetried(exit(0)))
  t.notOk(isRetried('stopped', { desired: 'stopped' }))
  t.notOk(isRetried(exit(143)), 'kill in a terminal')
  t.notOk(isRetried(exit(1, { statusCode: 'Interrupted' })), 'a stop through the Launcher')
  t.notOk(isRetried(exit(null, { status: 'Killed' })), 'scancel')
  const stopping = workbenchJob({ desired: 'stopped', isStoppedByLimit: true, submittedAt: NOW })
  t.notOk(
    isRetried('stopped', { ...stopping, ...stopChanges(stopping, false, 'owner') }),
    'a stop during a maintenance',
  )
})

t.test('retries have growing pauses, and end after their number', async (t) => {
  const pauses = []
  let job = workbenchJob({ retries: 3, schedule: 'nightly', tick: NOW, textDigest: 'text' })
  for (let next = nextAttempt(job, exit(1), NOW); next; next = nextAttempt(job, exit(1), NOW)) {
    t.match(next, {
      repeats: job.id,
      firstJob: 'job-1',
      schedule: 'nightly',
      tick: null,
      textDigest: 'text',
    })
    t.equal(next.id, nextAttempt(job, exit(2), new Date())?.id, 'a repeated end has the same retry')
    pauses.push(next.notBefore?.getTime())
    job = workbenchJob(next)
  }
  t.strictSame(pauses, [15_000, 30_000, 60_000])
})
