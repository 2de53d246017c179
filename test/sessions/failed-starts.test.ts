import t from 'tap'
import { AtelierError } from '../../src/errors.ts'
import {
  INTERRUPTED_CODE,
  type Job,
  NOT_STARTED_CODE,
  SERVER_FAILED_CODE,
} from '../../src/launcher/service/job.ts'
import type { Session, StartFailure } from '../../src/sessions/session.ts'
import { session } from '../fixtures/sessions/session.ts'
import { listed, reconcilerWith } from './reconciler.ts'

/** Returns the state of a session after its job has ended like this, and the failures for which it moved. */
async function after(state: Session['state'], job?: Partial<Job>) {
  const { parts, jobs, run, row } = reconcilerWith(
    [session({ state, stateAt: new Date() })],
    job ? [listed(job)] : [],
  )
  const ranUserCode: boolean[] = []
  const retry = async (_: Session, failure: StartFailure) =>
    ranUserCode.push(failure.ranUserCode) > 0
  Object.assign(parts, { starts: { retry } })
  jobs.submit = () => Promise.reject(new AtelierError('IDE_MISSING'))
  await run()
  return [row()?.stopCode ?? row()?.state, ...ranUserCode]
}

t.test('only a session that was never usable tries another node', async (t) => {
  const ended = { status: 'Finished', exitCode: 1 } as const
  t.strictSame(await after('Starting', ended), ['Starting', true])
  t.strictSame(await after('Starting', { status: 'Failed', statusCode: NOT_STARTED_CODE }), [
    'Starting',
    false,
  ])
  t.strictSame(await after('Starting'), ['Starting', false])
  t.strictSame(await after('Starting', { ...ended, statusCode: INTERRUPTED_CODE }), ['Failed'])
  t.strictSame(await after('Active', ended), ['Failed'])
})

t.test('a session waits to start again only if its server has booted anew', async (t) => {
  for (const state of ['Active', 'Lost'] as const) {
    t.strictSame(await after(state, { status: 'Failed', statusCode: SERVER_FAILED_CODE }), [
      'server-failure',
    ])
  }
  t.strictSame(await after('Active', { status: 'Failed' }), ['Failed'])
})
