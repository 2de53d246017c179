import t from 'tap'
import type { Job } from '../../src/launcher/service/job.ts'
import {
  type AgentResponse,
  nextExternalStep,
  PATIENCE_MS,
} from '../../src/sessions/external/next-external-step.ts'
import { nextStep, type Step } from '../../src/sessions/next-step.ts'
import type { Session } from '../../src/sessions/session.ts'
import { job, session } from '../fixtures/sessions/session.ts'
import { strictly } from '../fixtures/strictly.ts'

const USUAL: Step = { do: 'set', state: 'Failed', reason: 'the usual step' }
const NOTHING = { do: 'nothing' }
const location = { kind: 'address', host: '10.0.0.7', port: 20_001 } as const
const open = { state: 'Active', location } as const
const failed = job({ status: 'Failed', host: 'c7' })
const running = job({ host: 'c7' })
const for1s = { forMs: 1000 }
const forLong = { forMs: PATIENCE_MS }
const silent = {
  reason:
    'No response from c7, which runs this session. The session continues when c7 responds again.',
  reasonCode: 'host-silent',
} as const

const cases: [
  title: string,
  changes: Partial<Session>,
  job: Job | undefined,
  agent: AgentResponse | undefined,
  expected: object,
][] = [
  [
    'a session whose job is reported as failed stays open while its agent answers',
    open,
    failed,
    { answer: 'answers', ...forLong },
    NOTHING,
  ],
  [
    'the same if the cluster no longer knows the job',
    open,
    undefined,
    { answer: 'answers', ...forLong },
    NOTHING,
  ],
  [
    'a session is stopped at its time limit while the cluster still cleans up',
    open,
    job({ statusCode: 'TimeLimit' }),
    { answer: 'refused', ...forLong },
    { do: 'set', state: 'Stopped', reason: 'It reached its time limit.' },
  ],
  ['the end of a job counts only after the agent was asked', open, failed, undefined, NOTHING],
  ['a session ends with its job and agent', open, failed, { answer: 'refused', ...for1s }, USUAL],
  [
    'a failed job whose host has just become silent may still run',
    open,
    failed,
    { answer: 'silent', ...for1s },
    NOTHING,
  ],
  [
    'a session ends if its job has failed and its host stays silent',
    open,
    failed,
    { answer: 'silent', ...forLong },
    USUAL,
  ],
  [
    'an agent that has ended may be a short error of the network',
    open,
    running,
    { answer: 'refused', ...for1s },
    USUAL,
  ],
  [
    'a session fails if its agent has ended although its job is said to run',
    open,
    running,
    { answer: 'refused', ...forLong },
    { do: 'set', state: 'Failed', reason: /^Its processes on c7 have ended/, withLog: running },
  ],
  [
    'the session says that its host does not respond',
    open,
    running,
    { answer: 'silent', ...forLong },
    { do: 'set', state: 'Active', ...silent },
  ],
  [
    'it says so once',
    { ...open, ...silent, reason: 'In other words.' },
    running,
    { answer: 'silent', ...forLong },
    NOTHING,
  ],
  [
    'and no longer when the host responds again',
    { ...open, ...silent },
    running,
    { answer: 'answers', ...for1s },
    { do: 'set', state: 'Active', reason: null },
  ],
  ['but not before it does', { ...open, ...silent }, running, undefined, NOTHING],
  ['a short silence is not reported', open, running, { answer: 'silent', ...for1s }, USUAL],
  ['a running job counts until the agent is asked', open, running, undefined, USUAL],
  [
    'an idle session stays open too',
    { ...open, state: 'Idle' },
    failed,
    { answer: 'answers', ...forLong },
    NOTHING,
  ],
  ['a lost session follows its job', { ...open, state: 'Lost' }, failed, undefined, USUAL],
  [
    'the address names a host that the cluster does not name',
    open,
    job({ host: '' }),
    { answer: 'silent', ...forLong },
    { reason: 'No response from 10.0.0.7,' },
  ],
  [
    'a host without name and address is still reported',
    { state: 'Active' },
    job({ host: '' }),
    { answer: 'silent', ...forLong },
    { reason: 'No response from its host,' },
  ],
  ['a new step outweighs an old message', { ...open, reason: 'Old.' }, running, undefined, USUAL],
  [
    'a session that is being stopped follows its job',
    { ...open, desired: 'stopped' },
    failed,
    { answer: 'answers', ...forLong },
    USUAL,
  ],
]

for (const [title, changes, found, agent, expected] of cases) {
  t.test(title, async (t) => {
    t.match(nextExternalStep(session(changes), found, agent, USUAL), strictly(expected))
  })
}

t.test('a session repeats a message of its cluster until the cluster takes it back', async (t) => {
  const statusMessage = 'The node c7 does not respond.'
  const told = session({ ...open, reason: statusMessage })
  const answers = { answer: 'answers', ...forLong } as const
  const next = (found: Job) => nextExternalStep(told, found, answers, { do: 'nothing' })
  t.same(next(job({ statusMessage })), NOTHING)
  t.same(next(running), { do: 'set', state: 'Active', reason: null })
  t.same(nextExternalStep(session(open), running, answers, { do: 'nothing' }), NOTHING)
})

t.test('a session says why its job waits, until it runs', async (t) => {
  const waitsFor = 'Waiting for free processors.'
  const pending = job({ status: 'Pending', waitsFor })
  const next = (changes: Partial<Session>, found: Job, usual: Step) =>
    nextExternalStep(session(changes), found, undefined, usual)
  const nothing: Step = { do: 'nothing' }
  const told = { do: 'set', state: 'Starting', reason: waitsFor }
  t.same(next({}, pending, nothing), told)
  t.same(next({ reason: waitsFor }, pending, nothing), nothing)
  const probe: Step = { do: 'probe', run: running }
  t.same(next({ reason: waitsFor }, running, probe), { ...told, reason: null })
  t.same(next({}, running, probe), probe)
  t.same(next({}, job({ statusMessage: 'It runs.' }), probe), probe)
  t.same(next({}, job({ status: 'Pending', statusMessage: waitsFor }), nothing), told)
  t.same(next({}, job({ status: 'Pending' }), nothing), nothing)
  t.same(next({}, pending, USUAL), USUAL, 'other steps come first')
  t.same(next({ desired: 'stopped' }, pending, nothing), nothing)
  t.same(nextExternalStep(session(), undefined, undefined, nothing), nothing)
})

t.test('a session is suspended while both its cluster and its silent agent say so', async (t) => {
  const paused = job({ status: 'Suspended' })
  const suspended = { reason: 'Suspended.', reasonCode: 'suspended' } as const
  const next = (changes: Partial<Session>, found: Job, response: AgentResponse['answer']) =>
    nextExternalStep(
      session({ ...open, ...changes }),
      found,
      { answer: response, ...forLong },
      { do: 'nothing' },
    )
  const resumed = { do: 'set', state: 'Active', reason: null }
  t.match(next({}, paused, 'silent'), { reason: /has suspended/, reasonCode: 'suspended' })
  t.match(next(silent, paused, 'silent'), { reasonCode: 'suspended' })
  t.strictSame(next(suspended, paused, 'silent'), NOTHING)
  t.strictSame(next({}, paused, 'answers'), NOTHING)
  t.strictSame(next(suspended, paused, 'answers'), resumed)
  t.strictSame(next(suspended, running, 'silent'), resumed)
})

t.test('no message of the cluster removes the warning about unsaved output', async (t) => {
  const warned = session({ ...open, reason: 'Unsaved.', reasonCode: 'unsaved-output' })
  for (const found of [running, job({ statusMessage: 'Long jobs need a project.' })]) {
    const usual = nextStep(warned, found, 0, undefined, { startTimeout: 1, stopTimeout: 1 })
    t.strictSame(nextExternalStep(warned, found, { answer: 'answers', ...forLong }, usual), NOTHING)
  }
})
