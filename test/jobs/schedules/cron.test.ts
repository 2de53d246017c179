import t from 'tap'
import {
  hasCronFields,
  invalidField,
  parseCron,
  plainCron,
} from '../../../src/jobs/schedules/cron.ts'

t.test('replaces a name with its five fields, in any case', async (t) => {
  const plain = {
    '@hourly': '0 * * * *',
    ' @Daily ': '0 0 * * *',
    '@midnight': '0 0 * * *',
    '@weekly': '0 0 * * 0',
    '@monthly': '0 0 1 * *',
    '@yearly': '0 0 1 1 *',
    '@annually': '0 0 1 1 *',
    ' 0 9 * * MON ': '0 9 * * MON',
  }
  t.strictSame(Object.keys(plain).map(plainCron), Object.values(plain))
})

t.test('an expression has five or six fields, with any space between them', async (t) => {
  const crons = ['* * * *', '*   *\t* * *', '* * * * * *', '* * * * * * *']
  t.strictSame(crons.map(hasCronFields), [false, true, true, false])
  t.throws(() => parseCron({ cron: '* * * * * * *', timeZone: 'UTC' }))
})

t.test('names the first invalid field, and the values that it takes', async (t) => {
  const invalid = {
    'x * * * * *': '"x" is not a valid second. Use 0 to 59.',
    '61 24 * * *': '"61" is not a valid minute. Use 0 to 59.',
    '* 24 * * *': '"24" is not a valid hour. Use 0 to 23.',
    '* * 0 * *': '"0" is not a valid day of month. Use 1 to 31, or L for the last day.',
    '* * * JANUARY *': '"JANUARY" is not a valid month. Use 1 to 12, or JAN to DEC.',
    '* * * * 8': '"8" is not a valid weekday. Use 0 to 7, or SUN to SAT.',
    '*/0 * * * *': '"*/0" is not a valid minute. Use 0 to 59.',
    '5-1 * * * *': '"5-1" is not a valid minute. Use 0 to 59.',
    '30 6 L DEC MON-FRI': undefined,
  }
  t.strictSame(Object.keys(invalid).map(invalidField), Object.values(invalid))
})

t.test('the day and the weekday must both match only if one begins with a star', async (t) => {
  const firstDay = (days: string) =>
    parseCron({ cron: `0 0 0 ${days}`, timeZone: 'UTC' })
      .nextRun(new Date('2026-11-01T12:00:00Z'))
      ?.getUTCDate()
  const days = { '13 * MON': 2, '*/2 * MON': 9, '13 * */5': 13, '3,*/20 * MON': 2, '13 * 1,*/5': 2 }
  t.strictSame(Object.keys(days).map(firstDay), Object.values(days))
})
