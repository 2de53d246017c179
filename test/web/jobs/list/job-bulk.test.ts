import t from 'tap'
import { isMeant, JOB_ACTIONS } from '../../../../src/web/jobs/list/job-bulk.ts'
import { jobView } from '../../../browser/job-scenes.ts'

const meant = (...[changes]: [Parameters<typeof jobView>[1]]) =>
  JOB_ACTIONS.filter((action) => isMeant(action, jobView('a', changes), 'alice'))

t.test('offers each action only for jobs in a suitable state', async (t) => {
  t.same(meant({ state: 'Running' }), ['stop', 'force'])
  t.same(meant({ state: 'Pending' }), ['stop', 'force'])
  t.same(meant({ state: 'Lost' }), ['stop', 'force'])
  t.same(
    meant({ state: 'Running', desired: 'stopped' }),
    ['force'],
    'a stopping job cannot be stopped again',
  )
  t.same(meant({ state: 'Running', desired: 'killed' }), [])
  t.same(meant({ state: 'Failed' }), ['again'])
  t.same(meant({ state: 'Failed', user: 'bob' }), [], 'users cannot rerun the jobs of other users')
})
