import t from 'tap'
import {
  nextJobStep,
  type JobFacts,
  type SeenRun,
} from '../../../src/jobs/reconcile/next-job-step.ts'
import { FORGOTTEN, NOT_KNOWN } from '../../../src/jobs/job-sentences.ts'
import { noResponseSentence } from '../../../src/sessions/lost-sentences.ts'
import type { WorkbenchJob } from '../../../src/jobs/workbench-job.ts'
import type { Job } from '../../../src/launcher/service/job.ts'
import { launcherJob, workbenchJob } from '../../fixtures/jobs/job.ts'
import { strictly } from '../../fixtures/strictly.ts'

const NOW = Date.parse('2026-01-01T13:00:00Z')
const HANDED = { submittedAt: new Date(NOW - 60_000) }
const RUNNING = {
  ...HANDED,
  jobId: 'L1',
  host: 'server-1',
  state: 'Running',
  startedAt: new Date(NOW - 50_000),
} as const
const STOPPED = { desired: 'stopped', reason: 'Stopped by its owner.' } as const
const AWAY = noResponseSentence(null)
const seen = launcherJob()

const facts: JobFacts = {
  now: NOW,
  draining: false,
  submitAgainWithin: 3_600_000,
  stoppingFor: undefined,
  stopTimeout: 15_000,
}

type Row = readonly [
  when: string,
  job: Partial<WorkbenchJob>,
  seen: SeenRun,
  step: object,
  facts?: Partial<JobFacts>,
]

const TABLE: readonly Row[] = [
  ['waits while the Launcher responds', {}, 'none', { do: 'hand-over' }],
  [
    'waits while the Launcher is unavailable',
    {},
    'unknown',
    { do: 'set', changes: { reason: AWAY, standsAside: true } },
  ],
  ['waits and already shows that reason', { reason: AWAY }, 'unknown', { do: 'nothing' }],
  ['waits on a draining node', {}, 'none', { do: 'move' }, { draining: true }],
  [
    'waits on a draining node without a Launcher',
    {},
    'unknown',
    { do: 'move' },
    { draining: true },
  ],
  ['waits and should stop', STOPPED, 'none', { do: 'end', changes: { state: 'Canceled' } }],

  ['was handed over but is unknown to the Launcher', HANDED, 'none', { do: 'submit' }],
  [
    'was handed over on a draining node but is unknown to the Launcher',
    HANDED,
    'none',
    { do: 'submit' },
    { draining: true },
  ],
  [
    'was handed over too long ago to submit it again',
    HANDED,
    'none',
    { do: 'end', changes: { state: 'Failed', reason: NOT_KNOWN } },
    { submitAgainWithin: 60_000 },
  ],
  [
    'was handed over, is unknown to the Launcher and should stop',
    { ...HANDED, ...STOPPED },
    'none',
    { do: 'end', changes: { state: 'Canceled' } },
  ],
  [
    'was handed over, is unknown to the Launcher and should be killed',
    { ...HANDED, desired: 'killed' },
    'none',
    { do: 'end', changes: { state: 'Canceled' } },
  ],
  ['waits and should be killed', { desired: 'killed' }, 'none', { do: 'end' }],
  ['was killed and is forgotten', { ...HANDED, state: 'Killed' }, 'none', { do: 'nothing' }],
  [
    'was handed over while the Launcher is unavailable',
    HANDED,
    'unknown',
    { do: 'set', changes: { reason: AWAY } },
  ],
  ['is queued in an unavailable cluster', { ...HANDED, jobId: 'L1' }, 'unknown', { do: 'nothing' }],
  ['should stop without a Launcher', { ...HANDED, ...STOPPED }, 'unknown', { do: 'nothing' }],
  ['was lost before it was seen', { ...HANDED, state: 'Lost' }, 'unknown', { do: 'nothing' }],
  ['runs while the Launcher is unavailable', RUNNING, 'unknown', { do: 'nothing' }],
  [
    'is lost while the Launcher is unavailable',
    { ...RUNNING, state: 'Lost' },
    'unknown',
    { do: 'nothing' },
  ],
  [
    'was running but is unknown to the Launcher',
    RUNNING,
    'none',
    { do: 'end', changes: { state: 'Failed', reason: FORGOTTEN } },
  ],

  [
    'is first seen in the queue',
    HANDED,
    launcherJob({ status: 'Pending', host: '', statusMessage: 'Waits for memory.' }),
    { do: 'set', changes: { jobId: 'L1', reason: 'Waits for memory.' } },
  ],
  [
    'stays in the queue',
    { ...HANDED, jobId: 'L1' },
    launcherJob({ status: 'Pending', host: '' }),
    { do: 'nothing' },
  ],
  [
    'is first seen running',
    HANDED,
    seen,
    {
      do: 'set',
      changes: {
        jobId: 'L1',
        host: 'server-1',
        state: 'Running',
        startedAt: new Date('2026-01-01T12:00:02Z'),
      },
    },
  ],
  ['keeps running', RUNNING, seen, { do: 'nothing' }],
  [
    'is suspended',
    RUNNING,
    launcherJob({ status: 'Suspended' }),
    { do: 'set', changes: { state: 'Suspended' } },
  ],
  [
    'resumes after it was suspended',
    { ...RUNNING, state: 'Suspended' },
    seen,
    { do: 'set', changes: { state: 'Running' } },
  ],
  [
    'was lost and runs',
    { ...RUNNING, state: 'Lost', reason: 'Its server is lost.' },
    seen,
    { do: 'set', changes: { state: 'Running', reason: null } },
  ],
  [
    'was lost and has ended',
    { ...RUNNING, state: 'Lost', reason: 'Its server is lost.' },
    launcherJob({ status: 'Finished', exitCode: 0 }),
    { do: 'end', changes: { state: 'Finished', exitCode: 0, reason: null } },
  ],

  [
    'has ended successfully',
    RUNNING,
    launcherJob({ status: 'Finished', exitCode: 0, lastUpdateTime: '2026-01-01T12:59:30Z' }),
    {
      do: 'end',
      changes: {
        state: 'Finished',
        exitCode: 0,
        reason: null,
        endedAt: new Date('2026-01-01T12:59:30Z'),
      },
    },
  ],
  [
    'has ended before it was first seen',
    HANDED,
    launcherJob({ status: 'Finished', exitCode: 3 }),
    {
      do: 'end',
      changes: {
        state: 'Finished',
        jobId: 'L1',
        exitCode: 3,
        reason: 'It ended with exit code 3.',
        startedAt: new Date('2026-01-01T12:00:01Z'),
      },
    },
  ],
  [
    'could not be started',
    HANDED,
    launcherJob({ status: 'Failed', statusMessage: 'The folder is not there.' }),
    { do: 'end', changes: { state: 'Failed', exitCode: null, reason: 'The folder is not there.' } },
  ],
  [
    'was asked to stop and has ended',
    { ...RUNNING, ...STOPPED },
    launcherJob({ status: 'Finished', exitCode: 143, statusMessage: 'Ended by SIGTERM.' }),
    { do: 'end', changes: { state: 'Finished', exitCode: 143, reason: STOPPED.reason } },
  ],
  [
    'has ended at an invalid time',
    RUNNING,
    launcherJob({ status: 'Killed', exitCode: 137, lastUpdateTime: 'soon' }),
    { do: 'end', changes: { state: 'Killed', endedAt: new Date(NOW) } },
  ],

  ['should stop', { ...RUNNING, ...STOPPED }, seen, { do: 'stop', job: seen }],
  [
    'was asked to stop',
    { ...RUNNING, ...STOPPED },
    seen,
    { do: 'nothing' },
    { stoppingFor: 15_000 },
  ],
  [
    'does not stop in time',
    { ...RUNNING, ...STOPPED },
    seen,
    { do: 'kill', job: seen },
    { stoppingFor: 16_000 },
  ],
  ['should be killed', { ...RUNNING, desired: 'killed' }, seen, { do: 'kill', job: seen }],
  [
    'should stop while it is in the queue',
    { ...HANDED, ...STOPPED, jobId: 'L1', host: 'server-1' },
    launcherJob({ status: 'Pending' }),
    { do: 'stop' },
  ],
  [
    'was canceled in the queue',
    { ...HANDED, ...STOPPED, jobId: 'L1', host: 'server-1' },
    launcherJob({ status: 'Pending' }),
    { do: 'nothing' },
    { stoppingFor: 1000 },
  ],
  [
    'should stop and is first seen',
    { ...HANDED, ...STOPPED },
    launcherJob({ statusMessage: 'It runs.' }),
    { do: 'set', changes: { jobId: 'L1', state: 'Running' } },
  ],
  ['has ended', { ...RUNNING, state: 'Finished' }, seen, { do: 'nothing' }],
]

for (const [when, job, told, step, more] of TABLE) {
  t.test(`the next step of a job that ${when}`, async (t) => {
    const next = nextJobStep(workbenchJob(job), told, { ...facts, ...more })
    t.match(next, strictly(step))
    t.equal(next.do, 'do' in step ? step.do : undefined)
  })
}

t.test('the end of a job keeps its start, and gives none to a job that never ran', async (t) => {
  const endOf = (job: Partial<WorkbenchJob>, ended: Partial<Job>) => {
    const step = nextJobStep(workbenchJob(job), launcherJob(ended), facts)
    return step.do === 'end' ? [step.changes.host, step.changes.startedAt] : []
  }
  t.strictSame(endOf(RUNNING, { status: 'Finished', exitCode: 0 }), ['server-1', undefined])
  t.strictSame(endOf(HANDED, { status: 'Canceled', host: '' }), [null, undefined])
})

t.test('the last error line explains only an end that the owner did not request', async (t) => {
  const ended = launcherJob({ status: 'Finished', exitCode: 143 })
  t.match(nextJobStep(workbenchJob(RUNNING), ended, facts), { ended })
  t.notOk('ended' in nextJobStep(workbenchJob({ ...RUNNING, ...STOPPED }), ended, facts))
})

t.test('a message of the Launcher does not replace the reason for a stop', async (t) => {
  const job = workbenchJob({ ...HANDED, ...STOPPED })
  const step = nextJobStep(job, launcherJob({ statusMessage: 'It runs.' }), facts)
  t.notOk('changes' in step && 'reason' in step.changes)
})

t.test('a job that was handed over keeps its place before newer jobs of its user', async (t) => {
  const step = nextJobStep(workbenchJob(HANDED), 'unknown', facts)
  t.strictSame(step, { do: 'set', changes: { reason: AWAY } })
})

t.test('does not update a job that has not changed', async (t) => {
  const job = workbenchJob({ ...RUNNING, reason: 'Low on memory.' })
  t.same(nextJobStep(job, launcherJob({ statusMessage: 'Low on memory.' }), facts), {
    do: 'nothing',
  })
})

t.test('a job that was ended is no success, although it exits with 0', async (t) => {
  const end = (job: Partial<WorkbenchJob>, ended: Partial<Job>) => {
    const final = launcherJob({ status: 'Finished', exitCode: 0, ...ended })
    const step = nextJobStep(workbenchJob({ ...RUNNING, ...job }), final, facts)
    return 'changes' in step && [step.changes.state, step.changes.exitCode, step.changes.reason]
  }
  const full = { statusCode: 'Interrupted', statusMessage: 'Out of memory.' }
  t.strictSame(end({}, {}), ['Finished', 0, null])
  t.strictSame(end(STOPPED, {}), ['Killed', null, STOPPED.reason])
  t.strictSame(end({}, full), ['Killed', null, 'Out of memory.'])
  t.strictSame(end({}, { ...full, exitCode: 137 }), ['Finished', 137, 'Out of memory.'])
  t.strictSame(end({}, { status: 'Killed', statusMessage: 'Gone.' }), ['Killed', null, 'Gone.'])
})

t.test('a job is stopped at the time limit of its run', async (t) => {
  const job = workbenchJob({ ...RUNNING, options: { timeLimitSeconds: 60 } })
  const stepAfter = (ms: number, tags: string[]) =>
    nextJobStep(job, launcherJob({ tags }), { ...facts, now: RUNNING.startedAt.getTime() + ms })
  const reason = 'Stopped because it reached its time limit of 1 minute.'
  t.strictSame(stepAfter(59_999, ['time-limit:60']), { do: 'nothing' })
  t.strictSame(stepAfter(60_000, ['time-limit:60']), {
    do: 'set',
    changes: { desired: 'stopped', isStoppedByLimit: true, reason },
  })
  t.strictSame(stepAfter(60_000, []), { do: 'nothing' }, 'an upgrade ends no job')
})
