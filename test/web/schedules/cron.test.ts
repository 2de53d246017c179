import t from 'tap'
import {
  parseCronChoice,
  toCron,
  PRESETS,
  USUAL_CHOICE,
} from '../../../src/web/schedules/cron-choice.ts'
import { cronWords, readCron } from '../../../src/web/schedules/cron-reading.ts'
import { strictly } from '../../fixtures/strictly.ts'

const NOW = Date.parse('2026-03-27T12:00:00Z')

t.test('converts a preset to a cron expression and back', async (t) => {
  const choice = { ...USUAL_CHOICE, time: '07:05', weekday: 0, day: 31, cron: '*/5 9-17 * * *' }
  const crons = PRESETS.map((preset) => toCron({ ...choice, preset }))
  t.same(crons, [
    '5 * * * *',
    '5 7 * * *',
    '5 7 * * 1-5',
    '5 7 * * 0',
    '5 7 31 * *',
    '*/5 9-17 * * *',
  ])
  for (const [n, cron] of crons.entries()) {
    t.match(parseCronChoice(cron), { preset: PRESETS[n] }, cron)
    t.equal(toCron(parseCronChoice(cron)), cron)
  }
  for (const odd of ['5 7 * * MON', '61 * * * *', '* * * * *', '0 0 5 7 * *', 'x']) {
    t.match(parseCronChoice(odd), { preset: 'custom', cron: odd })
  }
  t.equal(toCron({ ...choice, preset: 'daily', time: '' }), '', 'no expression without a time')
})

t.test(
  'describes an expression and lists its next times, even across a clock change',
  async (t) => {
    const reading = readCron('30 6 * * *', 'Europe/Berlin', NOW)
    t.equal(reading.words, 'At 06:30 AM')
    t.same(
      reading.next.map((time) => time.toISOString()),
      [
        '2026-03-28T05:30:00.000Z',
        '2026-03-29T04:30:00.000Z',
        '2026-03-30T04:30:00.000Z',
        '2026-03-31T04:30:00.000Z',
        '2026-04-01T04:30:00.000Z',
      ],
    )
    t.equal(cronWords('0 9 * * 1-5'), 'At 09:00 AM, Monday through Friday')
    t.equal(cronWords('rubbish'), 'rubbish')
    t.same(readCron(' @daily ', 'UTC', NOW), readCron('0 0 * * *', 'UTC', NOW))
  },
)

t.test('explains an invalid expression', async (t) => {
  t.match(
    readCron('* * *', 'UTC', NOW),
    strictly({ words: null, next: [], problem: /five fields/ }),
  )
  t.equal(readCron('61 * * * *', 'UTC', NOW).problem, '"61" is not a valid minute. Use 0 to 59.')
  t.match(readCron('0 0 * * *', 'Mars/Base', NOW).problem, /does not know the time zone Mars/)
  t.match(readCron('0 0 30 2 *', 'UTC', NOW).problem, /never occurs/)
})
