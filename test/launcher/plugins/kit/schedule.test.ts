import t from 'tap'
import { pauseOf, type Situation } from '../../../../src/launcher/plugins/kit/batch/schedule.ts'

const MINUTE = 60_000
const USUAL = { interval: 2000, isAsked: false, answerMs: 20, silentFor: 0 }

/** Returns the times of the looks in the first hour after the submission of 100 jobs, by a simulated clock. */
function looks(isWaiting: boolean, more: (now: number) => Partial<Situation> = () => ({})) {
  const times: number[] = []
  for (let now = 0; now < 60 * MINUTE;) {
    const jobs = Array.from({ length: 100 }, () => ({ isWaiting, quietFor: now }))
    const situation = { ...USUAL, jobs, ...more(now) }
    now += pauseOf(situation) ?? Number.POSITIVE_INFINITY
    times.push(now)
    now += situation.answerMs
  }
  return times
}

/** Returns the most looks in any minute that begins at `from` or later. */
function busiestMinute(times: readonly number[], from: number): number {
  const later = times.filter((time) => time >= from)
  const inMinute = (begin: number) => later.filter((at) => at >= begin && at < begin + MINUTE)
  return Math.max(...later.map((begin) => inMinute(begin).length))
}

t.test('a Launcher without jobs never looks', async (t) => {
  t.equal(pauseOf({ ...USUAL, jobs: [], isAsked: true }), undefined)
})

t.test('100 jobs cost at most 4 looks a minute once nothing happens', async (t) => {
  t.equal(busiestMinute(looks(false), MINUTE), 3, 'while they run')
  t.equal(busiestMinute(looks(true), 4 * MINUTE), 3, 'while they wait')
})

t.test('one new job or one question brings the next look forward', async (t) => {
  const old = { isWaiting: false, quietFor: Number.POSITIVE_INFINITY }
  t.equal(pauseOf({ ...USUAL, jobs: [old] }), 20_000)
  t.equal(pauseOf({ ...USUAL, jobs: [old, { isWaiting: true, quietFor: 500 }] }), 150)
  t.equal(pauseOf({ ...USUAL, jobs: [old], isAsked: true }), 2000)
})

t.test('a controller that is slow or silent is asked less often', async (t) => {
  const slow = looks(true, () => ({ answerMs: 9000, isAsked: true }))
  t.equal(busiestMinute(slow, 0), 2)
  const silent = looks(true, (now) => ({ silentFor: now, isAsked: true }))
  t.equal(busiestMinute(silent, MINUTE), 3)
})

t.test('a long interval is never shortened once the jobs have started', async (t) => {
  const jobs = [{ isWaiting: false, quietFor: 5000 }]
  t.equal(pauseOf({ ...USUAL, jobs, interval: 2 * MINUTE }), 2 * MINUTE)
})
