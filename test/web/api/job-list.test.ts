import { QueryClient } from '@tanstack/react-query'
import t from 'tap'
import { isFinalJob } from '../../../src/jobs/workbench-job.ts'
import { JOB_KEYS, JobCache } from '../../../src/web/api/job-cache.ts'
import { withJob } from '../../../src/web/api/job-list.ts'
import { newerOf } from '../../../src/web/api/session-list.ts'
import { jobView } from '../jobs/detail/job-view.ts'
import { strictly } from '../../fixtures/strictly.ts'

t.test('never replaces a job with an older version', async (t) => {
  const [old, now] = [jobView({ version: 1 }), jobView({ version: 2 })]
  t.equal(newerOf(now, old), now)
  t.equal(newerOf(old, now), now)
  t.equal(newerOf(undefined, old), old)
  const fresher = jobView({ version: 2, cpuPercent: 7 })
  t.equal(newerOf(now, fresher), fresher)
})

t.test('a lost job does not count as ended', async (t) => {
  const ended = ['Finished', 'Failed', 'Killed', 'Canceled'] as const
  for (const state of ended) t.ok(isFinalJob(state))
  for (const state of ['Pending', 'Running', 'Suspended', 'Lost'] as const)
    t.notOk(isFinalJob(state))
})

t.test('replaces only the page that contains the job', async (t) => {
  const pages = [
    { items: [jobView({ id: 'a' })], next: 'x' },
    { items: [jobView({ id: 'b' })], next: null },
  ]
  const after = withJob(pages, jobView({ id: 'b', version: 5 }))
  t.equal(after[0], pages[0])
  t.equal(after[1]?.items[0]?.version, 5)
})

t.test('an update of a job reaches its page and all lists', async (t) => {
  const queries = new QueryClient()
  t.teardown(() => queries.clear())
  const cache = new JobCache({ queries })
  const list = { pages: [{ items: [jobView({ version: 1 })], next: null }], pageParams: [null] }
  queries.setQueryData(JOB_KEYS.list('state=Running'), list)
  const ended = jobView({ version: 2, state: 'Finished' })
  await cache.apply(ended)
  t.strictSame(cache.latest('job1'), ended)
  t.strictSame(queries.getQueryData(JOB_KEYS.job('job1')), ended)
  t.match(
    queries.getQueryData(JOB_KEYS.list('state=Running')),
    strictly({
      pages: [{ items: [{ state: 'Finished' }] }],
    }),
  )
  t.equal(
    queries.getQueryState(JOB_KEYS.list('state=Running'))?.isInvalidated,
    true,
    'the list is reloaded, because its filter may now exclude the job',
  )
  await cache.apply(jobView({ version: 1 }))
  t.strictSame(cache.latest('job1'), ended)
  t.equal(cache.latest('other'), undefined)
})
