import t from 'tap'
import { AtelierError } from '../../src/errors.ts'
import { endJob, type Ending } from '../../src/launcher/end-job.ts'
import type { Job, JobOperation, JobStatus } from '../../src/launcher/service/job.ts'

/** The status in which Posit's protocol allows each operation, and the status afterwards. */
const RULES: Readonly<Record<JobOperation, readonly [JobStatus, JobStatus]>> = {
  suspend: ['Running', 'Suspended'],
  resume: ['Suspended', 'Running'],
  stop: ['Running', 'Finished'],
  kill: ['Running', 'Killed'],
  cancel: ['Pending', 'Canceled'],
}

/** Returns a Launcher with one job, whose plugin follows the protocol to the letter. */
function strictLauncher(first: JobStatus, lacks?: JobOperation) {
  const job = { status: first }
  return {
    job,
    get: async () => job as Job,
    async control(_id: string, operation: JobOperation) {
      if (operation === lacks) throw new AtelierError('BAD_REQUEST')
      const [before, after] = RULES[operation]
      if (job.status !== before) throw new AtelierError('JOB_STATE')
      job.status = after
    },
  }
}

const CASES: readonly [string, seen: JobStatus, is: JobStatus, Ending, ends: JobStatus][] = [
  ['waits', 'Pending', 'Pending', 'stop', 'Canceled'],
  ['waits, by force', 'Pending', 'Pending', 'kill', 'Canceled'],
  ['runs', 'Running', 'Running', 'stop', 'Finished'],
  ['has just started', 'Pending', 'Running', 'stop', 'Finished'],
  ['has just started, by force', 'Pending', 'Running', 'kill', 'Killed'],
  ['is in the queue again', 'Running', 'Pending', 'kill', 'Canceled'],
  ['is suspended', 'Suspended', 'Suspended', 'stop', 'Finished'],
  ['has just started and is suspended', 'Pending', 'Suspended', 'kill', 'Killed'],
  ['has just ended', 'Pending', 'Failed', 'kill', 'Failed'],
]

for (const [what, seen, is, ending, ends] of CASES) {
  t.test(`ends a job that ${what}`, async (t) => {
    const launcher = strictLauncher(is)
    await endJob(launcher, { id: 'a', status: seen }, ending)
    t.equal(launcher.job.status, ends)
  })
}

t.test('kills a job if its plugin cannot stop jobs', async (t) => {
  const launcher = strictLauncher('Running', 'stop')
  await endJob(launcher, { id: 'a', status: 'Running' }, 'stop')
  t.equal(launcher.job.status, 'Killed')
})

t.test('throws if the job could not be ended', async (t) => {
  const job = { id: 'a', status: 'Pending' } as const
  await t.rejects(endJob(strictLauncher('Pending', 'cancel'), job, 'stop'), { code: 'JOB_STATE' })
  const away = () => Promise.reject(new AtelierError('LAUNCHER_UNAVAILABLE'))
  await t.rejects(endJob({ control: away, get: away }, job, 'stop'), {
    code: 'LAUNCHER_UNAVAILABLE',
  })
})
