import t from 'tap'
import { detectJobNews } from '../../../src/web/live/job-news.ts'
import { jobView } from '../../browser/job-scenes.ts'

const NOW = Date.now()
const running = jobView('a', { state: 'Running', endedAt: null })
const ended = (changes: Parameters<typeof jobView>[1]) =>
  jobView('a', { endedAt: new Date(NOW - 1000).toISOString(), ...changes })

t.test('notifies the user when a job ends', async (t) => {
  const news = detectJobNews(running, ended({ state: 'Finished' }), NOW)
  t.match(news, { title: 'a.R has finished', url: '/jobs/a', isGood: true, body: /It ran for/ })
  const failed = ended({ state: 'Failed', exitCode: 1, reason: 'It ended with exit code 1.' })
  t.match(detectJobNews(running, failed, NOW), {
    title: 'a.R failed',
    isGood: false,
    body: /code 1/,
  })
  const odd = ended({ state: 'Finished', exitCode: 3 })
  t.match(
    detectJobNews(running, odd, NOW),
    { isGood: false },
    'a nonzero exit code is not a success',
  )
  t.match(
    detectJobNews(undefined, ended({}), NOW),
    { isGood: true },
    'also for a job that the page did not know',
  )
})

t.test('does not notify the user of old or requested ends', async (t) => {
  t.equal(detectJobNews(undefined, jobView('a'), NOW), null, 'a job that ended long ago')
  t.equal(detectJobNews(undefined, running, NOW), null)
  t.equal(detectJobNews(ended({}), ended({ outputRemovedAt: 'x' }), NOW), null)
  t.equal(detectJobNews(running, ended({ state: 'Killed', desired: 'stopped' }), NOW), null)
})

t.test('notifies the user when a job is lost or is back', async (t) => {
  const lost = { ...running, state: 'Lost' } as const
  t.match(detectJobNews(running, lost, NOW), { title: 'a.R is lost', isGood: false })
  t.match(detectJobNews(lost, running, NOW), { title: 'a.R is back', isGood: true })
})
