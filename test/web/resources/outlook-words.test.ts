import t from 'tap'
import { timeLimitNotice, waitWords } from '../../../src/web/resources/outlook-words.ts'

const NOW = Date.parse('2026-11-25T10:00:00Z')
const at = (minutes: number) => new Date(NOW + minutes * 60_000).toISOString()

t.test('says why work waits, and when it is expected to start', (t) => {
  const waitsFor = 'It starts when enough processors are free.'
  t.equal(waitWords({ waitsFor: null, expectedStart: null }, NOW), null)
  t.equal(waitWords({ waitsFor, expectedStart: null }, NOW), waitsFor)
  t.match(waitWords({ waitsFor, expectedStart: at(30) }, NOW), /free\. Expected start: .*30/)
  t.equal(waitWords({ waitsFor, expectedStart: at(-1) }, NOW), waitsFor, 'a passed time is wrong')
  t.end()
})

t.test('the countdown of a time limit becomes a warning shortly before the end', (t) => {
  t.equal(timeLimitNotice({ endsAt: null }, NOW), null)
  const cases = [
    [at(200), { text: 'Time limit: ends in 3 hours', isNear: false }],
    [at(14), { text: 'Time limit: ends in 14 minutes', isNear: true }],
    [at(-1), { text: 'Its time limit is reached', isNear: true }],
  ] as const
  for (const [endsAt, notice] of cases) t.same(timeLimitNotice({ endsAt }, NOW), notice)
  t.end()
})
