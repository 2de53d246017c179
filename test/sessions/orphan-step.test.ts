import t from 'tap'
import type { JobStatus } from '../../src/launcher/service/job.ts'
import { isBehind, type OrphanFacts, orphanStep } from '../../src/sessions/take-back/orphan-step.ts'
import type { Session } from '../../src/sessions/session.ts'
import { launcherJob } from '../fixtures/jobs/job.ts'
import { session } from '../fixtures/sessions/session.ts'

/** Returns the step for the job L1 of the second run of a session, in one word. */
function stepOf(
  row: Partial<Session> | undefined,
  more: Partial<OrphanFacts> & { status?: JobStatus } = {},
): string {
  const { status = 'Running', ...facts } = more
  const step = orphanStep(
    { run: launcherJob({ status }), session: session().id, epoch: 2 },
    {
      row: row && session({ epoch: 2, state: 'Active', jobId: 'L1', ...row }),
      isOwn: true,
      removedAt: undefined,
      newest: 2,
      ...facts,
    },
  )
  return step.do === 'stop' ? step.why : step.do
}

const STOPPED = { state: 'Stopped', desired: 'stopped' } as const

t.test('a job is taken back if its row is missing or older', async (t) => {
  t.equal(stepOf(undefined), 'take-back')
  t.equal(stepOf(undefined, { status: 'Pending' }), 'take-back')
  t.equal(stepOf({ epoch: 1 }), 'take-back')
  t.equal(stepOf({ epoch: 1, ...STOPPED }), 'take-back', 'the stop was that of the earlier run')
  t.equal(stepOf(undefined, { removedAt: 1 }), 'take-back', 'and so was the removal')
})

t.test('a job stops on evidence', async (t) => {
  t.equal(stepOf(STOPPED), 'stopped')
  t.equal(stepOf({ state: 'Failed', cluster: 'Slurm' }, { isOwn: false }), 'stopped')
  t.equal(stepOf(undefined, { removedAt: 2 }), 'removed')
  t.equal(stepOf({ epoch: 3 }), 'replaced')
  t.equal(stepOf(undefined, { newest: 3 }), 'replaced', 'by a newer job of the same Launcher')
  t.equal(stepOf({ jobId: 'L2' }, { isOwn: false }), 'replaced', 'by a run with the same epoch')
})

t.test('the current job of a session is left to its node', async (t) => {
  t.equal(stepOf({}), 'nothing')
  t.equal(stepOf({}, { removedAt: 2 }), 'nothing', 'a row outweighs a removal')
  t.equal(stepOf({ state: 'Stopping', desired: 'stopped' }), 'nothing')
  t.equal(stepOf({ state: 'Stopped', desired: 'killed', cluster: 'Slurm' }), 'nothing')
  t.equal(stepOf({ state: 'Failed' }, { isOwn: false }), 'nothing')
  t.equal(stepOf({ cluster: 'Slurm' }, { isOwn: false }), 'nothing')
  t.equal(stepOf({ state: 'Lost' }, { isOwn: false }), 'nothing')
  t.equal(stepOf({ state: 'Starting', jobId: null }, { isOwn: false }), 'nothing')
})

t.test('an ended job only corrects the epoch of an older row', async (t) => {
  const status = 'Finished'
  t.equal(stepOf(undefined, { status }), 'nothing')
  t.equal(stepOf(STOPPED, { status }), 'nothing')
  t.equal(stepOf({ epoch: 1 }, { status }), 'take-back')
  t.equal(stepOf({ epoch: 1 }, { status, newest: 3 }), 'nothing')
})

t.test('a row is behind if it lacks a restart or the end of its session', async (t) => {
  const cases: readonly (readonly [row: Partial<Session>, known: Partial<Session>, boolean])[] = [
    [{}, { epoch: 2 }, true],
    [STOPPED, { epoch: 2 }, true],
    [{}, { desired: 'killed' }, true],
    [{}, { state: 'Failed' }, true],
    [{}, { state: 'Active' }, false],
    [{ epoch: 2 }, STOPPED, false],
    [{ desired: 'stopped' }, STOPPED, false],
    [STOPPED, {}, false],
  ]
  for (const [row, known, wanted] of cases) {
    t.equal(isBehind(session(row), session(known)), wanted, JSON.stringify({ row, known }))
  }
})
