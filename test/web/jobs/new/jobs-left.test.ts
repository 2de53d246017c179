import t from 'tap'
import { jobsLeft } from '../../../../src/web/jobs/new/jobs-left.ts'

const left = (running: [number, number | null], waiting: [number, number | null]) =>
  jobsLeft({
    running: { used: running[0], most: running[1] },
    waiting: { used: waiting[0], most: waiting[1] },
  })

t.test('the form warns before a limit is reached', async (t) => {
  const far = { isReached: false, waits: false, text: null }
  t.same(left([9, null], [3, null]), far)
  t.same(left([1, 4], [0, 10]), far)
  t.match(left([3, 4], [0, 10]), {
    waits: false,
    text: /3 of 4 jobs running\. After this job, others will wait/,
  })
  t.match(left([4, 4], [0, 10]), { waits: true, isReached: false, text: /will wait until one/ })
  t.match(left([1, 1], [0, 10]), { text: /This job will wait until it ends\.$/ })
  t.match(left([2, 2], [0, 10]), { text: /This job will wait until one of them ends\.$/ })
  t.match(left([1, 1], [2, 10]), { waits: true, text: /1 of 1 job running\. .* behind 2 others/ })
  t.match(left([4, 4], [10, 10]), { isReached: true, text: /10 of 10 jobs waiting/ })
  t.match(left([0, 0], [0, 10]), { isReached: true, text: /does not allow you to run jobs/ })
})
