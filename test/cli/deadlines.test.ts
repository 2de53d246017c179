import t from 'tap'
import { parseDeadline, parsePast } from '../../src/cli/options/times.ts'

const NOW = new Date('2027-01-05T12:00Z')

t.test('a change to summer time shifts no deadline of another day', async (t) => {
  const zone = process.env['TZ']
  process.env['TZ'] = 'Europe/Berlin'
  t.teardown(() => (zone === undefined ? delete process.env['TZ'] : (process.env['TZ'] = zone)))
  for (const [now, text, expected] of [
    ['2027-03-27T12:00Z', 'Tuesday 02:30', '2027-03-30T00:30Z'],
    ['2027-03-28T12:00Z', '02:00', '2027-03-29T00:00Z'],
  ] as const) {
    t.strictSame(parseDeadline(text, new Date(now)), new Date(expected), text)
  }
})

t.test('ranges and days that do not exist are refused, and offsets are read', async (t) => {
  for (const parse of [parseDeadline, parsePast]) {
    for (const range of [' 18:00-20:00', ' 08:00-10:00', ' 08:00 - 10:00', 'T18:00-20:00']) {
      t.throws(() => parse(`2027-01-12${range}`, NOW), /not a range/, range)
    }
    t.throws(() => parse('2027-02-30T18:00', NOW), /no day 2027-02-30/)
    for (const time of ['T18:00-05:00', ' 18:00:00-05:00', 'T23:00Z']) {
      t.strictSame(parse(`2027-01-12${time}`, NOW), new Date('2027-01-12T23:00Z'), time)
    }
  }
  t.throws(() => parsePast('2027-04-31', NOW), /no day/)
})
