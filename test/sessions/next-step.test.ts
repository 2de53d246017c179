import t from 'tap'
import type { Job } from '../../src/launcher/service/job.ts'
import { nextStep } from '../../src/sessions/next-step.ts'
import { probeDelay } from '../../src/sessions/reconcile-sessions.ts'
import type { Session } from '../../src/sessions/session.ts'
import { NOT_SAVED } from '../../src/sessions/workspace-saves.ts'
import { job, session } from '../fixtures/sessions/session.ts'
import { strictly } from '../fixtures/strictly.ts'

const limits = { startTimeout: 60_000, stopTimeout: 10_000 }
const created = session().createdAt.getTime()
const finished = job({ status: 'Finished', exitCode: 0 })
const crashed = job({ status: 'Finished', exitCode: 1 })
const oom = job({ status: 'Killed', exitCode: 137 })
const pending = job({ status: 'Pending' })

const cases: [string, Partial<Session>, Job | undefined, after: number, expected: object][] = [
  [
    'starts a session again whose host was drained, but only after its job has ended',
    { state: 'Active' },
    job({ status: 'Killed', statusCode: 'Drained' }),
    0,
    { do: 'set', state: 'Stopped', stopCode: 'maintenance' },
  ],
  [
    'waits for the job on a drained host',
    { state: 'Active' },
    job({ statusCode: 'Drained' }),
    0,
    { do: 'nothing' },
  ],
  [
    'follows the id of its job when the default cluster changes',
    { state: 'Active', jobId: 'a' },
    job({ id: 'Local:a', cluster: 'Local' }),
    0,
    { do: 'note-id' },
  ],
  ['submits a new session', {}, undefined, 0, { do: 'submit' }],
  [
    'shows the status message of a running job',
    { state: 'Active' },
    job({ statusMessage: 'The job reached its memory limit of 9 MiB.' }),
    0,
    { do: 'set', state: 'Active', reason: 'The session reached its memory limit of 9 MiB.' },
  ],
  [
    'does not repeat the status message',
    { state: 'Active', reason: 'The session reached its memory limit of 9 MiB.' },
    job({ statusMessage: 'The job reached its memory limit of 9 MiB.' }),
    0,
    { do: 'nothing' },
  ],
  [
    'reports the memory limit as the reason if it killed the job',
    { state: 'Active' },
    job({
      status: 'Finished',
      exitCode: 137,
      statusMessage: 'The job reached its memory limit of 9 MiB.',
    }),
    0,
    {
      do: 'set',
      state: 'Failed',
      reason: 'It ended unexpectedly: The session reached its memory limit of 9 MiB.',
      reasonCode: 'memory-limit',
    },
  ],
  [
    'reports why the job was killed',
    { state: 'Active' },
    job({ status: 'Killed', statusMessage: 'The pod of the job was deleted.' }),
    0,
    {
      do: 'set',
      state: 'Failed',
      reason: 'It ended unexpectedly: The pod of the job was deleted.',
    },
  ],
  [
    'takes the time limit as an expected end',
    { state: 'Active' },
    job({ status: 'Killed', statusCode: 'TimeLimit', statusMessage: 'The time is up.' }),
    0,
    { do: 'set', state: 'Stopped', reason: 'The time is up.' },
  ],
  [
    'takes a preemption as an expected end',
    { state: 'Active' },
    job({ status: 'Killed', statusCode: 'Preempted', statusMessage: 'It made room.' }),
    0,
    { do: 'set', state: 'Stopped', reason: 'It made room.' },
  ],
  ['waits for a pending job', {}, pending, 0, { do: 'nothing' }],
  ['checks whether the IDE of a running job is ready', {}, job(), 0, { do: 'probe' }],
  [
    'a session whose late IDE is already killed has the same reason',
    {},
    oom,
    60_001,
    {
      do: 'set',
      state: 'Failed',
      reason: 'It did not answer within 60 seconds.',
      reasonCode: 'start-timeout',
    },
  ],
  [
    'a session fails if its IDE is not ready in time',
    {},
    job(),
    60_001,
    {
      do: 'set',
      state: 'Failed',
      reason: 'It did not answer within 60 seconds.',
      reasonCode: 'start-timeout',
    },
  ],
  [
    'a lost session is Active again when its server is back',
    { state: 'Lost', location: { kind: 'socket', path: '/s' } },
    job(),
    90_000,
    { do: 'set', state: 'Active', reason: null },
  ],
  [
    'a lost session that was not ready is Starting again',
    { state: 'Lost' },
    job(),
    90_000,
    { do: 'set', state: 'Starting', reason: null },
  ],
  [
    'a lost session without a job is Starting again',
    { state: 'Lost' },
    undefined,
    90_000,
    { do: 'set', state: 'Starting', reason: null },
  ],
  [
    'a lost session fails if its job ended with the server',
    { state: 'Lost', location: { kind: 'socket', path: '/s' } },
    oom,
    0,
    { do: 'set', state: 'Failed', reason: 'It ended while its server was lost.', withLog: oom },
  ],
  [
    'a lost session fails if the Launcher does not know its job',
    { state: 'Lost', location: { kind: 'socket', path: '/s' } },
    undefined,
    0,
    { do: 'set', state: 'Failed', reason: 'It ended while its server was lost.' },
  ],
  [
    'does not kill the job of a session that was stopped while its server was lost',
    { state: 'Stopped', desired: 'stopped' },
    job(),
    0,
    { do: 'nothing' },
  ],
  ['an IDE gets the whole start timeout', {}, job(), 60_000, { do: 'probe' }],
  ['a late crash is no timeout', {}, crashed, 60_001, { reasonCode: 'ended-early' }],
  [
    'a late kill with a reason is no timeout',
    {},
    job({ status: 'Killed', statusMessage: 'The pod was deleted.' }),
    60_001,
    { reasonCode: 'ended-early' },
  ],
  [
    'a session keeps its reason if the job has no message',
    { state: 'Active', reason: 'Earlier.' },
    job(),
    0,
    { do: 'nothing' },
  ],
  ['a pending job has no start timeout', {}, pending, 60_001, { do: 'nothing' }],
  [
    'a session fails with the end of its log if it crashes during the start',
    {},
    crashed,
    0,
    {
      do: 'set',
      state: 'Failed',
      reason: /before it was ready: exit code 1/,
      reasonCode: 'ended-early',
      withLog: crashed,
    },
  ],
  [
    'a session fails if it ends with exit code 0 before it is ready',
    {},
    finished,
    0,
    { do: 'set', state: 'Failed' },
  ],
  [
    'shows the message of the Launcher if the job could not start',
    {},
    job({ status: 'Failed', exitCode: null, statusMessage: 'There is no home.' }),
    0,
    { reason: 'It ended before it was ready: There is no home.' },
  ],
  [
    'names a missing program as the reason',
    {},
    job({ status: 'Finished', exitCode: 127 }),
    0,
    { reason: /could not run/ },
  ],
  ['does nothing for an active session', { state: 'Active' }, job(), 1e9, { do: 'nothing' }],
  ['does nothing for an idle session', { state: 'Idle' }, job(), 1e9, { do: 'nothing' }],
  [
    'a session is Stopped if its IDE exits normally',
    { state: 'Active' },
    finished,
    0,
    { do: 'set', state: 'Stopped', reason: /closed from inside/ },
  ],
  [
    'a session fails if its IDE crashes',
    { state: 'Idle' },
    crashed,
    0,
    { do: 'set', state: 'Failed', reason: /unexpectedly: exit code 1/ },
  ],
  [
    'guesses no reason if the job was killed',
    { state: 'Active' },
    oom,
    0,
    { reason: /it was killed[^.]*\.$/ },
  ],
  [
    'an active session fails if the Launcher does not know its job',
    { state: 'Active' },
    undefined,
    0,
    { do: 'set', state: 'Failed', reason: /Launcher no longer knows/ },
  ],
  [
    'a session that should stop becomes Stopping',
    { state: 'Active', desired: 'stopped' },
    job(),
    0,
    { do: 'set', state: 'Stopping' },
  ],
  [
    'stops the job of a Stopping session',
    { state: 'Stopping', desired: 'stopped' },
    job(),
    10_000,
    { do: 'stop' },
  ],
  [
    'kills the job after the stop timeout',
    { state: 'Stopping', desired: 'stopped' },
    job(),
    10_001,
    { do: 'kill' },
  ],
  [
    'kills the job immediately if the user forces the stop',
    { state: 'Stopping', desired: 'killed' },
    job(),
    0,
    { do: 'kill' },
  ],
  [
    'a session is Stopped when its job has stopped',
    { state: 'Stopping', desired: 'stopped' },
    job({ status: 'Finished', exitCode: 143 }),
    0,
    { do: 'set', state: 'Stopped', reason: 'Stopped by its owner.' },
  ],
  [
    'does not submit a session that was stopped first',
    { desired: 'stopped' },
    undefined,
    0,
    { do: 'set', state: 'Stopped' },
  ],
  [
    'does nothing for a stopped session',
    { state: 'Stopped', desired: 'stopped' },
    finished,
    0,
    { do: 'nothing' },
  ],
  ['kills the job of a failed session', { state: 'Failed' }, job(), 0, { do: 'kill' }],
  [
    'kills the job of a session that failed while it should stop',
    { state: 'Failed', desired: 'stopped' },
    job(),
    0,
    { do: 'kill' },
  ],
  [
    'kills the job of a session that was killed while its server was lost',
    { state: 'Stopped', desired: 'killed' },
    job(),
    0,
    { do: 'kill' },
  ],
  ['does not submit a killed session', { desired: 'killed' }, undefined, 0, { state: 'Stopped' }],
  ['does not restart a failed session', { state: 'Failed' }, undefined, 0, { do: 'nothing' }],
]

t.test('the next step depends on the desired state and the state of the job', async (t) => {
  for (const [name, changes, itsJob, after, expected] of cases) {
    t.match(
      nextStep(session(changes), itsJob, created + after, created, limits),
      strictly(expected),
      name,
    )
  }
})

t.test('the owner learns how the job of a session has ended', async (t) => {
  for (const [status, exitCode, statusMessage, how] of [
    ['Canceled', null, '', 'canceled.'],
    ['Killed', 0, '', 'exit code 0.'],
    ['Finished', 2, 'Out of memory', 'exit code 2 (Out of memory).'],
    ['Finished', 126, '', 'its program could not run.'],
    ['Killed', 137, '', 'it was killed.'],
    ['Killed', 137, 'SIGKILL', 'it was killed (SIGKILL).'],
    ['Killed', 137, 'OUT_OF_MEMORY', 'OUT_OF_MEMORY'],
  ] as const) {
    const ended = job({ status, exitCode, statusMessage })
    t.strictSame(nextStep(session({ state: 'Active' }), ended, 1e9, 0, limits), {
      do: 'set',
      state: 'Failed',
      reason: `It ended unexpectedly: ${how}`,
      withLog: ended,
    })
  }
})

t.test('a stopped session says who stopped it, and whether R has lost its workspace', async (t) => {
  const rstudio = { ide: 'rstudio', location: { kind: 'socket', path: '/s' } } as const
  const stopped = { do: 'set', state: 'Stopped', reason: 'Stopped by its owner.' }
  const stepOf = (changes: Partial<Session>, ended?: Job) =>
    nextStep(session({ state: 'Stopping', desired: 'stopped', ...changes }), ended, 0, 0, limits)
  t.strictSame(stepOf({ desired: 'killed' }, oom), { ...stopped, reason: 'Killed by its owner.' })
  t.strictSame(stepOf({ stopReason: 'Too old.' }), { ...stopped, reason: 'Too old.' })
  t.strictSame(stepOf(rstudio, finished), stopped)
  t.strictSame(stepOf(rstudio), stopped)
  const reason = `${stopped.reason} ${NOT_SAVED}`
  t.strictSame(stepOf(rstudio, oom), { ...stopped, reason, withLog: oom })
})

t.test('after a pause of Atelier, checks the IDE before a timeout applies', async (t) => {
  const later = created + 1e9
  t.match(nextStep(session(), job(), later, undefined, limits), { do: 'probe' })
  const stopping = session({ state: 'Stopping', desired: 'stopped' })
  t.match(nextStep(stopping, job(), later, undefined, limits), { do: 'stop' })
})

t.test(
  'the delay between readiness checks is a tenth of the elapsed time, from 10 to 100 ms',
  async (t) => {
    for (const [elapsed, delay] of [
      [0, 10],
      [99, 10],
      [400, 40],
      [1000, 100],
      [60_000, 100],
    ] as const) {
      t.equal(probeDelay(elapsed), delay, `${elapsed} ms`)
    }
  },
)

t.test('a session that ended with an orderly shutdown is to start again', async (t) => {
  const ended = job({ status: 'Killed', statusCode: 'Shutdown' })
  const stepOf = (changes: Parameters<typeof session>[0]) =>
    nextStep(session(changes), ended, 0, undefined, { startTimeout: 1, stopTimeout: 1 })
  for (const state of ['Starting', 'Active', 'Lost'] as const)
    t.match(stepOf({ state }), { state: 'Stopped', stopCode: 'maintenance' })
  t.notOk('stopCode' in stepOf({ state: 'Stopping', desired: 'stopped' }))
})
